package io.ukehi.internal.consensus;

import io.ukehi.internal.assertion.CoverageMark;
import io.ukehi.internal.assertion.Invariant;
import io.ukehi.internal.raft.DoubtStore;
import io.ukehi.internal.raft.Introduction;

/**
 * A node that may have lost acknowledged entries does not vote, stand for election or acknowledge anything until it has
 * caught up past the possible loss (protocol-aware recovery, FAST '18). It still follows, appends and applies, and its
 * answers to heartbeats keep the leader that repairs it from stepping down.
 * <p>
 * <b>What could go wrong.</b> Raft's safety rests on this: the majority that made an entry durable and the majority
 * that elects a later leader have a node in common, and that node holds the entry when it votes (section 5.4.3). A node
 * that has lost the entry and votes breaks it.
 * <p>
 * <b>Why the rule is enough.</b> Call <i>owed</i> every entry that an earlier run of this node acknowledged and that
 * is committed by counting it, now or later. While in doubt this node is in no electing majority, so the common node is
 * always one that holds what it acknowledged, and every leader has all owed entries of the terms before its own. Let
 * the leader of this node's current term say, in answer to a question that was asked <i>in this run</i>, that its log
 * ends at X. The stored term is intact and never falls, so no owed entry is of a later term than the leader's. An owed
 * entry of an earlier term is in the leader's log, before its own first entry; one of its own term was in its log
 * before this node could acknowledge it, so before this run began, and a leader never removes an entry. So no owed
 * entry lies after X, now or later; nor does one lie after the bound that recovery has stored. Once this node's log is
 * the leader's up to the lower of the two, and durable, nothing owed is missing: only then is the doubt cleared, and
 * that is durable before the first vote or acknowledgement.
 * <p>
 * <b>An older copy</b> of a directory has lost its term too, so its leader may be a deposed one. It asks that leader
 * only after the other voters have told it the term ({@link OldCopyCheck}). So does a new node whose leader has
 * entries.
 * <p>
 * <b>A new node</b>, with a new data directory, may have lost an earlier one, with its term and vote. It is in doubt
 * like any other, with one exception: while its log is empty it votes for candidates with empty logs, and may be one.
 * Otherwise no cluster could begin. A candidate with entries does not get its vote until it has caught up. Then the
 * configuration names the log that this member had ({@link Membership#isSelfReplaced}). If that is another one, this
 * node stays in doubt until it is removed and added again, because it may have voted in a term that has had no leader
 * yet.
 * <p>
 * If a new cluster of three loses a member while only one of the other two has entries, these two therefore
 * cannot elect a leader, and wait for the lost member.
 * <p>
 * <b>A cluster begins</b> with a leader whose log is empty. Its answer ends the doubt of other members with empty logs.
 * It writes its first entry when no member is in doubt, or when a majority is not and it has waited for the others
 * ({@link Bootstrap}). Otherwise the first leader could fail after its first entry, and leave so many members in doubt
 * that no leader could be elected.
 * <p>
 * <b>The price.</b> A node in doubt does not count in any quorum. With a majority in doubt no leader can be elected,
 * and the nodes wait for an operator, because one of them may have the only copy of an acknowledged entry.
 */
final class Doubt implements Eligibility, OlderCopies
{
    private final RaftState state;
    private final DoubtStore store;
    private final OldCopyCheck oldCopyCheck;
    private final Bootstrap bootstrap;
    private long doubtfulTo;
    /** Term of the leader that has answered last. */
    private long answeredTerm = -1;
    private long askAgainNs;
    /** Whether the node has been in doubt in this run, and so knows that its log may have become shorter. */
    private boolean isLossKnown;
    /** Whether this new node has met a leader with entries. */
    private boolean isClusterFound;

    Doubt(final RaftState state, final DoubtStore store, final OldCopyCheck oldCopyCheck, final Bootstrap bootstrap)
    {
        this.state = state;
        this.store = store;
        this.oldCopyCheck = oldCopyCheck;
        this.bootstrap = bootstrap;
        this.doubtfulTo = store.doubtfulTo();
    }

    void start()
    {
        isLossKnown = DoubtStore.NO_DOUBT != doubtfulTo;
        if (!store.isNew())
        {
            oldCopyCheck.start();
        }
        askAgainNs = state.nowNs();
    }

    @Override
    public boolean isDoubtful()
    {
        return DoubtStore.NO_DOUBT != doubtfulTo || state.membership.isSelfReplaced();
    }

