package io.ukehi.internal.consensus;

import io.ukehi.internal.assertion.CoverageMark;
import io.ukehi.internal.raft.HardStateStore;
import io.ukehi.internal.raft.Introduction;
import io.ukehi.internal.raft.Terms;
import io.ukehi.raft.Role;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.agrona.collections.Int2ObjectHashMap;

/**
 * Asks the other voters after a start, because the data directory may be an older copy. A copy has forgotten terms,
 * votes and acknowledged entries. But each majority that counted this node had another voter in it, which remembers
 * them. Settings and messages call these voters witnesses; they are ordinary voters with all the data.
 * <ol>
 *   <li>The node neither votes nor acknowledges until it <b>knows the term</b>. For that, all other voters must answer,
 *   or a leader that a majority without this node confirms. One leader's word is not enough: it may have been suspended
 *   and replaced. The node then moves to the highest term, and gives no new vote in it.</li>
 *   <li>Then it votes only for logs that are as up to date as those of all other voters (Raft section 5.4.1). Such a
 *   log has every entry that was committed with this node's help.</li>
 *   <li>The wait ends when its own durable log is such a log.</li>
 * </ol>
 * If another voter is silent, no rule can tell an older copy from a member that was only restarted. A cluster must
 * survive the loss of a minority, so the node then does without it: at once if the rest of a majority has been running
 * since the directory last heard it, otherwise after a timeout, which ends the whole wait. It never does so if the
 * answers are <b>required</b>: by a setting, or because the directory is known to be a copy, or is new in a cluster
 * that has begun.
 * <p>
 * Unless the answers are required, a voter that reports newer entries and then stays silent for two intervals between
 * introductions (2 s) no longer counts in step 2. After five intervals of waiting, the node shows as doubtful, and
 * reports whom it waits for.
 * <p>
 * A directory is known to be a copy if another member has seen a newer state of it, or by its files: see
 * {@code Origin}. If <b>a majority are copies</b>, nobody may remember what they have
 * forgotten. Each of them then moves to a timed term before it knows the term, as a restore does ({@link Terms}). Every
 * election needs one of them, so the next leader has such a term. A copy that no longer sees that majority has heard
 * from one that has moved, and gets its term.
 */
final class OldCopyCheck
{
    /** The operator hears of a wait after this many intervals between introductions. Every start has a shorter one. */
    private static final int QUIET_INTERVALS = 5;

    /** What a member has said since it knows this node's current run id. */
    private static final class Answer
    {
        /**
         * The term of its first answer without doubt, and not as a copy. No earlier run of this node had a part in its
         * later terms.
         */
        long term;
        /** Whether all its answers were those of a copy that did not know the term. */
        boolean isCopy = true;
        /** Whether it has answered without doubt of its own. Only then its last entry counts. */
        boolean isSure;
        long lastTerm;
        long lastIndex;
        boolean hasKeptRunning;
        long heardNs;

        boolean isCoveredBy(final long otherTerm, final long otherIndex)
        {
            return otherTerm > lastTerm || (otherTerm == lastTerm && otherIndex >= lastIndex);
        }
    }

    private final RaftState state;
    private final Int2ObjectHashMap<Answer> answers = new Int2ObjectHashMap<>();
    private boolean isWaiting;
    private boolean isRequired;
    private boolean isTermKnown = true;
    private boolean isLeaderConfirmed;
    private boolean isReported;
    private long sinceNs;
    /** The term that this node has taken because a majority are copies; 0 if it has taken none. */
    private long timedTerm;

    OldCopyCheck(final RaftState state)
    {
        this.state = state;
    }

    /** The node starts on a directory that is not new. */
    void start()
    {
        isRequired = state.config.isWitnessRequired || state.memory.isCopy();
        if (isRequired || state.config.witnessTimeoutNs > 0)
        {
            begin();
        }
    }

    /** The directory may have lost terms and votes. The node waits for the other voters without a limit. */
    void require()
    {
        isRequired = true;
        begin();
    }

