package io.ukehi.sim.world;

import io.ukehi.internal.protocol.EntryType;
import io.ukehi.internal.raft.Configuration;
import io.ukehi.internal.raft.EntryCursor;
import io.ukehi.internal.raft.PayloadRun;
import io.ukehi.internal.raft.RaftLog;
import io.ukehi.internal.segment.EntryFrame;
import io.ukehi.sim.FaultKind;
import io.ukehi.sim.SimRandom;
import io.ukehi.sim.environment.Rule;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.agrona.BitUtil;
import org.agrona.DirectBuffer;
import org.agrona.collections.LongHashSet;

/**
 * Passes a node's log to Raft, and checks it. Over all runs of the node it remembers a digest of each entry,
 * which includes all entries before. After a restart it knows what the disk must still have.
 */
final class ObservedLog implements RaftLog
{
    private static final long FACTOR = 0x9E3779B97F4A7C15L;
    private static final long[] NONE = {};

    private final SimNode node;
    private RaftLog log;
    private EntryCursor cursor;
    private long[] digests = new long[256];
    private long[] terms = new long[256];
    private long[] tokens = new long[256];
    private long lastIndex;
    private long durableIndex;
    /** From here on entries are being removed; {@link Long#MAX_VALUE} if none are. */
    private long truncatingFrom = Long.MAX_VALUE;
    /**
     * The log before a truncation that did not complete. If an fsync failed, the page cache may have been truncated and
     * the platter not. So the entries may be back after a power cut, as long as nothing was made durable in their
     * place. That does no harm: nobody was told of the truncation.
     */
    private long[] digestsBeforeTruncation = NONE;
    private long unsureFrom = Long.MAX_VALUE;
    /** The log as an append that did not come to its end would have made it. */
    private long[] attempted = NONE;
    /**
     * What truncations have removed. An old sector may bring it back; only the damage after it tells it from a new one.
     */
    private final LongHashSet removed = new LongHashSet();
    /** Index of the snapshot that is taking the place of the log; 0 if none is. */
    private long replacedBy;
    /** Of the log when it was last seen. */
    private long firstIndex = 1;
    /** Who the members are by the log, in the order of their entries. */
    private final List<Configuration> configurations = new ArrayList<>();
    private final List<Long> configurationIndexes = new ArrayList<>();

    ObservedLog(final SimNode node)
    {
        this.node = node;
    }

    /** A run begins: what was recovered is how the last log began, and no less than was durable, or the node knows. */
    void attach(final RaftLog recovered)
    {
        cursor = recovered.newCursor();
        final int last = (int)recovered.lastIndex();
        final long first = recovered.firstIndex();
        final long[] before = Arrays.copyOf(digests, (int)lastIndex + 1);
        // A snapshot has taken the place of a log that had not come so far, or had come another way.
        final boolean isReplaced = last > 0 && last == first - 1 && first != firstIndex;
        final boolean isOther = isReplaced &&
            (last >= before.length || before[last] != node.world().invariants().committedDigestAt(last));
        final int promised = isOther ? 0 : (int)Math.min(durableIndex, truncatingFrom - 1);
        firstIndex = first;
        log = recovered;
        lastIndex = 0;
        assumeCommitted(first - 1, recovered.termAt(first - 1));
        replacedBy = 0;
        forgetConfigurations(0);
        collect(first, last);
        if (last < promised)
        {
            node.doubt().lost(before, promised);
        }
        else
        {
            Rule.check(before[promised] == digests[promised],
                "what was durable is the same after a restart", node.id(), promised);
        }
        // A digest stands for all entries before it too.
        final boolean isPrefix = last < before.length && before[last] == digests[last];
        final boolean isBack = last < digestsBeforeTruncation.length && digestsBeforeTruncation[last] == digests[last];
        final boolean isAttempt = last < attempted.length && attempted[last] == digests[last];
        final boolean isOld = null != node.recovery().fault() && removed.contains(digests[last]);
        final boolean isLost = node.doubt().wasLost(last, digests[last]);
        Rule.check(isPrefix || isBack || isReplaced || isAttempt || isOld || isLost,
            "what was in the log is the same after a restart", node.id(), last);
        attempted = NONE;
        truncatingFrom = Long.MAX_VALUE;
        Rule.check(!node.world().blocks().isContinued(digests[last]), "a log ends with a whole frame", node.id(), last);
        if (last + 1 < before.length && node.recovery().tornBytes() > 0)
        {
            node.world().blocks().onEvent(FaultKind.TORN_BLOCK, before[last + 1]);
        }
    }

