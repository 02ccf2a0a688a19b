package io.ukehi.benchmarks.recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MemberFilesTest
{
    @TempDir
    private Path directory;

    @Test
    void shouldCountASegmentAsWrittenWhenItIsReusedButNotWhenItBecomesASpare() throws IOException
    {
        final Path spare = write("spare-1", 100);
        final Path old = write("wal-00000002.seg", 200);
        write("wal-00000003.seg", 400);
        final MemberFiles before = MemberFiles.of(directory);
        Files.move(spare, directory.resolve("wal-00000004.seg"));
        Files.move(old, directory.resolve("spare-2"));
        write("snapshot/snapshot-09-01.part-00000", 30);

        final Usage usage = MemberFiles.of(directory).usageSince(before);

        assertEquals(100, usage.logWritten());
        assertEquals(30, usage.snapshotsWritten());
        assertEquals(730 + Files.size(directory.resolve("snapshot")), usage.disk());
    }

    @Test
    void shouldFindTheNewestCompleteSnapshotWhenAnotherIsBeingWritten() throws IOException
    {
        write("snapshot/snapshot-09-01.manifest", 1);
        write("snapshot/snapshot-10-01.manifest", 2);
        write("snapshot/snapshot-10-01.part-00000", 40);
        write("snapshot/snapshot-11-01.part-00000", 80);

        final MemberFiles files = MemberFiles.of(directory);

        assertEquals(10, files.snapshotIndex());
        assertEquals(42, files.lengthOf(files.snapshot()));
    }

    private Path write(final String name, final int length) throws IOException
    {
        Files.createDirectories(directory.resolve(name).getParent());
        return Files.write(directory.resolve(name), new byte[length]);
    }
}
