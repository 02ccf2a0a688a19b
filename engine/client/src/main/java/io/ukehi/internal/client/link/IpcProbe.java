package io.ukehi.internal.client.link;

import io.ukehi.internal.aeron.stream.AsyncPublication;
import io.ukehi.internal.connection.TermLengths;

import java.util.concurrent.TimeUnit;

/**
 * The side of an {@link IpcLink} that its {@link IpcWatcher} keeps: it finds out whether the driver runs, and whether
 * the member listens on it. No method waits for the driver. Owned by the watcher's thread.
 */
final class IpcProbe
{
    /** A driver shows once a second that it runs. A count of looks, unlike a time, survives a pause of the machine. */
    private static final int MAX_LOOKS_WITHOUT_HEARTBEAT = (int)(TimeUnit.SECONDS.toNanos(3) / IpcWatcher.INTERVAL_NS);

    final IpcLink link;
    private final DriverSearch search;
    private final int memberId;
    /** Carries nothing. It is connected while somebody listens on the member's stream. */
    private final AsyncPublication publication;
    /** Null if this process cannot see it. Then only the heartbeat shows that it was killed. */
    private final ProcessHandle process;
    private long heartbeatMs;
    private int looksWithoutHeartbeat;

    IpcProbe(final IpcLink link, final DriverSearch search, final ClientEndpoint member)
    {
        this.link = link;
        this.search = search;
        memberId = member.memberId();
        process = link.files.process();
        publication = new AsyncPublication(
            link.aeron(), "aeron:ipc?sparse=true|term-length=" + TermLengths.SHORT, member.streamId());
    }

    /** Whether the driver has answered. One that was killed looks alive for some seconds, but does not. */
    boolean hasAnswered()
    {
        return publication.isReady();
    }

    /** Whether the member has begun to listen. Aeron Cluster and members of other clusters use the same streams. */
    boolean hasFoundMember()
    {
        return isMemberListening() && search.hasMember(link.files, memberId);
    }

    /** Whether a member that was found still listens. */
    boolean isMemberListening()
    {
        return publication.isConnected();
    }

    /** Whether the driver still runs. The watcher calls this once in its interval. */
    boolean watchDriver()
    {
        final long presentMs = link.files.heartbeatMs();
        looksWithoutHeartbeat = presentMs == heartbeatMs ? looksWithoutHeartbeat + 1 : 0;
        heartbeatMs = presentMs;
        return presentMs > 0 && looksWithoutHeartbeat < MAX_LOOKS_WITHOUT_HEARTBEAT && !link.hasAeronEnded() &&
            !publication.isLost() && (null == process || process.isAlive()) && !link.files.isReplaced();
    }
}
