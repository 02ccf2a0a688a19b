package io.ukehi.internal.log;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.internal.inspect.WalReader;
import io.ukehi.internal.segment.SegmentFiles;
import io.ukehi.log.CorruptionException;
import io.ukehi.log.CorruptionPolicy;
import io.ukehi.log.Durability;
import io.ukehi.log.RecoveryCase;
import io.ukehi.log.StorageException;
import io.ukehi.sim.SimDisk;
import io.ukehi.sim.SimDiskFaults;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Files of a log that are gone leave no damaged byte behind: they are missed all the same. */
@Tag("compute")
class MissingSegmentsTest
{
    private static final int SEGMENTS = 4;
    private static final long TERM = 3;
    private static final long OTHER_BOOT = LogHarness.BOOT_ID + 1;

    private final SimDisk disk = new SimDisk();

    /** A member as a node makes it, with a term and {@link #SEGMENTS} segments that hold entries. */
    private static LogHarness member(final SimDisk disk, final Durability durability)
    {
        final LogHarness member = new LogHarness(disk, durability);
        IdentityFile.claim(disk, 1, 0, 1, LogHarness.LOG_ID);
        try (HardStateFile hardState = HardStateFile.open(disk))
        {
            member.open();
            hardState.store(TERM, 1);
        }
        while (member.firstOfSegment(SEGMENTS - 1) > member.history.lastIndex())
        {
            member.append(1);
        }
        member.sync();
        return member;
    }

    private static LogHarness on(final SimDisk disk, final LogHarness member, final CorruptionPolicy policy)
    {
        final LogHarness next = new LogHarness(disk, member.durability);
        next.policy = policy;
        next.history = member.history.copy();
        return next;
    }

    private static void loseFrom(final SimDisk disk, final int firstLost)
    {
        for (final String name : disk.list())
        {
            if (SegmentFiles.sequenceOf(name) >= firstLost)
            {
                disk.lose(name);
            }
        }
    }

