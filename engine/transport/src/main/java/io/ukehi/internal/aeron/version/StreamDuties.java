package io.ukehi.internal.aeron.version;

import io.aeron.driver.IpcPublication;
import io.aeron.driver.NetworkPublication;
import io.aeron.driver.PublicationImage;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.Method;
import java.util.Objects;
import java.util.stream.Stream;
import org.agrona.LangUtil;

/**
 * Calls for one stream what a driver's sender, receiver and conductor call for every stream in each of their cycles.
 * Only the thread that runs the whole driver may do so, and only while the stream is open, because its memory is
 * unmapped afterwards. A call allocates nothing, and returns the work done.
 */
public final class StreamDuties
{
    private static final MethodHandle SEND = find(AeronPart.SEND, NetworkPublication.class, long.class);
    private static final MethodHandle LIMIT = find(AeronPart.LIMIT, NetworkPublication.class);
    private static final MethodHandle IPC_LIMIT = find(AeronPart.IPC_LIMIT, IpcPublication.class);
    private static final MethodHandle SCAN = find(AeronPart.SCAN_IMAGE, PublicationImage.class, long.class);
    private static final MethodHandle STATUS = find(AeronPart.SEND_STATUS, PublicationImage.class, long.class);
    private static final MethodHandle LOSS = find(AeronPart.ASK_FOR_LOSS, PublicationImage.class);

    private StreamDuties()
    {
    }

    /** Whether this version of Aeron has the method for {@link #send}. */
    public static boolean canSend()
    {
        return null != SEND;
    }

    /** Whether this version of Aeron has all methods, and the lists of streams and sockets. */
    public static boolean arePossible()
    {
        return Stream.of(SEND, LIMIT, IPC_LIMIT, SCAN, STATUS, LOSS).allMatch(Objects::nonNull) &&
            Stream.of(AeronPart.IMAGES, AeronPart.IPC_PUBLICATIONS, AeronPart.DATA_POLLER, AeronPart.CONTROL_POLLER)
                .allMatch(AeronPart::isPresent);
    }

    /** Returns null if the part is missing or has another signature. */
    static MethodHandle find(final AeronPart part, final Class<?>... parameters)
    {
        try
        {
            final MethodHandle handle = MethodHandles.lookup().unreflect((Method)part.find());
            return MethodType.methodType(int.class, parameters).equals(handle.type()) ? handle : null;
        }
        catch (final ReflectiveOperationException ignore)
        {
            return null;
        }
    }

    /**
     * Sends the next datagram that flow control allows, and the heartbeat or copies that are due.
     *
     * @param nowNs the time of the sender's clock.
     * @return the bytes sent, without copies.
     */
    public static int send(final NetworkPublication publication, final long nowNs)
    {
        try
        {
            return (int)SEND.invokeExact(publication, nowNs);
        }
        catch (final Throwable thrown)
        {
            return rethrow(thrown);
        }
    }

    /** Gives the writer the room that has become free. */
    public static int updateLimit(final NetworkPublication publication)
    {
        try
        {
            return (int)LIMIT.invokeExact(publication);
        }
        catch (final Throwable thrown)
        {
            return rethrow(thrown);
        }
    }

    public static int updateLimit(final IpcPublication publication)
    {
        try
        {
            return (int)IPC_LIMIT.invokeExact(publication);
        }
        catch (final Throwable thrown)
        {
            return rethrow(thrown);
        }
    }

    /** Looks for gaps, and for how far the readers are. */
    public static int scan(final PublicationImage image, final long nowNs)
    {
        try
        {
            return (int)SCAN.invokeExact(image, nowNs);
        }
        catch (final Throwable thrown)
        {
            return rethrow(thrown);
        }
    }

    /** Tells the sender what {@link #scan} has found. */
    public static int answer(final PublicationImage image, final long nowNs)
    {
        try
        {
            return (int)STATUS.invokeExact(image, nowNs) + (int)LOSS.invokeExact(image);
        }
        catch (final Throwable thrown)
        {
            return rethrow(thrown);
        }
    }

    private static int rethrow(final Throwable thrown)
    {
        LangUtil.rethrowUnchecked(thrown);
        return 0;
    }
}
