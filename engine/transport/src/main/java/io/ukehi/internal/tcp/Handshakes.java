package io.ukehi.internal.tcp;

import java.net.InetAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.SequencedSet;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.function.BiConsumer;
import org.agrona.CloseHelper;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

/**
 * Runs the TLS handshakes of a port, each on its own thread. If all places are taken, a connection waits until a
 * handshake ends or has stalled. Ending younger ones would let none finish when many clients come at once. The port's
 * thread owns this.
 */
final class Handshakes implements AutoCloseable
{
    private static final long IDLE_THREAD_S = 10;
    /** The JVM prints a warning for each thread that it cannot start. */
    private static final long NO_THREAD_PAUSE_NS = MILLISECONDS.toNanos(100);

    private record Handshake(Arrival arrival, long beganNs)
    {
    }

    final ThreadPoolExecutor threads;
    private final int limit;
    private final BiConsumer<Socket, byte[]> onTls;
    private final long timeoutNs;
    private final long stallNs;
    /** The oldest comes first. */
    private final List<Handshake> running = new ArrayList<>();
    /** Connections that outlast their handshake, and still have its thread. Any thread. */
    private final Set<Socket> kept = ConcurrentHashMap.newKeySet();
    private long nextStartNs = System.nanoTime();

    Handshakes(
        final int limit,
        final ThreadFactory factory,
        final BiConsumer<Socket, byte[]> onTls,
        final long timeoutNs,
        final long stallNs)
    {
        this.limit = limit;
        this.onTls = onTls;
        this.timeoutNs = timeoutNs;
        this.stallNs = stallNs;
        threads = new ThreadPoolExecutor(1, limit, IDLE_THREAD_S, SECONDS, new SynchronousQueue<>(), factory);
    }

    /** One thread stays, so that handshakes go on when the machine gives no more. */
    void start()
    {
        threads.prestartCoreThread();
    }

    boolean isEmpty()
    {
        return running.isEmpty();
    }

    /** As {@link TcpPort#keep}. Three quarters of the threads remain for handshakes. */
    synchronized boolean keep(final Socket connection)
    {
        return kept.size() < limit / 4 && kept.add(connection);
    }

    /** Begins the handshakes that get a place. The newest comes first, or it would wait for a whole pile to stall. */
    void doWork(final SequencedSet<Arrival> waiting, final long nowNs)
    {
        running.removeIf(handshake -> kept.contains(handshake.arrival.channel.socket()));
        running.stream().map(Handshake::arrival).filter(arrival -> nowNs - arrival.acceptedNs > timeoutNs)
            .forEach(Arrival::close);
        running.removeIf(handshake -> !handshake.arrival.channel.isOpen());
        final Set<InetAddress> withoutPlace = new HashSet<>();
        for (final Iterator<Arrival> all = waiting.reversed().iterator(); all.hasNext() && nowNs - nextStartNs >= 0; )
        {
            final Arrival arrival = all.next();
            if (!arrival.isComplete() || withoutPlace.contains(arrival.caller))
            {
                continue;
            }
            if (!makePlace(arrival.caller, nowNs))
            {
                withoutPlace.add(arrival.caller);
            }
            else if (begin(arrival, nowNs))
            {
                all.remove();
            }
            else
            {
                return;
            }
        }
    }

    private boolean makePlace(final InetAddress caller, final long nowNs)
    {
        final List<Handshake> own = running.stream().filter(other -> caller.equals(other.arrival.caller)).toList();
        if (own.size() >= limit / 2)
        {
            return endIfStalled(own.getFirst(), nowNs);
        }
        return running.size() + kept.size() < limit || endIfStalled(running.getFirst(), nowNs);
    }

    private boolean endIfStalled(final Handshake handshake, final long nowNs)
    {
        if (nowNs - handshake.beganNs < stallNs)
        {
            return false;
        }
        handshake.arrival.close();
        running.remove(handshake);
        return true;
    }

    private boolean begin(final Arrival arrival, final long nowNs)
    {
        try
        {
            threads.execute(() -> answer(arrival));
        }
        catch (final RejectedExecutionException ignore)
        {
            // The thread of a handshake that has ended is not back yet.
            return false;
        }
        catch (final OutOfMemoryError ignore)
        {
            // The machine gives no further thread, so the places that have one are all there are.
            nextStartNs = nowNs + NO_THREAD_PAUSE_NS;
            if (!running.isEmpty())
            {
                endIfStalled(running.getFirst(), nowNs);
            }
            return false;
        }
        running.add(new Handshake(arrival, nowNs));
        return true;
    }

    private void answer(final Arrival arrival)
    {
        try
        {
            onTls.accept(arrival.channel.socket(), arrival.bytes());
        }
        finally
        {
            arrival.close();
            kept.remove(arrival.channel.socket());
        }
    }

    @Override
    public void close()
    {
        running.forEach(handshake -> handshake.arrival.close());
        CloseHelper.quietCloseAll(kept);
        threads.shutdown();
    }
}
