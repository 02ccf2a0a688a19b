package io.ukehi.internal.transport;

import io.aeron.Aeron;
import io.aeron.ControlledFragmentAssembler;
import io.aeron.Image;
import io.aeron.Subscription;
import io.aeron.logbuffer.ControlledFragmentHandler;
import io.aeron.logbuffer.ControlledFragmentHandler.Action;
import io.aeron.logbuffer.Header;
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
    /** Receives complete messages. {@link #poll} throws its exceptions. */
    interface MessageHandler
    {
        /** @return as {@link ControlledFragmentHandler#onFragment}. */
        Action onMessage(DirectBuffer buffer, int offset, int length);
    }

    /** A smaller share would not be worth the switch to another client. */
    private static final int MIN_SHARE = 4;

    /** A client keeps the memory in which its message was assembled only within its share of this many bytes. */
    private static final int KEPT_LENGTH = 4 * 1024 * 1024;

    private final MessageHandler handler;
    private final int maxMessageLength;
    private final ControlledFragmentAssembler assembler = new ControlledFragmentAssembler(this::onMessage);
    private final ManyToOneConcurrentLinkedQueue<Image> goneImages = new ManyToOneConcurrentLinkedQueue<>();
    private final Subscription subscription;
    private Throwable failure;
    private int turn;

    /** @param maxMessageLength in bytes. The memory of a longer message is freed at once. */
    ClientIngress(
        final Aeron aeron,
        final String channel,
        final int streamId,
        final MessageHandler handler,
        final int maxMessageLength)
    {
        this.handler = handler;
        this.maxMessageLength = maxMessageLength;
        subscription = aeron.addSubscription(channel, streamId, null, goneImages::offer);
    }

    /**
     * Reads from all clients in turn, from each at most a share, so that a busy client hardly delays the others. If the
     * limit is reached, the next call continues with the same client.
     *
     * @param limit most fragments.
     * @return fragments read.
     */
    int poll(final int limit)
    {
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
                count += subscription.imageAtIndex(position).controlledPoll(
                    assembler, Math.min(share, limit - count));
            }
        }
        turn = (first + served + (served == images ? 1 : 0)) % images;
        rethrow();
        return count;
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

    private Action onMessage(final DirectBuffer buffer, final int offset, final int length, final Header header)
    {
        if (length > maxMessageLength)
        {
            // The message is read to its end, so that its sender gets an answer. Its memory is freed.
            assembler.freeSessionBuffer(header.sessionId());
        }
        try
        {
            final Action action = handler.onMessage(buffer, offset, length);
            if (Action.ABORT != action && (long)length * subscription.imageCount() > KEPT_LENGTH)
            {
                assembler.freeSessionBuffer(header.sessionId());
            }
            return action;
        }
        catch (final Throwable thrown)
        {
            failure = thrown;
            return Action.BREAK;
        }
    }

    /** Frees the memory of incomplete messages whose senders have gone. Returns their number. */
    int doWork()
    {
        int workCount = 0;
        Image image;
        while (null != (image = goneImages.poll()))
        {
            assembler.freeSessionBuffer(image.sessionId());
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
