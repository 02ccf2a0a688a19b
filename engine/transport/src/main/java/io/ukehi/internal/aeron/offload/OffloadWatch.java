package io.ukehi.internal.aeron.offload;

import io.ukehi.internal.aeron.NetworkException;
import java.io.IOException;
import java.net.InetAddress;
import java.util.concurrent.atomic.AtomicIntegerArray;
import org.agrona.ErrorHandler;

/**
 * Knows whether sockets of a media driver have had to give up {@link UdpOffload}. A cluster then works on, only slower,
 * so nobody would notice. It reports only the first socket for each cause, because a member has one for each client.
 * <p>
 * The thread of the driver's sender changes it, and any thread may ask.
 */
public final class OffloadWatch
{
    private final AtomicIntegerArray socketCounts = new AtomicIntegerArray(OffloadLoss.values().length);

    /** Whether a socket has fallen back for this cause, and has not recovered yet. */
    public boolean has(final OffloadLoss cause)
    {
        return socketCounts.get(cause.ordinal()) > 0;
    }

    /** Follows the long writes of one socket. */
    public final class Path
    {
        private final ErrorHandler errors;
        /** Null unless the socket has fallen back. */
        private OffloadLoss loss;
        private boolean wasRefused;

        public Path(final ErrorHandler errors)
        {
            this.errors = errors;
        }

        /**
         * The kernel has refused a long write.
         *
         * @param length  of each of its datagrams.
         * @param pathMtu as {@link UdpOffload#pathMtu}.
         */
        public void onRefused(final IOException reason, final int length, final InetAddress host, final int pathMtu)
        {
            if (!fallBackIfNarrow(length, host, pathMtu) && wasRefused)
            {
                // One refusal may be about a link that is down. The next attempt comes after many single datagrams.
                fallBack(OffloadLoss.DEVICE, "the kernel refuses long writes to " + host.getHostAddress() + " (" +
                    reason.getMessage() + "), so each datagram takes a system call of its own. Let the network " +
                    "device compute checksums (ethtool -K DEVICE tx on), and use a route without IPsec");
            }
            wasRefused = true;
        }

        /** Returns whether datagrams of this length are too long for the path. */
        public boolean fallBackIfNarrow(final int length, final InetAddress host, final int pathMtu)
        {
            final String misfit = DatagramLength.misfit(length, host, pathMtu);
            if (null != misfit)
            {
                fallBack(OffloadLoss.NARROW_PATH, misfit);
            }
            return null != misfit;
        }

        /** The kernel has taken a long write, or the socket closes. */
        public void clear()
        {
            wasRefused = false;
            if (null != loss)
            {
                socketCounts.decrementAndGet(loss.ordinal());
                loss = null;
            }
        }

        private void fallBack(final OffloadLoss cause, final String text)
        {
            if (cause != loss)
            {
                clear();
                loss = cause;
                if (1 == socketCounts.incrementAndGet(cause.ordinal()))
                {
                    errors.onError(new NetworkException("UDP offload is lost: " + text, null));
                }
            }
        }
    }
}
