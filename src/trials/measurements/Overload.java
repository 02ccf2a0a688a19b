import static java.util.concurrent.TimeUnit.MICROSECONDS;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

import io.ukehi.client.ClientContext;
import io.ukehi.client.Outcome;
import io.ukehi.client.UkehiClient;
import io.ukehi.node.NodeContext;
import io.ukehi.node.UkehiNode;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.agrona.CloseHelper;
import org.agrona.collections.Long2LongHashMap;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Four clients offer commands at a multiple of the rate that three members can apply, and drop those that
 * {@code offer} refuses. A modest client has one command in flight. Each load is followed by half of that rate.
 * Commands wait instead of computing, so that the members need no cores of their own.
 * <p>
 * Arguments: members, endpoints, microseconds for a command, and seconds for a load.
 */
class Overload
{
    private static final int GREEDY_COUNT = 4;
    private static final UnsafeBuffer COMMAND = new UnsafeBuffer(new byte[64]);
    /** Linux lets a sleep last so much longer. */
    private static final long TIMER_SLACK_NS = MICROSECONDS.toNanos(50);
    private static final long INTERVAL_NS = MILLISECONDS.toNanos(250);

    private final List<Sender> senders = new ArrayList<>();
    private final List<Long> greedyTimes = new ArrayList<>();
    private final List<Long> modestTimes = new ArrayList<>();
    private long failedCount;

    private final class Sender
    {
        final UkehiClient client;
        final Long2LongHashMap offeredNs = new Long2LongHashMap(0);
        final List<Long> times;

        Sender(final String endpoints, final List<Long> times)
        {
            this.times = times;
            client = UkehiClient.connect(
                new ClientContext().endpoints(endpoints).embeddedDriver(true).useDriverInvoker(true));
        }

        void offer()
        {
            final long id = client.offer(COMMAND, 0, COMMAND.capacity());
            if (id > 0)
            {
                offeredNs.put(id, System.nanoTime());
            }
        }

        void poll()
        {
            client.poll((id, outcome, code, index, token, reply, at, length) ->
            {
                failedCount += Outcome.COMMITTED == outcome ? 0 : 1;
                times.add(System.nanoTime() - offeredNs.remove(id));
            });
        }
    }

    public static void main(final String[] args)
    {
        final long costNs = MICROSECONDS.toNanos(Long.parseLong(args[2]));
        final List<UkehiNode> nodes = IntStream.rangeClosed(1, 3).mapToObj(id -> UkehiNode.launch(new NodeContext()
            .memberId(id).members(args[0]).dataDirectoryName(args[2] + "-" + id)
            .stateMachine((header, buffer, offset, length, reply) -> work(costNs)))).toList();
        final Overload load = new Overload();
        try
        {
            for (int i = 0; i <= GREEDY_COUNT; i++)
            {
                load.senders.add(load.new Sender(args[1], i < GREEDY_COUNT ? load.greedyTimes : load.modestTimes));
            }
            final long term = nodes.getFirst().term();
            load.measure(args[2] + " us", costNs, SECONDS.toNanos(Long.parseLong(args[3])));
            final long terms = nodes.getFirst().term() - term;
            final long lost = load.senders.stream().mapToLong(sender -> sender.client.stats().sessionsLost()).sum();
            if (terms + lost + load.failedCount > 0)
            {
                throw new IllegalStateException(
                    terms + " new terms, " + lost + " lost sessions, " + load.failedCount + " failed commands");
            }
        }
        finally
        {
            load.senders.forEach(sender -> sender.client.close());
            CloseHelper.closeAll(nodes);
        }
    }

    private static void work(final long costNs)
    {
        final long endNs = System.nanoTime() + costNs;
        for (long leftNs = costNs; leftNs > 0; leftNs = endNs - System.nanoTime())
        {
            LockSupport.parkNanos(leftNs - TIMER_SLACK_NS);
        }
    }

    private void measure(final String name, final long costNs, final long lengthNs)
    {
        run(0.5e9 / costNs, SECONDS.toNanos(3));
        final double capacity = run(1e9 / costNs, SECONDS.toNanos(3));
        run(capacity / 2, SECONDS.toNanos(3));
        double normalMs = 0;
        for (final double factor : new double[]{0.5, 1, 2, 10})
        {
            final double rate = run(factor * capacity, lengthNs);
            normalMs = 0 == normalMs ? ms(greedyTimes, 0.99) : normalMs;
            System.out.printf("measured: %s, %.1f times the capacity: %.0f a second, p50 %.1f ms, max %.0f ms; " +
                "modest client p50 %.1f ms, p99 %.0f ms; normal after %.2f s%n", name, factor, rate,
                ms(greedyTimes, 0.5), ms(greedyTimes, 1), ms(modestTimes, 0.5), ms(modestTimes, 0.99),
                recover(capacity / 2, normalMs));
        }
    }

    /** Returns the seconds until nine of ten commands in an interval are as quick as the first load's p99. */
    private double recover(final double rate, final double normalMs)
    {
        int count = 0;
        do
        {
            run(rate, INTERVAL_NS);
        }
        while (ms(greedyTimes, 0.9) > normalMs && ++count * INTERVAL_NS < SECONDS.toNanos(60));
        return count * INTERVAL_NS / 1e9;
    }

    /** Offers so many commands a second, and returns how many have ended in a second. */
    private double run(final double rate, final long lengthNs)
    {
        greedyTimes.clear();
        modestTimes.clear();
        final long startNs = System.nanoTime();
        long count = 0;
        for (long passedNs = 0; passedNs < lengthNs; passedNs = System.nanoTime() - startNs)
        {
            for (; count < rate * passedNs / 1e9; count++)
            {
                senders.get((int)(count % GREEDY_COUNT)).offer();
            }
            if (senders.getLast().offeredNs.isEmpty() && modestTimes.size() < passedNs / MILLISECONDS.toNanos(50))
            {
                senders.getLast().offer();
            }
            senders.forEach(Sender::poll);
            LockSupport.parkNanos(MILLISECONDS.toNanos(1));
        }
        return (greedyTimes.size() + modestTimes.size()) * 1e9 / lengthNs;
    }

    private static double ms(final List<Long> times, final double quantile)
    {
        times.sort(null);
        return times.isEmpty() ? Double.POSITIVE_INFINITY : times.get((int)(quantile * (times.size() - 1))) / 1e6;
    }
}
