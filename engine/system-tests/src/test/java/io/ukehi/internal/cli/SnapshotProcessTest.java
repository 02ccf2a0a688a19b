package io.ukehi.internal.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.node.NodeCounters;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.SplittableRandom;
import org.agrona.IoUtil;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Snapshots of members that are processes: their transfer, their room on the disk, and a start from one. */
@Tag("long")
@Timeout(180)
class SnapshotProcessTest
{
    private static final int FILL_LENGTH = 16 * 1024;
    private static final int SMALL_LENGTH = 64;
    private static final int CUTS = 5;
    private static final long MIB = 1024 * 1024;

    @TempDir
    private Path directory;

    @Test
    void shouldSendASnapshotHardlyMoreThanOnceHoweverOftenTheTransferIsCutOff() throws IOException
    {
        try (SnapshotWorkbench bench = new SnapshotWorkbench(directory))
        {
            final long length = 48 * MIB;
            final long keys = length / FILL_LENGTH;
            bench.cluster.setting("ukehi.snapshot.entries", keys)
                .setting("ukehi.snapshot.tail.entries", 0).setting("ukehi.snapshot.lag.entries", 0)
                .setting("ukehi.segment.length", 8 * MIB);
            bench.startAll();
            final int away = bench.followerOtherThan(0);
            bench.cluster.kill(away);
            bench.fill(keys + keys / 10, keys, FILL_LENGTH);
            for (int id = 1; id <= SnapshotWorkbench.SIZE; id++)
            {
                final int member = id;
                SnapshotWorkbench.await(132, "a snapshot, and no log below", () -> member == away ||
                    bench.counter(member, NodeCounters.Kind.SNAPSHOT_INDEX) > 0 &&
                    bench.counter(member, NodeCounters.Kind.FIRST_INDEX) > 1);
            }
            final long sent = cutAgainAndAgain(bench, away);
            assertTrue(sent <= 1.3 * length, sent + " bytes were sent for values of " + length);
        }
    }

    @Test
    void shouldKeepFilesBoundedUnderLoad() throws IOException
    {
        try (SnapshotWorkbench bench = new SnapshotWorkbench(directory))
        {
            final long segmentLength = 4 * MIB;
            bench.cluster.setting("ukehi.snapshot.retention", 1).setting("ukehi.segment.length", segmentLength)
                .setting("ukehi.snapshot.entries", DiskUse.TAIL)
                .setting("ukehi.snapshot.tail.entries", DiskUse.TAIL)
                .setting("ukehi.snapshot.lag.entries", DiskUse.TAIL);
            bench.startAll();
            final long keys = 4 * MIB / DiskUse.VALUE_LENGTH;
            bench.fill(keys, keys, DiskUse.VALUE_LENGTH);
            final DiskUse use = new DiskUse(bench, keys, segmentLength);
            final long beganNs = System.nanoTime();
            long commands = 0;
            // With fewer commands, a log that gives up nothing would stay within the bound.
            while ((System.nanoTime() - beganNs) / 1e9 < 6 || commands < 12 * DiskUse.TAIL)
            {
                bench.fill(5_000, keys, DiskUse.VALUE_LENGTH);
                commands += 5_000;
                use.sample();
            }
            assertTrue(use.isBelow(), use.toString());
        }
    }

    @Tag("smoke")
    @Test
    void shouldStartFromASnapshotAndTheLogAfterIt() throws IOException
    {
        try (SnapshotWorkbench bench = new SnapshotWorkbench(directory))
        {
            bench.cluster.setting("ukehi.snapshot.entries", 0);
            bench.startAll();
            final long keys = 16 * MIB / FILL_LENGTH;
            bench.fill(keys, keys, FILL_LENGTH);
            final int id = bench.followerOtherThan(0);
            bench.client().takeSnapshot(id, Duration.ofSeconds(10));
            SnapshotWorkbench.await(
                120, "a snapshot", () -> bench.counter(id, NodeCounters.Kind.SNAPSHOT_INDEX) > 0);
            bench.fill(20_000, 1000, SMALL_LENGTH);
            final long last = bench.status(bench.leaderId()).commitIndex();
            SnapshotWorkbench.await(60, "all applied", () -> bench.status(id).appliedIndex() >= last);
            // The client retries its request if the member answers late, so a second snapshot may follow the first.
            SnapshotWorkbench.await(120, "the snapshot's end", () -> bench.status(id).snapshots().takenBytes() < 0);
            final long snapshotIndex = bench.status(id).snapshots().index();
            assertTrue(snapshotIndex < last, "log follows the snapshot");
            bench.cluster.kill(id);
            // What is left of the counters of the run before says nothing of this one.
            IoUtil.delete(new File(bench.cluster.aeronDirectory(id)), true);
            bench.cluster.start(id);
            SnapshotWorkbench.await(120, "a replay", () -> bench.counter(id, NodeCounters.Kind.REPLAY_TO_INDEX) > 0);
            SnapshotWorkbench.await(
                120, "all applied again", () -> bench.counter(id, NodeCounters.Kind.APPLIED_INDEX) >= last);
            assertEquals(snapshotIndex, bench.counter(id, NodeCounters.Kind.SNAPSHOT_INDEX));
        }
    }

    /** The receiver is killed, or the leader is, or leadership goes on to another. Returns the bytes sent. */
    private static long cutAgainAndAgain(final SnapshotWorkbench bench, final int away) throws IOException
    {
        final SplittableRandom random = new SplittableRandom(7);
        final long[] sentBefore = new long[SnapshotWorkbench.SIZE + 1];
        bench.cluster.start(away);
        for (int cut = 0; cut < CUTS; cut++)
        {
            final int wanted = 95 * (cut + 1) / (CUTS + 1);
            SnapshotWorkbench.await(72, "progress to " + wanted + " %", () ->
                bench.counter(away, NodeCounters.Kind.SNAPSHOT_RECEIVED_PERCENT) >= wanted ||
                bench.counter(away, NodeCounters.Kind.SNAPSHOT_INDEX) > 0);
            final int leader = bench.leaderId();
            switch (random.nextInt(3))
            {
                case 0 ->
                {
                    bench.cluster.kill(away);
                    bench.cluster.start(away);
                }
                case 1 ->
                {
                    bench.cluster.kill(leader);
                    sentBefore[leader] += Math.max(0, bench.counter(leader, NodeCounters.Kind.SNAPSHOT_SENT_BYTES));
                    bench.cluster.start(leader);
                    bench.connect();
                }
                default -> bench.client().transferLeadership(
                    SnapshotWorkbench.SIZE * 2 - away - leader, Duration.ofSeconds(20));
            }
        }
        SnapshotWorkbench.await(72, "the snapshot is there", () ->
            bench.counter(away, NodeCounters.Kind.SNAPSHOT_INDEX) > 0);
        long sent = Arrays.stream(sentBefore).sum();
        for (int id = 1; id <= SnapshotWorkbench.SIZE; id++)
        {
            sent += id == away ? 0 : Math.max(0, bench.counter(id, NodeCounters.Kind.SNAPSHOT_SENT_BYTES));
        }
        return sent;
    }
}
