package io.ukehi.internal.connection;

import io.ukehi.codecs.client.HandoverDecoder;
import io.ukehi.codecs.client.MessageHeaderDecoder;
import io.ukehi.internal.bounded.BufferPool;
import java.util.function.IntPredicate;
import org.agrona.DirectBuffer;
import org.agrona.collections.Int2ObjectHashMap;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Makes whole messages of the fragments of many streams, in bounded memory. The counterpart of {@link MessageSender}
 * and {@link GrowingOutlet}, and of Aeron's own fragmentation.
 * <p>
 * Each stream has a buffer for a short message. A longer message waits in its stream until the pool has a buffer for
 * it. A message above the limit takes no more memory than the longest allowed one, and the receiver gets its beginning.
 * <p>
 * An image is one Aeron stream. The images that follow each other by a Handover form one connection, which keeps the
 * number of its first image. One thread uses this class.
 */
public final class MessageAssembler implements FragmentReceiver
{
    /** Gets what has arrived. */
    public interface Receiver
    {
        /**
         * Takes a whole message. Returns false to get it again later.
         *
         * @param isAgain true if the same bytes were offered before; false if they were not, or that is unknown.
         */
        boolean onMessage(int connection, DirectBuffer buffer, int offset, int length, boolean isAgain);

        /** Called now and then while a long message arrives or waits, with its first {@link #HEAD_LENGTH} bytes. */
        void onUnfinished(int connection, DirectBuffer head);

        /**
         * A message has ended of which only the beginning was kept. Returns false to be called again later.
         *
         * @param isTooLong true if it exceeds the limit; false if the pool has recalled its buffer.
         */
        default boolean onNotKept(final DirectBuffer head, final boolean isTooLong)
        {
            return true;
        }

        /** The last image of a connection has ended. */
        default void onConnectionLost(final int connection)
        {
        }
    }

    /** Bytes of a long message that tell what it is. */
    public static final int HEAD_LENGTH = 128;

    /** The flags of a fragment, as in Aeron's frames. */
    public static final int FIRST = 0x80;
    public static final int LAST = 0x40;
    public static final int WHOLE = FIRST | LAST;

    static final int HANDOVER_LENGTH = MessageHeaderDecoder.ENCODED_LENGTH + HandoverDecoder.BLOCK_LENGTH;

    private static final long NOTICE_INTERVAL_NS = 50_000_000L;

    private enum State
    {
        BETWEEN_MESSAGES, ASSEMBLING, ASSEMBLED, TOO_LONG, RECALLED
    }

    /** What is known of an image that has brought more than whole messages. */
    private final class Inflow
    {
        private final BufferPool.Loan loan = pool.new Loan(this::onRecalled);
        private final int connection;
        private State state = State.BETWEEN_MESSAGES;
        private UnsafeBuffer own;
        private UnsafeBuffer message;
        private int length;
        private int expectedLength;
        private long noticedNs;
        /** Whether its last message was a Handover. */
        private boolean isHandedOver;
        /** Whether another image has taken over its connection. */
        private boolean isSucceeded;
        private boolean isHeld;
        private boolean hasDropped;
        private long heldSinceNs;
        /** When a fragment was last taken. */
        private long movedNs;

        Inflow(final int connection)
        {
            this.connection = connection;
        }

        private void onRecalled()
        {
            state = State.RECALLED;
            message = null;
        }

        private void endMessage()
        {
            state = State.BETWEEN_MESSAGES;
            message = null;
            loan.end();
        }
    }

    private final Int2ObjectHashMap<Inflow> inflows = new Int2ObjectHashMap<>();
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final HandoverDecoder handover = new HandoverDecoder();
    private final Receiver receiver;
    private final IntPredicate images;
    private final BufferPool pool;
    private final int maxLength;
    private final long timeoutNs;
    private long nowNs;

    /**
     * @param images    tells whether an image exists.
     * @param maxLength the maximum length of a message in bytes.
     * @param timeoutNs the time after which a message that waits is dropped. Otherwise its stream could never end.
     */
    public MessageAssembler(
        final Receiver receiver,
        final IntPredicate images,
        final BufferPool pool,
        final int maxLength,
        final long timeoutNs)
    {
        this.receiver = receiver;
        this.images = images;
        this.pool = pool;
        this.maxLength = Math.max(maxLength, MessageSender.SHORT_LENGTH);
        this.timeoutNs = timeoutNs;
    }

    @Override
    public boolean onFragment(
        final int image,
        final int flags,
        final int messageLength,
        final DirectBuffer buffer,
        final int offset,
        final int length)
    {
        final Inflow known = inflows.isEmpty() ? null : inflows.get(image);
        final boolean isTaken = WHOLE == (flags & WHOLE) ? onWhole(image, known, buffer, offset, length) :
            onPart(null == known ? inflowOf(image) : known, flags, messageLength, buffer, offset, length);
        if (isTaken && null != known)
        {
            known.movedNs = nowNs;
            // The wait does not begin anew after a drop, or each waiting message would hold the stream as long again.
            known.hasDropped &= 0 == (flags & LAST);
            known.isHeld &= known.hasDropped;
        }
        return isTaken || isOverdue(inflowOf(image));
    }

    private Inflow inflowOf(final int image)
    {
        Inflow inflow = inflows.get(image);
        if (null == inflow)
        {
            inflow = new Inflow(image);
            inflows.put(image, inflow);
        }
        return inflow;
    }

    private boolean isOverdue(final Inflow inflow)
    {
        inflow.heldSinceNs = inflow.isHeld ? inflow.heldSinceNs : nowNs;
        inflow.isHeld = true;
        final boolean isOverdue = nowNs - inflow.heldSinceNs >= timeoutNs;
        if (isOverdue)
        {
            inflow.hasDropped = true;
            inflow.endMessage();
        }
        return isOverdue;
    }

