package io.ukehi.internal.connection;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Writes down what an assembler reports, and checks each message against {@link #message}. */
final class Arrivals implements MessageAssembler.Receiver
{
    /** The connection and the length of each message. */
    final List<String> heard = new ArrayList<>();
    boolean isTaking = true;

    /** The bytes of the message with a length. */
    static UnsafeBuffer message(final int length)
    {
        final byte[] bytes = new byte[length];
        new Random(length).nextBytes(bytes);
        return new UnsafeBuffer(bytes);
    }

    static int send(final MessageSender sender, final int length)
    {
        final UnsafeBuffer message = message(length);
        return sender.offer(message, 1, message, 1, length - 1, true);
    }

    @Override
    public boolean onMessage(
        final int connection, final DirectBuffer buffer, final int offset, final int length, final boolean isAgain)
    {
        assertEquals(message(length), new UnsafeBuffer(buffer, offset, length));
        return isTaking && heard.add(connection + ":" + length);
    }

    @Override
    public void onUnfinished(final int connection, final DirectBuffer head)
    {
    }

    @Override
    public boolean onNotKept(final DirectBuffer head, final boolean isTooLong)
    {
        return heard.add(isTooLong ? "too long" : "no room");
    }

    @Override
    public void onConnectionLost(final int connection)
    {
        heard.add("lost " + connection);
    }
}
