package io.ukehi.tap;

import io.ukehi.codecs.client.LogRecordDecoder;
import io.ukehi.statemachine.CommandHeader;
import org.agrona.BitUtil;
import org.agrona.DirectBuffer;

/**
 * Iterates over the commands in a piece of data from the log, and serves as the header of the current command.
 * Allocates nothing.
 */
final class CommandRecords implements CommandHeader
{
    private final LogRecordDecoder record = new LogRecordDecoder();
    private DirectBuffer data;
    private int next;
    private int end;
    /** Commands delivered. */
    long count;

    void wrap(final DirectBuffer buffer, final int offset, final int length)
    {
        data = buffer;
        next = offset;
        end = offset + length;
    }

    /** Moves to the next command; false if there is none. */
    boolean next()
    {
        if (end - next < LogRecordDecoder.BLOCK_LENGTH)
        {
            return false;
        }
        record.wrap(data, next, LogRecordDecoder.BLOCK_LENGTH, LogRecordDecoder.SCHEMA_VERSION);
        final int length = record.length();
        if (length < 0 || length > end - next - LogRecordDecoder.BLOCK_LENGTH)
        {
            return false;
        }
        next += BitUtil.align(LogRecordDecoder.BLOCK_LENGTH + length, Long.BYTES);
        return true;
    }

    int commandOffset()
    {
        return record.offset() + LogRecordDecoder.BLOCK_LENGTH;
    }

    int commandLength()
    {
        return record.length();
    }

    @Override
    public long index()
    {
        return record.index();
    }

    @Override
    public long term()
    {
        return record.term();
    }

    @Override
    public long fencingToken()
    {
        return record.token();
    }

    @Override
    public long clusterTimeNs()
    {
        return record.clusterTimeNs();
    }

    @Override
    public long sessionId()
    {
        return record.sessionId();
    }

    @Override
    public long correlationId()
    {
        return record.sequence();
    }
}
