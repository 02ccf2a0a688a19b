package io.ukehi.internal.cli.bridge;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Compares the snapshots that starts of the service have taken at the same position. */
final class SnapshotComparison
{
    private SnapshotComparison()
    {
    }

    /** Returns the number of positions at which there was something to compare. */
    static int compare(final List<SnapshotCopies.Copy> copies, final String line, final Findings findings)
    {
        final Map<Long, List<SnapshotCopies.Copy>> byTerm = new TreeMap<>();
        // A difference without a restore explains one after it, so those starts come first.
        copies.stream().sorted(Comparator.comparing(copy -> copy.start.isRestored))
            .forEach(copy -> byTerm.computeIfAbsent(copy.term, term -> new ArrayList<>()).add(copy));
        byTerm.values().removeIf(group -> group.size() < 2);
        byTerm.values().forEach(group -> group.forEach(copy -> compare(group.getFirst(), copy, line, findings)));
        return byTerm.size();
    }

    private static void compare(
        final SnapshotCopies.Copy one, final SnapshotCopies.Copy other, final String line, final Findings findings)
    {
        final long[] these = one.hashes.toLongArray();
        final long[] those = other.hashes.toLongArray();
        final int first = Arrays.mismatch(these, those);
        if (first < 0)
        {
            return;
        }
        final String text = "at the beginning of term " + one.term + ", the snapshots of " + one.start + " and " +
            other.start;
        Arrays.sort(these);
        Arrays.sort(those);
        if (Arrays.equals(these, those))
        {
            findings.add(Verdict.SNAPSHOT_ORDER, text + " have the same messages in another order", line);
        }
        else
        {
            findings.add(Verdict.SNAPSHOTS_DIFFER, text + " differ, first in message " + (first + 1) + ". They have " +
                these.length + " and " + those.length + " messages, with " + one.length + " and " + other.length +
                " bytes. " + (other.start.isRestored ? "Members without a restore agree, so the snapshot or its " +
                "loading leaves something out" : "Neither was restored, so the state depends on more than the events"),
                line);
        }
    }
}
