package io.ukehi.internal.aeron;

import java.util.function.Supplier;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.NoOpIdleStrategy;

/**
 * Settings of a node's media driver.
 *
 * @param memberId       the node's member id.
 * @param peerCount      the number of other members in its settings.
 * @param isJoining      whether its settings do not name the others.
 * @param sessionLimit   greatest number of clients.
 * @param isExternal     whether another process runs the driver.
 * @param isInvoked      whether the node's duty cycle runs the driver.
 * @param directoryName  the driver's directory.
 * @param isDirectoryOwn whether Ukehi has chosen that name, and not the application.
 * @param idleStrategy   makes one for each thread of the driver.
 * @param knownHost      the member's host among the members, if it listens at all addresses; otherwise null.
 * @param ipcGroup       the Unix group whose users may use the driver; null for none.
 * @param owner          who runs the driver.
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
    String knownHost,
    String ipcGroup,
    DriverOwner owner)
{
    /** For a member. */
    public DriverSettings(
        final int memberId, final int peerCount, final boolean isJoining, final int sessionLimit,
        final boolean isExternal, final boolean isInvoked, final String directoryName, final boolean isDirectoryOwn,
        final Supplier<IdleStrategy> idleStrategy, final String knownHost, final String ipcGroup)
    {
        this(memberId, peerCount, isJoining, sessionLimit, isExternal, isInvoked, directoryName, isDirectoryOwn,
            idleStrategy, knownHost, ipcGroup, DriverOwner.member(memberId));
    }

    /** For an owner that serves one client by IPC, in a named directory, and runs its own driver in its duty cycle. */
    public static DriverSettings withoutNetwork(
        final DriverOwner owner, final String directoryName, final boolean isExternal)
    {
        return new DriverSettings(
            0, 0, false, 1, isExternal, !isExternal, directoryName, false, NoOpIdleStrategy::new, null, null, owner);
    }
}
