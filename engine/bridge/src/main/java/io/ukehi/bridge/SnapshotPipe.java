package io.ukehi.bridge;

import io.aeron.Aeron;
import io.aeron.ChannelUri;
import io.aeron.CommonContext;
import io.aeron.ExclusivePublication;
import io.aeron.Image;
import io.aeron.Subscription;
import io.aeron.cluster.client.ClusterException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.agrona.CloseHelper;
import org.agrona.SystemUtil;
import org.agrona.concurrent.AgentTerminationException;

/** A stream of Aeron within this process, between the bridge and a service that writes or reads its snapshot. */
final class SnapshotPipe implements AutoCloseable
{
    private static final String NO_ANSWER = "the service's media driver does not answer";
    private static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(30);
    private static final long PAUSE_NS = TimeUnit.MICROSECONDS.toNanos(50);

    /** The greatest that Aeron allows. */
    private static final int MAX_MTU = 65504;

    final Aeron aeron;
    final ExclusivePublication publication;
    final Image image;
    private final Subscription subscription;

    /**
     * @param isForLoading whether the service reads. It may do so without an assembler, so a message that was one
     *                     fragment must be one again.
     */
    SnapshotPipe(final ServiceHost host, final boolean isForLoading)
    {
        aeron = host.aeron();
        final ChannelUri given = ChannelUri.parse(host.context().snapshotChannel());
        final ChannelUri channel = ChannelUri.parse("aeron:ipc?alias=snapshot|sparse=true");
        Stream.of(CommonContext.TERM_LENGTH_PARAM_NAME, CommonContext.MTU_LENGTH_PARAM_NAME)
            .filter(given::containsKey).forEach(name -> channel.put(name, given.get(name)));
        if (isForLoading)
        {
            final long termLength = SystemUtil.parseSize(CommonContext.TERM_LENGTH_PARAM_NAME,
                given.get(CommonContext.TERM_LENGTH_PARAM_NAME, "1g"));
            // A frame must fit into the longest message, which is an eighth of a term buffer.
            channel.put(CommonContext.MTU_LENGTH_PARAM_NAME, Long.toString(Math.min(MAX_MTU, termLength / 8)));
        }
        final int streamId = host.context().snapshotStreamId();
        publication = aeron.addExclusivePublication(channel.toString(), streamId);
        Subscription added = null;
        try
        {
            added = aeron.addSubscription(
                ChannelUri.addSessionId(CommonContext.IPC_CHANNEL, publication.sessionId()), streamId);
            subscription = added;
            await(() -> subscription.isConnected() && publication.availableWindow() > 0, NO_ANSWER);
            image = subscription.imageAtIndex(0);
        }
        catch (final RuntimeException ex)
        {
            CloseHelper.quietCloseAll(publication, added);
            throw ex;
        }
    }

    /** Ends the stream, and waits until the image knows where. Services check that after their last message. */
    void end()
    {
        publication.close();
        await(() -> Long.MAX_VALUE != image.endOfStreamPosition(), NO_ANSWER);
    }

    static void await(final BooleanSupplier condition, final String otherwise)
    {
        final long startNs = System.nanoTime();
        while (!condition.getAsBoolean())
        {
            if (System.nanoTime() - startNs > TIMEOUT_NS)
            {
                throw new ClusterException(otherwise);
            }
            pause();
        }
    }

    static void pause()
    {
        if (Thread.currentThread().isInterrupted())
        {
            throw new AgentTerminationException("interrupted");
        }
        LockSupport.parkNanos(PAUSE_NS);
    }

    @Override
    public void close()
    {
        CloseHelper.quietCloseAll(publication, subscription);
    }
}
