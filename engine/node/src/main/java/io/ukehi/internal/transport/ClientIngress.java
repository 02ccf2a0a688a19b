package io.ukehi.internal.transport;

import io.aeron.Aeron;
import io.aeron.Image;
import io.aeron.Subscription;
import io.aeron.logbuffer.ControlledFragmentHandler;
import io.aeron.logbuffer.ControlledFragmentHandler.Action;
import io.aeron.logbuffer.Header;
import io.ukehi.internal.aeron.stream.AsyncPublication;
import io.ukehi.internal.aeron.stream.BrokenStreams;
import io.ukehi.internal.aeron.stream.ImageLine;
import io.ukehi.internal.connection.FragmentReceiver;
import io.ukehi.internal.connection.MessageAssembler;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.LangUtil;
import org.agrona.concurrent.ManyToOneConcurrentLinkedQueue;

/**
 * A subscription for messages of clients, which each get a {@link ImageLine fair share}. Belongs to the duty-cycle
 * thread, except for two callbacks of Aeron's conductor.
 */
final class ClientIngress implements AutoCloseable
{
    private final ManyToOneConcurrentLinkedQueue<Image> goneImages = new ManyToOneConcurrentLinkedQueue<>();
    private final ControlledFragmentHandler fragments = this::onFragment;
    private final Aeron aeron;
    private final ImageLine line;
    private final Subscription subscription;
    private FragmentReceiver receiver;
    private Throwable failure;

    ClientIngress(final Aeron aeron, final String channel, final int streamId)
    {
        this.aeron = aeron;
        line = new ImageLine(aeron, this::pollImage);
        subscription = aeron.addSubscription(channel, streamId, line::add, goneImages::offer);
    }

    /** As {@link ImageLine#poll}. */
    int poll(final FragmentReceiver to, final int limit)
    {
        receiver = to;
        final int count = line.poll(limit);
        rethrow();
        return count;
    }

    /**
     * Overlapping frames can turn any bytes into a header. Aeron throws if such a header points outside the term
     * buffer.
     */
    private int pollImage(final Image image, final int limit)
    {
        try
        {
            return image.controlledPoll(fragments, limit);
        }
        catch (final IndexOutOfBoundsException ex)
        {
            line.drop();
            CloseHelper.quietClose(() -> BrokenStreams.end(aeron, image, "invalid frames: " + ex.getMessage()));
            return 0;
        }
    }

    /** The image of the fragment that is being handled. */
    Image image()
    {
        return line.image();
    }

    boolean hasImage(final int sessionId)
    {
        return null != subscription.imageBySessionId(sessionId);
    }

    /** A client can write any session id into a fragment's header, so only that of the image counts. */
    private Action onFragment(final DirectBuffer buffer, final int offset, final int length, final Header header)
    {
        buffer.boundsCheck(offset, length);
        try
        {
            final int flags = header.flags() & MessageAssembler.WHOLE;
            final int messageLength = MessageAssembler.FIRST == flags ? AsyncPublication.messageLengthOf(header) : 0;
            if (receiver.onFragment(image().sessionId(), flags, messageLength, buffer, offset, length))
            {
                return Action.CONTINUE;
            }
            line.keep();
            return Action.ABORT;
        }
        catch (final Throwable thrown)
        {
            failure = thrown;
            line.stop();
            return Action.BREAK;
        }
    }

    private void rethrow()
    {
        if (null != failure)
        {
            final Throwable thrown = failure;
            failure = null;
            LangUtil.rethrowUnchecked(thrown);
        }
    }

    /** Reports the images that have ended. Returns their number. */
    int doWork(final FragmentReceiver to)
    {
        int workCount = 0;
        Image gone;
        while (null != (gone = goneImages.poll()))
        {
            to.onImageLost(gone.sessionId());
            workCount++;
        }
        return workCount;
    }

    @Override
    public void close()
    {
        CloseHelper.close(subscription);
    }
}
