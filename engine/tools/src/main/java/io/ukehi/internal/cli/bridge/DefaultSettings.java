package io.ukehi.internal.cli.bridge;

import io.ukehi.internal.settings.SettingList;
import io.ukehi.internal.settings.Settings;
import java.lang.reflect.Field;
import java.util.Map;

/**
 * Keeps the machine's settings from a check. They belong to a real member or client, and would make the check listen at
 * that member's addresses or use its media driver.
 */
final class DefaultSettings
{
    private DefaultSettings()
    {
    }

    /**
     * Makes a new context of a node or a client forget the environment and the system properties. Its public methods
     * cannot unset a value, and a list of them here would miss each later setting.
     */
    static <T> T of(final T context)
    {
        try
        {
            final Field field = context.getClass().getDeclaredField("settings");
            field.setAccessible(true);
            ((Settings)field.get(context)).copyFrom(new Settings(new SettingList(), Map.of()));
            return context;
        }
        catch (final ReflectiveOperationException ex)
        {
            throw new IllegalStateException("the settings of " + context.getClass() + " cannot be reset", ex);
        }
    }
}
