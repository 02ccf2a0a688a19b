package io.ukehi.sim.scenario.upgrades;

import io.ukehi.internal.consensus.Raft;
import io.ukehi.internal.protocol.EntryType;
import io.ukehi.internal.raft.EntryCursor;
import io.ukehi.internal.raft.RaftLog;
import io.ukehi.sim.Violation;
import io.ukehi.sim.scenario.upgrades.Chronicle.Finding;
import io.ukehi.sim.stepped.Lineage;
import io.ukehi.statemachine.StateMachineException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Holds one run of a member of {@link Upgrades} against the {@link Chronicle} and against the member's own log. */
final class UpgradeRules implements Ledger.Observer
{
    private static final Pattern RANGE = Pattern.compile("after entries (\\d+) to (\\d+)");
    /** The engine needs two digests to learn that they are slow. */
    private static final int SLOW_DIGESTS = 2;

    final Ledger ledger;

    private final Upgrades world;
    private final UpgradeMember member;
    private final Chronicle chronicle;
    private final RaftLog log;
    private final EntryCursor cursor;
    /** Those in the member's log. */
    private final List<Finding> findings = new ArrayList<>();
    /** The commit indexes that the member has heard from leaders. */
    private final TreeSet<Long> heard = new TreeSet<>();
    private long readIndex;
    private long readTerm;
    /** The first result that the log has held against this run, even if it was truncated later. */
    private Finding objection;
    /** The state that the objection was against. A leader's snapshot may replace it before the member stops. */
    private Lineage objectedState;
    private long wrongSinceNs;
    private long reportedIndex;
    private int needlessDigests;
    private Lineage frozen;
    private long frozenIndex;
    private long frozenNs;

    UpgradeRules(final Upgrades world, final UpgradeMember member, final RaftLog log)
    {
        this.world = world;
        this.member = member;
        this.chronicle = world.chronicle;
        this.log = log;
        this.cursor = log.newCursor();
        this.ledger = new Ledger(member.release, this);
    }

    /** The engine catches what a state machine throws, so the world keeps the violation. */
    @Override
    public void check(final boolean isSo, final String rule, final long index)
    {
        if (!isSo)
        {
            throw world.fail(new Violation(rule + ": node " + member.id + ", at " + index));
        }
    }

    /** Notes what the member has applied, appended, truncated and committed since the last call. */
    void observe()
    {
        final long appliedIndex = member.replica.appliedIndex();
        for (; ledger.appliedIndex < appliedIndex; ledger.appliedIndex++)
        {
            final BitSet calls = ledger.failed.get(ledger.appliedIndex + 1);
            if (null != calls)
            {
                chronicle.witnessesOf(ledger.appliedIndex + 1, calls).set(member.id);
            }
        }
        readLog();

        final Raft raft = member.replica.raft();
        heard.add(member.replica.isRecovering() ? raft.commitIndex() : raft.leaderCommitIndex());
        for (final Finding finding : findings)
        {
            if (finding.position() <= raft.commitIndex())
            {
                chronicle.onCommitted(member.id, finding);
            }
        }
        if (null == objection)
        {
            objection = departure();
            objectedState = ledger.state;
        }
    }

    private void readLog()
    {
        if (readIndex > log.lastIndex() || readIndex < log.firstIndex() - 1 || log.termAt(readIndex) != readTerm)
        {
            findings.clear();
            readIndex = log.firstIndex() - 1;
        }
        while (readIndex < log.lastIndex())
        {
            log.read(readIndex + 1, log.lastIndex(), UpgradeMember.SEGMENT_LENGTH, cursor);
            while (cursor.next())
            {
                readIndex = cursor.index();
                if (EntryType.CHECK_RESULT == cursor.type() || EntryType.FAILURE == cursor.type())
                {
                    findings.add(chronicle.read(member.id, cursor));
                    world.onFinding(member);
                }
            }
        }
        readTerm = log.termAt(readIndex);
    }

