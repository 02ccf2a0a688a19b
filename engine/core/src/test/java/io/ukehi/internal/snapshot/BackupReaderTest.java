package io.ukehi.internal.snapshot;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.ukehi.internal.backup.BackupFile;
import io.ukehi.internal.checksum.Crc32c;
import io.ukehi.internal.storage.FileStorage;
import io.ukehi.log.StorageException;
import io.ukehi.sim.SimDisk;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.SplittableRandom;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BackupReaderTest
{
    private static final int CHUNKS = 37;

    @TempDir
    private Path directory;

    private byte[] backup;

    @BeforeEach
    void take() throws IOException
    {
        final Path snapshots = directory.resolve("snapshots");
        try (FileStorage storage = FileStorage.open(snapshots))
        {
            final Snapshots taken = new Snapshots(storage);
            taken.take(10, CHUNKS);
            try (BackupSource source = new BackupSource(
                name -> Files.newInputStream(snapshots.resolve(name)), taken.store.hold()))
            {
                assertEquals(SnapshotManifest.FILE_LENGTH + CHUNKS * Snapshots.CHUNK_LENGTH, source.left());
                backup = source.readAllBytes();
                assertEquals(0, source.left());
            }
        }
    }

    private static BackupReader reader(final byte[] bytes) throws IOException
    {
        return new BackupReader(new ByteArrayInputStream(bytes));
    }

    @Test
    void shouldTellTheStoreOfDamage() throws IOException
    {
        final SimDisk disk = new SimDisk();
        final Snapshots taken = new Snapshots(disk);
        taken.take(10, CHUNKS);
        for (final boolean isDamaged : new boolean[] {false, true})
        {
            try (BackupSource source = new BackupSource(
                name -> new ByteArrayInputStream(disk.contents(name)), taken.store.hold()))
            {
                assertEquals(isDamaged, !Arrays.equals(backup, source.readAllBytes()));
            }
            taken.store.doWork();
            assertEquals(isDamaged, taken.store.isNewestDamaged());
            assertEquals(isDamaged, taken.store.hold().isDamaged(), "the next backup is refused");
            disk.flipBit(SnapshotFiles.part(SnapshotFiles.stem(10, taken.store.newest().term()), 2), 40, 0);
        }
    }

    /** Release 0.7.0 reads only version 1. */
    @Test
    void shouldWriteVersionTwoReadVersionOneAndNameALaterOne() throws IOException
    {
        assertEquals(2, backup[8]);

        reader(withVersion(1)).verify();
        final String message = assertThrows(StorageException.class, () -> reader(withVersion(3))).getMessage();

        assertTrue(message.startsWith("the backup has version 3"), message);
    }

    private byte[] withVersion(final int version)
    {
        final UnsafeBuffer bytes = new UnsafeBuffer(backup.clone());
        bytes.putInt(8, version);
        bytes.putInt(4, new Crc32c().compute(bytes, 8, bytes.getInt(12) - 8));
        return bytes.byteArray();
    }

    @Test
    void shouldContainTheSnapshot() throws IOException
    {
        final BackupReader reader = reader(backup);
        assertEquals(10, reader.manifest().index());
        int count = 0;
        for (DirectBuffer chunk = reader.next(); null != chunk; chunk = reader.next())
        {
            final byte[] payload = Snapshots.payload(10, count, CHUNKS);
            assertEquals(payload.length, SnapshotChunk.payloadLength(chunk, 0));
            assertEquals(0, new UnsafeBuffer(payload).compareTo(
                new UnsafeBuffer(chunk, SnapshotChunk.HEADER_LENGTH, payload.length)));
            count++;
        }
        assertEquals(CHUNKS, count);
    }

    @Test
    void shouldStoreNothingWhenItIsCutOrTooLong() throws IOException
    {
        final Path file = directory.resolve("backup");
        Files.writeString(file, "an earlier one");
        final SplittableRandom random = new SplittableRandom(7);
        for (int i = 0; i < 50; i++)
        {
            final byte[] other = Arrays.copyOf(backup, 0 == i ? backup.length + 1 : random.nextInt(backup.length));
            assertThrows(SnapshotException.class,
                () -> BackupFile.store(file, 1, g -> new ByteArrayInputStream(other), kept -> fail()));
        }
        assertEquals("an earlier one", Files.readString(file));
        try (var files = Files.list(directory))
        {
            assertEquals(2, files.count(), "no unfinished file is left");
        }
        BackupFile.store(file, 1, g -> new ByteArrayInputStream(backup), kept -> fail());
        assertArrayEquals(backup, Files.readAllBytes(file));
    }

    @Test
    void shouldRefuseEveryChangedByteOfTheContent() throws IOException
    {
        final int described = reader(backup).manifest().length();
        final SplittableRandom random = new SplittableRandom(8);
        for (int i = 0; i < 500; i++)
        {
            // The rest of a manifest's sector and of the last chunk is not used.
            final boolean isHead = 0 == i % 5;
            final int at = isHead ? random.nextInt(described) : SnapshotManifest.FILE_LENGTH +
                random.nextInt((CHUNKS - 1) * Snapshots.CHUNK_LENGTH);
            final byte[] damaged = backup.clone();
            damaged[at] ^= (byte)(1 << random.nextInt(8));
            assertThrows(SnapshotException.class, () -> reader(damaged).verify(), "byte " + at);
        }
    }

    @Test
    void shouldSayWhatToDoWhenAFileIsNoBackup()
    {
        final SnapshotException refused = assertThrows(SnapshotException.class,
            () -> reader("{\"key\":\"value\"}".getBytes(StandardCharsets.UTF_8)));
        assertTrue(refused.getMessage().contains("use another backup"), refused.getMessage());
    }
}
