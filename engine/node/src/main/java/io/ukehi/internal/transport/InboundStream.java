package io.ukehi.internal.transport;

import io.aeron.Aeron;
import io.aeron.FragmentAssembler;
import io.aeron.Subscription;
import io.aeron.exceptions.AeronException;
import io.aeron.logbuffer.FragmentHandler;
import io.aeron.logbuffer.Header;
import io.aeron.status.ChannelEndpointStatus;
import io.ukehi.internal.assertion.Invariant;
import io.ukehi.internal.connection.TermLengths;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.LangUtil;
import org.agrona.concurrent.ManyToOneConcurrentLinkedQueue;

/**
 * A stream on which this node receives messages of its peers: a subscription, which is replaced when it is lost. It
 * assembles complete messages. Owned by the duty-cycle thread; allocates only when images come and go.
 */
final class InboundStream implements AutoCloseable
{
    private final Aeron aeron;
    private final String channel;
    private final int streamId;
    private final int memberId;
    private final PeerLinkListener listener;
    private final FragmentAssembler assembler;
    private final FragmentHandler checked = this::onFragment;
    /** Sessions that ended. Aeron's conductor adds them, on any thread. */
    private final ManyToOneConcurrentLinkedQueue<Integer> endedSessions = new ManyToOneConcurrentLinkedQueue<>();

    private FragmentHandler receiver;
    private Subscription subscription;
    private long registrationId = Aeron.NULL_VALUE;
    private long nextAttemptNs;
    private Throwable failure;
    private boolean isInvalidTold;

    InboundStream(
        final Aeron aeron,
        final String channel,
        final int streamId,
        final int memberId,
        final int assemblyLength,
        final PeerLinkListener listener,
        final long nowNs)
    {
        this.aeron = aeron;
        this.channel = channel;
        this.streamId = streamId;
        this.memberId = memberId;
        this.listener = listener;
        this.assembler = new FragmentAssembler(this::onMessage, assemblyLength);
        this.nextAttemptNs = nowNs;
    }

    /** Before the first {@link #poll(int)}. */
    void receiver(final FragmentHandler handler)
    {
        receiver = handler;
    }

    boolean isOpen()
    {
        return null != subscription && !subscription.isClosed();
    }

    /** Bytes of shared memory that its images take. The node's thread runs the conductor, which changes them. */
    long length()
    {
        long length = 0;
        for (int i = 0; null != subscription && i < subscription.imageCount(); i++)
        {
            length += TermLengths.streamLength(subscription.imageAtIndex(i).termBufferLength());
        }
        return length;
    }

    /**
     * Reads received messages.
     *
     * @return number of fragments read, at most the limit.
     */
    int poll(final int fragmentLimit)
    {
        if (null == subscription)
        {
            return 0;
        }
        Invariant.check(null != receiver, "a receiver is named before the first poll");
        final int fragments = pollImages(fragmentLimit);
        if (null != failure)
        {
            final Throwable thrown = failure;
            failure = null;
            LangUtil.rethrowUnchecked(thrown);
        }
        return fragments;
    }

    /**
     * Aeron trusts the length in a frame. A wrong length points outside the term buffer, and must harm only its own
     * stream.
     */
    private int pollImages(final int fragmentLimit)
    {
        try
        {
            return subscription.poll(checked, fragmentLimit);
        }
        catch (final IndexOutOfBoundsException ex)
        {
            if (!isInvalidTold)
            {
                isInvalidTold = true;
                listener.onChannelError(memberId, streamId, new AeronException("a stream has invalid frames", ex));
            }
            return 0;
        }
    }

    private void onFragment(final DirectBuffer buffer, final int offset, final int length, final Header header)
    {
        buffer.boundsCheck(offset, length);
        assembler.onFragment(buffer, offset, length, header);
    }

    /**
     * Aeron would pass an exception of the handler to its error handler and continue. But a failure of the storage or
     * of an invariant must stop the node. So the exception is kept and thrown after the poll, and later messages are
     * not delivered.
     */
    private void onMessage(final DirectBuffer buffer, final int offset, final int length, final Header header)
    {
        if (null != failure)
        {
            return;
        }
        try
        {
            receiver.onFragment(buffer, offset, length, header);
        }
        catch (final Throwable thrown)
        {
            failure = thrown;
        }
    }

    /** Opens the subscription, or replaces a lost one. Never blocks. */
    int doWork(final long nowNs)
    {
        Integer sessionId;
        while (null != (sessionId = endedSessions.poll()))
        {
            assembler.freeSessionBuffer(sessionId);
        }
        if (null != subscription)
        {
            return checkSubscription();
        }
        if (aeron.isClosed())
        {
            return 0;
        }
        try
        {
            return Aeron.NULL_VALUE == registrationId ? request(nowNs) : await();
        }
        catch (final RuntimeException ex)
        {
            registrationId = Aeron.NULL_VALUE;
            listener.onChannelError(memberId, streamId, ex);
            return 1;
        }
    }

    private int checkSubscription()
    {
        final boolean isClosed = subscription.isClosed();
        final boolean isErrored =
            ChannelEndpointStatus.ERRORED == subscription.channelStatus() && !subscription.isConnected();
        if (!isClosed && !isErrored)
        {
            return 0;
        }
        subscription.close();
        subscription = null;
        assembler.clear();
        listener.onChannelError(memberId, streamId, new AeronException(
            "the subscription for peers was lost: " + (isClosed ? "closed " : "channel in error ") + channel));
        return 1;
    }

    private int request(final long nowNs)
    {
        if (nowNs - nextAttemptNs < 0)
        {
            return 0;
        }
        nextAttemptNs = nowNs + AeronPeers.RETRY_INTERVAL_NS;
        registrationId = aeron.asyncAddSubscription(
            channel, streamId, null, image -> endedSessions.offer(image.sessionId()));
        return 1;
    }

    private int await()
    {
        subscription = aeron.getSubscription(registrationId);
        if (null == subscription)
        {
            return 0;
        }
        registrationId = Aeron.NULL_VALUE;
        return 1;
    }

    @Override
    public void close()
    {
        aeron.asyncRemoveSubscription(registrationId);
        registrationId = Aeron.NULL_VALUE;
        CloseHelper.close(subscription);
        subscription = null;
    }
}
