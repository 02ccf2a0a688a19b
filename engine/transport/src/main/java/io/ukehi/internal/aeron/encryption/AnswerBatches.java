package io.ukehi.internal.aeron.encryption;

import io.ukehi.internal.aeron.offload.GatheringSocket;
import io.ukehi.internal.security.DatagramKey;
import java.nio.ByteBuffer;

/**
 * The buffers in which sealed datagrams for clients wait to be sent together. All sockets of a member share them, so
 * its direct memory does not grow with its clients. A socket keeps one only while datagrams wait in it, which is seldom
 * longer than a duty cycle. Driver's thread.
 */
final class AnswerBatches
{
    static final int COUNT_OF_MEMBER = 8;

    private final ByteBuffer[] buffers;
    /** The socket that has had each buffer last; null for none. */
    private final GatheringSocket[] holders;

    AnswerBatches(final int count)
    {
        buffers = new ByteBuffer[count];
        holders = new GatheringSocket[count];
        for (int i = 0; i < count; i++)
        {
            buffers[i] = ByteBuffer.allocateDirect(DatagramKey.MAX_LENGTH);
        }
    }

    /** The buffer that a socket has, or else a free one; null if datagrams of other sockets wait in all. */
    ByteBuffer lendTo(final GatheringSocket socket)
    {
        int free = -1;
        for (int i = 0; i < holders.length; i++)
        {
            if (socket == holders[i])
            {
                return buffers[i];
            }
            if (free < 0 && (null == holders[i] || !holders[i].isWaiting()))
            {
                free = i;
            }
        }
        if (free < 0)
        {
            return null;
        }
        holders[free] = socket;
        return buffers[free];
    }

    /** What waits in a closed socket is never sent. */
    void onClose(final GatheringSocket socket)
    {
        for (int i = 0; i < holders.length; i++)
        {
            if (socket == holders[i])
            {
                holders[i] = null;
            }
        }
    }
}
