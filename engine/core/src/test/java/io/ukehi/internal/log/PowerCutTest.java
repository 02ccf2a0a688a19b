package io.ukehi.internal.log;

import io.ukehi.internal.os.Jvm;
import io.ukehi.internal.storage.FileStorage;
import io.ukehi.log.Durability;
import io.ukehi.log.StorageException;
import org.agrona.IoUtil;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

import static io.ukehi.Child.exitCodeOf;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/**
 * Power cuts of a real file system: ext4 in an image on a loop mount, which is shut down while a process appends,
 * without a flush of its journal. Afterwards all entries are there that the process knew to be durable. Needs root,
 * {@code mkfs.ext4} and {@code xfs_io}; the system property {@code ukehi.powercuts} says how many cuts.
 */
@Tag("long")
@Timeout(600)
@BothWriteModes
class PowerCutTest
{
    private static final int CUTS = Integer.getInteger("ukehi.powercuts", 3);

    @Parameter
    private boolean isMapped;
    @TempDir
    private Path directory;
    private Path mount;
    private String lastLine;

    @BeforeEach
    void makeFileSystem() throws Exception
    {
        assumeTrue("root".equals(System.getProperty("user.name")), "not root: cannot mount a file system");
        assumeTrue(0 == exitCodeOf("sh", "-c", "command -v mkfs.ext4 && command -v xfs_io && command -v mount"),
            "mkfs.ext4 or xfs_io (package xfsprogs) is not installed");
        final Path image = directory.resolve("image");
        try (RandomAccessFile file = new RandomAccessFile(image.toFile(), "rw"))
        {
            file.setLength(256L * 1024 * 1024);
        }
        mount = Files.createDirectory(directory.resolve("mount"));
        assertEquals(0, exitCodeOf("mkfs.ext4", "-q", image.toString()));
        assumeTrue(0 == exitCodeOf("mount", "-o", "loop", image.toString(), mount.toString()), "no loop mounts here");
    }

    @AfterEach
    void removeFileSystem() throws Exception
    {
        // A mount in use goes as soon as it is not: it would hold its loop device for as long as the machine runs.
        if (null != mount && 0 != exitCodeOf("umount", mount.toString()))
        {
            exitCodeOf("umount", "-l", mount.toString());
        }
    }

    @Test
    void shouldHoldWhatWasToldDurableWhenPowerGoesUnderLoad() throws Exception
    {
        final SplittableRandom random = new SplittableRandom(1);
        long durable = 0;
        long torn = 0;
        int cuts = 0;
        // A slow disk makes few entries durable before a cut, so it gets more cuts.
        for (; cuts < CUTS || durable <= 100 * CUTS; cuts++)
        {
            assertTrue(cuts < 10 * CUTS, "there was a load");
            durable = Math.max(durable, writeUntilPowerGoes(Durability.BATCH, 100 + random.nextInt(400)));
            assertEquals(0, exitCodeOf("umount", mount.toString()));
            assertEquals(0, exitCodeOf("mount", "-o", "loop", directory.resolve("image").toString(), mount.toString()));
            torn += checkHolds(durable, 2);
        }
        System.out.printf("%d power cuts, %,d entries durable, %,d bytes of torn tails%n", cuts, durable, torn);
    }

    /** Without fsyncs, only a store or a write can notice it. */
    @Test
    void shouldEndWithAStorageErrorWhenTheFileSystemShutsDownAndNothingIsSynced() throws Exception
    {
        writeUntilPowerGoes(Durability.ASYNC, 100);
    }

    /** The pages that the next entries need are dirty already, so no store would fault. */
    @Test
    void shouldFailAtTheNextEntryWhenTheFileSystemOfAQuietLogHasShutDown()
    {
        try (FileStorage storage = FileStorage.open(mount.resolve("data")))
        {
            final LogHarness harness = new LogHarness(storage, Durability.ASYNC).mapped(isMapped).open();
            try
            {
                harness.append(1);
                harness.sync();
                cutPower();
                harness.nowNs += SegmentWriter.SYSTEM_CALL_INTERVAL_NS;
                harness.append(1);
                assertThrows(StorageException.class, harness.log::flush);
                assertEquals(1, harness.log.durableIndex());
            }
            finally
            {
                harness.log.abandon();
            }
        }
    }

    @Test
    void shouldHoldWhatWasToldDurableWhenTheProcessIsKilledAndNothingIsSynced() throws Exception
    {
        for (int kill = 0; kill < CUTS; kill++)
        {
            final long durable = writeUntil(Durability.ASYNC, 50, process -> process.toHandle().destroyForcibly());
            assertTrue(durable > 0, "there was a load");
            checkHolds(durable, 1);
            IoUtil.delete(mount.resolve("data").toFile(), false);
        }
    }

    private long writeUntilPowerGoes(final Durability durability, final int millis) throws Exception
    {
        final long durable = writeUntil(durability, millis, process -> cutPower());
        assertTrue(lastLine.matches("failed .*cannot .*"), lastLine);
        return durable;
    }

    /** Returns the last index that the process was told to be durable. */
    private long writeUntil(final Durability durability, final int millis, final Consumer<Process> end) throws Exception
    {
        final Process process = Jvm.with().program(PowerCutWorker.class, mount.resolve("data"), isMapped, durability)
            .redirectErrorStream(true).start();
        long durable = 0;
        try (BufferedReader output = new BufferedReader(
            new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8)))
        {
            final String first = output.readLine();
            assertTrue(null != first && first.startsWith("term "), () -> "the process says: " + first);
            final CompletableFuture<Void> cutter = CompletableFuture.runAsync(
                () -> end.accept(process), CompletableFuture.delayedExecutor(millis, TimeUnit.MILLISECONDS));
            for (String line = output.readLine(); null != line; line = output.readLine())
            {
                lastLine = line;
                if (line.matches("durable \\d+"))
                {
                    // A kill may cut the last line short.
                    durable = Math.max(durable, Long.parseLong(line.substring("durable ".length())));
                }
            }
            cutter.join();
        }
        finally
        {
            process.destroyForcibly();
        }
        assertTrue(process.waitFor(20, TimeUnit.SECONDS));
        return durable;
    }

    private void cutPower()
    {
        try
        {
            // This file is only in the image: without the mount, the machine's own file system would be shut down.
            assertEquals(0, exitCodeOf("xfs_io", "-x", "-c", "shutdown", mount.resolve("data").toString()));
        }
        catch (final IOException | InterruptedException ex)
        {
            throw new IllegalStateException(ex);
        }
    }

    private long checkHolds(final long durable, final long bootId)
    {
        try (FileStorage storage = FileStorage.open(mount.resolve("data"));
            SegmentedLog log = SegmentedLog.open(storage, PowerCutWorker.config().bootId(bootId), System::nanoTime))
        {
            PowerCutWorker.assertHolds(log, durable);
            assertEquals(0, log.recovery().doubtfulTo());
            return log.recovery().tornBytes();
        }
    }
}
