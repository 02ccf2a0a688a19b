package io.ukehi.internal.service;

import io.ukehi.codecs.client.StatusReplyEncoder;
import io.ukehi.internal.consensus.Raft;
import io.ukehi.internal.consensus.VoterCount;
import io.ukehi.internal.raft.DoubtStore;
import io.ukehi.internal.replica.Replica;
import io.ukehi.raft.Role;

/**
 * The values of a replica that both clients and counters show, so that the two cannot disagree about their meaning.
 * In each cycle, the node copies each value to its counter of the same name.
 */
public enum StatusField
{
    FIRST_INDEX, LAST_INDEX, DURABLE_INDEX, COMMIT_INDEX, APPLIED_INDEX, ELECTION_COUNT, DOUBTFUL_TO, SNAPSHOT_INDEX,
    SNAPSHOT_TAKEN_BYTES, SNAPSHOT_SENT_PERCENT, SNAPSHOT_RECEIVED_PERCENT, SNAPSHOT_LOADED_PERCENT, STATE_SIZE,
    STATE_LIMIT, CHECKED_INDEX, DIFFERENT_INDEX, UNDECIDED_INDEX, STATE_DIFFERENCE_COUNT, LAG_ENTRIES, CATCH_UP_SECONDS,
    VOTER_COUNT, UP_TO_DATE_VOTERS, SPARE_VOTERS, CUT_OFF_ID, REPLACED, AWAITING_VOTERS;

    /**
     * Reads all values, each to the index of its ordinal. A function in each constant would be shorter, but the JVM
     * could not inline those calls, and every duty cycle makes them.
     */
    public static void read(final Replica replica, final long[] values)
    {
        final Raft raft = replica.raft();
        final VoterCount voters = raft.voterCount();
        values[FIRST_INDEX.ordinal()] = replica.log().firstIndex();
        values[LAST_INDEX.ordinal()] = replica.log().lastIndex();
        values[DURABLE_INDEX.ordinal()] = replica.log().durableIndex();
        values[COMMIT_INDEX.ordinal()] = raft.commitIndex();
        values[APPLIED_INDEX.ordinal()] = replica.appliedIndex();
        values[ELECTION_COUNT.ordinal()] = raft.electionCount();
        values[DOUBTFUL_TO.ordinal()] = doubtOf(replica);
        values[SNAPSHOT_INDEX.ordinal()] = replica.snapshotIndex();
        values[SNAPSHOT_TAKEN_BYTES.ordinal()] = replica.snapshotTakenBytes();
        values[SNAPSHOT_SENT_PERCENT.ordinal()] = raft.snapshots().sentPercent();
        values[SNAPSHOT_RECEIVED_PERCENT.ordinal()] = replica.snapshotReceivedPercent();
        values[SNAPSHOT_LOADED_PERCENT.ordinal()] = replica.snapshotLoadedPercent();
        values[STATE_SIZE.ordinal()] = replica.stateSize();
        values[STATE_LIMIT.ordinal()] = replica.stateLimit();
        values[CHECKED_INDEX.ordinal()] = replica.checks().comparedIndex();
        values[DIFFERENT_INDEX.ordinal()] = replica.checks().differentIndex();
        values[UNDECIDED_INDEX.ordinal()] = replica.checks().undecidedIndex();
        values[STATE_DIFFERENCE_COUNT.ordinal()] = replica.checks().stateDifferenceCount();
        values[LAG_ENTRIES.ordinal()] = replica.catchUp().entries();
        values[CATCH_UP_SECONDS.ordinal()] = replica.catchUp().seconds();
        values[VOTER_COUNT.ordinal()] = voters.voters();
        values[UP_TO_DATE_VOTERS.ordinal()] = voters.upToDate();
        values[SPARE_VOTERS.ordinal()] = voters.spare();
        values[CUT_OFF_ID.ordinal()] = voters.cutOffId();
        values[REPLACED.ordinal()] = raft.isReplacedForGood() ? 1 : 0;
        values[AWAITING_VOTERS.ordinal()] = raft.isHeldByVoters() ? 1 : 0;
    }

    static void encode(final long[] values, final StatusReplyEncoder status)
    {
        status.firstIndex(values[FIRST_INDEX.ordinal()])
            .lastIndex(values[LAST_INDEX.ordinal()])
            .durableIndex(values[DURABLE_INDEX.ordinal()])
            .commitIndex(values[COMMIT_INDEX.ordinal()])
            .appliedIndex(values[APPLIED_INDEX.ordinal()])
            .electionCount(values[ELECTION_COUNT.ordinal()])
            .doubtfulTo(values[DOUBTFUL_TO.ordinal()])
            .snapshotIndex(values[SNAPSHOT_INDEX.ordinal()])
            .snapshotTakenBytes(values[SNAPSHOT_TAKEN_BYTES.ordinal()])
            .snapshotSentPercent((int)values[SNAPSHOT_SENT_PERCENT.ordinal()])
            .snapshotReceivedPercent((int)values[SNAPSHOT_RECEIVED_PERCENT.ordinal()])
            .snapshotLoadedPercent((int)values[SNAPSHOT_LOADED_PERCENT.ordinal()])
            .stateSize(values[STATE_SIZE.ordinal()])
            .stateLimit(values[STATE_LIMIT.ordinal()])
            .checkedIndex(values[CHECKED_INDEX.ordinal()])
            .differentIndex(values[DIFFERENT_INDEX.ordinal()])
            .undecidedIndex(values[UNDECIDED_INDEX.ordinal()])
            .differenceCount(values[STATE_DIFFERENCE_COUNT.ordinal()])
            .lagEntries(values[LAG_ENTRIES.ordinal()])
            .catchUpSeconds(values[CATCH_UP_SECONDS.ordinal()])
            .voterCount((int)values[VOTER_COUNT.ordinal()])
            .upToDateVoters((int)values[UP_TO_DATE_VOTERS.ordinal()])
            .spareVoters((int)values[SPARE_VOTERS.ordinal()])
            .cutOffId((int)values[CUT_OFF_ID.ordinal()])
            .replaced((short)values[REPLACED.ordinal()])
            .awaitingVoters((short)values[AWAITING_VOTERS.ordinal()]);
    }

    /** The leader of a cluster that begins has lost nothing, but its doubt ends only with its first entry. */
    private static long doubtOf(final Replica replica)
    {
        return Role.LEADER == replica.raft().role() && 0 == replica.log().lastIndex() ?
            DoubtStore.NO_DOUBT : replica.raft().doubtfulTo();
    }
}
