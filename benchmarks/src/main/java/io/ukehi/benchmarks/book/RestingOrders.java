package io.ukehi.benchmarks.book;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.ukehi.internal.checksum.XxHash64;
import io.ukehi.statemachine.SnapshotLoader;
import io.ukehi.statemachine.SnapshotTask;
import io.ukehi.statemachine.SnapshotWriter;
import java.util.Arrays;
import org.agrona.DirectBuffer;
import org.agrona.collections.Long2LongHashMap;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The state of the {@link MatchingEngine}: a queue of orders for each instrument and price. It lies in one array, so a
 * snapshot is a copy of that. An order is named by its place in the array.
 * <pre>
 *  | end | first free order | best bid and ask of each instrument | head and tail of each queue | orders ... |
 * </pre>
 * It allocates nothing, unless more orders rest than ever before.
 */
final class RestingOrders
{
    static final int INSTRUMENTS = 16;
    /** Prices lie between 0 and this. These two are the best bid and ask of an empty book. */
    static final int TICKS = 1024;
    /** No order has this place. */
    static final int NONE = 0;

    private static final int END = 0;
    private static final int FREE = 1;
    private static final int BESTS = 2;
    private static final int QUEUES = BESTS + 2 * INSTRUMENTS;
    private static final int ORDERS = QUEUES + 2 * INSTRUMENTS * TICKS;

    /** The words of an order. A free one has the id 0. Its level is its instrument and price as one number. */
    private static final int ID = 0;
    private static final int ACCOUNT = 1;
    private static final int SESSION = 2;
    private static final int LEVEL = 3;
    private static final int QUANTITY = 4;
    private static final int PREVIOUS = 5;
    private static final int NEXT = 6;
    private static final int ORDER_WORDS = 7;

    private static final int RECORD_WORDS = 8192;

    private final Long2LongHashMap places = new Long2LongHashMap(NONE);
    private final Copy copy = new Copy();
    private long[] words = new long[2 * ORDERS];
    private long digest;

    RestingOrders()
    {
        words[END] = ORDERS;
        for (int instrument = 0; instrument < INSTRUMENTS; instrument++)
        {
            words[best(instrument, BookMessages.SELL)] = TICKS;
        }
    }

    private static int best(final int instrument, final int side)
    {
        return BESTS + 2 * instrument + side;
    }

    private static int head(final long level)
    {
        return QUEUES + 2 * (int)level;
    }

    /** Returns the order with an id, or {@link #NONE}. */
    int find(final long id)
    {
        return (int)places.get(id);
    }

    /** Returns the oldest order at the best price of the other side, or {@link #NONE} if that is beyond the limit. */
    int match(final int instrument, final int side, final long limit)
    {
        final long price = words[best(instrument, 1 - side)];
        return (BookMessages.BUY == side ? price <= limit : price >= limit) ?
            (int)words[head(instrument * TICKS + price)] : NONE;
    }

    long id(final int order)
    {
        return words[order + ID];
    }

    long account(final int order)
    {
        return words[order + ACCOUNT];
    }

    long sessionId(final int order)
    {
        return words[order + SESSION];
    }

    int instrument(final int order)
    {
        return (int)words[order + LEVEL] / TICKS;
    }

    long price(final int order)
    {
        return words[order + LEVEL] % TICKS;
    }

    int quantity(final int order)
    {
        return (int)words[order + QUANTITY];
    }

    /** Puts an order at the end of its queue. It must match none. */
    void add(
        final long id,
        final long account,
        final long sessionId,
        final int instrument,
        final int side,
        final long price,
        final int quantity)
    {
        final int order = allocate();
        final long level = instrument * TICKS + price;
        final int head = head(level);
        final int last = (int)words[head + 1];
        words[order + ID] = id;
        words[order + ACCOUNT] = account;
        words[order + SESSION] = sessionId;
        words[order + LEVEL] = level;
        words[order + QUANTITY] = quantity;
        words[order + PREVIOUS] = last;
        words[order + NEXT] = NONE;
        words[NONE == last ? head : last + NEXT] = order;
        words[head + 1] = order;
        final int best = best(instrument, side);
        words[best] = BookMessages.BUY == side ? Math.max(price, words[best]) : Math.min(price, words[best]);
        index(order);
    }

