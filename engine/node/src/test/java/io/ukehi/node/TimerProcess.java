package io.ukehi.node;

import io.ukehi.statemachine.CommandHeader;
import io.ukehi.statemachine.Reply;
import io.ukehi.statemachine.Services;
import io.ukehi.statemachine.SnapshotLoader;
import io.ukehi.statemachine.SnapshotTask;
import io.ukehi.statemachine.StateMachine;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A member with a process of its own, whose state machine checks timers. A command sets some: it has the first id, the
 * number, and the two delays after the first command between which all timers are due. Each command and query is
 * answered with the number of timers that have fired, that of those which fired twice or out of turn, and a digest.
 */
final class TimerProcess implements StateMachine
{
    static final int COMMAND_LENGTH = 4 * Long.BYTES;
    static final int ANSWER_LENGTH = 3 * Long.BYTES;

    private static final int FIRED = 0;
    private static final int WRONG = 8;
    private static final int DIGEST = 16;
    private static final int LAST_DEADLINE = 24;
    private static final int LAST_ID = 32;
    private static final int FROM_NS = 40;
    private static final int LENGTH_NS = 48;
    /** A byte for each id: whether its timer has fired. */
    private static final int FLAGS = 56;
    private static final int MAX_TIMERS = 1 << 20;
    private static final long MIX = 0x9E3779B97F4A7C15L;

    private final UnsafeBuffer state = new UnsafeBuffer(new byte[FLAGS + MAX_TIMERS]);
    private Services services;

    private TimerProcess()
    {
    }

    @Override
    public void onStart(final Services newServices)
    {
        services = newServices;
    }

    @Override
    public void onCommand(
        final CommandHeader header, final DirectBuffer buffer, final int offset, final int length, final Reply reply)
    {
        if (0 == state.getLong(LENGTH_NS))
        {
            state.putLong(FROM_NS, header.clusterTimeNs() + buffer.getLong(offset + 2 * Long.BYTES));
            state.putLong(LENGTH_NS, buffer.getLong(offset + 3 * Long.BYTES));
        }
        final long firstId = buffer.getLong(offset);
        for (long id = firstId; id < firstId + buffer.getLong(offset + Long.BYTES); id++)
        {
            services.schedule(id, deadlineNs(id));
        }
        reply.put(state, 0, ANSWER_LENGTH);
    }

    private long deadlineNs(final long id)
    {
        return state.getLong(FROM_NS) + ((id * MIX) >>> 1) % state.getLong(LENGTH_NS);
    }

    @Override
    public void onTimer(final CommandHeader header, final long timerId)
    {
        final int flag = FLAGS + (int)timerId;
        final long deadlineNs = deadlineNs(timerId);
        final long lastNs = state.getLong(LAST_DEADLINE);
        final boolean isInTurn = deadlineNs > lastNs || deadlineNs == lastNs && timerId > state.getLong(LAST_ID);
        if (0 != state.getByte(flag) || !isInTurn || deadlineNs > header.clusterTimeNs())
        {
            state.putLong(WRONG, state.getLong(WRONG) + 1);
        }
        state.putByte(flag, (byte)1);
        state.putLong(LAST_DEADLINE, deadlineNs);
        state.putLong(LAST_ID, timerId);
        state.putLong(FIRED, state.getLong(FIRED) + 1);
        state.putLong(DIGEST, (state.getLong(DIGEST) ^ timerId) * MIX + header.index());
    }

    @Override
    public boolean onQuery(
        final long index, final DirectBuffer buffer, final int offset, final int length, final Reply reply)
    {
        reply.put(state, 0, ANSWER_LENGTH);
        return true;
    }

    @Override
    public long stateDigest()
    {
        return 1 + state.getLong(DIGEST) + state.getLong(FIRED);
    }

    @Override
    public SnapshotTask onTakeSnapshot()
    {
        final UnsafeBuffer frozen = new UnsafeBuffer(new byte[state.capacity()]);
        frozen.putBytes(0, state, 0, state.capacity());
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
        return (buffer, offset, length) -> state.putBytes(0, buffer, offset, length);
    }

    /** Arguments as of {@link CounterProcess}. */
    public static void main(final String[] args)
    {
        // Snapshots with many pending timers.
        CounterProcess.run(CounterProcess.context(args).stateMachine(new TimerProcess()).snapshotEntries(500)
            .timerLimit(MAX_TIMERS));
    }
}
