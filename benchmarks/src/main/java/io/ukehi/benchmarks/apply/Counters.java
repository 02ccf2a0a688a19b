package io.ukehi.benchmarks.apply;

import io.ukehi.records.Codec;
import io.ukehi.typed.Context;
import io.ukehi.typed.Table;
import io.ukehi.typed.TypedMachine;

/** Counters whose keys stand in no command, because the machine computes them. */
final class Counters extends TypedMachine<Counters.Count, Long, Long>
{
    private static final int SCANNED_ROWS = 10;

    /** Raises a counter, or adds up some from this one on. */
    record Count(long counter, boolean isScan)
    {
    }

    private final Table<Long, Long> counters = table(1, Long.class, Long.class);

    static Commands commands(final int count, final boolean areScans)
    {
        final Codec<Count> codec = Codec.of(Count.class);
        return new Commands(Counters::new, (number, buffer, offset) -> codec.encode(number < count ?
            new Count(number, false) : new Count(Commands.rowOf(number, 0, count), areScans), buffer, offset, 0));
    }

    @Override
    protected Long apply(final Count count, final Context context)
    {
        final long key = Commands.mix(count.counter());
        if (count.isScan())
        {
            return counters.ascending().atLeast(key).stream().limit(SCANNED_ROWS).mapToLong(row -> row.value()).sum();
        }
        final long sum = counters.get(key).orElse(0L) + 1;
        counters.put(key, sum);
        return sum;
    }
}
