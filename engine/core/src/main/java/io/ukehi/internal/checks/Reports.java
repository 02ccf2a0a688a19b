package io.ukehi.internal.checks;

import io.ukehi.internal.consensus.CheckChannel;
import io.ukehi.internal.consensus.Raft;
import io.ukehi.internal.raft.Digests;
import io.ukehi.internal.raft.Failure;
import io.ukehi.internal.raft.Findings;
import io.ukehi.internal.raft.Message;
import org.agrona.collections.Int2ObjectHashMap;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Exchanges the members' {@link Report reports}. Each member sends its own to all others, so that each one notices when
 * no majority has one state. It repeats the report while it waits for the leader to record something.
 */
final class Reports
{
    final Report own = new Report();

    private final Raft raft;
    private final CheckChannel channel;
    private final Findings findings;
    private final int memberId;
    private final Int2ObjectHashMap<Report> byMember = new Int2ObjectHashMap<>();
    private final UnsafeBuffer body = new UnsafeBuffer(new byte[Digests.LENGTH + Failure.MAX_LENGTH]);
    private boolean isChanged;
    private long sentNs;
    /** Counts the reports that were sent and received, so that the leader counts votes only after a new one. */
    private long count;

    Reports(final Raft raft, final int memberId)
    {
        this.raft = raft;
        this.channel = raft.checks();
        this.findings = raft.checks().findings();
        this.memberId = memberId;
        byMember.put(memberId, own);
    }

    /** The report of a member, which is empty if it has sent none. */
    Report of(final int id)
    {
        Report report = byMember.get(id);
        if (null == report)
        {
            report = new Report();
            byMember.put(id, report);
        }
        return report;
    }

    long count()
    {
        return count;
    }

    void onReport(final Message message)
    {
        final Report report = of(message.peerId);
        if (message.length >= Digests.LENGTH)
        {
            report.digests.read(message.body, message.offset, Digests.LENGTH);
            report.failure =
                Failure.decode(message.body, message.offset + Digests.LENGTH, message.length - Digests.LENGTH);
            report.term = message.term;
            report.commitIndex = message.commitIndex;
            report.wantedIndex = message.index;
            count++;
        }
    }

    /** The others must hear this member's report again. */
    void onChanged()
    {
        isChanged = true;
    }

    /** Asks the leader for a check at an index or a later one. */
    void want(final long index)
    {
        isChanged |= index > own.wantedIndex;
        own.wantedIndex = Math.max(own.wantedIndex, index);
    }

    /** Time until the next report is due; {@link Long#MAX_VALUE} if none is. */
    long untilNs(final long nowNs)
    {
        if (isChanged)
        {
            return 0;
        }
        final boolean isWaiting = null != own.failure ||
            Math.max(own.digests.index(), own.wantedIndex) > findings.result().index();
        return isWaiting ? sentNs + channel.heartbeatIntervalNs() - nowNs : Long.MAX_VALUE;
    }

    /** Sends the report if that is due. The member must have followed the failures in its log. Returns work done. */
    int doWork(final long nowNs)
    {
        if (untilNs(nowNs) > 0)
        {
            return 0;
        }
        isChanged = false;
        sentNs = nowNs;
        count++;
        own.commitIndex = raft.commitIndex();
        body.putBytes(0, own.digests.buffer(), 0, Digests.LENGTH);
        final int length = Digests.LENGTH + (null == own.failure ? 0 : own.failure.encode(body, Digests.LENGTH));
        for (final int id : raft.configuration().members())
        {
            if (id != memberId)
            {
                final Message message = channel.message(Message.Type.CHECK_REPORT, id).body(body, 0, length);
                message.commitIndex = own.commitIndex;
                message.index = own.wantedIndex;
                channel.send(message);
            }
        }
        return 1;
    }
}
