package io.ukehi.internal.relay;

import io.ukehi.client.ClientContext;
import io.ukehi.client.ClientTimeoutException;
import io.ukehi.client.ReplyListener;
import io.ukehi.client.SenderException;
import io.ukehi.client.TwoClustersException;
import io.ukehi.client.UkehiClient;
import io.ukehi.client.UkehiClientException;
import io.ukehi.codecs.relay.DetachReason;
import io.ukehi.internal.aeron.NetworkException;
import io.ukehi.internal.client.calls.ProxyCalls;
import io.ukehi.internal.thread.ThreadGuard;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import org.agrona.concurrent.IdleStrategy;

/**
 * The duty cycle of {@code ukehi relay}: it connects to the cluster as a named sender, and attaches the chosen program
 * to that client. One thread runs all of it. While the client connects, its idle strategy serves the programs' streams.
 */
public final class Relay implements AutoCloseable
{
    /**
     * @param client     makes the settings of each new client, with a sender's name and the given idle strategy. It may
     *                   wait for the cluster with that strategy, too.
     * @param streamId   of the programs' requests. Their replies have the next id.
     * @param termLength of the streams of replies, if the shared memory has room for it.
     * @param log        gets events for the operator.
     */
    public record Settings(
        Function<IdleStrategy, ClientContext> client, String directoryName, boolean isDriverExternal, int streamId,
        int termLength, IdleStrategy idleStrategy, Consumer<String> log)
    {
    }

    private static final long RETRY_NS = TimeUnit.SECONDS.toNanos(1);
    /** A program that attaches in a loop must not use up the sessions of the cluster. */
    private static final int MAX_LEFT_SESSIONS = 32;
    private static final ReplyListener NO_REPLIES = (id, outcome, code, index, token, buffer, offset, length) -> {};

    private final Settings settings;
    private final RelayDriver driver;
    private final BooleanSupplier isStopAsked;
    private final Programs programs;
    private final ThreadGuard guard;
    private final Runnable noMark = () -> {};
    private final Runnable[] lastSteps = {this::tellFailure};
    /** When the sessions of earlier attachments expire, the oldest first. */
    private final Deque<Long> expiriesNs = new ArrayDeque<>();
    /** Of the latest client, which knows the members; null before the first. */
    private ProxyCalls latest;
    private Throwable failure;

    /** Ends the client's wait for the cluster. */
    private static final class StopAsked extends RuntimeException
    {
    }

    /**
     * @throws IllegalStateException if another relay reads the stream.
     * @throws NetworkException      if the media driver cannot be launched or used.
     */
    public Relay(final Settings settings, final BooleanSupplier isStopAsked)
    {
        this.settings = settings;
        this.isStopAsked = isStopAsked;
        guard = new ThreadGuard(
            error -> settings.log().accept("cannot tell the programs that the relay ends: " + error));
        try
        {
            driver = new RelayDriver(settings);
        }
        catch (final InternalError fault)
        {
            throw explain(fault);
        }
        programs = driver.programs;
    }

    /**
     * Relays until it is asked to stop.
     *
     * @throws SenderException      if another process has taken the name, or the cluster refuses it.
     * @throws UkehiClientException if the settings are wrong, or the members refuse the relay.
     * @throws NetworkException     if there was no media driver for a minute, or the shared memory is full.
     */
    public void run()
    {
        try
        {
            while (true)
            {
                connectAndServe();
            }
        }
        catch (final StopAsked ignore)
        {
            end(DetachReason.RELAY_STOPS, "the relay was asked to stop");
        }
        catch (final Throwable thrown)
        {
            failure = thrown;
            guard.finish(null, noMark, lastSteps);
            if (thrown instanceof InternalError fault)
            {
                throw explain(fault);
            }
            throw thrown;
        }
    }

    /** The JVM reports an access to full shared memory with this error, and names neither file nor cause. */
    private NetworkException explain(final InternalError fault)
    {
        return new NetworkException("the shared memory may be full. Check that there is room for " +
            settings.directoryName() + " and in /dev/shm, and start the relay again: " + fault, fault);
    }

    private void tellFailure()
    {
        final boolean isOvertaken = failure instanceof SenderException lost && null != lost.successor();
        end(isOvertaken ? DetachReason.OTHER_SENDER : DetachReason.RELAY_STOPS,
            "the relay ends: " + (failure instanceof Error ? failure.toString() : failure.getMessage()));
    }

    private void end(final DetachReason reason, final String text)
    {
        programs.detachAll(reason, text);
        programs.doWork(false);
    }

