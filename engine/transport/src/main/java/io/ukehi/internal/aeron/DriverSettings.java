package io.ukehi.internal.aeron;

import java.util.function.Supplier;
import org.agrona.concurrent.IdleStrategy;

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
    String ipcGroup)
{
}
