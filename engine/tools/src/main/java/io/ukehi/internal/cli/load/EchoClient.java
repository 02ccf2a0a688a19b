package io.ukehi.internal.cli.load;

import org.agrona.DirectBuffer;
import org.agrona.concurrent.IdleStrategy;

/**
 * One system's client, as the load generator sees it. A command's first eight bytes are its stamp, in little-endian
 * order; the service sends the whole command back. One thread.
 */
public interface EchoClient extends AutoCloseable
{
    /** Sends a command; false if it is not taken at this moment. */
    boolean offer(DirectBuffer buffer, int offset, int length);

    /** Reads the echoes, and does the client's other work. Returns work done, 0 if there was none. */
    int poll(EchoListener listener);

    /** Member id of the leader as this client knows it, -1 if it knows none. */
    int leaderId();

    /** The leader, for people. */
    default String leaderText()
    {
        return leaderId() < 0 ? "none" : Integer.toString(leaderId());
    }

    /** Term of the leader as this client knows it; 0 where the system has or tells none. */
    default long term()
    {
        return 0;
    }

    /** How the thread waits for replies, if the client's library knows a way; null if not. */
    default IdleStrategy idleStrategy()
    {
        return null;
    }

    @Override
    void close();
}
