package io.ukehi.internal.transport;

import io.aeron.Aeron;
import io.aeron.Image;
import io.aeron.Subscription;
import io.aeron.logbuffer.ControlledFragmentHandler;
import io.aeron.logbuffer.ControlledFragmentHandler.Action;
import io.aeron.logbuffer.Header;
import io.ukehi.internal.aeron.stream.AsyncPublication;
import io.ukehi.internal.aeron.stream.BrokenStreams;
import io.ukehi.internal.connection.FragmentReceiver;
import io.ukehi.internal.connection.MessageAssembler;
import java.util.HashSet;
import java.util.Set;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.LangUtil;
import org.agrona.concurrent.ManyToOneConcurrentLinkedQueue;

/**
 * A subscription for messages of clients, which each get a fair share. Belongs to the duty-cycle thread, except for one
 * callback of Aeron's conductor.
 */
final class ClientIngress implements AutoCloseable
{
    /** A smaller share would not be worth the switch to another client. */
    private static final int MIN_SHARE = 4;

    private final ManyToOneConcurrentLinkedQueue<Image> goneImages = new ManyToOneConcurrentLinkedQueue<>();
    private final ControlledFragmentHandler fragments = this::onFragment;
    private final Set<Image> rejected = new HashSet<>();
    private final Aeron aeron;
    private final Subscription subscription;
    private FragmentReceiver receiver;
    private Throwable failure;
    private int turn;
    private Image image;

    ClientIngress(final Aeron aeron, final String channel, final int streamId)
    {
        this.aeron = aeron;
        subscription = aeron.addSubscription(channel, streamId, null, goneImages::offer);
    }

    /**
     * Reads from all clients in turn, from each at most a share, so that a busy client hardly delays the others. If the
     * limit is reached, the next call continues with the same client.
     *
     * @param limit most fragments.
     * @return fragments read.
     */
    int poll(final FragmentReceiver to, final int limit)
    {
        receiver = to;
        final int images = subscription.imageCount();
        if (0 == images)
        {
            return 0;
        }
        final int share = Math.max(MIN_SHARE, limit / images);
        final int first = turn % images;
        int count = 0;
        int served = 0;
        for (; served < images && count < limit && null == failure; served++)
        {
            // Aeron's conductor adds and removes images meanwhile; a removed one has nothing to read.
            final int position = (first + served) % images;
            if (position < subscription.imageCount())
            {
                image = subscription.imageAtIndex(position);
                count += pollImage(Math.min(share, limit - count));
            }
        }
        turn = (first + served + (served == images ? 1 : 0)) % images;
        rethrow();
        return count;
    }

    /**
     * Overlapping frames can turn any bytes into a header. Aeron throws if such a header points outside the term
     * buffer.
     */
    private int pollImage(final int limit)
    {
        try
        {
            return !rejected.isEmpty() && rejected.contains(image) ? 0 : image.controlledPoll(fragments, limit);
        }
        catch (final IndexOutOfBoundsException ex)
        {
            rejected.add(image);
            CloseHelper.quietClose(() -> BrokenStreams.end(aeron, image, "invalid frames: " + ex.getMessage()));
            return 0;
        }
    }

    /** The image of the fragment that is being handled. */
    Image image()
    {
        return image;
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
            return receiver.onFragment(image.sessionId(), flags, messageLength, buffer, offset, length) ?
                Action.CONTINUE : Action.ABORT;
        }
        catch (final Throwable thrown)
        {
            failure = thrown;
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
            rejected.remove(gone);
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
