package io.ukehi.internal.aeron.version;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.stream.Stream;
import org.agrona.LangUtil;

/** Hides how the {@link AeronVersions versions} of Aeron differ, and reaches their {@link AeronPart parts}. */
public final class AeronInternals
{
    private AeronInternals()
    {
    }

    /** Whether a media driver has the executor of Aeron 1.51. Later ones have a resource agent instead. */
    public static boolean hasExecutor()
    {
        return AeronPart.EXECUTOR_THREADS.isPresent();
    }

    /**
     * For a class whose public methods all replace those of its superclass in Aeron. If Aeron has renamed one, or has
     * changed its parameters, the class still links, but the checks in that method never run.
     *
     * @throws IllegalStateException if one of them replaces nothing.
     */
    public static void checkOverrides(final Class<?> own)
    {
        for (final Method method : own.getDeclaredMethods())
        {
            if (Modifier.isPublic(method.getModifiers()) &&
                Stream.of(own.getSuperclass().getMethods()).noneMatch(other -> isSame(method, other)))
            {
                throw AeronVersions.unfit(own.getSuperclass().getName() + "#" + method.getName() +
                    ", which it replaces", null);
            }
        }
    }

    private static boolean isSame(final Method one, final Method other)
    {
        return one.getName().equals(other.getName()) && one.getReturnType() == other.getReturnType() &&
            Arrays.equals(one.getParameterTypes(), other.getParameterTypes());
    }

    /**
     * Gives the context of a service's container Aeron's default version validator, if it has none. The validator's
     * type is another one in Aeron 1.52, so compiled code can call its getter and setter with only one version.
     */
    public static void concludeVersionValidator(final Object serviceContext)
    {
        if (null == use(AeronPart.VALIDATOR, serviceContext))
        {
            use(AeronPart.SET_VALIDATOR, serviceContext, use(AeronPart.DEFAULT_VALIDATOR, null));
        }
    }

    /** Asks the version validator in the context of a service's container. */
    public static boolean isVersionCompatible(final Object serviceContext, final int own, final int ofSnapshot)
    {
        try
        {
            return (Boolean)serviceContext.getClass().getMethod(AeronPart.VALIDATOR.memberName()).getReturnType()
                .getMethod("isVersionCompatible", int.class, int.class)
                .invoke(use(AeronPart.VALIDATOR, serviceContext), own, ofSnapshot);
        }
        catch (final ReflectiveOperationException ex)
        {
            throw failure(AeronPart.VALIDATOR, ex);
        }
    }

    /** As {@link AeronPart#of}, for a part without which Ukehi cannot work. */
    public static Object use(final AeronPart part, final Object holder, final Object... arguments)
    {
        try
        {
            return part.of(holder, arguments);
        }
        catch (final ReflectiveOperationException | IllegalArgumentException ex)
        {
            throw failure(part, ex);
        }
    }

    private static IllegalStateException failure(final AeronPart part, final Exception ex)
    {
        if (ex instanceof InvocationTargetException)
        {
            LangUtil.rethrowUnchecked(ex.getCause());
        }
        return AeronVersions.unfit(part.toString(), ex);
    }
}
