package io.ukehi.kv;

import io.ukehi.internal.observe.StateView;
import io.ukehi.internal.table.TreeRecord;
import io.ukehi.statemachine.SnapshotTask;
import java.util.function.BiConsumer;
import org.agrona.concurrent.UnsafeBuffer;

/** Shows the store to a replay, as a machine with one table. */
record KvView(KvStateMachine store) implements StateView
{
    static final int TABLE = 1;

    @Override
    public boolean visit(final int table, final BiConsumer<byte[], byte[]> visitor)
    {
        if (TABLE != table)
        {
            return false;
        }

        // The records of a snapshot are the rows, in the order of their keys.
        final SnapshotTask rows = store.onTakeSnapshot();
        try
        {
            for (boolean isDone = false; !isDone;)
            {
                isDone = rows.doWork((buffer, offset, length) ->
                {
                    final UnsafeBuffer record = new UnsafeBuffer(buffer, offset, length);
                    visitor.accept(TreeRecord.copyOfKey(record, 0), TreeRecord.copyOfValue(record, 0));

                    return true;
                });
            }
        }
        finally
        {
            rows.close();
        }

        return true;
    }

    @Override
    public boolean isShown(final boolean isOfTopic, final long target)
    {
        return !isOfTopic || KvChanges.TOPIC != target;
    }

    @Override
    public Object command(final byte[] bytes)
    {
        final KvCommand command = KvCommand.read(new UnsafeBuffer(bytes), 0, bytes.length);

        return "unknown".equals(command.operation()) ? bytes : command;
    }

    @Override
    public Object reply(final byte[] bytes)
    {
        final KvReplyDecoder reply = new KvReplyDecoder();
        if (!reply.wrap(new UnsafeBuffer(bytes), 0, bytes.length))
        {
            return bytes;
        }
        final String status = KvStatus.name(reply.status());

        return KvStatus.OK == reply.status() || KvStatus.NOT_FOUND == reply.status() ? status : new Refusal(status);
    }
}