    /** A run ends; what it had made durable is expected back. */
    void detach()
    {
        if (null == log)
        {
            return;
        }
        firstIndex = log.firstIndex();
        // A log that died while damage was joined to what lies after it has told nobody how far it reaches now.
        durableIndex = 0 == replacedBy ? Math.min(lastIndex, log.durableIndex()) : replacedBy;
        log = null;
        if (Long.MAX_VALUE != truncatingFrom)
        {
            digestsBeforeTruncation = Arrays.copyOf(digests, (int)lastIndex + 1);
            unsureFrom = truncatingFrom;
        }
        else if (durableIndex >= unsureFrom)
        {
            digestsBeforeTruncation = NONE;
            unsureFrom = Long.MAX_VALUE;
        }
    }

    /** What lies before the log is contained in a snapshot, so it is what was committed. */
    private void assumeCommitted(final long to, final long term)
    {
        grow((int)to);
        for (long index = 1; index <= to; index++)
        {
            digests[(int)index] = node.world().invariants().committedDigestAt(index);
        }
        if (to > 0)
        {
            terms[(int)to] = term;
        }
    }

    private void grow(final int to)
    {
        if (to >= digests.length)
        {
            final int length = Math.max(to + 1, 2 * digests.length);
            digests = Arrays.copyOf(digests, length);
            terms = Arrays.copyOf(terms, length);
            tokens = Arrays.copyOf(tokens, length);
        }
    }

    private void collect(final long from, final long to)
    {
        grow((int)to);
        long index = from;
        while (index <= to)
        {
            log.read(index, to, Integer.MAX_VALUE, cursor);
            while (cursor.next())
            {
                Rule.check(cursor.index() == index, "the entry that was asked for", node.id(), index);
                final int i = (int)index;
                final long crc = cursor.frameCrc();
                terms[i] = cursor.term();
                tokens[i] = cursor.token();
                digests[i] = digest(digests[i - 1], crc, cursor.frameLength(), tokens[i], terms[i]);
                node.world().blocks().onEntry(node, digests[i], cursor);
                if (EntryType.CONFIGURATION == cursor.type())
                {
                    final Configuration next = Configuration.decode(
                        cursor.buffer(), cursor.bodyOffset(), cursor.bodyLength());
                    if (1 == log.firstIndex())
                    {
                        node.world().programs().onConfiguration(configuration(), next);
                    }
                    configurations.add(next);
                    configurationIndexes.add(index);
                }
                index++;
            }
        }
        lastIndex = to;
    }

    private void forgetConfigurations(final long fromIndex)
    {
        while (!configurations.isEmpty() && configurationIndexes.getLast() >= fromIndex)
        {
            configurations.removeLast();
            configurationIndexes.removeLast();
        }
    }

    /** Who the members are by the newest entry of the log that tells; null if none does. */
    Configuration configuration()
    {
        return configurations.isEmpty() ? null : configurations.getLast();
    }

    long digestAt(final long index)
    {
        return index >= 0 && index <= lastIndex ? digests[(int)index] : -1;
    }

    long tokenAt(final long index)
    {
        return tokens[(int)index];
    }

    @Override
    public long firstIndex()
    {
        if (null != log)
        {
            return log.firstIndex();
        }
        return replacedBy > 0 ? replacedBy + 1 : firstIndex;
    }

    @Override
    public long lastIndex()
    {
        return lastIndex;
    }

    @Override
    public long lastTerm()
    {
        return null == log ? terms[(int)lastIndex] : log.lastTerm();
    }

    @Override
    public long lastToken()
    {
        return null == log ? tokens[(int)lastIndex] : log.lastToken();
    }

    @Override
    public long lastClusterTimeNs()
    {
        return log.lastClusterTimeNs();
    }

    @Override
    public long durableIndex()
    {
        return null == log ? Math.min(durableIndex, truncatingFrom - 1) : log.durableIndex();
    }

    @Override
    public long termAt(final long index)
    {
        if (null != log)
        {
            return log.termAt(index);
        }
        return index >= 0 && index <= lastIndex ? terms[(int)index] : UNKNOWN_TERM;
    }

    @Override
    public long append(
        final int type, final long term, final long token, final long clusterTimeNs, final PayloadRun run)
    {
        final long stepNs = clusterTimeNs - log.lastClusterTimeNs();
        final long index = log.append(type, term, token, clusterTimeNs, run);
        if (index > 0)
        {
            Rule.check(index == lastIndex + 1, "entries follow one another", node.id(), index);
            Rule.check(
                index + run.count() - 1 == log.lastIndex(), "a run is limited to what was appended", node.id(), index);
            collect(index, log.lastIndex());
            for (int i = (int)index; i <= lastIndex; i++)
            {
                node.ownTime().onStamped(digests[i - 1], i == index ? stepNs : 0, digests[i]);
            }
        }
        else
        {
            node.ownTime().onRefused();
        }
        return index;
    }

