package io.ukehi.internal.aeron.version;

import io.aeron.driver.NetworkPublication;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.Method;
import org.agrona.LangUtil;

/** Calls what a driver's sender calls for each publication in each of its cycles. A call allocates nothing. */
public final class PublicationSender
{
    /** Null if this version of Aeron lacks the method. */
    public static final PublicationSender INSTANCE = find(AeronPart.SEND);

    private final MethodHandle send;

    private PublicationSender(final MethodHandle send)
    {
        this.send = send;
    }

    /** Returns null if the part is missing or has another signature. */
    static PublicationSender find(final AeronPart part)
    {
        try
        {
            final MethodHandle send = MethodHandles.lookup().unreflect((Method)part.find());
            return MethodType.methodType(int.class, NetworkPublication.class, long.class).equals(send.type()) ?
                new PublicationSender(send) : null;
        }
        catch (final ReflectiveOperationException ignore)
        {
            return null;
        }
    }

    /**
     * Sends the next datagram that flow control allows, and the heartbeat or copies that are due. Only the sender's
     * thread may call this, and only while the sender has the publication, whose memory is unmapped afterwards.
     *
     * @param nowNs the time of the sender's clock.
     * @return the bytes sent, without copies.
     */
    public int send(final NetworkPublication publication, final long nowNs)
    {
        try
        {
            return (int)send.invokeExact(publication, nowNs);
        }
        catch (final Throwable thrown)
        {
            LangUtil.rethrowUnchecked(thrown);
            return 0;
        }
    }
}