    private boolean onWhole(
        final int image, final Inflow inflow, final DirectBuffer buffer, final int offset, final int length)
    {
        if (HANDOVER_LENGTH == length && HandoverDecoder.TEMPLATE_ID == header.wrap(buffer, offset).templateId() &&
            MessageHeaderDecoder.SCHEMA_ID == header.schemaId())
        {
            return onHandover(image, handover.wrap(buffer, offset + MessageHeaderDecoder.ENCODED_LENGTH,
                HandoverDecoder.BLOCK_LENGTH, HandoverDecoder.SCHEMA_VERSION).oldStream());
        }
        if (null != inflow && State.BETWEEN_MESSAGES != inflow.state)
        {
            // The sender has given up its long message.
            inflow.endMessage();
        }
        return receiver.onMessage(null == inflow ? image : inflow.connection, buffer, offset, length, false);
    }

    private boolean onHandover(final int image, final int oldImage)
    {
        if (image == oldImage)
        {
            inflowOf(image).isHandedOver = true;
            return true;
        }
        final Inflow old = inflows.get(oldImage);
        if (null == old || !old.isHandedOver)
        {
            if (null != old && old.movedNs - inflowOf(image).heldSinceNs > 0)
            {
                inflowOf(image).heldSinceNs = old.movedNs;
            }
            // If the old image is gone before its end, messages are lost, and this one begins another connection.
            return !images.test(oldImage);
        }
        old.isHandedOver = false;
        final Inflow replaced = inflows.put(image, old);
        if (null != replaced)
        {
            replaced.endMessage();
        }
        inflows.remove(oldImage);
        inflowOf(oldImage).isSucceeded = true;
        return true;
    }

    private boolean onPart(
        final Inflow inflow,
        final int flags,
        final int messageLength,
        final DirectBuffer buffer,
        final int offset,
        final int length)
    {
        if (0 != (flags & FIRST))
        {
            begin(inflow, messageLength, length);
        }
        final boolean isAgain = State.ASSEMBLED == inflow.state;
        if (State.BETWEEN_MESSAGES == inflow.state)
        {
            // The beginning of this message was dropped, or came before this image was joined.
            return true;
        }
        final boolean isAdded = State.ASSEMBLING != inflow.state || add(inflow, buffer, offset, length);
        if (!isAdded || 0 == (flags & LAST))
        {
            notice(inflow);
            return isAdded;
        }
        inflow.state = State.ASSEMBLING == inflow.state ? State.ASSEMBLED : inflow.state;
        boolean isTaken = true;
        try
        {
            isTaken = State.ASSEMBLED == inflow.state ?
                receiver.onMessage(inflow.connection, inflow.message, 0, inflow.length, isAgain) :
                receiver.onNotKept(inflow.own, State.TOO_LONG == inflow.state);
        }
        finally
        {
            if (isTaken)
            {
                inflow.endMessage();
            }
        }
        return isTaken;
    }

    private void begin(final Inflow inflow, final int messageLength, final int firstLength)
    {
        // A first fragment that is offered again must keep its place in the pool's line.
        if (State.ASSEMBLING != inflow.state || 0 != inflow.length)
        {
            inflow.endMessage();
        }
        inflow.own = null == inflow.own ? new UnsafeBuffer(new byte[MessageSender.SHORT_LENGTH]) : inflow.own;
        inflow.state = State.ASSEMBLING;
        inflow.message = inflow.own;
        inflow.length = 0;
        inflow.expectedLength = Math.min(maxLength, Math.max(messageLength, firstLength));
        inflow.noticedNs = nowNs;
    }

    /** Returns false if the fragment has to wait for a buffer. */
    private boolean add(final Inflow inflow, final DirectBuffer buffer, final int offset, final int length)
    {
        if (inflow.length < HEAD_LENGTH)
        {
            inflow.own.putBytes(inflow.length, buffer, offset, Math.min(length, HEAD_LENGTH - inflow.length));
        }
        if (length > Math.max(inflow.expectedLength, MessageSender.SHORT_LENGTH) - inflow.length)
        {
            inflow.endMessage();
            inflow.state = State.TOO_LONG;
            return true;
        }
        if (length > inflow.message.capacity() - inflow.length)
        {
            final UnsafeBuffer longer = inflow.loan.take(inflow.expectedLength);
            if (null == longer)
            {
                return false;
            }
            longer.putBytes(0, inflow.own, 0, inflow.length);
            inflow.message = longer;
        }
        inflow.message.putBytes(inflow.length, buffer, offset, length);
        inflow.length += length;
        inflow.loan.onProgress(length);
        return true;
    }

    private void notice(final Inflow inflow)
    {
        if (nowNs - inflow.noticedNs >= NOTICE_INTERVAL_NS && inflow.length >= HEAD_LENGTH)
        {
            inflow.noticedNs = nowNs;
            receiver.onUnfinished(inflow.connection, inflow.own);
        }
    }

    @Override
    public void onImageLost(final int image)
    {
        final Inflow inflow = inflows.remove(image);
        if (null != inflow)
        {
            inflow.endMessage();
        }
        if (null == inflow || !inflow.isSucceeded)
        {
            receiver.onConnectionLost(null == inflow ? image : inflow.connection);
        }
    }

    /** Forgets all images, which have ended with their media driver. */
    public void clear()
    {
        inflows.values().forEach(Inflow::endMessage);
        inflows.clear();
    }

    /** Tells the time. Returns work done. */
    public int doWork(final long timeNs)
    {
        nowNs = timeNs;
        return pool.doWork(timeNs);
    }
}
