package io.ukehi.node;

import io.ukehi.statemachine.CommandHeader;
import io.ukehi.statemachine.Reply;
import io.ukehi.statemachine.SnapshotLoader;
import io.ukehi.statemachine.SnapshotTask;
import io.ukehi.statemachine.StateMachine;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.BitSet;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A member with a process of its own, which notes the id in each command. It replies with the number of commands that
 * it has applied. A query returns that number, the number of repeated ids, and the highest id.
 */
final class AuditProcess implements StateMachine
{
    private BitSet ids = new BitSet();
    private long count;
    private long repeatedCount;

    /** The arguments are those of {@link CounterProcess}. */
    public static void main(final String[] args)
    {
        CounterProcess.run(CounterProcess.context(args).keysLimit(256 << 20).stateMachine(new AuditProcess()));
    }

    @Override
    public void onCommand(
        final CommandHeader header, final DirectBuffer buffer, final int offset, final int length, final Reply reply)
    {
        final int id = buffer.getInt(offset, ByteOrder.BIG_ENDIAN);
        repeatedCount += ids.get(id) ? 1 : 0;
        ids.set(id);
        reply.buffer(Long.BYTES).putLong(0, ++count, ByteOrder.BIG_ENDIAN);
        reply.length(Long.BYTES);
    }

    @Override
    public boolean onQuery(
        final long index, final DirectBuffer buffer, final int offset, final int length, final Reply reply)
    {
        final byte[] answer =
            ByteBuffer.allocate(3 * Long.BYTES).putLong(count).putLong(repeatedCount).putLong(ids.length() - 1).array();
        reply.put(new UnsafeBuffer(answer), 0, answer.length);
        return true;
    }

    @Override
    public SnapshotTask onTakeSnapshot()
    {
        final byte[] bits = ids.toByteArray();
        final UnsafeBuffer frozen = new UnsafeBuffer(
            ByteBuffer.allocate(2 * Long.BYTES + bits.length).putLong(count).putLong(repeatedCount).put(bits).array());
        return writer -> writer.write(frozen, 0, frozen.capacity());
    }

    @Override
    public boolean isAppliedDuringSnapshot()
    {
        return true;
    }

    @Override
    public SnapshotLoader onLoadSnapshot()
    {
        return (buffer, offset, length) ->
        {
            final byte[] bytes = new byte[length];
            buffer.getBytes(offset, bytes);
            final ByteBuffer record = ByteBuffer.wrap(bytes);
            count = record.getLong();
            repeatedCount = record.getLong();
            ids = BitSet.valueOf(record);
        };
    }

    @Override
    public long stateDigest()
    {
        return 1 + count + 31 * repeatedCount;
    }
}
