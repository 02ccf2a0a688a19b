package io.ukehi.sim.world;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.ukehi.internal.os.DirectBuffers;
import io.ukehi.internal.statemachine.Pushes;
import io.ukehi.kv.Watches;
import io.ukehi.sim.environment.Rule;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** What the state machine has sent to each session and topic. Each {@link Subscriber} compares its messages with it. */
final class Subscribers
{
    static final int TOPICS = 3;
    static final int MAX_LENGTH = 40;

    /** What was sent, when it was first applied anywhere; a character for each byte. */
    record Message(long index, String text)
    {
        static Message of(final long index, final DirectBuffer buffer, final int offset, final int length)
        {
            return new Message(index, new String(DirectBuffers.copyOf(buffer, offset, length), ISO_8859_1));
        }
    }

    private final Map<Long, List<Message>> sessions = new HashMap<>();
    private final Map<Long, List<Message>> topics = new HashMap<>();
    private long droppedIndex;
    /** Bytes of all messages that were sent, as the limit counts them. */
    private long sentBytes;

    /** Writes the message that a number stands for; returns its length. */
    static int write(final UnsafeBuffer buffer, final long seed)
    {
        final int length = (int)(seed & 0xFF) % (MAX_LENGTH + 1);
        for (int i = 0; i < length; i++)
        {
            buffer.putByte(i, (byte)(seed >>> 8 + i % 48));
        }
        return length;
    }

    /** A node has applied an entry that sends a message. */
    void onSent(final boolean isSession, final long id, final long number, final Message message)
    {
        final List<Message> sent = sent(isSession, id);
        if (number == sent.size() + 1)
        {
            sent.add(message);
            sentBytes += 28 + message.text.length() + (Watches.TOPIC == id ? Watches.KEY_OFFSET : 0);
        }
        Rule.check(number <= sent.size() && sent.get((int)number - 1).equals(message),
            "every node sends the same messages with the same numbers", 0, message.index);
    }

    /** The messages to a session or of a topic, by their numbers. */
    List<Message> sent(final boolean isSession, final long id)
    {
        return (isSession ? sessions : topics).computeIfAbsent(id, key -> new ArrayList<>());
    }

    /** A node has applied entries. */
    void check(final SimNode node)
    {
        final Pushes pushes = node.replica().pushes();
        // The messages of your own state machine are not recorded here.
        Rule.check(0 == sentBytes || 0 == pushes.droppedIndex() || sentBytes > pushes.limit(),
            "messages are dropped only for newer ones", node.id(), pushes.droppedIndex());
        droppedIndex = Math.max(droppedIndex, pushes.droppedIndex());
    }

    /** Some node has dropped the messages up to this index. */
    long droppedIndex()
    {
        return droppedIndex;
    }
}
