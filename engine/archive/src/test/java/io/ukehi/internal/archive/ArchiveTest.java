package io.ukehi.internal.archive;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.internal.archive.link.ArchiveFile;
import io.ukehi.internal.archive.link.ArchiveLink;
import io.ukehi.internal.checksum.Crc32c;
import io.ukehi.internal.log.LogConfig;
import io.ukehi.internal.log.LogCursor;
import io.ukehi.internal.log.ParentFile;
import io.ukehi.internal.log.SegmentedLog;
import io.ukehi.internal.protocol.EntryType;
import io.ukehi.internal.raft.Blocks;
import io.ukehi.internal.raft.ClockRecord;
import io.ukehi.internal.storage.FileStorage;
import io.ukehi.internal.storage.ReadOnlyStorage;
import io.ukehi.log.Durability;
import io.ukehi.log.StorageException;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Proxy;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Clock;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.agrona.CloseHelper;
import org.agrona.IoUtil;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** An archiver between a real log and real files, in simulated time. */
class ArchiveTest
{
    private static final long SECOND_NS = TimeUnit.SECONDS.toNanos(1);
    private static final int MAX_PAYLOAD_LENGTH = 600 * 1024;

    @TempDir
    private Path root;
    private final List<String> errors = new ArrayList<>();
    private final List<AutoCloseable> opened = new ArrayList<>();
    private long nowNs;
    /** Of the next member. */
    private ArchiveLink.Place place = new ArchiveLink.Place(1, 0, "host");
    private long identity = 7;
    private ParentFile.Parent parent;

    /** A log, with what the duty cycle would tell its archiver. */
    private final class Member
    {
        final ArchiveLink link = new ArchiveLink();
        final SegmentedLog log;
        final Archiver archiver;
        /** Tells the entries of this log from those of another. */
        byte filling;

        Member(final int id, final int fileLength)
        {
            this(id, new ArchivePolicy(0, 0, 0, fileLength), new FileArchive(root.resolve("archive")));
        }

        Member(final int id, final ArchivePolicy policy, final ArchiveDirectory directory)
        {
            final Path data = root.resolve("node-" + id);
            final FileStorage storage = FileStorage.open(data);
            log = SegmentedLog.open(storage, new LogConfig().segmentLength(1024 * 1024)
                .maxPayloadLength(MAX_PAYLOAD_LENGTH).durability(Durability.ASYNC).logId(id), () -> nowNs);
            archiver = new Archiver(
                new ArchiveLink.Member(0, 0, 1, id, id, new ReadOnlyStorage(data),
                    name -> InputStream.nullInputStream(), id, place, log.lastIndex(), parent),
                directory, policy, link, error -> errors.add(error.getMessage()));
            opened.addAll(List.of(archiver, log, storage));
            link.identity = identity;
            link.expectedAfter = 0;
        }

        Member append(final int count, final int length)
        {
            final UnsafeBuffer payload = new UnsafeBuffer(new byte[length]);
            payload.setMemory(0, length, filling);
            for (final long last = log.lastIndex() + count; log.durableIndex() < last; log.flusher().doWork())
            {
                if (log.lastIndex() < last)
                {
                    log.append(EntryType.COMMAND, 1, log.lastIndex(), log.lastIndex() + 1, payload, 0, length);
                }
                log.flush();
            }
            link.committedIndex = log.lastIndex();

            return this;
        }

        Member appendBlock(final int count)
        {
            final long index = log.lastIndex() + 1;
            log.append(EntryType.COMMAND, 1, index, index,
                Blocks.of(EntryType.COMMAND, 1, index, 0, Collections.nCopies(count, new byte[]{filling})));
            log.flush();
            link.committedIndex = log.lastIndex();
            return this;
        }

        /** Lets the archiver work as if its entries had waited for so long. */
        Member work(final int lagSeconds)
        {
            link.lagNs = lagSeconds * SECOND_NS;
            nowNs += SECOND_NS;
            while (archiver.doWork(nowNs) > 0)
            {
                nowNs++;
            }

            return this;
        }
    }

