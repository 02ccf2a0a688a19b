package io.ukehi.internal.archive;

import io.ukehi.Repository;
import io.ukehi.internal.log.ParentFile.Parent;
import io.ukehi.internal.raft.ClockRecord;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * The empty files in an archive of 0.6.0 keep their meaning. A replay would not show that, because an archive ignores
 * the names that it does not know.
 */
class ReleasedNotesTest
{
    private static final Path DATA =
        Repository.ROOT.resolve("engine/system-tests/src/test/resources/released/e752b585.zip");
    private static final String FIRST = "46864eb80b74eeda";
    private static final String RESTORED = "026f703b5e504a57";
    private static final long FIRST_IDENTITY = Long.parseLong(FIRST, 16);
    private static final long SNAPSHOT_TIME_NS = 1_798_800_106_307_386_843L;
    private static final long BRANCH_TIME_NS = 1_798_800_114_585_830_295L;

    @Test
    void shouldSayWhereEachHistoryHasBegun() throws IOException
    {
        assertNull(notes(FIRST).parent());
        assertEquals(0, notes(FIRST).beginIndex());

        final Notes restored = notes(RESTORED);
        assertEquals(new Parent(FIRST_IDENTITY, 94, BRANCH_TIME_NS, 0, 1_048_577), restored.parent());
        assertEquals(48, restored.beginIndex());
        assertTrue(restored.comesAfter(FIRST_IDENTITY, 94));
        assertFalse(restored.comesAfter(FIRST_IDENTITY, 95));
    }

    @Test
    void shouldNameThePlaceOfTheWriter() throws IOException
    {
        final long logId = 0x9754_0d8c_3d54_a1a9L;
        assertEquals(List.of(Notes.nameOfWriter(logId, 0xbee2_45a2_8e24_6a0eL)), notes(RESTORED).writersOf(logId));
    }

    @Test
    void shouldTellTheClocksAtTheGapAndAfterTheRestore() throws IOException
    {
        final ClockRecord gap = new ClockRecord(48, SNAPSHOT_TIME_NS, 0, SNAPSHOT_TIME_NS);
        final ClockRecord restart = new ClockRecord(95, 1_798_800_147_383_440_663L, 0, BRANCH_TIME_NS);
        assertEquals(List.of(gap, restart), notes(RESTORED + "/" + Notes.CLOCKS).clocks(List.of()));
    }

    /** The data has no such file, because its first cluster has ended before the restore. */
    @Test
    void shouldKeepTheNameForAnOutlivedHistory()
    {
        assertTrue(new Notes(List.of(FIRST + ".outlived")).hasOutlived(FIRST_IDENTITY));
    }

    private static Notes notes(final String folder) throws IOException
    {
        try (FileSystem zip = FileSystems.newFileSystem(DATA);
            Stream<Path> files = Files.list(zip.getPath("timelines/archive", folder)))
        {
            return new Notes(files.map(file -> file.getFileName().toString()).toList());
        }
    }
}