    /** The newest result in the member's log; null if there is none. */
    Finding newestResult()
    {
        for (int i = findings.size() - 1; i >= 0; i--)
        {
            if (findings.get(i).isResult())
            {
                return findings.get(i);
            }
        }
        return null;
    }

    /** The last result that the member must have compared by now, if it differs and is not accepted; else null. */
    private Finding departure()
    {
        boolean isNewest = true;
        for (int i = findings.size() - 1; i >= 0 && (isNewest || !isSlow()); i--)
        {
            final Finding finding = findings.get(i);
            if (finding.isResult() && (isNewest ? finding.index() : finding.position()) <= ledger.appliedIndex)
            {
                return finding.contradicts(ledger) && !member.accepts(finding.index()) ? finding : null;
            }
            isNewest &= !finding.isResult();
        }
        return null;
    }

    private boolean isSlow()
    {
        return Release.Digest.SLOW == ledger.release.digest();
    }

    private boolean hasMissedFailure()
    {
        return findings.stream().anyMatch(finding -> !finding.isResult() && finding.contradicts(ledger));
    }

    /** Only the member's own log counts. A later leader may have recorded the failure while the member was away. */
    private boolean hasFailedAgainstItsLog()
    {
        final long index = ledger.appliedIndex;
        return ledger.failed.containsKey(index) && findings.stream().anyMatch(finding -> finding.index() > index) &&
            findings.stream().noneMatch(finding -> !finding.isResult() && index == finding.index());
    }

    private boolean isRecorded(final long index, final int call)
    {
        return findings.stream().anyMatch(
            finding -> index == finding.index() && !finding.isResult() && finding.calls().get(call));
    }

    @Override
    public void onCall(final long index, final int call)
    {
        observe();
        check(!isRecorded(index, call), "a call that has failed stays failed", index);
        final Finding failure = chronicle.failures.get(index);
        final Long commitIndex = heard.ceiling(index);
        check(null == failure || !failure.calls().get(call) || null == commitIndex || commitIndex < failure.position(),
            "a member that catches up learns of a failure before it makes the call", index);
    }

    @Override
    public void onSkipped(final long index, final int call)
    {
        observe();
        check(isRecorded(index, call) && chronicle.failures.containsKey(index) || member.skips(index, call),
            "a call is skipped only if a committed record or the operator says so", index);
    }

    @Override
    public void onDigest(final long digest)
    {
        final long index = member.replica.appliedIndex();
        chronicle.statesByDigest.put(digest, ledger.state);
        chronicle.witnessesOf(index, ledger.state).set(member.id);
        if (isSlow() && member.replica.isRecovering() && index > ledger.loadedIndex)
        {
            needlessDigests += null != newestResult() && index < newestResult().index() ? 1 : 0;
            check(needlessDigests <= SLOW_DIGESTS, "a replay takes a slow digest only for the last result", index);
        }
    }

    @Override
    public Lineage onLoaded(final long digest)
    {
        ledger.loadedIndex = member.replica.snapshotIndex();
        ledger.appliedIndex = ledger.loadedIndex;
        ledger.failed.clear();
        frozen = null;
        return chronicle.statesByDigest.get(digest);
    }

    @Override
    public void onFrozen()
    {
        frozen = ledger.state;
        frozenIndex = member.replica.appliedIndex();
        frozenNs = world.timeNs();
    }

    /** A snapshot is about to get its name on the disk. */
    void onSnapshotNamed()
    {
        if (null == frozen || member.replica.snapshotTakenBytes() < 0 || !world.operator.mayStatesDiffer() ||
            chronicle.isRewritten || frozen.isSame(chronicle.result.state().at(frozenIndex)))
        {
            return;
        }
        check(member.isSnapshotRequested && world.timeNs() - frozenNs >= 5 * UpgradeMember.ELECTION_MAX_NS,
            "a snapshot has a state that a committed result contains", frozenIndex);
        world.onUncheckedSnapshot();
    }

