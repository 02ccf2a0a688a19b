package io.ukehi.sim;

import io.ukehi.internal.aeron.Outlet;
import java.util.ArrayDeque;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * An Aeron publication and its image, as the simulator has them. Messages keep their order, and the buffer is bounded.
 * A link that is cut only delays them. They are lost when the connection breaks, or another process takes the address.
 * The sender believes for a while that it is still connected, and a process that takes the address gets what is sent
 * from then on.
 */
final class Pipe implements Outlet
{
    private static final int MAX_MESSAGE_LENGTH = 32 * 1024;

    private record Message(long dueNs, UnsafeBuffer bytes)
    {
    }

    private final ClientNetwork network;
    private final Station from;
    private final String channel;
    private final String address;
    private final int streamId;
    private final int image;
    private final ArrayDeque<Message> messages = new ArrayDeque<>();
    private Station to;
    private int length;
    private long connectedNs;
    private long heardNs;
    private long sentNs;
    /** When the receiver learns that the image is gone. */
    private long lostNs = Station.NEVER;
    private boolean isClosed;

    /** @param address the channel without its parameters. */
    Pipe(
        final ClientNetwork network,
        final Station from,
        final String channel,
        final String address,
        final int streamId,
        final int image)
    {
        this.address = address;
        this.network = network;
        this.from = from;
        this.channel = channel;
        this.streamId = streamId;
        this.image = image;
        from.outgoing.add(this);
    }

    @Override
    public boolean isTo(final String otherChannel, final int otherStreamId)
    {
        return streamId == otherStreamId && channel.equals(otherChannel);
    }

    @Override
    public boolean isReady()
    {
        return !isClosed;
    }

    @Override
    public boolean isLost()
    {
        return isClosed;
    }

    @Override
    public RuntimeException refusal()
    {
        return null;
    }

    @Override
    public boolean isConnected()
    {
        if (isClosed)
        {
            return false;
        }
        final long nowNs = network.timeNs();
        final boolean isFresh = null != to && nowNs - heardNs <= network.staleNs;
        final Station there = network.at(address);
        if (null == there || network.isCut(from, there))
        {
            return isFresh && nowNs >= connectedNs;
        }
        if (there != to)
        {
            attach(there, isFresh ? connectedNs : nowNs + 2 * network.delayNs(from, there));
        }
        heardNs = nowNs;
        if (nowNs < connectedNs)
        {
            from.waker.accept(connectedNs);
        }
        return nowNs >= connectedNs;
    }

    private void attach(final Station there, final long atNs)
    {
        if (null != to)
        {
            to.incoming.remove(this);
        }
        drop();
        to = there;
        to.incoming.add(this);
        connectedNs = atNs;
    }

    private void drop()
    {
        messages.clear();
        length = 0;
    }

    @Override
    public int maxPayloadLength()
    {
        return isClosed ? 0 : network.datagramLength;
    }

    @Override
    public int maxMessageLength()
    {
        return isClosed ? 0 : MAX_MESSAGE_LENGTH;
    }

    @Override
    public int offer(
        final DirectBuffer first,
        final int firstOffset,
        final int firstLength,
        final DirectBuffer second,
        final int secondOffset,
        final int secondLength)
    {
        if (!isConnected())
        {
            return isClosed ? LOST : LATER;
        }
        if (network.pushesBack(length))
        {
            return LATER;
        }
        final UnsafeBuffer bytes = new UnsafeBuffer(new byte[firstLength + secondLength]);
        bytes.putBytes(0, first, firstOffset, firstLength);
        bytes.putBytes(firstLength, second, secondOffset, secondLength);
        // What is sent at one moment travels in one datagram.
        final long dueNs = sentNs == network.timeNs() && !messages.isEmpty() ?
            messages.getLast().dueNs : network.timeNs() + network.delayNs(from, to);
        sentNs = network.timeNs();
        messages.add(new Message(dueNs, null == from.host ? bytes : from.host.wire.onSent(bytes)));
        if (null != from.host && from.host.isTraced())
        {
            from.host.say("sends to node " + to.nodeId + ": " + ClientMessageText.of(bytes));
        }
        length += messages.getLast().bytes.capacity();
        if (network.breaks())
        {
            drop();
            lostNs = dueNs;
            connectedNs = dueNs + network.delayNs(from, to);
        }
        to.waker.accept(dueNs);
        return SENT;
    }

    /** Passes the messages that have arrived to a reader. Returns their number. */
    int deliver(final Station at, final Station.Reader reader, final int limit)
    {
        final long nowNs = network.timeNs();
        if (nowNs >= lostNs && (!isClosed || messages.isEmpty() || network.isCut(from, to)))
        {
            lostNs = Station.NEVER;
            if (isClosed)
            {
                drop();
                at.incoming.remove(this);
            }
            reader.onImageLost(image);
        }
        int count = 0;
        while (count < limit && !messages.isEmpty() && messages.peek().dueNs <= nowNs && !network.isCut(from, to))
        {
            final UnsafeBuffer bytes = messages.peek().bytes;
            if (null != at.host && at.host.isTraced())
            {
                at.host.say("reads from node " + from.nodeId + ": " + ClientMessageText.of(bytes));
            }
            if (!reader.onMessage(image, bytes, bytes.capacity()))
            {
                break;
            }
            messages.remove();
            length -= bytes.capacity();
            count++;
        }
        return count;
    }

    /** When the next message arrives. One that has arrived and waits is read with the receiver's other work. */
    long nextNs()
    {
        return messages.isEmpty() || messages.peek().dueNs <= network.timeNs() ? Station.NEVER : messages.peek().dueNs;
    }

    @Override
    public void abandon()
    {
        drop();
        close();
    }

    @Override
    public void close()
    {
        if (!isClosed)
        {
            isClosed = true;
            lostNs = network.timeNs() + network.staleNs;
            from.outgoing.remove(this);
        }
    }
}