    private static CorruptionException assertRefused(final SimDisk disk, final boolean hasPeers)
    {
        final String[] before = disk.list();
        final CorruptionException refused = assertThrows(CorruptionException.class, () -> SegmentedLog.open(disk,
            LogHarness.config(Durability.BATCH).hasPeers(hasPeers).corruptionPolicy(
                hasPeers ? CorruptionPolicy.REFUSE_START : CorruptionPolicy.TRUNCATE_TO_LAST_GOOD), () -> 0));
        assertEquals(RecoveryCase.MISSING_SEGMENT, refused.fault().row());
        assertArrayEquals(before, disk.list());
        return refused;
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, SEGMENTS - 1})
    void shouldBeInDoubtOfEverythingWhenTheNewestSegmentsAreMissing(final int firstLost)
    {
        for (final CorruptionPolicy policy : List.of(
            CorruptionPolicy.TRUNCATE_TO_LAST_GOOD, CorruptionPolicy.ALERT_AND_CONTINUE))
        {
            final SimDisk disk = new SimDisk();
            final LogHarness member = member(disk, Durability.BATCH);
            final long firstLostIndex = member.firstOfSegment(firstLost);
            final SimDisk found = disk.afterKill();
            loseFrom(found, firstLost);

            final LogHarness next = on(found, member, policy).open();

            final RecoveryReport report = next.log.recovery();
            assertEquals(firstLostIndex - 1, next.history.checkPrefix(next.log));
            assertEquals(DoubtFile.UNBOUNDED, report.doubtfulTo());
            assertEquals(DoubtFile.Reason.DAMAGE, report.doubtReason());
            assertEquals(TERM, report.doubtTerm());
            assertEquals(SegmentFiles.fileName(firstLost), report.fault().file());

            next.history.truncateTo(next.log);
            next.append(200);
            next.sync();
            next.log.abandon();
            final LogHarness again = on(found.afterKill(), next, CorruptionPolicy.REFUSE_START).open();
            again.check();
            assertNull(again.log.recovery().fault());
            assertEquals(DoubtFile.UNBOUNDED, again.log.recovery().doubtfulTo(), "only catching up ends the doubt");
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, SEGMENTS - 1})
    void shouldRefuseAndChangeNothingWhenNobodyCanSendWhatIsMissing(final int firstLost)
    {
        member(disk, Durability.BATCH);
        final SimDisk found = disk.afterKill();
        loseFrom(found, firstLost);

        final CorruptionException alone = assertRefused(found, false);
        assertTrue(alone.getMessage().startsWith(SegmentFiles.fileName(firstLost) + " is missing"), alone.getMessage());
        assertRefused(found, true);
        assertTrue(WalReader.inspect(found).hasHole());
        assertEquals(RecoveryCase.MISSING_SEGMENT, WalReader.inspect(found).faults().getLast().row());
    }

    /** The log prepares its next file in advance, which must not stand for the one before it. */
    @Test
    void shouldMissTheNewestSegmentWhenTheNextOneIsPrepared()
    {
        member(disk, Durability.BATCH);
        final SimDisk found = disk.afterKill();
        assertEquals(SegmentFiles.fileName(SEGMENTS), List.of(found.list()).getLast());
        found.lose(SegmentFiles.fileName(SEGMENTS - 1));
        assertRefused(found, true);
    }

    /** The record of the newest segment is on the disk before anything in that segment is reported durable. */
    @Test
    void shouldMissTheNewestSegmentAfterAPowerCut()
    {
        member(disk, Durability.BATCH);
        final SplittableRandom random = new SplittableRandom(19);
        for (int i = 0; i < 50; i++)
        {
            final SimDisk found = disk.afterPowerCut(random);
            loseFrom(found, SEGMENTS - 1);
            assertRefused(found, true);
        }
    }

    @Test
    void shouldMissASegmentWhenNothingButItsNameIsLeft()
    {
        for (int emptied = 0; emptied < SEGMENTS; emptied += SEGMENTS - 1)
        {
            final SimDisk disk = new SimDisk();
            member(disk, Durability.BATCH);
            final SimDisk found = disk.afterKill();
            loseFrom(found, emptied);
            found.put(SegmentFiles.fileName(emptied), new byte[0]);
            assertRefused(found, false);
        }
    }

    @Test
    void shouldMissNothingWhenASegmentThatWasNeverUsedIsGoneAfterAnOrderlyClose()
    {
        final LogHarness member = member(disk, Durability.BATCH);
        member.log.close();
        final SimDisk found = disk.afterKill();
        assertTrue(List.of(found.list()).contains(SegmentFiles.fileName(SEGMENTS)), "one is prepared");
        loseFrom(found, SEGMENTS);

        final LogHarness next = on(found, member, CorruptionPolicy.REFUSE_START).open();

        next.check();
        assertEquals(0, next.log.recovery().doubtfulTo());
    }

    /** All that a first start does, in a node's order. */
    private static LogHarness firstStart(final SimDisk disk, final Durability durability, final boolean hasPeers)
    {
        if (hasPeers)
        {
            DoubtFile.doubtIfNew(disk);
        }
        final long logId = IdentityFile.claim(disk, 1, 0, 1, LogHarness.LOG_ID);
        final LogHarness harness = new LogHarness(disk, durability);
        try (HardStateFile hardState = HardStateFile.open(disk))
        {
            harness.log = SegmentedLog.open(
                disk, LogHarness.config(durability).logId(logId).hasPeers(hasPeers).bootId(OTHER_BOOT), () -> 0);
            hardState.store(1, 1);
        }
        return harness;
    }

    @Tag("long")
    @ParameterizedTest
    @EnumSource(Durability.class)
    void shouldBeginAnewWhereverAFirstStartWasCutShort(final Durability durability)
    {
        for (final boolean hasPeers : new boolean[] {false, true})
        {
            final SimDisk whole = new SimDisk();
            firstStart(whole, durability, hasPeers);
            for (long operation = 0; operation <= whole.operations(); operation++)
            {
                for (int seed = 0; seed < 12; seed++)
                {
                    final SimDisk disk = new SimDisk().faults(SimDiskFaults.powerCutAt(operation));
                    try
                    {
                        firstStart(disk, durability, hasPeers);
                    }
                    catch (final SimDisk.PowerCut ignore)
                    {
                        // As it should be.
                    }
                    final SimDisk found =
                        0 == seed ? disk.afterKill() : disk.afterPowerCut(new SplittableRandom(seed));
                    final RecoveryReport report = firstStart(found, durability, hasPeers).log.recovery();
                    assertNull(report.fault());
                    assertEquals(hasPeers ? DoubtFile.Reason.NEW_DIRECTORY : null, report.doubtReason());
                }
            }
        }
    }

    @Test
    void shouldMissALogThatAnEarlierVersionHadWhenTheMemberHasATermOrSnapshots()
    {
        member(disk, Durability.BATCH);
        final SimDisk found = disk.afterKill();
        found.lose(SegmentsFile.FILE_NAME);
        loseFrom(found, 0);
        assertRefused(found, false);
        assertEquals(RecoveryCase.MISSING_SEGMENT, WalReader.inspect(found).faults().getLast().row());

        found.lose(HardStateFile.FILE_NAME);
        found.lose(DoubtFile.FILE_NAME);
        HardStateFile.open(found).close();
        final LogConfig config = LogHarness.config(Durability.BATCH).hasPeers(false);
        assertThrows(CorruptionException.class, () -> SegmentedLog.open(found, config.hasSnapshots(true), () -> 0));
        assertEquals(0, SegmentedLog.open(found, config.hasSnapshots(false), () -> 0).recovery().doubtfulTo());
    }

    @Test
    void shouldNoteHowFarTheLogOfAnEarlierVersionGoesWhenItIsFirstOpened()
    {
        final LogHarness member = member(disk, Durability.BATCH);
        final SimDisk earlier = disk.afterKill();
        earlier.lose(SegmentsFile.FILE_NAME);
        final LogHarness first = on(earlier, member, CorruptionPolicy.REFUSE_START).open();
        first.check();
        assertEquals(0, first.log.recovery().doubtfulTo());
        first.log.abandon();

        final SimDisk found = earlier.afterKill();
        loseFrom(found, SEGMENTS - 1);

        assertRefused(found, false);
    }

    @Test
    void shouldTellFilesThatWentWithTheMachineFromMissingOnesWhenNothingWasSynced()
    {
        final LogHarness member = member(disk, Durability.ASYNC);
        final SimDisk found = disk.afterKill();
        loseFrom(found, SEGMENTS - 1);

        final LogHarness afterKill = on(found.afterKill(), member, CorruptionPolicy.REFUSE_START);
        assertThrows(CorruptionException.class, afterKill::open);
        final LogHarness afterPowerCut = on(found.afterKill(), member, CorruptionPolicy.REFUSE_START);
        afterPowerCut.bootId = OTHER_BOOT;
        assertEquals(DoubtFile.Reason.UNFORCED_TAIL, afterPowerCut.open().log.recovery().doubtReason());
    }

    /** A node does so where entries are missing between its newest snapshot and the log. */
    @Test
    void shouldBeginAnewAndKeepEverythingWhenALogIsSetAside()
    {
        final LogHarness member = member(disk, Durability.BATCH);
        final SimDisk whole = disk.afterKill();
        SegmentedLog.setAside(whole);
        for (long operation = 0; operation <= whole.operations(); operation++)
        {
            final SimDisk found = disk.afterKill();
            found.faults(SimDiskFaults.powerCutAt(operation));
            try
            {
                SegmentedLog.setAside(found);
            }
            catch (final SimDisk.PowerCut ignore)
            {
                // As it should be.
            }
            final SimDisk next = found.afterPowerCut(new SplittableRandom(operation));
            on(next, member, CorruptionPolicy.REFUSE_START).open().log.abandon();
            SegmentedLog.setAside(next);
            final LogHarness anew = on(next, member, CorruptionPolicy.REFUSE_START).open();
            assertEquals(0, anew.log.lastIndex());
            final List<String> names = List.of(next.list());
            for (int i = 0; i < SEGMENTS; i++)
            {
                final String name = SegmentFiles.fileName(i);
                assertTrue(names.stream().anyMatch(each -> each.matches("damaged-\\d+-" + name)), name);
            }
        }
    }

    @Test
    void shouldRefuseADirectoryWhenItsIdentityOrItsVoteIsMissingBesideTheNoteOfALog()
    {
        member(disk, Durability.BATCH);
        final SimDisk found = disk.afterKill();
        loseFrom(found, 0);
        found.lose(HardStateFile.FILE_NAME);
        assertThrows(StorageException.class, () -> HardStateFile.open(found));
        found.lose(IdentityFile.FILE_NAME);
        assertThrows(StorageException.class, () -> IdentityFile.claim(found, 1, 0, 1, 8));
    }

    @Test
    void shouldRefuseAVoteThatIsMissingWhenAnEndedDoubtSaysThatThereWasOne()
    {
        try (DoubtFile doubt = DoubtFile.open(disk))
        {
            doubt.raise(DoubtFile.UNBOUNDED, 0, DoubtFile.Reason.NEW_DIRECTORY);
            HardStateFile.open(disk.afterKill()).close();
            doubt.clear();
        }
        assertThrows(StorageException.class, () -> HardStateFile.open(disk));
    }
}
