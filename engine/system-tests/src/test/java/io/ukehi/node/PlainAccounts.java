package io.ukehi.node;

import io.ukehi.statemachine.CommandHeader;
import io.ukehi.statemachine.Reply;
import io.ukehi.statemachine.Services;
import io.ukehi.statemachine.SnapshotLoader;
import io.ukehi.statemachine.SnapshotTask;
import io.ukehi.statemachine.SnapshotWriter;
import io.ukehi.statemachine.StateMachine;
import java.util.ArrayList;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A correct state machine without a digest, of which {@link StateMachineContractTest} overrides one method at a time.
 * A command opens a number of accounts. Its reply and the answer to a query are the number of all accounts.
 */
class PlainAccounts implements StateMachine
{
    static final int ROW_LENGTH = 100;

    final List<Long> ids = new ArrayList<>();
    final UnsafeBuffer row = new UnsafeBuffer(new byte[ROW_LENGTH]);
    Services services;
    /** The place of the account that the snapshot gets next. */
    int next;

    /** The same with a digest. */
    static class Digested extends PlainAccounts
    {
        @Override
        public long stateDigest()
        {
            return ids.hashCode();
        }
    }

    static byte[] bytes(final long number)
    {
        final UnsafeBuffer buffer = new UnsafeBuffer(new byte[Long.BYTES]);
        buffer.putLong(0, number);
        return buffer.byteArray();
    }

    @Override
    public void onStart(final Services ofEngine)
    {
        services = ofEngine;
    }

    @Override
    public void onCommand(
        final CommandHeader header, final DirectBuffer buffer, final int offset, final int length, final Reply reply)
    {
        for (long left = buffer.getLong(offset); left > 0; left--)
        {
            ids.add((long)ids.size());
        }
        afterCommand(new UnsafeBuffer(buffer, offset, length), reply);
    }

    void afterCommand(final UnsafeBuffer command, final Reply reply)
    {
        reply.put(bytes(ids.size()));
    }

    @Override
    public boolean onQuery(
        final long index, final DirectBuffer buffer, final int offset, final int length, final Reply reply)
    {
        beforeQuery();
        reply.put(bytes(ids.size()));
        return true;
    }

    void beforeQuery()
    {
    }

    @Override
    public SnapshotTask onTakeSnapshot()
    {
        next = 0;
        return this::writeRows;
    }

    boolean writeRows(final SnapshotWriter writer)
    {
        while (next < ids.size() && write(writer, next))
        {
            next++;
        }
        return next == ids.size();
    }

    boolean write(final SnapshotWriter writer, final int place)
    {
        row.putLong(0, ids.get(place));
        return writer.write(row, 0, ROW_LENGTH);
    }

    @Override
    public SnapshotLoader onLoadSnapshot()
    {
        ids.clear();
        return (buffer, offset, length) -> ids.add(buffer.getLong(offset));
    }
}
