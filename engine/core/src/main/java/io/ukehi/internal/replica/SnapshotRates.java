package io.ukehi.internal.replica;

import io.ukehi.internal.bounded.RateLimit;
import io.ukehi.internal.consensus.Raft;
import io.ukehi.internal.raft.RaftLog;
import io.ukehi.raft.Role;

/**
 * Sets the rates at which a replica writes and sends snapshots, and divides the writing into slices.
 * <p>
 * The slices are small and the rate gives way to commands, because larger or faster writes delay the fsyncs of the log.
 * So under load a snapshot of 1 GiB may take 32 s.
 */
final class SnapshotRates
{
    /** Shortest slice. For less it would not be worth to continue the task in this cycle. */
    private static final int MIN_SLICE_LENGTH = 4 * 1024;
    /** A slice grows with the entries of its cycle, up to this many usual slices. */
    private static final int MAX_SLICES = 64;
    /** Slices that may follow one another without a pause, at least. */
    private static final int BURST_SLICES = 4;
    /** The unused rate of this part of a second is kept, because a duty cycle may sleep or work that long. */
    private static final int BURSTS_PER_SECOND = 200;
    /** Nobody waits for an ordinary snapshot, but a cluster has no member to spare while it sends one. */
    private static final double WRITE_TOLERANCE = 1.25;
    private static final double SEND_TOLERANCE = 2;
    /** A member that is short of space leaves a quarter of its state for the log that accrues during a snapshot. */
    private static final int SHORT_SPACE_FACTOR = 4;

    private final SnapshotPolicy policy;
    private final RaftLog log;
    private final SparePace writing;
    private final SparePace sending;
    private final RateLimit limit;
    boolean isShortOfSpace;
    /** With this many bytes for each byte of log, all members have their turn before the next snapshot is due. */
    private int logFactor;
    private boolean hasFlusher;
    private long logBytes;
    private long logBytesOfCycle;
    private long writtenBytes;

    SnapshotRates(final SnapshotPolicy policy, final RaftLog log)
    {
        this.policy = policy;
        this.log = log;
        writing = new SparePace(policy.leastBytesPerSecond(), WRITE_TOLERANCE);
        sending = new SparePace(policy.leastBytesPerSecond(), SEND_TOLERANCE);
        limit = new RateLimit(policy.bytesPerSecond(), BURST_SLICES * (long)policy.sliceLength());
    }

    /** Called in each cycle, also without a snapshot, to learn how quick entries usually are. */
    void onCycle(final Raft raft, final long appliedBytes, final long nowNs)
    {
        if (!policy.isAdaptive())
        {
            return;
        }
        logBytesOfCycle = appliedBytes - logBytes;
        logBytes = appliedBytes;
        final long doneIndex = doneIndex(raft);
        writing.onEntries(log.lastIndex(), doneIndex, nowNs);
        sending.onEntries(log.lastIndex(), doneIndex, nowNs);
        if (writing.isPeriodOver(nowNs))
        {
            logFactor = Math.max(raft.configuration().voters().length + 1, isShortOfSpace ? SHORT_SPACE_FACTOR : 0);
            final long rate =
                Math.min(policy.bytesPerSecond(), writing.nextRate(logBytes, logFactor, writtenBytes, nowNs));
            limit.change(rate, Math.max(BURST_SLICES * (long)policy.sliceLength(), rate / BURSTS_PER_SECOND));
            raft.snapshots().rate(sending.nextRate(logBytes, logFactor, raft.snapshots().bytesSent(), nowNs));
        }
    }

    /** The last entry for which this member has done its part. */
    long doneIndex(final Raft raft)
    {
        // Without a flusher, entries are durable in their own cycle. Then only the commit shows a delay.
        final boolean isLeader = Role.LEADER == raft.role();
        hasFlusher |= !isLeader && log.durableIndex() < log.lastIndex();
        return isLeader || !hasFlusher ? raft.commitIndex() : log.durableIndex();
    }

    /** The writing begins. */
    void begin(final long nowNs)
    {
        limit.begin(nowNs);
    }

    /** Bytes that may be written in this cycle. */
    int sliceLength(final long nowNs)
    {
        final int usual = policy.sliceLength();
        final long allowance = limit.allowance(nowNs);
        return allowance < Math.min(MIN_SLICE_LENGTH, usual) ?
            0 : (int)Math.min(allowance, Math.clamp(logFactor * logBytesOfCycle, usual, MAX_SLICES * (long)usual));
    }

    void onWritten(final int bytes)
    {
        limit.use(bytes);
        writtenBytes += bytes;
    }
}
