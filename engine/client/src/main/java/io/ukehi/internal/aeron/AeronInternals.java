package io.ukehi.internal.aeron;

import io.aeron.driver.MediaDriver;
import java.lang.reflect.Field;
import java.lang.reflect.InaccessibleObjectException;
import java.lang.reflect.Method;
import org.agrona.concurrent.Agent;

/** Reaches parts of Aeron that have no public accessor. Another version of Aeron may not have them. */
final class AeronInternals
{
    private AeronInternals()
    {
    }

    /** Returns the sender of a launched driver, or null if this version of Aeron keeps it elsewhere. */
    static Agent senderOf(final MediaDriver.Context context)
    {
        try
        {
            return field(field(context, "senderProxy"), "sender") instanceof final Agent sender ? sender : null;
        }
        catch (final ReflectiveOperationException | InaccessibleObjectException ignore)
        {
            return null;
        }
    }

    static Object field(final Object holder, final String name) throws ReflectiveOperationException
    {
        final Field field = holder.getClass().getDeclaredField(name);
        field.setAccessible(true);
        return field.get(holder);
    }

    static Method method(final Object holder, final String name, final Class<?>... parameters)
        throws NoSuchMethodException
    {
        final Method method = holder.getClass().getDeclaredMethod(name, parameters);
        method.setAccessible(true);
        return method;
    }
}
