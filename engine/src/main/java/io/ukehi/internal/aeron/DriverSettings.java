package io.ukehi.internal.aeron;

import java.util.function.Supplier;
import org.agrona.concurrent.IdleStrategy;

/**
 * Settings of a node's media driver.
 *
 * @param memberId       of the node.
 * @param peerCount      other members in its settings.
 * @param isJoining      whether its settings do not name the others.
 * @param sessionLimit   greatest number of clients.
 * @param isExternal     whether another process runs the driver.
 * @param isInvoked      whether the node's duty cycle runs the driver.
 * @param directoryName  of the driver.
 * @param isDirectoryOwn whether no other driver can use that directory.
 * @param idleStrategy   makes one for each thread of the driver.
 * @param shared         driver of several groups in this process, of which the node is one; null for a node alone.
 * @param groupId        of the node among these.
 */
public record DriverSettings(
    int memberId,
    int peerCount,
    boolean isJoining,
    int sessionLimit,
    boolean isExternal,
    boolean isInvoked,
    String directoryName,
    boolean isDirectoryOwn,
    Supplier<IdleStrategy> idleStrategy,
    SharedDriver shared,
    int groupId)
{
    /** Time between two attempts to open a driver again, in nanoseconds. */
    public static final long ATTEMPT_INTERVAL_NS = 500_000_000L;

    /** Settings of a node that shares its driver with no other group. */
    public DriverSettings(
        final int memberId,
        final int peerCount,
        final boolean isJoining,
        final int sessionLimit,
        final boolean isExternal,
        final boolean isInvoked,
        final String directoryName,
        final boolean isDirectoryOwn,
        final Supplier<IdleStrategy> idleStrategy)
    {
        this(memberId, peerCount, isJoining, sessionLimit, isExternal, isInvoked, directoryName, isDirectoryOwn,
            idleStrategy, null, 0);
    }

    /** The same settings for one of several groups. */
    public DriverSettings sharing(final SharedDriver driver, final int id)
    {
        return new DriverSettings(memberId, peerCount, isJoining, sessionLimit, isExternal, isInvoked, directoryName,
            isDirectoryOwn, idleStrategy, driver, id);
    }
}
