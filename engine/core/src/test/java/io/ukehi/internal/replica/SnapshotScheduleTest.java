package io.ukehi.internal.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.internal.snapshot.SnapshotManifest;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SnapshotScheduleTest
{
    private static final int CHUNK_LENGTH = 512;
    private static final SnapshotPolicy POLICY = SnapshotPolicy.BY_HAND.withEntries(100).keeping(0, 0)
        .withSliceLength(1000);

    private static SnapshotManifest manifest(final long index, final long timeNs, final long length)
    {
        return new SnapshotManifest(
            1, 1, CHUNK_LENGTH, index, 1, 1, timeNs, 1, 1, (int)Math.max(1, length / CHUNK_LENGTH), 1, new byte[0]);
    }

    /** A member whose entries have 10 bytes each, and whose snapshots are as long as is said. */
    private static final class Member
    {
        final SnapshotSchedule schedule;
        final List<Long> taken = new ArrayList<>();
        /** Cluster time from one entry to the next. */
        long entryNs;
        /** A leader skips longer snapshots. */
        long skippedAbove = Long.MAX_VALUE;
        private final long length;
        private SnapshotManifest newest;

        Member(final SnapshotPolicy policy, final long length)
        {
            this.schedule = new SnapshotSchedule(policy, bytes -> bytes > skippedAbove);
            schedule.stateLength = length;
            this.length = length;
        }

        void applyTo(final long index)
        {
            final long begin = null == newest ? 0 : newest.index();
            for (long at = begin + 1; at <= index; at++)
            {
                apply(at);
            }
        }

        void apply(final long index)
        {
            if (schedule.isDue(index, index * entryNs, 10 * index, newest, 0))
            {
                take(index);
            }
        }

        void take(final long index)
        {
            schedule.onBegun(10 * index, 0);
            newest = manifest(index, index * entryNs, length);
            taken.add(index);
        }
    }

    @Test
    void shouldTakeOneAtEachMultipleWhenItIsNotAskedWhatThatCosts()
    {
        final Member member = new Member(POLICY, 1_000_000);
        member.applyTo(450);
        assertEquals(List.of(100L, 200L, 300L, 400L), member.taken);
    }

    @Test
    void shouldTakeOneAtTheEndOfEachFrameThatHasACommonIndex()
    {
        final Member member = new Member(POLICY, 1_000_000);
        final Member large = new Member(POLICY.amortized(100, Long.MAX_VALUE), 10 * CHUNK_LENGTH);
        for (long last = 30; last <= 1_800; last += 30)
        {
            for (final Member each : List.of(member, large))
            {
                each.schedule.frameFirstIndex = last - 29;
                each.apply(last);
            }
        }
        assertEquals(List.of(120L, 210L, 300L, 420L), member.taken.subList(0, 4));
        assertEquals(List.of(120L, 810L, 1_620L), large.taken);
    }

    @Test
    void shouldWaitForMoreLogOnALargeDiskUnlessTheIndexMustBeCommon()
    {
        final SnapshotPolicy policy = POLICY.amortized(100, Long.MAX_VALUE).sparing(10_000);
        final SnapshotSchedule schedule = new SnapshotSchedule(policy, bytes -> false);
        schedule.diskLength = 64 * 25_000;
        assertEquals(10_000, schedule.intervalBytes());
        schedule.isAtOwnTime = true;
        assertEquals(25_000, schedule.intervalBytes());

        assertEquals(10_000, policy.leastLogOn(0));
        assertEquals(40_000, policy.leastLogOn(Long.MAX_VALUE));
        assertEquals(15_000, policy.amortized(100, 15_000).leastLogOn(Long.MAX_VALUE));
    }

    @Test
    void shouldWaitForALogThatIsWorthIt()
    {
        final Member small = new Member(POLICY.amortized(100, Long.MAX_VALUE), 1_000);
        small.applyTo(450);
        assertEquals(List.of(100L, 200L, 300L, 400L), small.taken);
        // 100 entries have 1,000 bytes: at 5,000 bytes, 5 steps are wanted, and 8 are gone.
        final Member large = new Member(POLICY.amortized(100, Long.MAX_VALUE), 10 * CHUNK_LENGTH);
        large.applyTo(2_500);
        assertEquals(List.of(100L, 800L, 1_600L, 2_400L), large.taken);
        final Member half = new Member(POLICY.amortized(50, Long.MAX_VALUE), 10 * CHUNK_LENGTH);
        half.applyTo(1_300);
        assertEquals(List.of(100L, 400L, 800L, 1_200L), half.taken);
    }

    /** A member that catches up would otherwise stop for a snapshot, because its last one was of a smaller state. */
    @Test
    void shouldLetASnapshotWaitAsLongAsThePresentStateAllows()
    {
        final Member member = new Member(POLICY.amortized(100, Long.MAX_VALUE), 10_000);
        member.take(100);
        member.schedule.stateLength = 20_000;
        assertEquals(10_000, member.schedule.intervalBytes());
        assertFalse(member.schedule.hasWaited(3, 1_000 + 59_999));
        assertTrue(member.schedule.hasWaited(3, 1_000 + 60_000));
    }

    @Test
    void shouldRepeatASnapshotForSpaceThatWasGivenUp()
    {
        final SnapshotSchedule schedule = new Member(POLICY.amortized(100, Long.MAX_VALUE), 50_000).schedule;
        schedule.isShortOfSpace = true;
        schedule.isAtOwnTime = true;
        schedule.onBegun(0, 0);
        schedule.onFailed(0);
        assertFalse(schedule.isDue(7, 0, 0, null, 1));
        assertTrue(schedule.isDue(7, 0, 0, null, SnapshotPolicy.MIN_LOG_WAIT_NS));

        schedule.onBegun(0, 0);
        schedule.onFailed(0);
        assertFalse(schedule.isDue(7, 0, 0, null, SnapshotPolicy.MIN_LOG_WAIT_NS));
        assertTrue(schedule.isDue(7, 0, 0, null, 2 * SnapshotPolicy.MIN_LOG_WAIT_NS));
    }

    /** The policy asks for the log of 1,500 entries. Each case gives the entries of 10 s, and the distance. */
    @ParameterizedTest
    @CsvSource({"1000000, 1600", "1500, 1600", "700, 800", "100, 100", "3, 100"})
    void shouldWaitForTheLeastLogOnlyAsLongAsAReplayStaysShort(final long entriesOfWait, final long distance)
    {
        final Member member = new Member(POLICY.amortized(100, Long.MAX_VALUE).sparing(15_000), 1_000);
        member.entryNs = SnapshotPolicy.MIN_LOG_WAIT_NS / entriesOfWait;
        member.applyTo(3 * distance);
        assertEquals(100, member.taken.getFirst());
        assertEquals(List.of(2 * distance, 3 * distance), member.taken.stream().filter(at -> at > distance).toList());
    }

    @Test
    void shouldHaveCommonSnapshotsOfABusyLogAgainAfterOneOnRequest()
    {
        final SnapshotPolicy policy = POLICY.amortized(100, Long.MAX_VALUE).sparing(15_000);
        final Member regular = new Member(policy, 1_000);
        final Member asked = new Member(policy, 1_000);
        asked.applyTo(3_000);
        asked.take(3_001);
        regular.applyTo(6_400);
        asked.applyTo(6_400);
        assertEquals(List.of(100L, 1_600L, 3_200L, 4_800L, 6_400L), regular.taken);
        assertEquals(List.of(100L, 1_600L, 3_001L, 4_800L, 6_400L), asked.taken);
    }

    @ParameterizedTest
    @CsvSource({"false, 2", "true, 16"})
    void shouldWaitForTheLeastLogUnlessALeaderSkipsSnapshots(final boolean isSkipped, final int count)
    {
        final Member member = new Member(POLICY.sparing(15_000), 1_000);
        member.skippedAbove = isSkipped ? 0 : Long.MAX_VALUE;
        member.applyTo(1_600);
        assertEquals(count, member.taken.size());
    }

    @ParameterizedTest
    @CsvSource({"513, 100, 32", "3000, 400, 9", "51200, 1600, 3"})
    void shouldKeepToCommonIndexesWhenOnlyTheStatedSizeMakesALeaderSkipSnapshots(
        final long statedSize, final long step, final int count)
    {
        final Member member = new Member(POLICY.amortized(100, Long.MAX_VALUE).sparing(15_000), CHUNK_LENGTH);
        member.schedule.stateLength = statedSize;
        member.skippedAbove = CHUNK_LENGTH;
        member.applyTo(3_200);
        assertEquals(count, member.taken.size());
        assertTrue(member.taken.stream().skip(1).allMatch(index -> 0 == index % step), member.taken.toString());
    }

    @Test
    void shouldNotPutItOffForEver()
    {
        final Member member = new Member(POLICY.amortized(100, 3_000), 1_000_000);
        member.applyTo(1_050);
        assertEquals(List.of(100L, 400L, 600L, 800L, 1_000L), member.taken);
    }

    @Test
    void shouldComeTogetherAgainWhenMembersTookDifferentOnes()
    {
        final SnapshotPolicy policy = POLICY.amortized(100, Long.MAX_VALUE);
        final Member one = new Member(policy, 6_000);
        final Member other = new Member(policy, 6_000);
        one.take(300);
        other.take(700);
        one.applyTo(4_000);
        other.applyTo(4_000);
        assertEquals(List.of(300L, 800L, 1_600L, 2_400L, 3_200L, 4_000L), one.taken);
        assertEquals(List.of(700L, 1_600L, 2_400L, 3_200L, 4_000L), other.taken);
    }

    @Test
    void shouldTakeOneAtOnceWhenItIsAskedFor()
    {
        final Member member = new Member(POLICY.amortized(100, Long.MAX_VALUE), 1_000_000);
        member.take(100);
        member.schedule.isRequested = true;
        assertFalse(member.schedule.isDue(100, 0, 1000, member.newest, 0), "there is one");
        assertTrue(member.schedule.isDue(101, 0, 1010, member.newest, 0));
        member.take(101);
        assertFalse(member.schedule.isDue(102, 0, 1020, member.newest, 0), "it was asked for once");
    }

    /** The least log has 400 entries, and the first common index is far away. */
    private static Member byBytes(final long length)
    {
        return new Member(SnapshotPolicy.BY_HAND.withEntries(10_000).keeping(0, 0).withSliceLength(1000)
            .amortized(100, Long.MAX_VALUE).sparing(4_000).adaptive(1_000, 1), length);
    }

    @ParameterizedTest
    @CsvSource({"1000, false, 400", "9000, false, 900", "1000, true, 200", "9000, true, 450"})
    void shouldGoByBytesAtItsOwnTime(final long length, final boolean isShortOfSpace, final long distance)
    {
        final Member member = byBytes(length);
        member.schedule.isAtOwnTime = true;
        member.schedule.isShortOfSpace = isShortOfSpace;
        member.applyTo(2 * distance);
        assertEquals(List.of(distance, 2 * distance), member.taken);
        assertEquals(Long.MAX_VALUE, member.schedule.nextStop(2 * distance, 20 * distance));
    }

    @Test
    void shouldUseAShortStepWhenTheCommonIndexIsTooFar()
    {
        final Member member = byBytes(9_000);
        assertEquals(2_704, member.schedule.nextStop(2_690, 26_900));
        member.applyTo(6_000);
        assertEquals(List.of(2_704L, 5_408L), member.taken);
    }

    @Test
    void shouldTakeAnyIndexWhenItHasPassedTheShortSteps()
    {
        final Member member = byBytes(9_000);
        assertEquals(10_000, member.schedule.nextStop(3_001, 30_010));
        member.apply(3_001);
        assertEquals(List.of(3_001L), member.taken);
    }

    @Test
    void shouldTakeOneWhileTheDiskStillHasRoomForIt()
    {
        final Member member = byBytes(100_000);
        member.schedule.isAtOwnTime = true;
        member.schedule.isShortOfSpace = true;
        for (long index = 1; member.taken.isEmpty(); index++)
        {
            member.schedule.freeLength = 130_000 - 10 * index;
            member.apply(index);
        }
        assertTrue(member.schedule.freeLength > 120_000, "free: " + member.schedule.freeLength);
    }

    @Test
    void shouldPauseAfterASnapshotThatHasFailed()
    {
        final SnapshotSchedule schedule = byBytes(0).schedule;
        schedule.isAtOwnTime = true;
        assertTrue(schedule.isDue(10_000, 0, 100, null, 0));
        schedule.onBegun(100, 0);
        schedule.onFailed(5);
        assertFalse(schedule.isDue(10_001, 0, 110, null, SnapshotPolicy.MIN_LOG_WAIT_NS));
        assertTrue(schedule.isDue(10_001, 0, 110, null, SnapshotPolicy.MIN_LOG_WAIT_NS + 5));
    }

    @Test
    void shouldTakeOneAtEachDoublingWhenTheStateGrowsAsFastAsItsLog()
    {
        final Member member = byBytes(0);
        member.schedule.isAtOwnTime = true;
        for (long index = 1; index <= 5_000; index++)
        {
            member.schedule.stateLength = 10 * index;
            member.apply(index);
        }
        assertEquals(List.of(400L, 800L, 1_600L, 3_200L), member.taken);
    }

    /** Each case gives the entries, and the least log of as many entries as it has tens of bytes. */
    @ParameterizedTest
    @CsvSource({"100, 4000, 100", "10000, 4000, 400"})
    void shouldOnlyEndTheWaitForALargeStateWhenTheMostLogIsReached(
        final long entries, final long minLog, final long distance)
    {
        final Member member =
            new Member(SnapshotPolicy.BY_HAND.withEntries(entries).keeping(0, 0).withSliceLength(1000).amortized(
                100, 1).sparing(minLog), 1_000_000);
        member.schedule.isAtOwnTime = true;
        member.applyTo(2 * distance);
        assertEquals(List.of(distance, 2 * distance), member.taken);
    }

    /** The state has the log of 50 entries, and the least log that of 400. */
    @ParameterizedTest
    @CsvSource({"10000, 3", "200, 5"})
    void shouldCountASkippedSnapshotOnlyAfterTheLeastLogOrEntries(final long entries, final int count)
    {
        final SnapshotPolicy policy =
            SnapshotPolicy.BY_HAND.withEntries(entries).keeping(0, 0).withSliceLength(1000).amortized(
                100, Long.MAX_VALUE).sparing(4_000);
        final Member member = new Member(policy, 500);
        member.skippedAbove = 0;
        final SkippedSnapshots skipped = new SkippedSnapshots(policy);
        for (long index = 1; index <= 1_000; index++)
        {
            skipped.add(member.schedule, index, 10 * index, 0);
        }
        assertEquals(count, skipped.count);
    }

    @Test
    void shouldTakeNoneForSpaceAfterAFullDiskUntilThereIsMoreRoomOrLessState()
    {
        final SnapshotSchedule schedule = byBytes(100_000).schedule;
        schedule.isAtOwnTime = true;
        schedule.isShortOfSpace = true;
        schedule.freeLength = 50_000;
        schedule.stateSize = 100_000;
        schedule.onBegun(0, 0);
        schedule.onDiskFull(50_000);
        assertFalse(schedule.isDue(700, 0, 7_000, null, 0));
        schedule.freeLength = 60_000;
        assertTrue(schedule.isDue(700, 0, 7_000, null, 0));
        schedule.freeLength = 45_000;
        // The expected length stays that of the last snapshot.
        schedule.stateSize = 40_000;
        assertTrue(schedule.isDue(700, 0, 7_000, null, 0));

        assertFalse(schedule.isDue(700, 0, 10, null, 0));
        schedule.onFailed(0);
        assertFalse(schedule.isDue(700, 0, 10, null, 0));
        assertTrue(schedule.isDue(700, 0, 10, null, SnapshotPolicy.MIN_LOG_WAIT_NS));
    }

    @Test
    void shouldNotTakeTheFilesOfAFailedSnapshotForNewRoom()
    {
        final SnapshotSchedule schedule = byBytes(100_000).schedule;
        schedule.stateLength = 100_000;
        schedule.onBegun(0, 0);
        schedule.freeLength = 0;
        schedule.onDiskFull(200_000);

        schedule.freeLength = 200_000;
        assertFalse(schedule.hasNewRoom());
        schedule.freeLength = 301_000;
        assertTrue(schedule.hasNewRoom());
    }

    @Test
    void shouldRepeatASnapshotAsSoonAsTheDiskHasNewRoom()
    {
        final SnapshotSchedule schedule = byBytes(100_000).schedule;
        schedule.isAtOwnTime = true;
        schedule.stateLength = 100_000;
        schedule.onBegun(0, 0);
        // The last look at the disk was before this short attempt.
        schedule.freeLength = 50_000;
        schedule.onDiskFull(50_000);
        schedule.onFailed(0);
        assertFalse(schedule.isDue(700, 0, 10, null, 0));

        schedule.freeLength = 200_000;
        assertTrue(schedule.isDue(700, 0, 10, null, 0));
    }

    /** The file system shows free space that the member may not use. */
    @ParameterizedTest
    @ValueSource(longs = {70_000, 1_000_000})
    void shouldTryTheSameRoomOnlyOnceUnderAQuota(final long freeLength)
    {
        final SnapshotSchedule schedule = byBytes(100_000).schedule;
        schedule.isAtOwnTime = true;
        schedule.stateLength = 10_000;
        schedule.freeLength = freeLength;
        for (int attempt = 0; attempt < 2; attempt++)
        {
            schedule.onBegun(0, 0);
            schedule.freeLength = freeLength - 50_000;
            schedule.onDiskFull(50_000);
            schedule.onFailed(0);
            schedule.freeLength = freeLength;
        }
        assertFalse(schedule.isDue(700, 0, 10, null, 0));

        schedule.freeLength = 2_000_000;
        assertTrue(schedule.isDue(700, 0, 10, null, 0));
    }
}