    @Override
    public EntryCursor newCursor()
    {
        return log.newCursor();
    }

    @Override
    public boolean verify(final EntryCursor run, final DirectBuffer buffer, final int offset, final int length)
    {
        return log.verify(run, buffer, offset, length);
    }

    @Override
    public boolean hasRoom()
    {
        return log.hasRoom();
    }

    @Override
    public long appendFrames(final EntryCursor run)
    {
        final long result;
        try
        {
            result = log.appendFrames(run);
        }
        catch (final RuntimeException death)
        {
            attempt(run);
            throw death;
        }
        if (result > 0)
        {
            // Entries that damage had cut off may be part of the log again after the appended ones.
            final long first = lastIndex + 1;
            collect(first, log.lastIndex());
            if (null != node.recovery().fault() && node.recovery().fault().index() == first)
            {
                node.world().blocks().onEvent(FaultKind.REPAIRED_BLOCK, digests[(int)first]);
            }
            node.ownTime().onReceived();
        }
        return result;
    }

    /** The process dies in the middle of appending: the next one may find as much of the run as was stored. */
    private void attempt(final EntryCursor run)
    {
        int index = (int)lastIndex;
        attempted = Arrays.copyOf(digests, index + 1 + run.count());
        final DirectBuffer frames = run.buffer();
        int at = run.frameOffset();
        while (at < run.offset() + run.length())
        {
            for (int ordinal = 0; ordinal <= EntryFrame.more(frames, at); ordinal++)
            {
                index++;
                attempted[index] = digest(attempted[index - 1], EntryFrame.crc(frames, at),
                    EntryFrame.alignedLength(frames, at), EntryFrame.token(frames, at) + ordinal,
                    EntryFrame.term(frames, at));
            }
            at += BitUtil.align(EntryFrame.length(frames, at), EntryFrame.ALIGNMENT);
        }
    }

    private static long digest(
        final long before, final long crc, final int frameLength, final long token, final long term)
    {
        return SimRandom.mix(before * FACTOR ^ crc << 20 ^ frameLength ^ token << 7 ^ term);
    }

    @Override
    public void truncateFrom(final long index)
    {
        node.world().invariants().beforeTruncation(node, index);
        for (int i = (int)index; i <= lastIndex; i++)
        {
            removed.add(digests[i]);
        }
        node.world().blocks().onEvent(FaultKind.TRUNCATED_BLOCK, digests[(int)index]);
        truncatingFrom = index;
        node.world().faults().beforeTruncation(node);
        log.truncateFrom(index);
        truncatingFrom = Long.MAX_VALUE;
        forgetConfigurations(index);
        lastIndex = index - 1;
        Rule.check(log.lastIndex() == lastIndex, "a truncation removes what it says", node.id(), index);
    }

    @Override
    public int read(final long fromIndex, final long toIndex, final int maxBytes, final EntryCursor run)
    {
        return log.read(fromIndex, toIndex, maxBytes, run);
    }

    @Override
    public long damagedIndex()
    {
        return log.damagedIndex();
    }

    @Override
    public boolean repairFrames(final EntryCursor entries)
    {
        return log.repairFrames(entries);
    }

    @Override
    public int frameCrcAt(final long index)
    {
        return log.frameCrcAt(index);
    }

    @Override
    public long nextNoted(final long index)
    {
        return log.nextNoted(index);
    }

    @Override
    public long purgeTo(final long index)
    {
        Rule.check(index <= node.snapshotIndex() + 1,
            "the log is given up only below a durable snapshot", node.id(), index);
        final long purgedTo = log.purgeTo(index);
        node.world().faults().onPurged();
        return purgedTo;
    }

    @Override
    public boolean isPurging()
    {
        return log.isPurging();
    }

    @Override
    public void resetTo(
        final long index, final long term, final long token, final long timeNs, final int frameCrc)
    {
        Rule.check(termAt(index) != term, "a log that holds a snapshot's last entry is kept", node.id(), index);
        // The snapshot is durable: if the process dies on the way, the next one begins with it all the same.
        replacedBy = index;
        lastIndex = index;
        forgetConfigurations(0);
        assumeCommitted(index, term);
        tokens[(int)index] = token;
        log.resetTo(index, term, token, timeNs, frameCrc);
        replacedBy = 0;
    }

    @Override
    public void onCommit(final long commitIndex)
    {
        log.onCommit(commitIndex);
        node.world().members().onCommitted(configurations, configurationIndexes, commitIndex);
    }

    @Override
    public int flush()
    {
        return log.flush();
    }

    @Override
    public long indexBefore(final long index, final long bytes)
    {
        return log.indexBefore(index, bytes);
    }
}