    @Override
    public boolean isCopyWithoutTerm()
    {
        return state.memory.isCopy() && !oldCopyCheck.isTermKnown();
    }

    @Override
    public boolean mayStand()
    {
        return (!isDoubtful() || isBlank()) && oldCopyCheck.isOwnLogComplete();
    }

    @Override
    public boolean mayVoteFor(final long lastLogTerm, final long lastLogIndex)
    {
        return (!isDoubtful() || (isBlank() && 0 == lastLogIndex)) &&
            oldCopyCheck.isComplete(lastLogTerm, lastLogIndex);
    }

    @Override
    public boolean isNew()
    {
        return store.isNew() && 0 == state.log.lastIndex();
    }

    /** A node that is joining a cluster is not blank: that cluster has begun, and it must not help to begin another. */
    private boolean isBlank()
    {
        return isNew() && state.membership.isSelfVoter() && !state.membership.isSelfReplaced() &&
            bootstrap.isPossible;
    }

    @Override
    public boolean beginCluster(final int vouchingCount)
    {
        final int voters = state.membership.current().voters().length;
        if (vouchingCount < (bootstrap.isEarly() ? voters : Quorum.size(voters)) || !mayStand() ||
            !bootstrap.isWanted())
        {
            return false;
        }
        if (DoubtStore.NO_DOUBT != doubtfulTo)
        {
            Invariant.check(isBlank(), "a node in doubt leads only a cluster that begins", state.log.lastIndex());
            store.clear();
            doubtfulTo = DoubtStore.NO_DOUBT;
        }
        return true;
    }

    @Override
    public void onAnswer(final int fromId, final Introduction said, final boolean hasKeptRunning)
    {
        oldCopyCheck.onAnswer(fromId, said, hasKeptRunning);
    }

    @Override
    public boolean onOlderCopy()
    {
        if (store.isNew())
        {
            return false;
        }
        state.memory.isCopy(true);
        oldCopyCheck.require();
        isLossKnown = true;
        if (Long.MAX_VALUE == doubtfulTo)
        {
            return false;
        }
        store.raise(state.term());
        doubtfulTo = Long.MAX_VALUE;
        answeredTerm = -1;
        askAgainNs = state.nowNs();
        return true;
    }

    @Override
    public boolean onShortLog()
    {
        return !isLossKnown && onOlderCopy();
    }

    /**
     * The log must equal a leader's up to this index before this node counts; {@link DoubtStore#NO_DOUBT} if it counts.
     */
    long doubtfulTo()
    {
        return doubtfulTo;
    }

    /**
     * Asks the leader how far its log reaches, until it answers. The answer stays valid. The next leader is asked as
     * well, because its log may end earlier and never reach that index.
     */
    int ask()
    {
        if (!isDoubtful() || answeredTerm == state.term() || !state.hasLeader() ||
            !oldCopyCheck.isTermKnown() || state.nowNs() - askAgainNs < 0)
        {
            return 0;
        }
        askAgainNs = state.nowNs() + state.config.heartbeatIntervalNs;
        state.askForEntries(state.leaderId(), 0, 0);
        return 1;
    }

    /**
     * The leader of the current term has answered how far its log reaches.
     *
     * @param runId from the request. An answer to an earlier run may be from before the loss.
     */
    void onLeaderLog(final int fromId, final long term, final long runId, final long lastIndex)
    {
        if (!isDoubtful() || runId != state.config.runId || term != state.term() ||
            fromId != state.leaderId() || !oldCopyCheck.isTermKnown())
        {
            return;
        }
        if (lastIndex > 0 && store.isNew() && !isClusterFound && state.config.bootstrapTimeoutNs > 0)
        {
            isClusterFound = true;
            oldCopyCheck.require();
        }
        else if (lastIndex > 0)
        {
            answeredTerm = state.term();
            doubtfulTo = Math.min(doubtfulTo, lastIndex);
        }
        else if (0 == lastIndex && isBlank())
        {
            CoverageMark.CLUSTER_BEGINS.hit();
            end();
        }
    }

    @Override
    public long ackableIndex(final long index)
    {
        if (DoubtStore.NO_DOUBT != doubtfulTo && index >= doubtfulTo && !state.membership.isSelfReplaced())
        {
            CoverageMark.DOUBT_HEALED.hit();
            end();
        }
        return isDoubtful() || !oldCopyCheck.isTermKnown() ? NOTHING : index;
    }

    private void end()
    {
        store.clear();
        doubtfulTo = DoubtStore.NO_DOUBT;
        state.become(state.role(), state.leaderId());
    }
}
