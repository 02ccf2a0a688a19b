package io.ukehi.sim.world;

import io.ukehi.internal.connection.MessageAssembler;
import io.ukehi.internal.connection.Outlet;
import java.util.ArrayDeque;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * An Aeron publication and its image, as the simulator has them. Fragments keep their order, and the buffer is bounded.
 * A link that is cut only delays them. They are lost when the connection breaks, or another process takes the address.
 * The sender believes for a while that it is still connected, and a process that takes the address gets what is sent
 * from then on.
 */
final class Pipe implements Outlet
{
    /** Connect and its answer always go in one piece, as in Aeron's shortest terms. */
    private static final int LEAST_MESSAGE_LENGTH = 160;
    private static final int MESSAGES_PER_TERM = 8;
    private static final int LONG_BUFFER_FACTOR = 4;

    /**
     * A message, or a part of one.
     *
     * @param whole the message that it ends, for the observers; null if more parts follow.
     */
    record Fragment(long dueNs, int flags, int messageLength, UnsafeBuffer bytes, UnsafeBuffer whole)
    {
    }

    private final ClientNetwork network;
    private final Station from;
    private final String channel;
    private final String address;
    private final int streamId;
    private final int image;
    private final int termLength;
    private final ArrayDeque<Fragment> messages = new ArrayDeque<>();
    /** Whether the sender goes on without it if the member has no room. */
    boolean isGrowth;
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
        final int termLength,
        final int image)
    {
        this.termLength = termLength;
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
        if (null == there || network.isCut(from, there) || there != to && !there.admits(this))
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
        return isClosed ? 0 : Math.max(LEAST_MESSAGE_LENGTH, termLength / MESSAGES_PER_TERM);
    }

    @Override
    public int termLength()
    {
        return termLength;
    }

    @Override
    public int image()
    {
        return image;
    }

    @Override
    public boolean isDrained()
    {
        return messages.isEmpty() || !isConnected();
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
        if (!hasRoom())
        {
            return isClosed ? LOST : LATER;
        }
        final UnsafeBuffer bytes = new UnsafeBuffer(new byte[firstLength + secondLength]);
        bytes.putBytes(0, first, firstOffset, firstLength);
        bytes.putBytes(firstLength, second, secondOffset, secondLength);
        final UnsafeBuffer onWire = onSent(bytes);
        return send(MessageAssembler.WHOLE, onWire.capacity(), onWire, onWire);
    }

    @Override
    public int offerPart(
        final DirectBuffer buffer, final int offset, final int partLength, final int at, final int messageLength)
    {
        if (!hasRoom())
        {
            return isClosed ? LOST : LATER;
        }
        // The earlier parts may have gone through another stream, but the sender's buffer has them all.
        final boolean isLast = at + partLength == messageLength;
        final UnsafeBuffer whole = isLast ? new UnsafeBuffer(Calls.bytes(buffer, offset - at, messageLength)) : null;
        if (isLast)
        {
            network.onSentInParts();
            onSent(new UnsafeBuffer(whole.byteArray().clone()));
        }
        return send((0 == at ? MessageAssembler.FIRST : 0) | (isLast ? MessageAssembler.LAST : 0), messageLength,
            new UnsafeBuffer(Calls.bytes(buffer, offset, partLength)), whole);
    }

    private boolean hasRoom()
    {
        final boolean hasRoom = isConnected() && !network.pushesBack(termLength > network.terms.least() ?
            length / LONG_BUFFER_FACTOR : length);
        if (!hasRoom && null != from.host)
        {
            from.host.wire.pushedBackNs = network.timeNs();
        }
        return hasRoom;
    }

    /** Shows a client's message to the trace and to its wire, which may change it. */
    private UnsafeBuffer onSent(final UnsafeBuffer message)
    {
        if (null != from.host && from.host.isTraced())
        {
            from.host.say("sends to node " + to.nodeId + ": " + ClientMessageText.of(message));
        }
        if (null != from.host)
        {
            from.host.wire.onSent(message);
        }
        return message;
    }

    private int send(final int flags, final int messageLength, final UnsafeBuffer bytes, final UnsafeBuffer whole)
    {
        // What is sent at one moment travels in one datagram.
        final long dueNs = sentNs == network.timeNs() && !messages.isEmpty() ?
            messages.getLast().dueNs : network.timeNs() + network.delayNs(from, to);
        sentNs = network.timeNs();
        messages.add(new Fragment(dueNs, flags, messageLength, bytes, whole));
        length += bytes.capacity();
        if (null != whole && network.breaks())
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
            final Fragment fragment = messages.peek();
            if (null != at.host && at.host.isTraced() && null != fragment.whole)
            {
                at.host.say("reads from node " + from.nodeId + ": " + ClientMessageText.of(fragment.whole));
            }
            if (null != at.host && null != fragment.whole)
            {
                at.host.onRead(from.nodeId, fragment.whole);
            }
            if (!reader.onFragment(image, fragment))
            {
                break;
            }
            messages.remove();
            length -= fragment.bytes.capacity();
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