    private void connectAndServe()
    {
        try
        {
            final ClientContext context = settings.client().apply(new WhileConnecting());
            try (UkehiClient client = UkehiClient.open(context))
            {
                final ProxyCalls proxy = Attachment.proxyOf(client);
                if (null != latest)
                {
                    proxy.inheritMembers(latest);
                }
                latest = proxy;
                awaitName(client);
                serve(client, context);
            }
        }
        catch (final ClientTimeoutException | TwoClustersException ex)
        {
            pause("waits for the cluster: " + ex.getMessage());
        }
    }

    /** Keeps one client, because a client tries the reported address of a member only after some seconds. */
    private void awaitName(final UkehiClient client)
    {
        while (true)
        {
            try
            {
                client.sender();
                return;
            }
            catch (final ClientTimeoutException ex)
            {
                settings.log().accept("waits for the cluster: " + ex.getMessage());
            }
        }
    }

    private void pause(final String reason)
    {
        settings.log().accept(reason);
        final IdleStrategy idle = new WhileConnecting();
        for (final long startNs = System.nanoTime(); System.nanoTime() - startNs < RETRY_NS;)
        {
            idle.idle();
        }
    }

    /** Returns when this client can serve no further program. */
    private void serve(final UkehiClient client, final ClientContext context)
    {
        final OutageLog outages = new OutageLog(latest, context.messageTimeoutNs(), settings.log());
        Program program = null;
        Attachment attachment = null;
        while (true)
        {
            final String whyLost = whyLost(client);
            if (null != whyLost)
            {
                if (null != program)
                {
                    program.detach(DetachReason.CLUSTER_LOST, 0, whyLost);
                }
                pause(whyLost);
                return;
            }
            final boolean hasCluster = UkehiClient.State.CONNECTED == client.state();
            final long nowNs = System.nanoTime();
            outages.onCycle(hasCluster, nowNs);
            // Without the cluster, this client would not know of a successor, from which a new one would take the name.
            if (program != programs.chosen() && hasCluster)
            {
                if (null != attachment && attachment.hasSent())
                {
                    if (attachment.session.isTrusted())
                    {
                        expiriesNs.add(nowNs + client.sessionTimeoutNs());
                    }
                    return;
                }
                program = admitted(nowNs);
                attachment = null == program ? null : new Attachment(program, client, context);
                programs.attach(attachment);
            }
            int workCount = readRequests(attachment, nowNs);
            workCount += client.poll(null == attachment ? NO_REPLIES : attachment, attachment);
            settings.idleStrategy().idle(workCount + runStreams(hasCluster, nowNs));
        }
    }

    /** The program that can be attached now; null if there is none. */
    private Program admitted(final long nowNs)
    {
        expiriesNs.removeIf(expiryNs -> nowNs - expiryNs >= 0);
        final Program chosen = programs.chosen();
        return null != chosen && expiriesNs.size() < MAX_LEFT_SESSIONS && driver.admits(chosen, nowNs) ? chosen : null;
    }

    private int readRequests(final Attachment attachment, final long nowNs)
    {
        if (null == attachment)
        {
            return programs.read(nowNs);
        }
        attachment.session.check(nowNs);
        return programs.read(nowNs) + attachment.doWork(nowNs);
    }

    /**
     * Why a client can send nothing any more; null if it can.
     *
     * @throws SenderException if the name has a successor, from which a new client would take it back.
     */
    private static String whyLost(final UkehiClient client)
    {
        try
        {
            client.sender();
            return UkehiClient.State.CLOSED == client.state() ? "the relay's client has lost its media driver" : null;
        }
        catch (final SenderException ex)
        {
            if (null != ex.successor())
            {
                throw ex;
            }
            return ex.getMessage();
        }
    }

    private int runStreams(final boolean hasCluster, final long nowNs)
    {
        if (isStopAsked.getAsBoolean())
        {
            throw new StopAsked();
        }
        return driver.doWork(hasCluster, nowNs);
    }

    @Override
    public void close()
    {
        driver.close();
    }

    private final class WhileConnecting implements IdleStrategy
    {
        @Override
        public void idle(final int workCount)
        {
            final long nowNs = System.nanoTime();
            settings.idleStrategy().idle(workCount + programs.read(nowNs) + runStreams(false, nowNs));
        }

        @Override
        public void idle()
        {
            idle(0);
        }

        @Override
        public void reset()
        {
            settings.idleStrategy().reset();
        }
    }
}
