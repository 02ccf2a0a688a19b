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
import org.agrona.BitUtil;
import org.agrona.CloseHelper;
import org.agrona.concurrent.AgentTerminationException;

/** A stream of Aeron within this process, between the bridge and a service that writes or reads its snapshot. */
final class SnapshotPipe implements AutoCloseable
{
    private static final String NO_ANSWER = "the service's media driver does not answer";
    private static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(30);
    private static final long PAUSE_NS = TimeUnit.MICROSECONDS.toNanos(50);

    /** The greatest that Aeron allows. */
    private static final int MAX_MTU = 65504;

    /** Aeron's default for IPC. Only a long message makes a term buffer for loading longer. */
    private static final int MAX_TERM_LENGTH = 64 * 1024 * 1024;

    /** The longest frame must fit into the longest message. */
    private static final int MIN_TERM_LENGTH = 512 * 1024;

    private static final String CHANNEL = "aeron:ipc?alias=snapshot|sparse=true";

    final Aeron aeron;
    final ExclusivePublication publication;
    final Image image;
    private final Subscription subscription;

    /** The service may ask the publication for its limits, so they are those of the context's snapshot channel. */
    static SnapshotPipe forTaking(final ServiceHost host)
    {
        final ChannelUri given = ChannelUri.parse(host.cluster.context().snapshotChannel());
        final ChannelUri channel = ChannelUri.parse(CHANNEL);
        Stream.of(CommonContext.TERM_LENGTH_PARAM_NAME, CommonContext.MTU_LENGTH_PARAM_NAME)
            .filter(given::containsKey).forEach(name -> channel.put(name, given.get(name)));
        return new SnapshotPipe(host, channel);
    }

    /**
     * The lengths depend on no setting, so that every snapshot that was written can be loaded. A service may read
     * without an assembler, so a message that was one fragment must be one again.
     */
    static SnapshotPipe forLoading(final ServiceHost host, final long framedLength, final int longestLength)
    {
        // Half of a term buffer can be filled before the service reads, and a message may take an eighth.
        final int termLength = BitUtil.findNextPositivePowerOfTwo(
            Math.max(Math.clamp(4 * framedLength, MIN_TERM_LENGTH, MAX_TERM_LENGTH), 8 * longestLength));
        final ChannelUri channel = ChannelUri.parse(CHANNEL);
        channel.put(CommonContext.TERM_LENGTH_PARAM_NAME, Integer.toString(termLength));
        channel.put(CommonContext.MTU_LENGTH_PARAM_NAME, Integer.toString(MAX_MTU));
        return new SnapshotPipe(host, channel);
    }

    private SnapshotPipe(final ServiceHost host, final ChannelUri channel)
    {
        aeron = host.cluster.aeron();
        final int streamId = host.cluster.context().snapshotStreamId();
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
        await(() -> image.isClosed() || Long.MAX_VALUE != image.endOfStreamPosition(), NO_ANSWER);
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
