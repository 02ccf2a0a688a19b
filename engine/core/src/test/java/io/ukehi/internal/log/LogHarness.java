package io.ukehi.internal.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.internal.raft.Refusal;
import io.ukehi.internal.segment.SegmentFiles;
import io.ukehi.internal.storage.Storage;
import io.ukehi.internal.storage.StorageFile;
import io.ukehi.log.CorruptionPolicy;
import io.ukehi.log.Durability;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** A log, what it should hold, and the hand that turns its flusher. */
public final class LogHarness implements AutoCloseable
{
    public static final long LOG_ID = 77;
    public static final long BOOT_ID = 5;
    static final int SEGMENT_LENGTH = 16 * 1024;
    static final int MAX_PAYLOAD_LENGTH = 2_000;

    final Storage storage;
    final Durability durability;
    public int segmentLength = SEGMENT_LENGTH;
    int maxPayloadLength = MAX_PAYLOAD_LENGTH;
    int pageLength = StorageFile.PAGE_LENGTH;
    long bootId = BOOT_ID;
    boolean isMapped;
    CorruptionPolicy policy = CorruptionPolicy.REFUSE_START;
    public LogHistory history = new LogHistory();
    public SegmentedLog log;
    final List<Throwable> errors = new ArrayList<>();
    long nowNs;

    public LogHarness(final Storage storage, final Durability durability)
    {
        this.storage = storage;
        this.durability = durability;
    }

    /** Number of segment files in a directory. */
    static long segmentsIn(final Storage storage)
    {
        return Stream.of(storage.list()).filter(name -> SegmentFiles.sequenceOf(name) >= 0).count();
    }

    public static LogConfig config(final Durability durability)
    {
        return new LogConfig()
            .segmentLength(SEGMENT_LENGTH)
            .maxPayloadLength(MAX_PAYLOAD_LENGTH)
            .allocationSliceLength(8 * 1024)
            .logId(LOG_ID)
            .bootId(BOOT_ID)
            .durability(durability);
    }

    LogHarness mapped(final boolean value)
    {
        isMapped = value;
        return this;
    }

    public LogHarness open()
    {
        log = SegmentedLog.open(
            storage,
            config(durability).segmentLength(segmentLength).bootId(bootId).corruptionPolicy(policy)
                .maxPayloadLength(maxPayloadLength).pageLength(pageLength).isMapped(isMapped).errorHandler(errors::add),
            () -> nowNs);
        return this;
    }

    /** Lets the flusher work until it finds nothing to do. */
    void pump()
    {
        while (log.flusher().doWork() > 0)
        {
            nowNs++;
        }
    }

    /** Appends entries of growing and shrinking lengths, with the flusher's help where a segment is full. */
    void append(final int count)
    {
        for (int i = 0; i < count; i++)
        {
            appendOne((int)(history.lastIndex() * 37 % 400));
        }
    }

    public void appendOne(final int payloadLength)
    {
        long index = history.append(log, payloadLength);
        if (index == Refusal.BACK_PRESSURED.code)
        {
            pump();
            index = history.append(log, payloadLength);
        }
        assertTrue(index > 0, "no room: " + index);
    }

    /** Appends a block that fits into a payload of a length. */
    public void appendBlock(final int count, final int payloadLength)
    {
        if (Refusal.BACK_PRESSURED.is(history.appendBlock(log, count, payloadLength)))
        {
            pump();
            assertTrue(history.appendBlock(log, count, payloadLength) > 0, "no room");
        }
    }

    /** Appends so many frames. Two of three are blocks, of which some have only empty commands. */
    public void appendMixed(final int frameCount)
    {
        for (int i = 0; i < frameCount; i++)
        {
            switch (i % 6)
            {
                case 0, 3 -> append(1);
                case 1 -> appendBlock(150, 330);
                default -> appendBlock(2 + i % 7, 130);
            }
        }
    }

    /** Makes durable what was appended. */
    public void sync()
    {
        sync(history.lastIndex());
    }

    /** Makes everything durable, and checks that it reaches up to an index. */
    void sync(final long lastIndex)
    {
        log.flush();
        pump();
        assertEquals(lastIndex, log.durableIndex());
    }

    void truncateFrom(final long index)
    {
        log.truncateFrom(index);
        history.truncateFrom(index);
    }

    void check()
    {
        history.checkEqual(log);
    }

    /** Index of the first entry in a segment; the one after the last entry if there are fewer. */
    public long firstOfSegment(final int segment)
    {
        return firstOfSegmentOn(log, segment);
    }

    static long firstOfSegmentOn(final SegmentedLog anyLog, final int segment)
    {
        final LogCursor cursor = new LogCursor();
        long index = 1;
        for (int i = 0; i < segment; i++)
        {
            anyLog.read(index, Long.MAX_VALUE, Integer.MAX_VALUE, cursor);
            index += cursor.count();
        }
        return index;
    }

    @Override
    public void close()
    {
        if (null != log)
        {
            log.close();
        }
    }

    /** Writes three segments, of which the last holds some entries in batches of three, and does not close the log. */
    void fillThreeSegments()
    {
        segmentLength = 8 * 1024;
        open();
        while (firstOfSegment(2) > history.lastIndex())
        {
            append(1);
        }
        for (int i = 0; i < 4; i++)
        {
            append(3);
            sync();
        }
        log.abandon();
    }
}
