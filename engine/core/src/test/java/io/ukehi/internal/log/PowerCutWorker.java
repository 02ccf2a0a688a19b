package io.ukehi.internal.log;

import io.ukehi.internal.os.DirectBuffers;
import io.ukehi.internal.protocol.EntryType;
import io.ukehi.internal.raft.Blocks;
import io.ukehi.internal.raft.PayloadRun;
import io.ukehi.internal.storage.FileStorage;
import io.ukehi.log.Durability;
import io.ukehi.log.StorageException;
import java.nio.file.Path;
import java.util.SplittableRandom;
import java.util.stream.LongStream;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * A process that appends to a log on a real file system until the file system is taken away, and prints which index it
 * has been told to be durable, as soon as it knows: what a member would have acknowledged.
 */
final class PowerCutWorker
{
    static final int SEGMENT_LENGTH = 128 * 1024;

    private PowerCutWorker()
    {
    }

    static LogConfig config()
    {
        return new LogConfig().segmentLength(SEGMENT_LENGTH).maxPayloadLength(4_000).logId(77).bootId(1);
    }

    /** Payload of an entry, the same for every writer. */
    static byte[] payload(final long index)
    {
        final SplittableRandom random = new SplittableRandom(index);
        final byte[] payload = new byte[random.nextInt(600)];
        random.nextBytes(payload);
        return payload;
    }

    private static PayloadRun block(final long index, final int count)
    {
        return Blocks.of(EntryType.COMMAND, 1, index, 0,
            LongStream.range(index, index + count).mapToObj(PowerCutWorker::payload).toList());
    }

    /** Fails unless a log has all entries that were told to be durable, and each entry as it was written. */
    static void assertHolds(final SegmentedLog log, final long durable)
    {
        assertTrue(log.lastIndex() >= durable,
            () -> "entry " + durable + " was durable, the log ends with " + log.lastIndex());
        final LogCursor cursor = new LogCursor();
        long index = 1;
        while (index <= log.lastIndex())
        {
            assertTrue(log.read(index, index + index % 200, 64 * 1024, cursor) > 0);
            while (cursor.next())
            {
                assertEquals(index, cursor.index());
                assertEquals(index, cursor.sequence());
                assertArrayEquals(payload(index),
                    DirectBuffers.copyOf(cursor.buffer(), cursor.bodyOffset(), cursor.bodyLength()));
                index++;
            }
        }
    }

    /**
     * Appends and prints for ever, or until storage fails.
     *
     * @param args the directory, whether the log is mapped, and its durability.
     */
    public static void main(final String[] args)
    {
        try (FileStorage storage = FileStorage.open(Path.of(args[0]));
            HardStateFile hardState = HardStateFile.open(storage))
        {
            hardState.store(hardState.term() + 1, 1);
            final SegmentedLog log = SegmentedLog.open(storage,
                config().isMapped(Boolean.parseBoolean(args[1])).durability(Durability.valueOf(args[2])),
                System::nanoTime);
            // The test begins to count with the first line, so the classes must be loaded by then.
            block(1, 2);
            System.out.println("term " + hardState.term());
            System.out.println("durable " + log.durableIndex());
            append(log, hardState.term());
        }
        catch (final StorageException ex)
        {
            System.out.println("failed " + ex.getMessage());
        }
        finally
        {
            System.out.flush();
            Runtime.getRuntime().halt(1);
        }
    }

    private static void append(final SegmentedLog log, final long term)
    {
        long told = log.durableIndex();
        final SplittableRandom random = new SplittableRandom(term);
        while (true)
        {
            // With fsyncs, only a long batch is stored into a mapping.
            for (int i = 0 == random.nextInt(32) ? 120 : random.nextInt(12); i >= 0; i--)
            {
                final long index = log.lastIndex() + 1;
                log.append(EntryType.COMMAND, term, index, index, block(index, Math.max(1, random.nextInt(-3, 7))));
            }
            log.flush();
            log.flusher().doWork();
            if (log.durableIndex() > told)
            {
                told = log.durableIndex();
                System.out.println("durable " + told);
                System.out.flush();
            }
        }
    }
}
