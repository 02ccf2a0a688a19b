package io.ukehi.testkit;

import io.ukehi.statemachine.CommandHeader;
import io.ukehi.statemachine.Reply;
import io.ukehi.statemachine.SnapshotLoader;
import io.ukehi.statemachine.SnapshotTask;
import io.ukehi.statemachine.SnapshotWriter;
import io.ukehi.statemachine.StateMachine;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** A set of numbers, with one mistake. A command adds its first byte, or removes it if the set has it. */
public final class FaultySet implements StateMachine
{
    /** What users get wrong in their state machines. */
    public enum Mistake
    {
        NONE, OMITS_A_ROW, IGNORES_FALSE, SKIPS_THE_REFUSED_ROW, IGNORES_FALSE_FOR_THE_LAST_ROW, WAITS_FOR_ROOM,
        DOES_NOT_CLEAR, DOES_NOT_FREEZE, WRITES_THE_TIME, QUERY_CHANGES_STATE, LOADER_THROWS, THAWS_ONLY_AT_THE_END,
        WRITES_IN_ANY_ORDER
    }

    private final Mistake mistake;
    private final boolean hasDigest;
    private final NavigableSet<Long> rows = new TreeSet<>();
    private NavigableSet<Long> notThawed;
    private boolean isLoaded;

    public FaultySet(final Mistake mistake, final boolean hasDigest)
    {
        this.mistake = mistake;
        this.hasDigest = hasDigest;
    }

    @Override
    public void onCommand(
        final CommandHeader header, final DirectBuffer buffer, final int offset, final int length, final Reply reply)
    {
        final long number = buffer.getByte(offset);
        if (!rows.remove(number))
        {
            rows.add(number);
        }
        reply.put(new byte[]{(byte)rows.size()});
    }

    @Override
    public boolean onQuery(
        final long index, final DirectBuffer buffer, final int offset, final int length, final Reply reply)
    {
        if (Mistake.QUERY_CHANGES_STATE == mistake)
        {
            rows.add(1000L);
        }
        return true;
    }

    @Override
    public long stateDigest()
    {
        return hasDigest ? rows.toString().hashCode() : 0;
    }

    @Override
    public boolean isAppliedDuringSnapshot()
    {
        return true;
    }

    @Override
    public SnapshotTask onTakeSnapshot()
    {
        final NavigableSet<Long> frozen = Mistake.DOES_NOT_FREEZE == mistake ? rows : new TreeSet<>(rows);
        if (Mistake.OMITS_A_ROW == mistake)
        {
            frozen.pollFirst();
        }
        if (Mistake.THAWS_ONLY_AT_THE_END == mistake)
        {
            // All tasks use up one copy, until one of them ends.
            notThawed = null == notThawed ? frozen : notThawed;
            return new Task(notThawed);
        }
        return new Task(Mistake.WRITES_IN_ANY_ORDER == mistake && isLoaded ? frozen.descendingSet() : frozen);
    }

    private final class Task implements SnapshotTask
    {
        private final UnsafeBuffer record = new UnsafeBuffer(new byte[2 * Long.BYTES]);
        private final NavigableSet<Long> frozen;
        private Long next;

        Task(final NavigableSet<Long> frozen)
        {
            this.frozen = frozen;
            next = frozen.isEmpty() ? null : frozen.first();
            record.putLong(Long.BYTES, Mistake.WRITES_THE_TIME == mistake ? System.currentTimeMillis() : 0);
        }

        @Override
        public boolean doWork(final SnapshotWriter writer)
        {
            for (; null != next; next = frozen.higher(next))
            {
                record.putLong(0, next);
                if (!write(writer))
                {
                    next = Mistake.SKIPS_THE_REFUSED_ROW == mistake ? frozen.higher(next) : next;
                    return false;
                }
                if (null != notThawed)
                {
                    notThawed.remove(next);
                }
            }
            notThawed = null;
            return true;
        }

        private boolean write(final SnapshotWriter writer)
        {
            boolean isWritten = writer.write(record, 0, record.capacity());
            while (!isWritten && Mistake.WAITS_FOR_ROOM == mistake)
            {
                isWritten = writer.write(record, 0, record.capacity());
            }
            return isWritten || Mistake.IGNORES_FALSE == mistake ||
                Mistake.IGNORES_FALSE_FOR_THE_LAST_ROW == mistake && null == frozen.higher(next);
        }
    }

    @Override
    public SnapshotLoader onLoadSnapshot()
    {
        if (Mistake.LOADER_THROWS == mistake)
        {
            throw new IllegalStateException("no loader");
        }
        if (Mistake.DOES_NOT_CLEAR != mistake)
        {
            rows.clear();
        }
        isLoaded = true;
        return (buffer, offset, length) -> rows.add(buffer.getLong(offset));
    }
}