    @Override
    public void onShown(final String how)
    {
        observe();
        check(null == departure() && !hasMissedFailure(), "no member that differs from its log " + how,
            ledger.appliedIndex);
        check(isDecided(), "no member with an undecided failure " + how, ledger.appliedIndex);
        // A member without checks compares no result, so it waits for none.
        final Finding newest = Release.Digest.UNCHECKED == ledger.release.digest() ? null : newestResult();
        check(null == newest || ledger.appliedIndex >= Math.min(newest.index(), member.firstLeaderCommitIndex),
            "no member that has yet to pass the results of its absence " + how, ledger.appliedIndex);
    }

    private boolean isDecided()
    {
        return ledger.failed.isEmpty() || chronicle.failures.containsKey(ledger.failed.lastKey());
    }

    void onReady()
    {
        observe();
        final Finding newest = newestResult();
        check(null == departure() && (null == newest || newest.index() <= ledger.appliedIndex),
            "a member passes all results of its log before it takes part", ledger.appliedIndex);
    }

    void onToldFailed(final long index)
    {
        observe();
        check(chronicle.failures.containsKey(index), "a caller hears of a failure only when that is committed", index);
    }

    void onCallFailed(final StateMachineException exception)
    {
        check(Release.Mishap.FAILS_ALONE == ledger.release.mishap() && null != exception.getCause(),
            "only a RuntimeException fails alone, and only if the machine says so", ledger.thrownIndex);
        reportedIndex = ledger.thrownIndex;
    }

    void afterCycle()
    {
        observe();
        final long resultIndex = member.replica.raft().checks().findings().result().index();
        check(resultIndex < log.firstIndex() || null != newestResult() && resultIndex == newestResult().index(),
            "a member goes by no result that has left its log", resultIndex);
        check(reportedIndex == ledger.thrownIndex, "the operator hears of each exception", ledger.thrownIndex);
        if (null == departure() || hasMissedFailure() || 0 == wrongSinceNs)
        {
            wrongSinceNs = world.timeNs();
        }
        check(world.timeNs() - wrongSinceNs < 20 * UpgradeMember.ELECTION_MAX_NS,
            "a member that differs from a result stops", ledger.appliedIndex);
    }

    void onStopped(final RuntimeException stop)
    {
        observe();
        final Matcher range = RANGE.matcher(stop.getMessage());
        if (stop instanceof StateMachineException)
        {
            check(ledger.thrownIndex > ledger.appliedIndex && Release.Mishap.FAILS_ALONE != ledger.release.mishap(),
                "a call that can fail alone stops no member (" + stop.getMessage() + ")", ledger.thrownIndex);
        }
        else if (range.find())
        {
            checkMessage(stop.getMessage(), Long.parseLong(range.group(1)), Long.parseLong(range.group(2)));
        }
        else
        {
            check(hasMissedFailure() || hasFailedAgainstItsLog(),
                "a member stops only if its log contradicts it (" + stop.getMessage() + ")", ledger.appliedIndex);
        }
    }

    private void checkMessage(final String message, final long from, final long to)
    {
        final Finding result = findings.stream().filter(finding -> finding.isResult() && to == finding.index())
            .findAny().orElse(objection);
        final boolean isReplaced = null != objection && to == objection.index() && to <= ledger.loadedIndex;
        check(null != result && (isReplaced || result.contradicts(ledger)) && !member.accepts(to),
            "a member stops only if its state differs from a result (" + message + ")", to);

        final Lineage own = (isReplaced ? objectedState : ledger.state).at(to);
        final long parted = own.partsFrom(result.state());
        check(from <= parted && parted <= to, "the range of entries has the difference (" + message + ")", parted);
        // A result of builds without digests of tables looks like one of empty tables.
        check(Release.Digest.TABLES != ledger.release.digest() || !world.operator.hasEqualDigests() ||
            message.contains("table " + Ledger.CALLS_TABLE) == (own.calls() != result.state().calls()) &&
            message.contains("table " + Ledger.FEES_TABLE) == (own.fees() != result.state().fees()),
            "the message names the tables that differ (" + message + ")", to);
    }
}
