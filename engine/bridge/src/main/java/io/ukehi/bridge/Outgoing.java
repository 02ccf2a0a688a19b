package io.ukehi.bridge;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.aeron.DirectBufferVector;
import io.aeron.cluster.client.AeronCluster;
import io.aeron.cluster.client.ClusterException;
import io.aeron.logbuffer.BufferClaim;
import io.aeron.logbuffer.FrameDescriptor;
import io.aeron.protocol.DataHeaderFlyweight;
import io.aeron.protocol.HeaderFlyweight;
import java.util.ArrayDeque;
import org.agrona.BitUtil;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The three ways in which a service sends a message: from a buffer, from vectors, and into a claim. Messages leave in
 * the order of these calls, so later messages wait for an open claim. It allocates only for more or longer claims than
 * before.
 * <p>
 * Every call succeeds. A service repeats a call until it does, so back pressure would stop the node's thread.
 */
final class Outgoing
{
    private static final int FRAME = DataHeaderFlyweight.HEADER_LENGTH;

    /** A service writes into a claim after the header of a session's message. */
    private static final int PAYLOAD_OFFSET = FRAME + AeronCluster.SESSION_HEADER_LENGTH;

    /** Longest claim, and longest message of a service to itself, in bytes. */
    private static final int MAX_LENGTH = 1024 * 1024;

    /** A session, or the service itself. */
    interface Target
    {
        void send(DirectBuffer buffer, int offset, int length);
    }

    private static final class Claim
    {
        final UnsafeBuffer frame = new UnsafeBuffer(new byte[0]);
        Target target;
    }

    private final BridgeState state;
    private final ArrayDeque<Claim> open = new ArrayDeque<>();
    private final ArrayDeque<Claim> free = new ArrayDeque<>();
    private final ExpandableArrayBuffer gathered = new ExpandableArrayBuffer();
    private final BufferClaim ownClaim = new BufferClaim();

    Outgoing(final BridgeState state)
    {
        this.state = state;
    }

    static void checkLength(final int length)
    {
        if (length < 0 || length > MAX_LENGTH)
        {
            throw new IllegalArgumentException("a claim or a message to the service itself has 0 to " + MAX_LENGTH +
                " bytes: " + length);
        }
    }

    long offer(final Target target, final DirectBuffer buffer, final int offset, final int length)
    {
        sendCommitted();
        if (open.isEmpty())
        {
            target.send(buffer, offset, length);
        }
        else
        {
            buffer.boundsCheck(offset, length);
            claim(target, length, ownClaim);
            ownClaim.buffer().putBytes(PAYLOAD_OFFSET, buffer, offset, length);
            ownClaim.commit();
        }
        return state.position;
    }

    /** The service leaves the first vector free for Aeron's header. */
    long offer(final Target target, final DirectBufferVector[] vectors)
    {
        int length = 0;
        for (int i = 1; i < vectors.length; i++)
        {
            gathered.putBytes(length, vectors[i].buffer(), vectors[i].offset(), vectors[i].length());
            length += vectors[i].length();
        }
        return offer(target, gathered, 0, length);
    }

    long claim(final Target target, final int length, final BufferClaim bufferClaim)
    {
        checkLength(length);
        sendCommitted();
        final Claim claim = free.isEmpty() ? new Claim() : free.removeLast();
        if (claim.frame.capacity() < PAYLOAD_OFFSET + length)
        {
            claim.frame.wrap(new byte[BitUtil.findNextPositivePowerOfTwo(PAYLOAD_OFFSET + length)]);
        }
        // Aeron's buffers are clean too, and a service need not write every byte.
        claim.frame.setMemory(0, PAYLOAD_OFFSET + length, (byte)0);
        claim.target = target;
        open.add(claim);
        bufferClaim.wrap(claim.frame, 0, PAYLOAD_OFFSET + length);
        bufferClaim.headerType(HeaderFlyweight.HDR_TYPE_DATA);
        return state.position;
    }

    private void sendCommitted()
    {
        while (!open.isEmpty() && 0 != open.element().frame.getInt(0, LITTLE_ENDIAN))
        {
            final Claim claim = open.remove();
            free.add(claim);
            if (!FrameDescriptor.isPaddingFrame(claim.frame, 0))
            {
                claim.target.send(claim.frame, PAYLOAD_OFFSET, claim.frame.getInt(0, LITTLE_ENDIAN) - PAYLOAD_OFFSET);
            }
        }
    }

    boolean isEmpty()
    {
        return open.isEmpty();
    }

    /** The service's callback has ended. Sends what it has committed. Call it again after an exception. */
    void finish()
    {
        sendCommitted();
        if (null != open.poll())
        {
            throw new ClusterException("the service has neither committed nor aborted a claim, which is dropped");
        }
    }
}