    private void begin()
    {
        isWaiting = true;
        isTermKnown = false;
        isLeaderConfirmed = false;
        timedTerm = 0;
        sinceNs = state.nowNs();
    }

    boolean isWaiting()
    {
        return isWaiting;
    }

    /** Whether the wait is longer than that of an ordinary start, so that the node's status shows it. */
    boolean isReported()
    {
        return isReported;
    }

    /** Whether this node's term is at least that of every leader which it has helped to elect. */
    boolean isTermKnown()
    {
        return isTermKnown;
    }

    /** Whether a log that ends with this entry has everything that this node may have helped to commit. */
    boolean isComplete(final long lastTerm, final long lastIndex)
    {
        return isComplete(lastTerm, lastIndex, !isRequired);
    }

    private boolean isComplete(final long lastTerm, final long lastIndex, final boolean isSilenceExcused)
    {
        boolean isComplete = isTermKnown;
        for (int i = 0; isWaiting && i < state.membership.peerCount(); i++)
        {
            final Answer answer = answerOf(i);
            isComplete &= null == answer || answer.isCoveredBy(lastTerm, lastIndex) ||
                (isSilenceExcused &&
                state.listening.timeNs() - answer.heardNs > 2 * state.config.introductionIntervalNs);
        }
        return isComplete;
    }

    boolean isOwnLogComplete()
    {
        return !isWaiting || isOwnLogComplete(!isRequired);
    }

    /** Another voter may accept this run before the leader does, which drops its acknowledgements until then. */
    boolean isAwaitingLeader()
    {
        return isWaiting && state.hasLeader() && !state.isLeader() && !answers.containsKey(state.leaderId());
    }

    private boolean isOwnLogComplete(final boolean isSilenceExcused)
    {
        return isComplete(state.log.termAt(state.log.durableIndex()), state.log.durableIndex(), isSilenceExcused);
    }

    /**
     * Handles an introduction that was sent after this node's start.
     *
     * @param hasKeptRunning whether the sender has the run id that this directory knew before.
     */
    void onAnswer(final int fromId, final Introduction said, final boolean hasKeptRunning)
    {
        final Answer answer = answers.computeIfAbsent(fromId, id -> new Answer());
        answer.term = answer.isSure && !answer.isCopy ? answer.term : Math.max(answer.term, said.term);
        answer.isCopy &= said.isCopy;
        answer.heardNs = state.listening.timeNs();
        answer.hasKeptRunning = hasKeptRunning;
        // Each answer has what was committed before this node's start, so the shortest one is enough.
        if (!said.isDoubtful && !(answer.isSure && answer.isCoveredBy(said.lastTerm, said.lastIndex)))
        {
            answer.isSure = true;
            answer.lastTerm = said.lastTerm;
            answer.lastIndex = said.lastIndex;
        }
    }

    /** The leader has sent a read index. It confirms the leader only if it answers the open request of this run. */
    void onReadIndex(final boolean isAnswer)
    {
        final Answer answer = answers.get(state.leaderId());
        isLeaderConfirmed |= isAnswer && null != answer && answer.isSure;
    }

    /** The highest term of the voters that have answered, or a timed one. The node moves to it before each call. */
    long term()
    {
        long term = timedTerm;
        for (int i = 0; i < state.membership.peerCount(); i++)
        {
            term = null == answerOf(i) ? term : Math.max(term, answerOf(i).term);
        }
        return term;
    }

    /** Called once in each cycle of the wait. */
    void doWork()
    {
        final long waitedNs = state.nowNs() - sinceNs;
        final boolean isTimedOut = !isRequired && waitedNs >= state.config.witnessTimeoutNs;
        final boolean isWitnessed = isLeaderConfirmed || haveAllAnswered();
        if (!isTermKnown && !isLeaderConfirmed && isWitnessed && 0 == timedTerm && areMostCopies())
        {
            takeTimedTerm();
            return;
        }
        if (!isTermKnown && (isWitnessed || isTimedOut || (!isRequired && hasMajorityKeptRunning())))
        {
            CoverageMark.TERM_WITNESSED.hit();
            isTermKnown = true;
        }
        if (isTermKnown && HardStateStore.NO_VOTE == state.votedFor() && state.term() > 0 && state.term() == term())
        {
            // This uses up the vote of the term, which an earlier run may have given.
            state.vote(state.nodeId);
        }
        if (isTimedOut || state.isLeader() || (isWitnessed && isOwnLogComplete(false)))
        {
            state.memory.isCopy(false);
            isWaiting = false;
        }
        report(waitedNs);
    }