    @AfterEach
    void close()
    {
        CloseHelper.closeAll(opened);
    }

    private Contents contents() throws IOException
    {
        return Archive.find(root.resolve("archive"), List.of()).groups().get(0).getFirst().contents();
    }

    private List<ArchiveFile> logs() throws IOException
    {
        final History history = contents().history();

        return history.logsOf(History.hoursIn(history.list()));
    }

    private Path pathOf(final int number) throws IOException
    {
        return Path.of(contents().history().pathOf(logs().get(number)));
    }

    private List<String> ranges() throws IOException
    {
        return logs().stream().map(log -> log.first() + "-" + log.last()).toList();
    }

    private List<Integer> checksums() throws IOException
    {
        final List<Integer> checksums = new ArrayList<>();
        final Entries entries = contents().spans().getFirst().entriesAfter(ArchiveFile.ORIGIN);
        for (final LogCursor run = new LogCursor(); entries.next(run);)
        {
            while (run.next())
            {
                checksums.add(run.frameCrc());
            }
        }

        return checksums;
    }

    private static List<Integer> checksumsOf(final SegmentedLog log)
    {
        return LongStream.rangeClosed(1, log.lastIndex()).mapToObj(log::frameCrcAt).toList();
    }

    private Member threeFiles()
    {
        return new Member(1, 1 << 20).append(3, 100).work(6).append(3, 100).work(6).append(3, 100).work(6);
    }

    @Test
    void shouldCopyShortAndLongEntriesOfSeveralSegments() throws IOException
    {
        final Member member = new Member(1, 700 * 1024).append(20, 0).append(3, MAX_PAYLOAD_LENGTH).append(20, 30_001);

        assertEquals(checksumsOf(member.work(6).log), checksums());
        assertTrue(ranges().size() > 1);
        assertEquals(List.of(), contents().damage());
    }

    @Test
    void shouldPublishOnlyCommittedEntriesWhenTheyHaveWaitedOrTheMemberStops() throws IOException
    {
        final Member member = new Member(1, 1 << 20).append(9, 100);
        member.link.committedIndex = 5;
        assertEquals(0, member.work(3).link.end.last());
        assertEquals(5, member.work(6).link.end.last());

        member.link.committedIndex = 8;
        member.archiver.end();
        member.work(0);
        assertEquals(List.of("1-5", "6-8"), ranges());
    }

    @Test
    void shouldEndEachFileWithAFrameWhenTheCommitIndexLiesWithinABlock() throws IOException
    {
        final Member member = new Member(1, 1 << 20).appendBlock(5).append(1, 100).appendBlock(4);
        member.link.committedIndex = 2;
        member.work(6).link.committedIndex = 8;
        member.work(6).appendBlock(3).work(6);

        assertEquals(List.of("1-5", "6-10", "11-13"), ranges());
        assertEquals(checksumsOf(member.log), checksums());
        assertEquals(List.of(), contents().damage());
        assertEquals(List.of(), errors);
    }

    @Test
    void shouldNotContinueAnotherLogWhenTheArchiveEndsWithinItsBlock() throws IOException
    {
        threeFiles();

        new Member(2, 1 << 20).appendBlock(12).work(6).work(6);

        assertEquals(1, errors.size());
        assertTrue(errors.getFirst().contains("does not lead to " + pathOf(2)), errors::toString);
    }

    @Test
    void shouldNameTheVersionOfAFileOfALaterRelease() throws IOException
    {
        threeFiles();
        final UnsafeBuffer bytes = new UnsafeBuffer(Files.readAllBytes(pathOf(1)));
        bytes.putByte(4, (byte)4);
        bytes.putInt(12, new Crc32c().reset().update(bytes, 0, 12).update(bytes, 16, 496).value());
        Files.write(pathOf(1), bytes.byteArray());

        final String message = assertThrows(StorageException.class, this::checksums).getMessage();

        assertTrue(message.startsWith(pathOf(1) + " has version 4"), message);
    }

