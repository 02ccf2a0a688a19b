package io.ukehi.sim.environment;

import io.ukehi.statemachine.CommandHeader;
import io.ukehi.statemachine.ForwardingStateMachine;
import io.ukehi.statemachine.Reply;
import io.ukehi.statemachine.SnapshotLoader;
import io.ukehi.statemachine.SnapshotTask;
import io.ukehi.statemachine.SnapshotWriter;
import io.ukehi.statemachine.StateMachine;
import java.util.function.LongConsumer;
import org.agrona.DirectBuffer;

/** Charges a member's thread for the calls of its state machine. An empty command costs nothing. */
public final class ChargedMachine extends ForwardingStateMachine
{
    private final WorkCosts costs;
    private final LongConsumer thread;

    /** @param thread gets the time of each call. */
    public ChargedMachine(final StateMachine machine, final WorkCosts costs, final LongConsumer thread)
    {
        super(machine);
        this.costs = costs;
        this.thread = thread;
    }

    @Override
    public void onCommand(
        final CommandHeader header, final DirectBuffer buffer, final int offset, final int length, final Reply reply)
    {
        thread.accept(0 == length ? 0 : costs.commandNs());
        super.onCommand(header, buffer, offset, length, reply);
    }

    @Override
    public boolean onQuery(
        final long index, final DirectBuffer buffer, final int offset, final int length, final Reply reply)
    {
        thread.accept(costs.queryNs());
        return super.onQuery(index, buffer, offset, length, reply);
    }

    @Override
    public void onTimer(final CommandHeader header, final long timerId)
    {
        thread.accept(costs.timerNs());
        super.onTimer(header, timerId);
    }

    @Override
    public SnapshotTask onTakeSnapshot()
    {
        final SnapshotTask task = super.onTakeSnapshot();
        return null == task ? null : new ChargedTask(task);
    }

    @Override
    public SnapshotLoader onLoadSnapshot()
    {
        final SnapshotLoader loader = super.onLoadSnapshot();
        return new SnapshotLoader()
        {
            @Override
            public boolean isReady()
            {
                return loader.isReady();
            }

            @Override
            public void onRecord(final DirectBuffer buffer, final int offset, final int length)
            {
                thread.accept(costs.recordNs());
                loader.onRecord(buffer, offset, length);
            }

            @Override
            public void onEnd()
            {
                loader.onEnd();
            }
        };
    }

    private final class ChargedTask implements SnapshotTask, SnapshotWriter
    {
        private final SnapshotTask task;
        private SnapshotWriter writer;

        ChargedTask(final SnapshotTask task)
        {
            this.task = task;
        }

        @Override
        public boolean doWork(final SnapshotWriter ofNode)
        {
            writer = ofNode;
            return task.doWork(this);
        }

        @Override
        public boolean write(final DirectBuffer buffer, final int offset, final int length)
        {
            thread.accept(costs.recordNs());
            return writer.write(buffer, offset, length);
        }

        @Override
        public boolean hasFailed()
        {
            return task.hasFailed();
        }

        @Override
        public long expectedLength()
        {
            return task.expectedLength();
        }

        @Override
        public void close()
        {
            task.close();
        }
    }
}