    private int allocate()
    {
        final int free = (int)words[FREE];
        if (NONE != free)
        {
            words[FREE] = words[free + NEXT];
            return free;
        }
        words[END] += ORDER_WORDS;
        grow((int)words[END]);
        return (int)words[END] - ORDER_WORDS;
    }

    private void grow(final int length)
    {
        if (length > words.length)
        {
            words = Arrays.copyOf(words, 2 * length);
        }
    }

    private void index(final int order)
    {
        places.put(id(order), order);
        digest += hash(order);
    }

    /** Takes a quantity from an order, and removes the order if nothing is left. Returns whether it has removed it. */
    boolean reduce(final int order, final int quantity)
    {
        digest -= hash(order);
        words[order + QUANTITY] -= quantity;
        if (quantity(order) > 0)
        {
            digest += hash(order);
            return false;
        }
        final int head = head(words[order + LEVEL]);
        final int previous = (int)words[order + PREVIOUS];
        final int next = (int)words[order + NEXT];
        words[NONE == previous ? head : previous + NEXT] = next;
        words[NONE == next ? head + 1 : next + PREVIOUS] = previous;
        if (NONE == words[head])
        {
            skipEmptyQueues(instrument(order));
        }
        places.remove(id(order));
        words[order + ID] = 0;
        words[order + NEXT] = words[FREE];
        words[FREE] = order;
        return true;
    }

    private void skipEmptyQueues(final int instrument)
    {
        final int bid = best(instrument, BookMessages.BUY);
        final int ask = best(instrument, BookMessages.SELL);
        while (words[bid] > 0 && NONE == words[head(instrument * TICKS + words[bid])])
        {
            words[bid]--;
        }
        while (words[ask] < TICKS && NONE == words[head(instrument * TICKS + words[ask])])
        {
            words[ask]++;
        }
    }

    private long hash(final int order)
    {
        long sum = 0;
        for (int word = ID; word <= QUANTITY; word++)
        {
            sum = (sum + words[order + word]) * 0x9E3779B97F4A7C15L;
        }
        return XxHash64.hash(sum);
    }

    /** The sum of a hash over all orders. */
    long digest()
    {
        return digest;
    }

    /** Copies the state. That is quick, because the orders of the {@link OrderFlow} take a few megabytes. */
    SnapshotTask freeze()
    {
        copy.next = 0;
        copy.end = (int)words[END];
        copy.frozen = copy.frozen.length < copy.end ? new long[words.length] : copy.frozen;
        System.arraycopy(words, 0, copy.frozen, 0, copy.end);
        return copy;
    }

    SnapshotLoader load()
    {
        places.clear();
        digest = 0;
        return new SnapshotLoader()
        {
            private int loaded;

            @Override
            public void onRecord(final DirectBuffer buffer, final int offset, final int length)
            {
                grow(loaded + length / Long.BYTES);
                for (int at = offset; at < offset + length; at += Long.BYTES)
                {
                    words[loaded++] = buffer.getLong(at, LITTLE_ENDIAN);
                }
            }

            @Override
            public void onEnd()
            {
                for (int order = ORDERS; order < loaded; order += ORDER_WORDS)
                {
                    if (0 != id(order))
                    {
                        index(order);
                    }
                }
            }
        };
    }

    private static final class Copy implements SnapshotTask
    {
        private final UnsafeBuffer record = new UnsafeBuffer(new byte[RECORD_WORDS * Long.BYTES]);
        private long[] frozen = {};
        private int next;
        private int end;

        @Override
        public boolean doWork(final SnapshotWriter writer)
        {
            for (; next < end; next += RECORD_WORDS)
            {
                final int count = Math.min(RECORD_WORDS, end - next);
                for (int i = 0; i < count; i++)
                {
                    record.putLong(i * Long.BYTES, frozen[next + i], LITTLE_ENDIAN);
                }
                if (!writer.write(record, 0, count * Long.BYTES))
                {
                    return false;
                }
            }
            return true;
        }
    }
}
