package io.ukehi.internal.archive;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ukehi.internal.protocol.EntryType;
import io.ukehi.internal.raft.Configuration;
import io.ukehi.internal.raft.Terms;
import io.ukehi.internal.segment.EntryFrame;
import io.ukehi.internal.snapshot.SnapshotManifest;
import java.io.ByteArrayInputStream;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Counts the commands of a parent history that the state of a restored child lacks. */
class LeftOutTest
{
    private static final long PARENT = 1;
    private static final long CHILD = 2;

    /** The commands after a snapshot, or after the empty state. Each has its index as its token and its time. */
    private static Recording recording(final long term, final long snapshotIndex, final long lastIndex)
    {
        final byte[] backup = new byte[SnapshotManifest.FILE_LENGTH];
        new SnapshotManifest(7, 0, 4096, snapshotIndex, term, snapshotIndex, snapshotIndex, 0, 0, 1, 0,
            Configuration.ofVoters(1).withIdentity(PARENT).toBytes()).encode(new UnsafeBuffer(backup), 0);
        final Recording.Start start = new Recording.Start(snapshotIndex, snapshotIndex, "start",
            0 == snapshotIndex ? null : () -> new ByteArrayInputStream(backup), () -> commands(term, snapshotIndex));

        return new Recording(List.of(start), null, snapshotIndex, lastIndex, lastIndex);
    }

    private static Entries commands(final long term, final long afterIndex)
    {
        final UnsafeBuffer frame = new UnsafeBuffer(new byte[EntryFrame.HEADER_LENGTH]);
        final long[] index = {afterIndex};
        return run ->
        {
            index[0]++;
            EntryFrame.putHeader(frame, 0, 0, term, index[0], index[0], index[0], EntryType.COMMAND, 0);
            run.wrap(frame, 0, frame.capacity(), 1);

            return true;
        };
    }

    /** @param branchIndex the last entry that the child's line has of the parent. */
    private static List<LeftOut> leftOut(final Recording ofParent, final long branchIndex, final Recording ofChild)
    {
        final Timeline parent = new Timeline("parent", List.of(new Timeline.Part(PARENT, Long.MAX_VALUE)),
            List.of(ofParent), ofParent.lastIndex(), List.of(), TimesOfDay.CLUSTER_TIME, true);
        final Timeline child = new Timeline(
            "child", List.of(new Timeline.Part(PARENT, branchIndex), new Timeline.Part(CHILD, Long.MAX_VALUE)),
            0 == branchIndex ? List.of(ofChild) : List.of(ofParent, ofChild), ofChild.lastIndex(), List.of(),
            TimesOfDay.CLUSTER_TIME, false);
        final long lastIndex = ofChild.lastIndex();

        return LeftOut.by(new Range(child, ofChild, lastIndex, lastIndex, 0, false), List.of(parent));
    }

    @Test
    void shouldLeaveOutNothingWhenTheArchiveOnlyLagsBehindTheBackup()
    {
        assertEquals(List.of(), leftOut(recording(3, 0, 90), 100, recording(4, 100, 110)));
    }

    @Test
    void shouldDoubtTheArchiveWhenTheBackupWasTakenAfterALoss()
    {
        assertEquals(90, leftOut(recording(3, 0, 90), 100, recording(3 + Terms.SKIPPED, 100, 110))
            .stream().mapToLong(LeftOut::unreadCount).sum());
    }

    @Test
    void shouldDoubtTheArchiveWhenTheBackupHasTheLogThatWasLost()
    {
        assertEquals(90, leftOut(recording(3 + Terms.SKIPPED, 0, 90), 100, recording(3, 100, 110))
            .stream().mapToLong(LeftOut::unreadCount).sum());
    }

    /** The child's first snapshot has another time than the parent's entry with its index. */
    private static Timeline joiningTwoLogs(final Recording ofParent, final long junction)
    {
        final long lastIndex = junction + 20;
        final Recording.Start start =
            new Recording.Start(junction, junction + 1, "other", null, () -> commands(4, junction));
        final Recording otherLog = new Recording(List.of(start), null, junction + 1, lastIndex, lastIndex);

        return new Timeline(
            "child", List.of(new Timeline.Part(PARENT, junction + 10), new Timeline.Part(CHILD, Long.MAX_VALUE)),
            List.of(ofParent.continuedBy(otherLog)), lastIndex, List.of(), TimesOfDay.CLUSTER_TIME, false);
    }

    /** The count of commands ends before the later junction. */
    @ParameterizedTest
    @ValueSource(longs = {50, 260_000})
    void shouldCountNoCommandAsCertainWhenALineJoinsTwoLogs(final long junction)
    {
        final Recording ofParent = recording(3, 0, junction + 40);
        final Timeline parent = new Timeline("parent", List.of(new Timeline.Part(PARENT, Long.MAX_VALUE)),
            List.of(ofParent), ofParent.lastIndex(), List.of(), TimesOfDay.CLUSTER_TIME, true);
        final Timeline child = joiningTwoLogs(ofParent, junction);

        assertEquals(List.of(new LeftOut(child, 0, child.lastIndex())),
            LeftOut.by(new Range(parent, ofParent, 10, 10, 0, false), List.of(child)));
    }

    /** The sibling ends before the junction, so its commands seem to be among those of the state. */
    @Test
    void shouldDoubtASiblingWhenTheStateComesFromTheOtherOfTwoLogs()
    {
        final Timeline child = joiningTwoLogs(recording(3, 0, 90), 50);
        final Timeline sibling = new Timeline(
            "sibling", List.of(new Timeline.Part(PARENT, 20), new Timeline.Part(CHILD + 1, Long.MAX_VALUE)),
            List.of(recording(3, 0, 20)), 20, List.of(), TimesOfDay.CLUSTER_TIME, true);

        assertEquals(List.of(new LeftOut(sibling, 0, 20)),
            LeftOut.by(new Range(child, child.recordings().getFirst(), 70, 70, 0, false), List.of(sibling)));
    }

    /** Both lines are too long to be read to their ends. */
    @Test
    void shouldNotCountCommandsAsCertainlyLeftOutThatTheFirstSnapshotMayContain()
    {
        assertEquals(List.of(0L), leftOut(recording(3, 0, 260_000), 0, recording(3, 100, 260_000))
            .stream().map(LeftOut::commands).toList());
    }
}
