package io.ukehi.internal.aeron.member;

import io.ukehi.internal.aeron.NetworkException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.NanoClock;

/**
 * Waits for the node's own host name. The name service may not know it yet when the node starts together with its
 * machine or container.
 */
public final class OwnHost
{
    private static final long INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(500);

    private OwnHost()
    {
    }

    /**
     * Waits until a host name resolves, up to a time limit. Prints a message before it
     * waits.
     *
     * @throws NetworkException if the name is still unknown after that time.
     */
    public static void await(
        final int memberId, final String host, final long timeoutNs, final NanoClock clock, final ErrorHandler errors)
    {
        final long beganNs = clock.nanoTime();
        boolean isTold = false;
        while (!isKnown(host))
        {
            if (clock.nanoTime() - beganNs >= timeoutNs || Thread.currentThread().isInterrupted())
            {
                throw new NetworkException("cannot listen on " + host + ": this machine does not know the name. " +
                    "Correct it in ukehi.members, or set ukehi.listen.host", null);
            }
            if (!isTold)
            {
                isTold = true;
                errors.onError(new IllegalStateException("member " + memberId + " waits until its own host " +
                    "name " + host + " is known, for up to " +
                    TimeUnit.NANOSECONDS.toSeconds(timeoutNs) + " s"));
            }
            LockSupport.parkNanos(INTERVAL_NS);
        }
    }

    private static boolean isKnown(final String host)
    {
        try
        {
            return null != InetAddress.getByName(host);
        }
        catch (final UnknownHostException ignore)
        {
            return false;
        }
    }
}
