package io.ukehi.internal.aeron.version;

import io.aeron.driver.MediaDriver;
import java.lang.reflect.InvocationTargetException;
import org.agrona.LangUtil;
import org.agrona.concurrent.Agent;

/** Hides how the {@link AeronVersions versions} of Aeron differ, and reaches their {@link AeronPart parts}. */
public final class AeronInternals
{
    private AeronInternals()
    {
    }

    /** Whether a media driver has a second thread of its own. From Aeron 1.52 on Ukehi has to give it one. */
    public static boolean hasExecutor()
    {
        return AeronVersions.driverVersion().startsWith("1.51.");
    }

    /** Returns the sender of a launched driver, or null if this version of Aeron keeps it elsewhere. */
    public static Agent senderOf(final MediaDriver.Context context)
    {
        try
        {
            return AeronPart.SENDER.of(AeronPart.SENDER_PROXY.of(context)) instanceof final Agent sender ?
                sender : null;
        }
        catch (final ReflectiveOperationException ignore)
        {
            return null;
        }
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
        catch (final ReflectiveOperationException ex)
        {
            throw failure(part, ex);
        }
    }

    private static IllegalStateException failure(final AeronPart part, final ReflectiveOperationException ex)
    {
        if (ex instanceof InvocationTargetException)
        {
            LangUtil.rethrowUnchecked(ex.getCause());
        }
        return AeronVersions.unfit(part.toString(), ex);
    }
}
