package io.ukehi.benchmarks.cluster;

import io.ukehi.internal.cli.load.EchoClient;
import io.ukehi.internal.cli.load.EchoListener;
import java.nio.ByteOrder;
import org.agrona.BufferUtil;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.ringbuffer.ManyToOneRingBuffer;
import org.agrona.concurrent.ringbuffer.RingBufferDescriptor;

/** The client of a system that answers on threads of its own. It brings the answers to the load generator's thread. */
abstract class CallbackClient implements EchoClient
{
    /** The most commands in flight. The ring has room for the results of all of them. */
    static final int LIMIT = 16 * 1024;

    private static final int ECHO = 1;
    private static final int LOST = 2;
    private static final int READ_LIMIT = 256;
    private static final int CAPACITY = 4 * 1024 * 1024;

    private final ManyToOneRingBuffer ends = new ManyToOneRingBuffer(
        new UnsafeBuffer(BufferUtil.allocateDirectAligned(CAPACITY + RingBufferDescriptor.TRAILER_LENGTH, 64)));
    private int inFlight;

    /** Hands a command to the system, and has {@link #onEnd} called once for it. */
    abstract void send(byte[] command, long stampNs);

    @Override
    public boolean offer(final DirectBuffer buffer, final int offset, final int length)
    {
        if (leaderId() < 0 || inFlight >= LIMIT)
        {
            return false;
        }
        inFlight++;
        final byte[] command = new byte[length];
        buffer.getBytes(offset, command);
        send(command, buffer.getLong(offset, ByteOrder.LITTLE_ENDIAN));
        return true;
    }

    int inFlight()
    {
        return inFlight;
    }

    /** Any thread. */
    void onEnd(final long stampNs, final boolean isCommitted)
    {
        final int index = ends.tryClaim(isCommitted ? ECHO : LOST, Long.BYTES);
        ends.buffer().putLong(index, stampNs);
        ends.commit(index);
    }

    @Override
    public int poll(final EchoListener listener)
    {
        return ends.read((type, buffer, index, length) ->
        {
            inFlight--;
            if (ECHO == type)
            {
                listener.onEcho(buffer.getLong(index));
            }
            else
            {
                listener.onLost(buffer.getLong(index));
            }
        }, READ_LIMIT);
    }

    @Override
    public void close()
    {
    }
}
