package io.ukehi.internal.statemachine;

import io.ukehi.internal.assertion.CoverageMark;
import io.ukehi.internal.raft.KeyTerms;
import io.ukehi.internal.raft.Terms;
import io.ukehi.statemachine.SnapshotLoader;
import io.ukehi.statemachine.SnapshotTask;
import java.util.concurrent.TimeUnit;

/**
 * The request keys: replicated state beside the state machine's, which depends on log entries alone. This class decides
 * when there is room for a key, when a key is forgotten, and what the absence of a key proves.
 * <p>
 * <b>Room.</b> A command with a new key is applied only while the table is below fifteen sixteenths of its limit. The
 * rest is for barring keys, so that requests can still be settled when new ones are refused. The length of a reply is
 * known only afterwards, so the table may exceed either mark by one record, for which each member has planned.
 * <p>
 * <b>Forgetting.</b> Entries with keys and keep-alives forget a few keys each, and only keys whose retention has ended.
 * Other entries do no work here.
 * <p>
 * <b>Time.</b> The time between the last entry of a term and the first of the next does not count towards the
 * retention. Only there can cluster time leap, after all members were down, and the log does not tell a wrong clock
 * from a long outage. After an outage, clients repeat their requests.
 * <p>
 * <b>Absence.</b> A key that is not in the table was never applied, unless it was first sent before the newest applied
 * key that was forgotten, or before a restore or a recovery of the quorum. Both of these skip {@link Terms}. A key of
 * unknown age may have been sent before all of that.
 * <p>
 * Duty-cycle thread.
 * <p>
 * The keys lie in native memory outside the JVM's limit of direct memory. A share of that limit would lower the store's
 * limit in clusters that never use keys.
 */
public final class Keys
{
    /** Keys that a keep-alive forgets at most, in a fraction of a millisecond. */
    static final int FORGOTTEN_BY_KEEP_ALIVE = 16 * 1024;
    /** So a table that gets as many keys as before shrinks if it is behind. */
    static final int FORGOTTEN_BY_KEY = 2;

    /** Clocks may be off by so much, or by a quarter of the retention if that is less. */
    private static final long MAX_CLOCK_ERROR_NS = TimeUnit.SECONDS.toNanos(30);
    /** In place of {@link #lostNs}, until the first leader after a recovery of the quorum tells the time. */
    private static final long LOST_UNTIL_NEXT_TERM = Long.MAX_VALUE;

    /** Null before the first key. */
    private KeyTable table;
    private long seed;
    private KeyTerms terms = KeyTerms.NONE;
    /** The rule of {@link io.ukehi.internal.legacy.LogRules} that is in force. */
    boolean doubtsKeysWithoutTime;
    /** Cluster time of the newest applied key that was forgotten; 0 if none was. */
    long forgottenNs;
    /** Cluster time at which the cluster went on after it may have lost entries; 0 if it never has. */
    long lostNs;
    /** Sum of the times between terms that have not counted. The table's times are cluster time less this. */
    long skippedNs;
    /** Not replicated. */
    long refusedCount;

    Keys()
    {
    }

    /** Most native memory that the table takes under a limit, in bytes. A snapshot holds keys that are forgotten. */
    public static long memoryLength(final long limit, final int maxReplyLength)
    {
        return 2 * (limit + maxReplyLength) + limit / 3;
    }

    /** The limit for which the table takes about so many bytes at most. */
    public static long limitFor(final long memoryLength)
    {
        return memoryLength / 7 * 3;
    }

    /** Sets this member's secret for the index, before the first key. */
    public void seed(final long secret)
    {
        seed = secret;
    }

    KeyTable table()
    {
        if (null == table)
        {
            table = new KeyTable(seed);
            table.bytes.keepAtMost(terms.limit());
        }
        return table;
    }

    /** What the members have agreed on. Without terms, the cluster takes neither keys nor names. */
    public KeyTerms terms()
    {
        return terms;
    }

    /** Puts the terms of an entry or a snapshot in force. */
    void agree(final KeyTerms agreed)
    {
        terms = agreed.areSet() ? agreed : terms;
        if (null != table)
        {
            table.bytes.keepAtMost(terms.limit());
        }
    }

    /**
     * The members agree on terms for the first time. If their state comes from a backup, it may be from before an
     * upgrade, after which keys were applied and lost.
     */
    void onFirstTerms(final long term, final long nowNs)
    {
        lostNs = term >= Terms.SKIPPED ? nowNs : 0;
    }

    /** So much cluster time has passed before the first entry of a term. All that is known here moves on with it. */
    void skip(final long gapNs)
    {
        skippedNs += count() > 0 ? gapNs : 0;
        forgottenNs += 0 == forgottenNs ? 0 : gapNs;
        lostNs += 0 == lostNs || LOST_UNTIL_NEXT_TERM == lostNs ? 0 : gapNs;
    }

