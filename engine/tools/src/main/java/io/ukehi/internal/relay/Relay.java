package io.ukehi.internal.relay;

import io.aeron.Aeron;
import io.ukehi.client.ClientContext;
import io.ukehi.client.ClientTimeoutException;
import io.ukehi.client.ReplyListener;
import io.ukehi.client.SenderException;
import io.ukehi.client.TwoClustersException;
import io.ukehi.client.UkehiClient;
import io.ukehi.client.UkehiClientException;
import io.ukehi.codecs.relay.DetachReason;
import io.ukehi.internal.thread.ThreadGuard;
import org.agrona.CloseHelper;
import org.agrona.concurrent.IdleStrategy;

import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntSupplier;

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
     * @param termLength of the streams of replies.
     * @param log        gets events for the operator.
     */
    public record Settings(
        Function<IdleStrategy, ClientContext> client, int streamId, int termLength, IdleStrategy idleStrategy,
        Consumer<String> log)
    {
    }

    private static final long RETRY_NS = TimeUnit.SECONDS.toNanos(1);
    private static final ReplyListener NO_REPLIES = (id, outcome, code, index, token, buffer, offset, length) -> {};

    private final Aeron aeron;
    private final Settings settings;
    private final IntSupplier driver;
    private final BooleanSupplier isStopAsked;
    private final StreamClaim claim;
    private final Programs programs;
    private final ThreadGuard guard;
    private final Runnable noMark = () -> {};
    private final Runnable[] lastSteps = {this::tellFailure};
    private Throwable failure;

    /** Ends the client's wait for the cluster. */
    private static final class StopAsked extends RuntimeException
    {
    }

    /**
     * @param aeron  a client without a thread of its own.
     * @param driver runs the media driver if it is on this thread, and returns work done.
     * @throws IllegalStateException if another relay reads the stream.
     */
    public Relay(
        final Aeron aeron, final IntSupplier driver, final Settings settings, final BooleanSupplier isStopAsked)
    {
        this.aeron = aeron;
        this.driver = driver;
        this.settings = settings;
        this.isStopAsked = isStopAsked;
        guard = new ThreadGuard(
            error -> settings.log().accept("cannot tell the programs that the relay ends: " + error));
        claim = new StreamClaim(aeron, settings.streamId());
        programs = new Programs(aeron, settings);
    }

    /**
     * Relays until it is asked to stop.
     *
     * @throws SenderException      if another process has taken the name, or the cluster refuses it.
     * @throws UkehiClientException if the settings are wrong, or the members refuse the relay.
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
            throw thrown;
        }
    }

    private void tellFailure()
    {
        final boolean isOvertaken = failure instanceof SenderException lost && null != lost.successor();
        end(isOvertaken ? DetachReason.OTHER_SENDER : DetachReason.RELAY_STOPS,
            "the relay ends: " + (failure instanceof Error ? failure.toString() : failure.getMessage()));
    }

    private void end(final DetachReason reason, final String text)
    {
        if (!aeron.isClosed())
        {
            programs.detachAll(reason, text);
            programs.doWork(false);
        }
    }

    private void connectAndServe()
    {
        final ClientContext context;
        final UkehiClient client;
        try
        {
            context = settings.client().apply(new WhileConnecting());
            client = UkehiClient.connect(context);
        }
        catch (final ClientTimeoutException | TwoClustersException ex)
        {
            pause("waits for the cluster: " + ex.getMessage());
            return;
        }
        try (client)
        {
            serve(client, context);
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
            // Without the cluster, this client would not know of a successor, from which a new one would take the name.
            if (program != programs.chosen() && hasCluster)
            {
                if (null != attachment && attachment.hasSent())
                {
                    return;
                }
                program = programs.chosen();
                attachment = null == program ? null : new Attachment(program, client, context);
                programs.attach(attachment);
            }
            final long nowNs = System.nanoTime();
            int workCount = programs.read(nowNs) + client.flush();
            workCount += client.poll(null == attachment ? NO_REPLIES : attachment, attachment);
            settings.idleStrategy().idle(workCount + runStreams(hasCluster, nowNs));
        }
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
        final int workCount = driver.getAsInt() + aeron.conductorAgentInvoker().invoke();
        if (aeron.isClosed())
        {
            throw new IllegalStateException("the media driver in " + aeron.context().aeronDirectoryName() +
                " has ended, or has dropped the relay after a long pause: start the relay again");
        }
        claim.renew(nowNs);
        return workCount + programs.doWork(hasCluster);
    }

    @Override
    public void close()
    {
        CloseHelper.quietCloseAll(programs, claim);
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
