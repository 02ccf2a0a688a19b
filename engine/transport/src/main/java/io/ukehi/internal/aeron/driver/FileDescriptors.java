package io.ukehi.internal.aeron.driver;

import io.aeron.driver.Configuration;
import io.aeron.driver.MediaDriver;
import io.ukehi.internal.aeron.DriverSettings;
import io.ukehi.internal.os.MachineLimits;
import io.ukehi.internal.tcp.TcpLimits;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.NanoClock;

/**
 * Limits the clients of a node so that its process never runs out of file descriptors. The node's media driver has a
 * socket and two files open for each client, and keeps them for a second after the client has gone. If the log cannot
 * open its next file, the node stops. So it refuses clients before that. Belongs to the duty-cycle thread.
 */
public final class FileDescriptors
{
    /** Unknown, as on systems without /proc: no limit for clients. */
    static final long UNKNOWN = Long.MAX_VALUE;

    static final long COUNT_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(100);

    /**
     * For files that are opened while the node runs: of the log, about twice as many as there are between two snapshots
     * with default settings, and some of snapshots.
     */
    private static final int RESERVED = 40;
    /** About as many are open when a node starts. */
    private static final int AT_START = 60;
    private static final int PER_CLIENT = 3;
    /** One more is reserved for clients that have gone, and for answers to refused ones. */
    private static final int PER_SERVED_CLIENT = PER_CLIENT + 1;
    /** Least number of streams in addition to those of served clients, even with few descriptors. */
    private static final int MIN_STREAMS = 2;
    /** A peer that restarts has an old and a new stream for some seconds. */
    private static final int STREAMS_PER_PEER = 2;
    /** A socket, and two files of term buffers for each of up to three streams. */
    private static final int PER_PEER = 7;

    private final long most;
    private final LongSupplier used;
    private final NanoClock clock;
    private long left;
    private long countedNs;

    /**
     * @param most  limit of the process; {@link #UNKNOWN} for no limit of clients.
     * @param used  present number of the process.
     * @param clock monotonic.
     */
    FileDescriptors(final long most, final LongSupplier used, final NanoClock clock)
    {
        this.most = most;
        this.used = used;
        this.clock = clock;
        this.countedNs = clock.nanoTime() - COUNT_INTERVAL_NS;
    }

    /** For this process, if it has the clients' sockets. */
    public static FileDescriptors of(final DriverSettings settings, final NanoClock clock)
    {
        final long most = settings.isExternal() ? UNKNOWN : MachineLimits.descriptors();
        // The TCP ports have a share of their own, whether they use it now or not.
        final long ofTcp = Math.min(most / 4, TcpLimits.MACHINE.descriptors(true, true));
        return new FileDescriptors(most, () -> used() + ofTcp, clock);
    }

    /**
     * Number of clients for which this process has descriptors, at most the configured one. Reports a warning if it is
     * lower.
     */
    public int limitClients(final DriverSettings settings, final ErrorHandler errors)
    {
        if (UNKNOWN == most)
        {
            return settings.sessionLimit();
        }
        final int limit =
            clientLimit(most - used.getAsLong(), settings.peerCount(), settings.sessionLimit());
        if (limit < settings.sessionLimit())
        {
            errors.onError(new IllegalStateException("the process of member " + settings.memberId() +
                " may have " + most + " files and sockets open, and takes at most " + limit +
                " clients instead of " + settings.sessionLimit() + (1 == limit ? ", and perhaps none" : "") +
                ". Raise the limit (ulimit -n, or LimitNOFILE of systemd)"));
        }
        return limit;
    }

    /** The limit with which a process serves so many clients. The TCP ports take a quarter, until they have enough. */
    public static long needed(final int peers, final int clients)
    {
        final long others = AT_START + reserved(peers) + (long)PER_SERVED_CLIENT * clients;
        final long leastOfTcp = TcpLimits.of(0, 0).descriptors(true, true);
        final long mostOfTcp = TcpLimits.of(Long.MAX_VALUE, Long.MAX_VALUE).descriptors(true, true);
        return Math.clamp(Math.ceilDiv(others * 4, 3), others + leastOfTcp, others + mostOfTcp);
    }

    private static long reserved(final int peers)
    {
        return RESERVED + (long)PER_PEER * peers;
    }

    static int clientLimit(final long free, final int peers, final int wanted)
    {
        return Math.clamp((free - reserved(peers)) / PER_SERVED_CLIENT, 1, wanted);
    }

    /**
     * Limits how many clients the driver passes to the node. Each of them needs an open file before the node can refuse
     * it, and for as long as it tries. Aeron's own property has priority.
     */
    MediaDriver.Context limitStreams(final MediaDriver.Context driver, final DriverSettings settings)
    {
        return UNKNOWN == most || null != System.getProperty(Configuration.STREAM_SESSION_LIMIT_PROP_NAME) ? driver :
            driver.streamSessionLimit(
                streamLimit(most - used.getAsLong(), settings.peerCount(), settings.sessionLimit()));
    }

    /** One stream for each served client. Half of the remaining descriptors are for refused ones. */
    static int streamLimit(final long free, final int peers, final int wanted)
    {
        final int clients = clientLimit(free, peers, wanted);
        final long refused = (free - reserved(peers) - (long)PER_CLIENT * clients) / 2;
        return (int)Math.min(Integer.MAX_VALUE, clients + Math.max(MIN_STREAMS + STREAMS_PER_PEER * peers, refused));
    }

    /**
     * Reserves the descriptors for a client, if there are enough. Counts the open ones only from time to time, because
     * that takes long.
     */
    public boolean take()
    {
        if (UNKNOWN == most)
        {
            return true;
        }
        final long nowNs = clock.nanoTime();
        if (nowNs - countedNs >= COUNT_INTERVAL_NS)
        {
            countedNs = nowNs;
            left = most - used.getAsLong() - RESERVED;
        }
        left -= PER_CLIENT;
        return left >= 0;
    }

    private static long used()
    {
        try (Stream<Path> files = Files.list(Path.of("/proc/self/fd")))
        {
            return files.count();
        }
        catch (final IOException | UncheckedIOException ignore)
        {
            // There is not even a free descriptor for counting.
            return Integer.MAX_VALUE;
        }
    }
}
