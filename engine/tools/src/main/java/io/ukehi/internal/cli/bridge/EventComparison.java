package io.ukehi.internal.cli.bridge;

import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/**
 * Compares what the starts of a service have done at one event, and explains the first differences.
 * <p>
 * A reference is a start that has neither written nor loaded the snapshot. Each start is compared with a reference in
 * its own role, and the first leader with a follower. So one thing sets two starts apart, and is the cause of a
 * difference. Once the states may have drifted apart, later differences prove nothing and are left out.
 */
final class EventComparison
{
    /** What a start has been through, from the least to the most. */
    private enum Past
    {
        NOTHING, ACTING_LEADER, SNAPSHOT, RESTORE
    }

    /** An event, as one start has handled it. */
    record Seen(Start start, Event event)
    {
        private Past past()
        {
            return start.isRestored ? Past.RESTORE : event.position() > start.snapshotPosition ? Past.SNAPSHOT :
                start.isActingLeader(event.position()) ? Past.ACTING_LEADER : Past.NOTHING;
        }

        private String deed(final List<Action> actions, final List<Action> others, final int index)
        {
            final Action other = index < others.size() ? others.get(index) : null;
            return start + (event.isLeader() ? ", as leader, " : " ") +
                (index < actions.size() ? actions.get(index).text(other) : 0 == index ? "does not" : "does no more");
        }
    }

    /** Two starts and their actions of one kind, which agree before the index {@code first}. */
    private record Difference(Seen reference, List<Action> expected, Seen other, List<Action> actual, int first)
    {
        /** Null if the actions agree. */
        static Difference of(
            final Seen reference, final List<Action> expected, final Seen other, final List<Action> actual)
        {
            int first = 0;
            while (first < expected.size() && first < actual.size() && expected.get(first).isLike(actual.get(first)))
            {
                first++;
            }
            return first < expected.size() || first < actual.size() ?
                new Difference(reference, expected, other, actual, first) : null;
        }

        String text()
        {
            return "at " + reference.event.text() + ":\n" + reference.deed(expected, actual, first) + "\n" +
                other.deed(actual, expected, first);
        }

        String line()
        {
            return (first < expected.size() ? expected : actual).get(first).line();
        }
    }

    /** The number of events that at least two starts have handled. */
    long comparedCount;
    /** The number of messages of restored starts to clients that a reference has sent too. */
    long restoredAnswerCount;
    /** Whether such messages of a restored leader have gone beyond what a follower sends. */
    boolean hasRestoredLeaderAnswer;

    private final Findings findings;
    /** Kinds of actions in which members differ without a snapshot, and those in which only two leaders do. */
    private final Set<Action.Kind> varying = EnumSet.noneOf(Action.Kind.class);
    private final Set<Action.Kind> varyingAsLeader = EnumSet.noneOf(Action.Kind.class);
    private boolean hasSnapshotDiffered;
    private boolean forgetsSessions;
    private boolean haveEventsDiffered;

    EventComparison(final Findings findings)
    {
        this.findings = findings;
    }

    void compare(final List<Seen> unsorted)
    {
        final List<Seen> all = unsorted.stream()
            .sorted(Comparator.comparing(Seen::past).thenComparing(seen -> seen.event.isLeader())).toList();
        final Seen first = all.getFirst();
        if (all.size() < 2 || Past.NOTHING != first.past() || haveEventsDiffered)
        {
            return;
        }
        comparedCount++;
        for (int i = 1; i < all.size(); i++)
        {
            final Seen other = all.get(i);
            if (first.event.kind() != other.event.kind() || first.event.subject() != other.event.subject())
            {
                haveEventsDiffered = true;
                findings.add(Verdict.INCOMPLETE, Event.class, "the comparison ends, because " + first.start +
                    " gets " + first.event.text() + ", but " + other.start + " gets " + other.event.text(), null);
                return;
            }
            final Seen alike = all.subList(0, i).stream().filter(seen -> seen.past().compareTo(Past.SNAPSHOT) < 0 &&
                seen.event.isLeader() == other.event.isLeader()).findFirst().orElse(first);
            for (final Action.Kind kind : Action.Kind.values())
            {
                final int equalCount = compare(kind, varyingAsLeader.contains(kind) ? first : alike, other);
                if (Past.RESTORE == other.past() && Action.Kind.MESSAGE == kind)
                {
                    restoredAnswerCount += equalCount;
                    hasRestoredLeaderAnswer |= other.event.isLeader() && equalCount > first.event.actions(kind).size();
                }
            }
        }
    }

