package io.ukehi.internal.archive;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ukehi.internal.raft.Configuration;
import io.ukehi.internal.raft.EntryType;
import io.ukehi.internal.raft.Terms;
import io.ukehi.internal.segment.EntryFrame;
import io.ukehi.internal.snapshot.SnapshotManifest;
import java.io.ByteArrayInputStream;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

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
    @Test
    void shouldCountNoCommandAsCertainWhenALineJoinsTwoLogs()
    {
        final Recording ofParent = recording(3, 0, 90);
        final Recording otherLog = new Recording(
            List.of(new Recording.Start(50, 51, "other", null, () -> commands(4, 50))), null, 51, 70, 70);
        final Timeline parent = new Timeline("parent", List.of(new Timeline.Part(PARENT, Long.MAX_VALUE)),
            List.of(ofParent), 90, List.of(), TimesOfDay.CLUSTER_TIME, true);
        final Timeline child = new Timeline(
            "child", List.of(new Timeline.Part(PARENT, 60), new Timeline.Part(CHILD, Long.MAX_VALUE)),
            List.of(ofParent.continuedBy(otherLog)), 70, List.of(), TimesOfDay.CLUSTER_TIME, false);

        assertEquals(List.of(new LeftOut(child, 0, 70)),
            LeftOut.by(new Range(parent, ofParent, 10, 10, 0, false), List.of(child)));
    }

    /** Both lines are too long to be read to their ends. */
    @Test
    void shouldNotCountCommandsAsCertainlyLeftOutThatTheFirstSnapshotMayContain()
    {
        assertEquals(List.of(0L), leftOut(recording(3, 0, 260_000), 0, recording(3, 100, 260_000))
            .stream().map(LeftOut::commands).toList());
    }
}
