package io.ukehi.internal.os;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.lang.reflect.Field;
import org.agrona.UnsafeApi;

/**
 * Reaches private fields and methods of the JDK's channels with no option of the JVM but the one that Agrona needs.
 * Reflection would need another one, and so would a native call. A program that lacked it would only be slower, so
 * nobody would notice.
 * <p>
 * Another JDK may lack a member, so each caller must also work without it. This class then logs a warning.
 */
public final class JdkInternals
{
    private static final MethodHandles.Lookup LOOKUP = lookupOfJdk();

    private JdkInternals()
    {
    }

    /** Returns null if this JDK has no such method. */
    public static MethodHandle method(final String owner, final String name, final Class<?>... parameters)
    {
        try
        {
            return LOOKUP.unreflect(Class.forName(owner).getDeclaredMethod(name, parameters));
        }
        catch (final ReflectiveOperationException ignore)
        {
            return missing(owner, name);
        }
    }

    /** Returns null if this JDK has no such field, or if the field's type has another name. */
    public static VarHandle field(final String owner, final String name, final String type)
    {
        try
        {
            final Field field = Class.forName(owner).getDeclaredField(name);
            return type.equals(field.getType().getName()) ? LOOKUP.unreflectVarHandle(field) : missing(owner, name);
        }
        catch (final ReflectiveOperationException ignore)
        {
            return missing(owner, name);
        }
    }

    private static <T> T missing(final String owner, final String name)
    {
        System.getLogger("io.ukehi").log(System.Logger.Level.WARNING, "This JDK lacks " + owner + "#" + name +
            ". Ukehi works without it, but may be slower, make garbage, or fail after an interrupt. Use JDK 25");
        return null;
    }

    /** The JDK keeps a lookup for itself that may reach every member. */
    private static MethodHandles.Lookup lookupOfJdk()
    {
        final MethodHandles.Lookup own = MethodHandles.lookup();
        try
        {
            final Field field = MethodHandles.Lookup.class.getDeclaredField("IMPL_LOOKUP");
            return (MethodHandles.Lookup)
                UnsafeApi.getReference(UnsafeApi.staticFieldBase(field), UnsafeApi.staticFieldOffset(field));
        }
        catch (final NoSuchFieldException ignore)
        {
            return own;
        }
    }
}
