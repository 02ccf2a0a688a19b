package io.ukehi.internal.client.link;

import io.aeron.Aeron;
import io.aeron.CommonContext;
import io.aeron.ErrorCode;
import io.aeron.Image;
import io.aeron.Subscription;
import io.aeron.exceptions.AeronException;
import io.aeron.exceptions.RegistrationException;
import io.aeron.logbuffer.ControlledFragmentHandler;
import io.aeron.logbuffer.ControlledFragmentHandler.Action;
import io.aeron.logbuffer.Header;
import io.aeron.status.ChannelEndpointStatus;
import io.ukehi.internal.aeron.stream.AsyncPublication;
import io.ukehi.internal.aeron.stream.GroupStreams;
import io.ukehi.internal.aeron.stream.ImageLine;
import io.ukehi.internal.connection.FragmentReceiver;
import io.ukehi.internal.connection.MessageAssembler;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.ManyToOneConcurrentLinkedQueue;

/**
 * A client's subscription to the messages of members. Owned by the thread that uses the client, except for one
 * callback on Aeron's thread.
 */
final class ReplyStream implements AutoCloseable
{
    final String channel;
    final int streamId;
    /** The channel as the media driver gets it. */
    private final String driverChannel;
    private final Aeron aeron;
    private final FragmentReceiver receiver;
    private final ControlledFragmentHandler fragments = this::onFragment;
    private final ImageLine line;
    /** Aeron's thread adds to it. */
    private final ManyToOneConcurrentLinkedQueue<Integer> lostImages = new ManyToOneConcurrentLinkedQueue<>();
    /** Aeron's thread changes it. */
    private final Set<Integer> images = ConcurrentHashMap.newKeySet();
    /** By this machine's address, which may be null. */
    private final Map<InetAddress, String> toldChannels = new HashMap<>();
    private long registrationId = Aeron.NULL_VALUE;
    /** Null until it is open. */
    private Subscription subscription;

    /** Does not subscribe yet. */
    ReplyStream(
        final Aeron aeron,
        final String channel,
        final boolean isSocketShared,
        final int streamId,
        final FragmentReceiver receiver)
    {
        this.aeron = aeron;
        this.channel = channel;
        driverChannel = isSocketShared ? ResponseAddress.onSharedSocket(channel) : channel;
        this.streamId = streamId;
        this.receiver = receiver;
        line = new ImageLine(aeron, (image, limit) -> image.controlledPoll(fragments, limit));
    }

    /**
     * A stream with an id of its own. Clients with one id on one driver get each other's replies, and the slowest holds
     * up the others, even after it was killed. A new id also makes a member begin anew on a driver that has stayed.
     */
    static ReplyStream overIpc(final Aeron aeron, final FragmentReceiver receiver)
    {
        final int streamId = GroupStreams.chooseForClient(ThreadLocalRandom.current());
        return new ReplyStream(aeron, CommonContext.IPC_CHANNEL, false, streamId, receiver);
    }

    /** Subscribes unless it is open, and waits for the media driver. */
    void open()
    {
        while (null == subscription)
        {
            try
            {
                subscription = aeron.addSubscription(driverChannel, streamId, this::onImage, this::onImageLost);
                dropIfClosing();
            }
            catch (final RegistrationException ex)
            {
                // The driver is still closing this socket if its last user has just left.
                if (ErrorCode.RESOURCE_TEMPORARILY_UNAVAILABLE != ex.errorCode())
                {
                    throw ex;
                }
            }
        }
    }

    /** Where Aeron 1.51 refuses a socket that it is closing, later versions hand it out. */
    private void dropIfClosing()
    {
        if (ChannelEndpointStatus.CLOSING == subscription.channelStatus())
        {
            subscription.close();
            subscription = null;
            registrationId = Aeron.NULL_VALUE;
        }
    }

    /** Subscribes without waiting, since the driver may be asking for a member's name. Returns whether it is open. */
    boolean tryOpen()
    {
        try
        {
            if (null == subscription && Aeron.NULL_VALUE == registrationId)
            {
                registrationId = aeron.asyncAddSubscription(driverChannel, streamId, this::onImage, this::onImageLost);
            }
            if (null == subscription && null != (subscription = aeron.getSubscription(registrationId)))
            {
                dropIfClosing();
            }
        }
        catch (final AeronException ignore)
        {
            // The driver has ended, which the next check notices, or it has no socket to spare now.
            registrationId = Aeron.NULL_VALUE;
        }
        return null != subscription;
    }

    /**
     * As {@link ResponseAddress#channelFor}, for an open subscription; null until the driver has bound a port. A client
     * without a leader asks again and again, so only the first answer for an address allocates.
     */
    String channelFor(final InetAddress local, final ResponseAddress address)
    {
        String told = toldChannels.get(local);
        if (null == told)
        {
            final String resolved = subscription.tryResolveChannelEndpointPort();
            told = null == resolved ? null : address.channelFor(local, resolved);
            toldChannels.put(local, told);
        }
        return told;
    }

    /** Returns the number of fragments that it has passed to the receiver. */
    int poll(final int fragmentLimit)
    {
        return null == subscription ? 0 : line.poll(fragmentLimit);
    }

    private Action onFragment(final DirectBuffer buffer, final int offset, final int length, final Header header)
    {
        final int flags = header.flags() & MessageAssembler.WHOLE;
        final int messageLength = MessageAssembler.FIRST == flags ? AsyncPublication.messageLengthOf(header) : 0;
        if (receiver.onFragment(header.sessionId(), flags, messageLength, buffer, offset, length))
        {
            return Action.CONTINUE;
        }
        line.keep();
        return Action.ABORT;
    }

    boolean hasImage(final int image)
    {
        return null != subscription && null != subscription.imageBySessionId(image);
    }

    private void onImage(final Image image)
    {
        images.add(image.sessionId());
        line.add(image);
    }

    private void onImageLost(final Image image)
    {
        // In this order each image is in one of the two for reportAllLost.
        lostImages.offer(image.sessionId());
        images.remove(image.sessionId());
    }

    /** Tells the receiver of the images that have ended. */
    void reportLost()
    {
        for (Integer image = lostImages.poll(); null != image; image = lostImages.poll())
        {
            receiver.onImageLost(image);
        }
    }

    /** Tells the receiver that all images have ended, because their driver has. */
    void reportAllLost()
    {
        images.forEach(receiver::onImageLost);
        reportLost();
    }

    @Override
    public void close()
    {
        CloseHelper.quietClose(subscription);
        if (null == subscription && Aeron.NULL_VALUE != registrationId)
        {
            // The application's own Aeron client outlives this stream.
            CloseHelper.quietClose(() -> aeron.asyncRemoveSubscription(registrationId));
        }
    }
}
