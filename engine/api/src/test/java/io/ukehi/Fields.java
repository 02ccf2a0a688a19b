package io.ukehi;

import java.lang.reflect.Field;

/** Reads state that the product has no reason to show to anybody but a test. */
public final class Fields
{
    private Fields()
    {
    }

    /** The value of a field that the holder's own class declares. */
    public static Object field(final Object holder, final String name)
    {
        try
        {
            final Field field = holder.getClass().getDeclaredField(name);
            field.setAccessible(true);
            return field.get(holder);
        }
        catch (final ReflectiveOperationException ex)
        {
            throw new AssertionError(ex);
        }
    }
}
