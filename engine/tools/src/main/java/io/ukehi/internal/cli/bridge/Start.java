package io.ukehi.internal.cli.bridge;

import io.aeron.cluster.service.Cluster;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;

/** One start of the service on a member, and what is known of it. The member's thread writes, and any thread reads. */
final class Start
{
    final int memberId;
    final boolean isFirst;
    final Trace trace;
    /**
     * An ended start whose roles this one takes while it replays the log; null if there is none. What a service does
     * only as leader could otherwise be compared with nothing, because each event has one leader.
     */
    final Start model;

    /** Whether it began with the snapshot that the check has asked for. */
    volatile boolean isRestored;
    /** The sessions that were open at that snapshot, so that it has had no {@code onSessionOpen} for them. */
    volatile Set<Long> inheritedSessions = Set.of();
    /** Whether its {@code onStart} has asked the cluster for the sessions. */
    volatile boolean hasListedSessions;
    /** The position at which it has written the snapshot for its member. */
    volatile long snapshotPosition = Long.MAX_VALUE;
    volatile long messageCount;

    /** Its roles, by the position of the first event in each. */
    private final NavigableMap<Long, Cluster.Role> roles = new ConcurrentSkipListMap<>();
    private Cluster.Role lastRole;
    private volatile long lastPosition = -1;

    Start(final int memberId, final boolean isFirst, final Trace trace, final Start model)
    {
        this.memberId = memberId;
        this.isFirst = isFirst;
        this.trace = trace;
        this.model = model;
    }

    void onEvent(final long position, final Cluster.Role role)
    {
        if (role != lastRole)
        {
            roles.put(position, role);
        }
        lastRole = role;
        lastPosition = position;
    }

    /** Whether its model has handled the event at a position as leader. */
    boolean isActingLeader(final long position)
    {
        final Map.Entry<Long, Cluster.Role> role =
            null == model || position > model.lastPosition ? null : model.roles.floorEntry(position);
        return null != role && Cluster.Role.LEADER == role.getValue();
    }

    @Override
    public String toString()
    {
        return "member " + memberId + (isRestored ? " (restored)" : isFirst ? "" : " (restarted)");
    }
}
