package io.ukehi.sim.scenario.overloads;

import io.ukehi.sim.SimRandom;
import io.ukehi.statemachine.CommandHeader;
import io.ukehi.statemachine.Reply;
import io.ukehi.statemachine.Services;
import io.ukehi.statemachine.SnapshotLoader;
import io.ukehi.statemachine.SnapshotTask;
import io.ukehi.statemachine.StateMachine;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.function.LongConsumer;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** The state machine of {@link Overloads}. Its state is a hash of all commands and timers in their order. */
final class OverloadMachine implements StateMachine
{
    private final int recordCount;
    private final LongConsumer onQuery;
    private Services services;
    private long hash = 1;

    /** @param onQuery gets the number that each query consists of. */
    OverloadMachine(final int recordCount, final LongConsumer onQuery)
    {
        this.recordCount = recordCount;
        this.onQuery = onQuery;
    }

    static byte[] bytesOf(final long number)
    {
        final UnsafeBuffer bytes = new UnsafeBuffer(new byte[Long.BYTES]);
        bytes.putLong(0, number);
        return bytes.byteArray();
    }

    @Override
    public void onStart(final Services newServices)
    {
        services = newServices;
    }

    /** A command is empty, or is the number of timers that it sets. */
    @Override
    public void onCommand(
        final CommandHeader header, final DirectBuffer buffer, final int offset, final int length, final Reply reply)
    {
        hash = SimRandom.mix(hash + header.index());
        for (long id = 0 == length ? 0 : buffer.getLong(offset); id > 0; id--)
        {
            services.schedule(id, header.clusterTimeNs());
        }
    }

    @Override
    public void onTimer(final CommandHeader header, final long timerId)
    {
        hash = SimRandom.mix(hash + header.index()) + timerId;
    }

    @Override
    public boolean onQuery(
        final long index, final DirectBuffer buffer, final int offset, final int length, final Reply reply)
    {
        onQuery.accept(buffer.getLong(offset));
        reply.put(bytesOf(buffer.getLong(offset)));
        return true;
    }

    @Override
    public long stateDigest()
    {
        return hash;
    }

    @Override
    public boolean isAppliedDuringSnapshot()
    {
        return true;
    }

    /** The sum of the records is the state, so a loader notices one that is missing or repeated. */
    @Override
    public SnapshotTask onTakeSnapshot()
    {
        final ArrayDeque<Long> records = new ArrayDeque<>(Collections.nCopies(recordCount, 1L));
        records.add(hash - recordCount);
        return writer ->
        {
            while (!records.isEmpty() && writer.write(new UnsafeBuffer(bytesOf(records.peek())), 0, Long.BYTES))
            {
                records.remove();
            }
            return records.isEmpty();
        };
    }

    @Override
    public SnapshotLoader onLoadSnapshot()
    {
        hash = 0;
        return (buffer, offset, length) -> hash += buffer.getLong(offset);
    }
}