    /** Returns the number of the actions if they all agree, and otherwise 0. */
    private int compare(final Action.Kind kind, final Seen reference, final Seen other)
    {
        final Past past = other.past();
        if (varying.contains(Action.Kind.MESSAGE) || hasSnapshotDiffered && past.compareTo(Past.SNAPSHOT) >= 0)
        {
            return 0;
        }
        final List<Action> expected = comparable(reference.event.actions(kind), other.start);
        final List<Action> actual = comparable(other.event.actions(kind), other.start);
        final Difference found = Difference.of(reference, byTarget(expected), other, byTarget(actual));
        if (null != found)
        {
            explain(kind, found);
            return 0;
        }
        final Difference order = Action.Kind.MESSAGE == kind ? Difference.of(reference, expected, other, actual) : null;
        if (null != order)
        {
            findings.add(
                Verdict.MESSAGE_ORDER, "members serve their sessions in another order " + order.text(), order.line());
        }
        return actual.size();
    }

    /** A service may walk its sessions or timers in any order, as in a hash set. The order for each one stays. */
    private static List<Action> byTarget(final List<Action> actions)
    {
        return actions.size() < 2 ?
            actions : actions.stream().sorted(Comparator.comparingLong(Action::target)).toList();
    }

    /** Forgotten sessions are reported once, and must not hide what else the snapshot leaves out. */
    private List<Action> comparable(final List<Action> actions, final Start start)
    {
        return !forgetsSessions ? actions : actions.stream().filter(action -> !isInherited(action, start)).toList();
    }

    private static boolean isInherited(final Action action, final Start start)
    {
        return Action.Kind.MESSAGE == action.kind() && start.inheritedSessions.contains(action.target());
    }

    private void explain(final Action.Kind kind, final Difference found)
    {
        final boolean isMessage = Action.Kind.MESSAGE == kind;
        final boolean isLeader = found.other.event.isLeader();
        final Past past = found.other.past();
        final List<Action> ofLeader = isLeader ? found.actual : found.expected;
        final boolean isOtherRole = isLeader != found.reference.event.isLeader();
        final boolean isOnlySnapshotApart = !isOtherRole && past.compareTo(Past.SNAPSHOT) >= 0;
        if (Action.Kind.EXCEPTION == kind && !isOnlySnapshotApart)
        {
            // The exception is a finding already. It says more only if the snapshot is its cause.
            if (!isOtherRole)
            {
                varying.add(kind);
            }
        }
        else if (isOtherRole && contains(ofLeader, isLeader ? found.expected : found.actual))
        {
            final Action extra = ofLeader.get(found.first);
            findings.add(isMessage ? Verdict.ONLY_AS_LEADER : Verdict.LEADER_DECIDES, kind,
                "at " + found.other.event.text() + ", only the leader " + extra.text(null), extra.line());
        }
        else if (Past.ACTING_LEADER == past || isLeader && !isMessage && !isOnlySnapshotApart)
        {
            varyingAsLeader.add(kind);
            findings.add(isMessage ? Verdict.LEADERS_DIFFER : Verdict.LEADER_DECIDES, kind, found.text(), found.line());
        }
        else if (Past.NOTHING == past)
        {
            varying.add(kind);
            findings.add(
                isMessage ? Verdict.DIFFERS_WITHOUT_RESTORE : Verdict.LEADER_DECIDES, kind, found.text(), found.line());
        }
        else if (Past.RESTORE == past && (Action.Kind.TIMER == kind || Action.Kind.CANCEL == kind) &&
            contains(found.actual, found.expected))
        {
            // Many services set a timer once after each start, and so keep no trace of that in the snapshot.
            findings.add(Verdict.LEADER_DECIDES, List.of(kind, past), found.text(), found.line());
        }
        else if (isSessionForgotten(found))
        {
            forgetsSessions = true;
            findings.add(Verdict.FORGETS_SESSIONS, found.text() + "\nThat session was open at the snapshot, so the " +
                "restored service has had no onSessionOpen for it", found.line());
        }
        else if (!varying.contains(kind))
        {
            hasSnapshotDiffered = true;
            findings.add(Past.SNAPSHOT == past ? Verdict.SNAPSHOT_CHANGES_STATE : Verdict.DIFFERS_AFTER_RESTORE,
                found.text(), found.line());
        }
    }

    private static boolean isSessionForgotten(final Difference found)
    {
        final Start start = found.other.start;
        return !start.hasListedSessions && found.first < found.expected.size() &&
            isInherited(found.expected.get(found.first), start) &&
            found.actual.stream().noneMatch(action -> found.expected.get(found.first).target() == action.target());
    }

    /** Whether a list has all actions of another one, in their order. */
    private static boolean contains(final List<Action> all, final List<Action> some)
    {
        int found = 0;
        for (final Action action : all)
        {
            found += found < some.size() && action.isLike(some.get(found)) ? 1 : 0;
        }
        return found == some.size();
    }
}
