package io.ukehi.sim.world;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.ukehi.sim.SimRandom;
import io.ukehi.sim.environment.Rule;
import io.ukehi.sim.environment.WrappedMachine;
import io.ukehi.sim.environment.WrappedServices;
import io.ukehi.statemachine.CommandHeader;
import io.ukehi.statemachine.Reply;
import io.ukehi.statemachine.Services;
import io.ukehi.statemachine.SnapshotLoader;
import io.ukehi.statemachine.SnapshotTask;
import io.ukehi.statemachine.SnapshotWriter;
import io.ukehi.statemachine.StateMachine;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeSet;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;

/**
 * A state machine that also sets, moves and cancels timers at its commands, and at timers that fire. It knows which
 * timers should be pending, and checks each that fires. What has fired is part of its digest, so that replicas whose
 * timers fired in another order or at another index are told apart.
 */
final class TimedMachine extends WrappedMachine
{
    private static final int IDS = 24;
    private static final int BURST = 12;

    private record Timer(long deadlineNs, long id)
    {
    }

    private final long longestNs;
    private final Map<Long, Timer> byId = new HashMap<>();
    private final TreeSet<Timer> pending =
        new TreeSet<>(Comparator.comparingLong(Timer::deadlineNs).thenComparingLong(Timer::id));
    private long fired = 1;

    /** @param longestNs from the setting of a timer to its deadline at most. */
    TimedMachine(final StateMachine machine, final long longestNs)
    {
        super(machine);
        this.longestNs = longestNs;
    }

    /** The other state machine relies on its timer, so this one gives up its own for it at the limit. */
    @Override
    public void onStart(final Services newServices)
    {
        services = newServices;
        machine.onStart(new WrappedServices(newServices)
        {
            @Override
            public boolean schedule(final long timerId, final long deadlineNs)
            {
                while (!services.schedule(timerId, deadlineNs))
                {
                    cancelOwn(pending.getLast().id);
                }
                return true;
            }
        });
    }

    @Override
    public void onCommand(
        final CommandHeader header, final DirectBuffer buffer, final int offset, final int length, final Reply reply)
    {
        machine.onCommand(header, buffer, offset, length, reply);
        final SimRandom random = new SimRandom(header.index() ^ header.clusterTimeNs());
        if (0 == random.nextInt(4))
        {
            change(random, header.clusterTimeNs());
        }
    }

    private void change(final SimRandom random, final long nowNs)
    {
        final long deadlineNs = nowNs + random.nextLong(1 + random.nextLong(longestNs));
        for (int i = 0 == random.nextInt(8) ? BURST : 1; i > 0; i--)
        {
            // Below 0: the other state machine may have timers of its own.
            final long id = -1 - random.nextInt(IDS);
            if (0 == random.nextInt(3))
            {
                cancelOwn(id);
            }
            else if (services.schedule(id, deadlineNs))
            {
                add(new Timer(deadlineNs, id));
            }
            else
            {
                Rule.check(!byId.containsKey(id), "a pending timer can be moved at the limit", 0, id);
            }
        }
    }

    private void cancelOwn(final long id)
    {
        final Timer timer = byId.remove(id);
        Rule.check(services.cancel(id) == (null != timer && pending.remove(timer)),
            "a timer is pending until it fires or is cancelled", 0, id);
    }

    private void add(final Timer timer)
    {
        final Timer before = byId.put(timer.id, timer);
        if (null != before)
        {
            pending.remove(before);
        }
        pending.add(timer);
    }

    @Override
    public void onTimer(final CommandHeader header, final long timerId)
    {
        if (timerId >= 0)
        {
            machine.onTimer(header, timerId);
            return;
        }
        final Timer timer = pending.pollFirst();
        Rule.check(null != timer && timer.id == timerId && timer.deadlineNs <= header.clusterTimeNs(),
            "each timer fires once, in its turn, and not before its deadline", 0, header.index());
        byId.remove(timerId);
        fired = SimRandom.mix(fired ^ timerId) + header.index();
        final SimRandom random = new SimRandom(fired);
        if (0 == random.nextInt(4))
        {
            change(random, header.clusterTimeNs());
        }
    }

    @Override
    public long stateDigest()
    {
        final long digest = machine.stateDigest();
        return 0 == digest ? 0 : digest + fired;
    }

    @Override
    public SnapshotTask onTakeSnapshot()
    {
        final SnapshotTask task = machine.onTakeSnapshot();
        final ExpandableArrayBuffer record = new ExpandableArrayBuffer();
        record.putLong(0, fired, LITTLE_ENDIAN);
        int length = Long.BYTES;
        for (final Timer timer : pending)
        {
            record.putLong(length, timer.deadlineNs, LITTLE_ENDIAN);
            record.putLong(length + Long.BYTES, timer.id, LITTLE_ENDIAN);
            length += 2 * Long.BYTES;
        }
        final int recordLength = length;
        return new SnapshotTask()
        {
            private boolean isWritten;

            @Override
            public boolean doWork(final SnapshotWriter writer)
            {
                isWritten = isWritten || writer.write(record, 0, recordLength);
                return isWritten && task.doWork(writer);
            }

            @Override
            public void close()
            {
                task.close();
            }
        };
    }

    @Override
    public SnapshotLoader onLoadSnapshot()
    {
        final SnapshotLoader loader = machine.onLoadSnapshot();
        byId.clear();
        pending.clear();
        fired = 0;
        return new SnapshotLoader()
        {
            @Override
            public void onRecord(final DirectBuffer buffer, final int offset, final int length)
            {
                if (0 != fired)
                {
                    loader.onRecord(buffer, offset, length);
                    return;
                }
                fired = buffer.getLong(offset, LITTLE_ENDIAN);
                for (int at = offset + Long.BYTES; at < offset + length; at += 2 * Long.BYTES)
                {
                    add(new Timer(buffer.getLong(at, LITTLE_ENDIAN), buffer.getLong(at + Long.BYTES, LITTLE_ENDIAN)));
                }
            }

            @Override
            public void onEnd()
            {
                loader.onEnd();
            }
        };
    }
}