    /** The time with which the table stores a key of this cluster time. */
    long tableTimeNs(final long clusterTimeNs)
    {
        return clusterTimeNs - skippedNs;
    }

    /** The first entry of a term is applied. */
    void onNewTerm(final boolean isAfterSkip, final boolean isOfRecovery, final long nowNs)
    {
        if (terms.areSet() && (isAfterSkip || LOST_UNTIL_NEXT_TERM == lostNs))
        {
            // The entry that a recovery appends has the time of the entry before it.
            lostNs = isOfRecovery ? LOST_UNTIL_NEXT_TERM : nowNs;
        }
    }

    /** Whether the retention of the oldest key has ended. */
    public boolean hasExpired(final long nowNs)
    {
        return count() > 0 && tableTimeNs(nowNs) - table.timeNs(table.oldest()) > terms.retentionNs();
    }

    /** Forgets up to a number of expired keys. */
    void forget(final long nowNs, final int maxCount)
    {
        for (int i = 0; i < maxCount && hasExpired(nowNs); i++)
        {
            if (!doubtsKeysWithoutTime || Verdict.APPLIED == table.verdict(table.oldest()))
            {
                forgottenNs = table.timeNs(table.oldest()) + skippedNs;
            }
            table.dropOldest();
        }
    }

    /** Forgets expired keys until there is room for a new key. Returns whether there is. */
    boolean makeRoom(final long nowNs, final boolean isBar)
    {
        final long limit = isBar ? terms.limit() : limitOfCommands();
        // After the limit was lowered, it may take several entries to get below it.
        for (int i = 0; i < FORGOTTEN_BY_KEEP_ALIVE && usedBytes() >= limit && hasExpired(nowNs); i++)
        {
            forget(nowNs, 1);
        }
        if (usedBytes() >= limit)
        {
            CoverageMark.KEYS_FULL.hit();
            refusedCount++;
        }
        return usedBytes() < limit;
    }

    /**
     * Whether a key that is not in the table may have been applied all the same.
     *
     * @param firstSentNs by the client's clock; 0 if the client does not know.
     * @param ageNs       how long before its request that was.
     */
    boolean mayHaveLost(final long nowNs, final long firstSentNs, final long ageNs)
    {
        final long completeSinceNs = Math.max(forgottenNs, lostNs);
        if (0 == completeSinceNs || 0 == firstSentNs)
        {
            // An old log takes a key without a time to be within the retention.
            return 0 != completeSinceNs && (doubtsKeysWithoutTime || nowNs - completeSinceNs <= terms.retentionNs());
        }
        // The first estimate is late if cluster time is behind the client's clock, the second if the request was slow.
        final long sentNs = Math.max(0, Math.min(firstSentNs, nowNs - Math.max(0, ageNs)));
        return sentNs - Math.min(MAX_CLOCK_ERROR_NS, terms.retentionNs() / 4) <= completeSinceNs;
    }

    /** Number of keys, barred ones included. */
    public long count()
    {
        return null == table ? 0 : table.count();
    }

    /** Bytes that count against the limit. */
    public long usedBytes()
    {
        return null == table ? 0 : table.usedBytes();
    }

    /** Bytes of the keys in a snapshot. */
    public long encodedLength()
    {
        return usedBytes() - count() * KeyTable.INDEX_BYTES_PER_KEY;
    }

    /** From so many used bytes on, commands with new keys are refused. */
    public long limitOfCommands()
    {
        return limitOfCommands(terms.limit());
    }

    /** The same under any limit. */
    public static long limitOfCommands(final long limit)
    {
        return limit - limit / 16;
    }

    /** Bytes that new keys have counted against the limit, in the entries that this member has applied. */
    public long addedBytes()
    {
        return null == table ? 0 : table.addedBytes;
    }

    /** Bytes of native memory that the table takes now. */
    public long memoryBytes()
    {
        return null == table ? 0 : table.memory.length();
    }

    /** New keys that were refused for want of room in the entries that this member has applied since its start. */
    public long refusedCount()
    {
        return refusedCount;
    }

    /** A number that is equal for equal tables; 0 if keys were never used. */
    public long digest()
    {
        return (null == table ? 0 : table.digest()) + skippedNs +
            SessionState.mix(SessionState.mix(0, forgottenNs), lostNs);
    }

    /** Freezes the keys for a snapshot. Returns null if there is nothing to write. */
    public SnapshotTask freeze()
    {
        return 0 == count() && 0 == forgottenNs && 0 == lostNs && 0 == skippedNs ? null : new KeySnapshot.Frozen(this);
    }

    /** Drops all keys, and returns what loads those of a snapshot. */
    public SnapshotLoader load(final int maxReplyLength)
    {
        clear();
        return new KeySnapshot.Loader(this, maxReplyLength);
    }

    /** Drops all keys, and frees their memory. */
    void clear()
    {
        forgottenNs = 0;
        lostNs = 0;
        skippedNs = 0;
        if (null != table)
        {
            table.clear();
        }
    }
}
