package io.ukehi.internal.node.monitoring;

import io.ukehi.internal.node.NodeAccess;
import io.ukehi.internal.raft.RaftEvents;
import io.ukehi.internal.report.ErrorLog;
import io.ukehi.node.ClusterException;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.agrona.concurrent.NanoClock;

/**
 * Counts and reports the messages that Raft refuses. Correct members send none, so each is an error. Each reason has
 * its own limit of reports, so that a flood of one does not hide another.
 */
public final class RefusedMessages
{
    private record Reason(AtomicLong count, LimitedReports reports)
    {
    }

    private final Map<String, Reason> reasons = new ConcurrentHashMap<>();
    private final int memberId;
    private final ErrorLog errors;
    private final NanoClock clock;

    public RefusedMessages(final int memberId, final ErrorLog errors, final NanoClock clock)
    {
        this.memberId = memberId;
        this.errors = errors;
        this.clock = clock;
    }

    /** As {@link RaftEvents#onRefused}. Duty-cycle thread. */
    public void onRefused(final int fromId, final String text)
    {
        Reason reason = reasons.get(text);
        if (null == reason)
        {
            reason = new Reason(new AtomicLong(), new LimitedReports(errors, clock));
            reasons.put(text, reason);
        }
        reason.count.incrementAndGet();
        reason.reports.report(ClusterException.class, () -> NodeAccess.get().clusterException(
            "member " + memberId + " has refused a message of member " + fromId + ": " + text + ". " + adviceOn(text)));
    }

    private static String adviceOn(final String reason)
    {
        return RaftEvents.TWO_LEADERS.equals(reason) ?
            "The cluster may have two histories, for example because a data directory was copied or put back. Stop " +
            "the clients, keep copies of all data directories, and compare the members with \"ukehi status\"" :
            "The message has no effect. If this repeats, check the memory and the disk of both members and the " +
            "network between them, and that no other process runs as the sender";
    }

    /** Numbers of refused messages by reason. Any thread. */
    public Map<String, Long> counts()
    {
        final Map<String, Long> counts = new TreeMap<>();
        reasons.forEach((text, reason) -> counts.put(text, reason.count.get()));
        return counts;
    }
}