    private boolean areMostCopies()
    {
        long copies = 0;
        for (int i = 0; i < state.membership.peerCount(); i++)
        {
            copies |= null != answerOf(i) && answerOf(i).isCopy ? 1L << i : 0;
        }
        return state.memory.isCopy() && state.membership.isMajority(copies, true);
    }

    /** The term skips far enough from the last entry of whichever voter is elected. */
    private void takeTimedTerm()
    {
        long lastTerm = state.log.lastTerm();
        for (int i = 0; i < state.membership.peerCount(); i++)
        {
            lastTerm = null == answerOf(i) ? lastTerm : Math.max(lastTerm, answerOf(i).lastTerm);
        }
        final long least =
            Terms.leastAfter(lastTerm, state.membership.current().logRules().hasTimedTerms() ? 0 : lastTerm);
        final long clockTerm = Terms.at(TimeUnit.NANOSECONDS.toMillis(state.wallNs()));
        if (!Terms.isWorthWaiting(clockTerm, least))
        {
            CoverageMark.COPIES_TAKE_A_TIMED_TERM.hit();
            final boolean isByClock = clockTerm >= least && clockTerm <= Terms.LAST_TIMED;
            timedTerm = isByClock ? clockTerm : lastTerm + Terms.SKIPPED;
            if (0 != state.identity())
            {
                // Otherwise the operator has just recovered the quorum, and has heard of the loss.
                state.cluster.onOnlyCopies(isByClock);
            }
        }
    }

    private void report(final long waitedNs)
    {
        if (isReported && isOwnLogComplete())
        {
            isReported = false;
            state.become(state.role(), state.leaderId());
        }
        else if (!isReported && !isOwnLogComplete() && !(isTermKnown && state.hasLeader()) &&
            Role.FOLLOWER == state.role() && waitedNs >= QUIET_INTERVALS * state.config.introductionIntervalNs)
        {
            isReported = true;
            state.cluster.onVotersAwaited(awaited(), isRequired ? 0 : state.config.witnessTimeoutNs);
            state.become(state.role(), state.leaderId());
        }
    }

    private boolean hasMajorityKeptRunning()
    {
        long running = 0;
        for (int i = 0; i < state.membership.peerCount(); i++)
        {
            running |= null != answerOf(i) && answerOf(i).hasKeptRunning ? 1L << i : 0;
        }
        return state.membership.isMajority(running, true);
    }

    private boolean haveAllAnswered()
    {
        boolean haveAll = state.membership.current().voters().length > 0;
        for (int i = 0; i < state.membership.peerCount(); i++)
        {
            haveAll &= !state.membership.isVoter(i) || hasAnswered(i);
        }
        return haveAll;
    }

    /**
     * A voter in doubt may have been the only one that knew what this node has lost. So a known copy waits until that
     * doubt has ended.
     */
    private boolean hasAnswered(final int position)
    {
        return null != answerOf(position) && (answerOf(position).isSure || !state.memory.isCopy());
    }

    /** The voters that are silent; after the term is known, those that have newer entries. */
    private int[] awaited()
    {
        return IntStream.range(0, state.membership.peerCount())
            .filter(state.membership::isVoter)
            .filter(i -> hasAnswered(i) ?
                isTermKnown && !answerOf(i).isCoveredBy(state.log.lastTerm(), state.log.lastIndex()) : !isTermKnown)
            .map(state.membership::peer)
            .toArray();
    }

    /** The answer of the peer at a position; null if it has not answered, or does not vote. */
    private Answer answerOf(final int position)
    {
        return state.membership.isVoter(position) ? answers.get(state.membership.peer(position)) : null;
    }
}