    @Test
    void shouldLetOnlyTheOwnerRead() throws IOException
    {
        threeFiles();
        try (Stream<Path> files = Files.walk(root.resolve("archive")))
        {
            for (final Path file : files.toList())
            {
                assertEquals(Files.isDirectory(file) ? "rwx------" : "rw-------",
                    PosixFilePermissions.toString(Files.getPosixFilePermissions(file)), file::toString);
            }
        }
    }

    @Test
    void shouldLetAGroupReadIfTheDirectoryHasTheSetgidBit() throws IOException
    {
        Files.setAttribute(Files.createDirectory(root.resolve("archive")), "unix:mode", Integer.parseInt("2750", 8));
        final Set<PosixFilePermission> allowed = Files.getPosixFilePermissions(Files.createFile(root.resolve("any")));
        threeFiles();

        assertEquals(allowed.contains(PosixFilePermission.GROUP_READ) ? "rw-r-----" : "rw-------",
            PosixFilePermissions.toString(Files.getPosixFilePermissions(pathOf(0))));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 40, 4096, 4300, 4551})
    void shouldNameAFileWithAFlippedBit(final int offset) throws IOException
    {
        threeFiles();
        final byte[] bytes = Files.readAllBytes(pathOf(1));
        bytes[offset] ^= 1;
        Files.write(pathOf(1), bytes);

        assertEquals(1, contents().damage().size());
        assertTrue(contents().damage().getFirst().startsWith(pathOf(1) + " is damaged"));
        assertEquals(
            contents().damage().getFirst(), assertThrows(StorageException.class, this::checksums).getMessage());
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 4096, 4096 + 152})
    void shouldNameAFileThatIsCutOff(final int length) throws IOException
    {
        threeFiles();
        Files.write(pathOf(2), Arrays.copyOf(Files.readAllBytes(pathOf(2)), length));

        assertTrue(contents().damage().getFirst().startsWith(pathOf(2) + " is damaged"));
    }

    @Test
    void shouldNameTheEntriesOfAMissingFile() throws IOException
    {
        threeFiles();
        Files.delete(pathOf(1));
        assertEquals(
            List.of("entries 4 to 6 are missing, between " + pathOf(0) + " and " + pathOf(1)), contents().gaps());
        assertEquals(3, contents().spans().getLast().end().last());

        Files.delete(pathOf(0));
        assertEquals(List.of("the snapshot or the entries before " + pathOf(0) + " are missing"), contents().gaps());
    }

    @Test
    void shouldExcuseOnlyRetentionForAFileThatVanishesWhileItVerifies() throws IOException
    {
        threeFiles();
        final Contents listed = contents();
        Files.delete(pathOf(0));
        assertEquals(1, listed.damage().size());

        Files.createFile(Path.of(listed.history().pathOf(new ArchiveFile(4, 3, 3, 0))));
        assertEquals(List.of(), listed.damage());
    }

    @Test
    void shouldReadEachEntryOnceWhenFilesOverlap() throws IOException
    {
        final Member first = new Member(1, 1 << 20).append(5, 100).work(6);
        final Path aside = Files.move(pathOf(0), root.resolve(pathOf(0).getFileName()));
        final Member second = new Member(2, 1 << 20).append(3, 100).work(6).append(6, 100).work(6);
        Files.move(aside, pathOf(0).resolveSibling(aside.getFileName()));

        assertEquals(List.of("1-3", "1-5", "4-9"), ranges());
        assertEquals(checksumsOf(second.log), checksums());
        assertEquals(List.of(), contents().damage());
        assertEquals(9, first.work(0).link.end.last());
    }

    @Test
    void shouldStandByUntilTheArchiveFallsBehind() throws IOException
    {
        final Member second = new Member(2, 1 << 20).append(9, 100).work(0);
        new Member(1, 1 << 20).append(5, 100).work(6);
        IntStream.range(0, 10).forEach(i -> second.work(6));
        assertEquals(List.of("1-5"), ranges());

        second.work(8);
        assertEquals(List.of("1-5", "6-9"), ranges());
    }

    @Test
    void shouldNotContinueAnotherLogOfTheSameCluster() throws IOException
    {
        threeFiles();
        final Member other = new Member(2, 1 << 20);
        other.filling = 1;
        other.append(12, 100).work(6).work(6);

        assertEquals(3, ranges().size());
        assertEquals(1, errors.size());
        assertTrue(errors.getFirst().contains("does not lead to " + pathOf(2)), errors::toString);

        final Path aside = Files.move(pathOf(0).getParent(), root.resolve("aside"));
        other.work(6);
        try (Stream<Path> files = Files.list(aside))
        {
            final Path old = files.sorted().findFirst().orElseThrow();
            Files.move(old, pathOf(0).resolveSibling(old.getFileName()));
        }
        assertEquals(List.of("1-3", "1-12"), ranges());
        assertTrue(contents().damage().getFirst().contains("differ in entry 3"));
    }

    /** The same log at another place, with a longer end. */
    private Member copyOfThreeFiles()
    {
        threeFiles();
        close();
        opened.clear();
        place = new ArchiveLink.Place(2, 1, "host");
        return new Member(1, 1 << 20).append(3, 100);
    }

    @Test
    void shouldWriteNothingFromACopyUntilTheOperatorDeletesTheNote() throws IOException
    {
        final Member copy = copyOfThreeFiles();
        final List<String> names = contents().history().list();
        copy.work(60).work(60);
        assertEquals(3, ranges().size());
        assertEquals(names, contents().history().list());
        assertEquals(1, errors.size());

        Files.delete(Path.of(errors.getFirst().replaceFirst(".*copy or has moved.*delete (.*\\.writer).*", "$1")));
        assertNull(copy.work(6).work(6).link.problem);
        assertEquals(checksumsOf(copy.log), checksums());
    }

    @Test
    void shouldKeepACopyOutOfTheArchiveOfAnEarlierRelease() throws IOException
    {
        final Member copy = copyOfThreeFiles();
        final History history = contents().history();
        history.directory().delete(history.nameOf(contents().notes().writersOf(1).getFirst()));
        copy.work(60);
        for (final long origin : new long[]{2, 1})
        {
            assertEquals(3, ranges().size());
            close();
            opened.clear();
            place = new ArchiveLink.Place(origin, origin, "host");
            new Member(1, 1 << 20).append(0, 0).work(60).work(60);
        }
        assertEquals(4, ranges().size());
    }

    @Test
    void shouldNotAdmitACopyForAnEntryThatWasArchivedBeforeItsStart() throws IOException
    {
        new Member(1, 1 << 20).append(5, 100).work(6);
        new Member(2, 1 << 20).append(9, 100).work(6);
        close();
        opened.clear();
        place = new ArchiveLink.Place(2, 1, "host");
        new Member(1, 1 << 20).append(7, 100).work(60).work(60);

        assertEquals(List.of("1-5", "6-9"), ranges());
        assertEquals(1, errors.size());
    }

    private List<Timeline> lines() throws IOException
    {
        return Archive.find(root.resolve("archive"), List.of()).timelines(0);
    }

    @Test
    void shouldTakeAHistoryForGivenUpOnlyUntilItsIdleClusterShowsThatItRuns() throws IOException
    {
        final Member idle = threeFiles();
        identity = 8;
        parent = new ParentFile.Parent(7, 4, 4, 0, 1);
        new Member(2, 1 << 20).append(4, 100).work(0);
        assertEquals(List.of(true, false), lines().stream().map(Timeline::isGivenUp).toList());
        final Range range = Range.find(lines(), null, Moment.LATEST);
        assertEquals(4, range.toIndex());
        assertEquals(0, range.recording().startFor(0).entries().get().extend(), "the line stays before undone entries");

        IntStream.range(0, 6).forEach(second -> idle.work(0));
        assertTrue(lines().getFirst().isGivenUp(), "one member without a quorum is no cluster");
        idle.link.hasLeader = true;
        idle.work(0);
        assertTrue(assertThrows(IllegalArgumentException.class, () -> Range.find(lines(), null, Moment.LATEST))
            .getMessage().contains("several clusters"));
    }

    @Test
    void shouldBeginALineAfterTheGapThatRetentionLeavesBehindAParent() throws IOException
    {
        threeFiles();
        identity = 8;
        parent = new ParentFile.Parent(7, 4, 4, 0, 1);
        final Member child = new Member(2, 1 << 20).append(12, 100).work(6).append(3, 100).work(6);
        final History history =
            Archive.find(root.resolve("archive"), List.of("0000000000000008")).groups().get(0).getFirst();
        final ArchiveFile oldest = history.logsOf(History.hoursIn(history.list())).getFirst();
        Files.delete(Path.of(history.pathOf(oldest)));
        Files.createFile(Path.of(history.pathOf(new ArchiveFile(13, 12, oldest.timeNs(), oldest.crc()))));

        final Range range = Range.find(lines(), null, Moment.LATEST);
        assertEquals(List.of(12L, child.log.lastIndex()), List.of(range.fromIndex(), range.toIndex()));
    }

    @Test
    void shouldFindATimeInAGapThatAMemberHasFilled() throws IOException
    {
        threeFiles();
        final History history = contents().history();
        history.directory().create(history.nameOf(Notes.CLOCKS));
        Files.createFile(Path.of(history.path(), Notes.nameOfGap(new ClockRecord(8, 8, 0, 3))));

        final Moment moment = Moment.parse("1970-01-01T00:00:00.000000005Z", Clock.systemUTC());
        assertEquals(5, Range.find(lines(), moment, moment).toIndex());
    }

    @Test
    void shouldNameAMissingNoteOfTheClocks() throws IOException
    {
        final Member member = new Member(1, 1 << 20).append(3, 100);
        final UnsafeBuffer payload = new UnsafeBuffer(new byte[ClockRecord.LENGTH]);
        ClockRecord.encode(payload, 7200 * SECOND_NS, 0);
        member.log.append(EntryType.NO_OP, 1, 3, 4, payload, 0, payload.capacity());
        member.append(3, 100).work(6);
        assertEquals(List.of(), contents().damage());

        final Path note =
            Path.of(contents().history().path(), Notes.nameOf(new ClockRecord(4, 4, 7200 * SECOND_NS, 0)));
        Files.delete(note);
        assertTrue(contents().damage().getFirst().endsWith("create the empty file " + note));
    }

    @Test
    void shouldAdmitAMovedMemberWhenAnotherHasArchivedItsNewEntries() throws IOException
    {
        // The others take over after seven to nine seconds.
        final Member moved = copyOfThreeFiles().work(0).work(9);
        place = new ArchiveLink.Place(3, 0, "other");
        new Member(2, 1 << 20).append(12, 100).work(6);
        moved.work(0).append(3, 100);
        IntStream.range(0, 10).forEach(i -> moved.work(8));

        assertEquals(checksumsOf(moved.log), checksums());
        assertEquals(List.of(), errors);
    }

    @Test
    void shouldReportThatItsNewestFileWasMovedAway() throws IOException
    {
        final Member member = threeFiles();
        Files.delete(pathOf(2));
        member.work(6).work(6);

        assertEquals(1, errors.size());
        assertTrue(errors.getFirst().contains("has vanished, so member 1 archives the entries after 6 again"));
        assertEquals(checksumsOf(member.log), checksums());
    }

    @Test
    void shouldMissAHistoryOfWhichOnlyTheNotesAreLeft() throws IOException
    {
        threeFiles();
        final Path hour = pathOf(0).getParent();
        IoUtil.delete(hour.toFile(), false);

        assertTrue(contents().gaps().getFirst().startsWith("all snapshots and entries"));
    }

    @Test
    void shouldKeepALineBeforeEntriesThatItsParentArchivesAfterTheRestore() throws IOException
    {
        final Member old = threeFiles();
        identity = 8;
        parent = new ParentFile.Parent(7, 9, 9, 0, 1);
        new Member(2, 1 << 20).append(9, 100).work(0);
        final Entries entries = Range.find(lines(), null, Moment.LATEST).recording().startFor(0).entries().get();
        old.append(3, 100).work(6);

        assertEquals(0, entries.extend());
    }

    @Test
    void shouldMissTheOldestFileAlsoIfASnapshotFollowsIt() throws IOException
    {
        threeFiles();
        final ArchiveFile first = logs().getFirst();
        Files.createFile(Path.of(contents().history().pathOf(new ArchiveFile(4, 3, first.timeNs(), first.crc()))));
        assertEquals(List.of(), contents().gaps());

        Files.delete(pathOf(0));
        assertEquals(1, contents().gaps().size());

        Files.delete(Path.of(contents().history().pathOf(contents().snapshots().getFirst())));
        Files.delete(pathOf(0));
        Files.delete(pathOf(0));
        assertTrue(contents().gaps().getFirst().startsWith("all snapshots and entries"));
    }

    @Test
    void shouldFillAGapAfterARestart() throws IOException
    {
        threeFiles();
        Files.delete(pathOf(1));
        final Member restarted = new Member(2, 1 << 20).append(9, 100).work(6);

        assertEquals(List.of(), contents().gaps());
        assertEquals(checksumsOf(restarted.log), checksums());
    }

    /** Leaves the files of a member that began with a snapshot after entry 3, and then archived entries 4 to 9. */
    private void beginAtASnapshot() throws IOException
    {
        threeFiles();
        final History history = contents().history();
        final ArchiveFile first = logs().getFirst();
        Files.createFile(Path.of(history.pathOf(new ArchiveFile(4, 3, first.timeNs(), first.crc()))));
        Files.delete(pathOf(0));
        Files.move(Path.of(history.path(), Notes.nameOfBegin(0)), Path.of(history.path(), Notes.nameOfBegin(3)));
    }

    @Test
    void shouldAddTheEntriesBeforeTheFirstSnapshotAfterAnOutage() throws IOException
    {
        beginAtASnapshot();
        final Member restarted = new Member(2, 1 << 20).append(12, 100).work(60).work(60);
        nowNs += 10 * SECOND_NS;
        restarted.work(60);
        new Member(3, 1 << 20).append(12, 100).work(60);

        assertEquals(List.of("1-3", "4-6", "7-9", "10-12"), ranges());
        assertEquals(checksumsOf(restarted.log), checksums());
        assertEquals(List.of(), errors);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 3})
    void shouldAddNoEntryOfAnotherLogWhileItFillsTheBeginning(final int commonCount) throws IOException
    {
        beginAtASnapshot();
        final Member other = new Member(2, 1 << 20).append(commonCount, 100);
        other.filling = 1;
        other.append(12, 100).work(60).work(60);
        nowNs += 10 * SECOND_NS;
        other.work(60);

        assertEquals(0 == commonCount ? List.of("4-6", "7-9") : List.of("1-3", "4-6", "7-9"), ranges());
        assertTrue(errors.getLast().contains("does not lead to"), errors::toString);
    }

    private Member memberThatCannotWriteWhile(final AtomicBoolean isFull)
    {
        final ArchiveDirectory files = new FileArchive(root.resolve("archive"));
        final ArchivePolicy policy = new ArchivePolicy(0, 0, 0, 1 << 20);
        return new Member(2, policy, (ArchiveDirectory)Proxy.newProxyInstance(
            getClass().getClassLoader(), new Class<?>[]{ArchiveDirectory.class}, (proxy, method, args) ->
            {
                if (isFull.get() && "draft".equals(method.getName()))
                {
                    throw new IOException("No space left on device");
                }
                return method.invoke(files, args);
            }));
    }

    @Test
    void shouldKeepItsLogUntilItHasAddedTheBeginning() throws IOException
    {
        beginAtASnapshot();
        final AtomicBoolean isFull = new AtomicBoolean(true);
        final Member member = memberThatCannotWriteWhile(isFull);
        assertEquals(ArchiveFile.ORIGIN, member.append(9, 100).work(1).work(2).link.end);

        isFull.set(false);
        assertEquals(9, member.work(3).link.end.last());
        assertEquals(List.of("1-3", "4-6", "7-9"), ranges());
    }

    @Test
    void shouldNotTakeTheWaitForItsOwnSnapshotForAnOutage() throws IOException
    {
        final Member waiting = new Member(2, 1 << 20).append(2, 100);
        waiting.link.firstIndex = 2;
        waiting.link.expectedAfter = 2;
        waiting.work(1).work(60);
        beginAtASnapshot();

        assertEquals(9, waiting.work(60).link.end.last());
        assertEquals(List.of(), errors);
    }

    @Test
    void shouldFollowAnArchiveThatItCannotWrite() throws IOException
    {
        threeFiles();
        final Member member = memberThatCannotWriteWhile(new AtomicBoolean(true)).append(9, 100);
        member.link.firstIndex = 4;

        assertEquals(9, member.work(1).link.end.last());
    }

    @Test
    void shouldLeaveTheBeginningOfAHealthyArchiveAlone() throws IOException
    {
        beginAtASnapshot();

        assertEquals(9, new Member(2, 1 << 20).append(9, 100).work(1).work(1).link.end.last());
        assertEquals(List.of("4-6", "7-9"), ranges());
        assertEquals(List.of(), errors);
    }

    @Test
    void shouldReportAGapAndNoDamageIfItsLogEndsBeforeTheFirstSnapshot() throws IOException
    {
        beginAtASnapshot();

        assertNull(new Member(2, 1 << 20).append(2, 100).work(60).link.problem);
        assertEquals(1, errors.size());
        assertTrue(errors.getFirst().contains("lacks entries 1 to 3"), errors::toString);
    }

    @Test
    void shouldNotCountTheEntriesOfAParentAsAGap() throws IOException
    {
        beginAtASnapshot();
        parent = new ParentFile.Parent(6, 3, 3, 0, 1);
        final Member member = new Member(2, 1 << 20).append(9, 100);
        member.link.firstIndex = 4;

        assertEquals(9, member.work(60).link.end.last());
        assertEquals(List.of(), errors);
    }

    @Test
    void shouldNotAddTheEntriesThatRetentionHasRemoved() throws IOException
    {
        beginAtASnapshot();
        new Member(2, 1 << 20).append(9, 100).work(60);
        assertEquals(List.of("1-3", "4-6", "7-9"), ranges());
        new Member(3, new ArchivePolicy(1, 0, 0, 1 << 20), new FileArchive(root.resolve("archive")))
            .append(9, 100).work(0);
        assertEquals(List.of(), contents().notes().begins());

        assertEquals(9, new Member(4, 1 << 20).append(9, 100).work(60).link.end.last());
        assertEquals(List.of("4-6", "7-9"), ranges());
        assertEquals(List.of(), errors);
    }

    @Test
    void shouldNotFillTheBeginningFromACopy() throws IOException
    {
        beginAtASnapshot();
        close();
        opened.clear();
        place = new ArchiveLink.Place(2, 1, "host");

        assertEquals(9, new Member(1, 1 << 20).append(3, 100).work(60).work(60).link.end.last());
        assertEquals(List.of("4-6", "7-9"), ranges());
    }

    @ParameterizedTest
    @CsvSource({"60, 0, 1", "60, 2, 1", "60, 3, 0", "1, 0, 0"})
    void shouldReportALateBeginningOnlyIfItHasWaitedWithEarlierEntries(
        final int lagSeconds, final long expectedAfter, final int gapCount) throws IOException
    {
        beginAtASnapshot();
        final Member member = new Member(2, 1 << 20).append(9, 100);
        member.link.firstIndex = 4;
        member.link.expectedAfter = expectedAfter;
        member.work(lagSeconds).work(lagSeconds);

        assertEquals(List.of(9L, (long)gapCount), List.of(member.link.end.last(), member.link.gapCount));
        assertEquals(gapCount, errors.size());
        errors.forEach(error -> assertTrue(error.contains("lacks entries " + (expectedAfter + 1) + " to 3"), error));
    }

    @ParameterizedTest
    @CsvSource({"60, 0, -1", "60, 5, 0", "1, 0, 0"})
    void shouldWaitWithTheFirstSnapshotOnlyIfItHasLostEntryOneInAnOutage(
        final int lagSeconds, final long expectedAfter, final long wantedAfter)
    {
        final Member member = new Member(1, 1 << 20).append(5, 100);
        member.link.firstIndex = 4;
        member.link.expectedAfter = expectedAfter;
        assertEquals(wantedAfter, member.work(lagSeconds).link.wantedAfter);

        nowNs += 15 * SECOND_NS;
        assertEquals(0, member.work(16).link.wantedAfter);
    }

    @Test
    void shouldGiveOtherMembersTimeWhenItFindsItselfCutOff()
    {
        final Member member = threeFiles().append(5, 100);
        nowNs += 60 * SECOND_NS;
        member.link.firstIndex = 12;
        assertEquals(-1, member.work(60).link.wantedAfter);

        nowNs += 15 * SECOND_NS;
        assertEquals(9, member.work(60).link.wantedAfter);
    }

    @Test
    void shouldGoOnWhenRetentionCannotRemoveAFile() throws IOException
    {
        final ArchiveDirectory files = new FileArchive(root.resolve("archive"));
        final ArchivePolicy policy = new ArchivePolicy(1, 0, 0, 1 << 20);
        final Member member = new Member(1, policy, (ArchiveDirectory)Proxy.newProxyInstance(
            getClass().getClassLoader(), new Class<?>[]{ArchiveDirectory.class}, (proxy, method, args) ->
            {
                if ("delete".equals(method.getName()))
                {
                    throw new AccessDeniedException((String)args[0]);
                }
                return method.invoke(files, args);
            }));
        member.append(3, 100).work(6);
        Files.createFile(Path.of(contents().history().pathOf(new ArchiveFile(4, 3, 3, member.log.frameCrcAt(3)))));
        IntStream.range(0, 60).forEach(second -> member.append(1, 100).work(6));

        assertEquals(63, member.link.end.last());
        assertTrue(!errors.isEmpty() && errors.size() < 10, errors::toString);
    }

    @Test
    void shouldReadWhatMembersAddMeanwhile() throws IOException
    {
        final Member member = threeFiles();
        final Entries entries = contents().spans().getFirst().entriesAfter(logs().getLast());
        final LogCursor run = new LogCursor();
        member.append(2, 100).work(6);
        assertFalse(entries.next(run));

        assertEquals(11, entries.extend());
        assertTrue(entries.next(run) && run.next());
        assertEquals(10, run.index());
    }

    @Test
    void shouldNameTheFileBeforeOneThatVanishesWhileItReads() throws IOException
    {
        threeFiles();
        final Entries entries = contents().spans().getFirst().entriesAfter(logs().getFirst());
        Files.delete(pathOf(1));

        assertTrue(assertThrows(StorageException.class, () -> entries.next(new LogCursor())).getMessage()
            .startsWith("the file after " + pathOf(0) + " has vanished"));
    }

    @Test
    void shouldSayWhyItReadsAFileAfterTheWantedEntry() throws IOException
    {
        threeFiles();
        Files.write(pathOf(2), new byte[1]);
        final Lookahead ahead = new Lookahead(contents().timeline().recordings().getFirst().startFor(0));

        assertTrue(assertThrows(StorageException.class, () -> ahead.cover(2)).getMessage().contains("move it away"));
    }

    @Test
    void shouldWaitForAnArchiveThatHasVanished() throws IOException
    {
        final Member member = threeFiles().append(2, 100).work(0);
        Files.move(root.resolve("archive"), root.resolve("away"));
        member.work(6).work(6);
        assertFalse(Files.exists(root.resolve("archive")));
        assertEquals(1, errors.size());
        assertTrue(member.link.problem.contains("has vanished"));

        Files.move(root.resolve("away"), root.resolve("archive"));
        assertNull(member.work(6).link.problem);
        assertEquals(checksumsOf(member.log), checksums());
    }
}
