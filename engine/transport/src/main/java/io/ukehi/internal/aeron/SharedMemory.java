package io.ukehi.internal.aeron;

import io.aeron.driver.Configuration;
import io.aeron.driver.MediaDriver;
import io.ukehi.internal.shm.DriverDirectory;
import org.agrona.BitUtil;
import org.agrona.ErrorHandler;

/**
 * Computes the shared memory that a node's media driver may need. Aeron allocates counters and error logs at once, and
 * the term buffers of its streams as they are used. The operating system kills a process that writes to full shared
 * memory, so the node checks the need at its start.
 */
public final class SharedMemory
{
    private static final long MEBIBYTE = 1 << 20;

    /** A node plans for a cluster of three where the number of members is unknown, or must not matter. */
    public static final int USUAL_PEERS = 2;

    /** For 128 clients, and for the streams of a member that restarts. */
    public static final long CLIENTS_LENGTH = 96 * MEBIBYTE;

    /** Number of Aeron's counters for a client's streams at the node, with those that have just ended. */
    private static final int COUNTERS_PER_CLIENT = 48;
    private static final int COUNTERS_PER_NODE = 4096;
    private static final int COUNTER_LENGTH = 128;

    private SharedMemory()
    {
    }

    /** Makes the driver's file of counters as long as the node's clients need, unless Aeron's own property is set. */
    public static MediaDriver.Context limit(final MediaDriver.Context driver, final int sessionLimit)
    {
        if (null != System.getProperty(Configuration.COUNTERS_VALUES_BUFFER_LENGTH_PROP_NAME))
        {
            return driver;
        }
        final long counters = COUNTERS_PER_NODE + (long)COUNTERS_PER_CLIENT * sessionLimit;
        return driver.counterValuesBufferLength(Math.clamp(
            BitUtil.findNextPositivePowerOfTwo(COUNTER_LENGTH * counters),
            Configuration.COUNTERS_VALUES_BUFFER_LENGTH_MIN, Configuration.COUNTERS_VALUES_BUFFER_LENGTH_DEFAULT));
    }

    /** Length of the files of a node's own driver without any stream. */
    public static long driverLength(final int sessionLimit)
    {
        final MediaDriver.Context driver = limit(new MediaDriver.Context(), sessionLimit);
        // A counter's name and key take four times as much as its value.
        return 5L * driver.counterValuesBufferLength() + driver.errorBufferLength() + driver.lossReportBufferLength() +
            driver.conductorBufferLength() + driver.toClientsBufferLength();
    }

    /**
     * Greatest length of the streams to and from the other members.
     *
     * @param lengthPerPeer greatest length of the streams to and from a peer.
     */
    public static long membersLength(final DriverSettings settings, final long lengthPerPeer)
    {
        return (settings.isJoining() ? USUAL_PEERS : settings.peerCount()) * lengthPerPeer;
    }

    /** The shared memory that a node's own driver should have. */
    public static long neededLength(final DriverSettings settings, final long lengthPerPeer)
    {
        return driverLength(settings.sessionLimit()) + membersLength(settings, lengthPerPeer) + CLIENTS_LENGTH;
    }

    /**
     * Warns if there is too little room for the node's own driver.
     *
     * @param name          wanted directory.
     * @param takenName     the directory that the driver has got.
     * @param lengthPerPeer as {@link #neededLength}.
     */
    public static void warnIfShort(
        final DriverSettings settings,
        final String name,
        final String takenName,
        final long lengthPerPeer,
        final ErrorHandler errors)
    {
        final long neededLength = neededLength(settings, lengthPerPeer);
        final long usableLength = DriverDirectory.usableLength(name);
        if (usableLength < neededLength)
        {
            errors.onError(new IllegalStateException("member " + settings.memberId() + " may come to need " +
                neededLength / MEBIBYTE + " MiB for its media driver, and " + name + " has only " +
                usableLength / MEBIBYTE + " MiB free. " + (takenName.startsWith(name) ?
                "So it takes fewer clients, and stops if the streams of the members use up the rest." :
                "So the driver's files are in " + takenName + ", which may be slower.") +
                " Give a container more shared memory (--shm-size), or lower ukehi.max.command.length"));
        }
    }
}
