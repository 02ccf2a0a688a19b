package io.ukehi.sim;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.ukehi.internal.statemachine.Pushes;
import io.ukehi.kv.Watches;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** What the state machine has sent to each session and topic, and a {@link Subscriber} of each. */
final class Subscribers
{
    static final int TOPICS = 3;
    static final int MAX_LENGTH = 40;

    /** What was sent, when it was first applied anywhere; a character for each byte. */
    record Message(long index, String text)
    {
        static Message of(final long index, final DirectBuffer buffer, final int offset, final int length)
        {
            final byte[] bytes = new byte[length];
            buffer.getBytes(offset, bytes);
            return new Message(index, new String(bytes, ISO_8859_1));
        }
    }

    private final SimRandom random;
    private final Map<Long, List<Message>> sessions = new HashMap<>();
    private final Map<Long, List<Message>> topics = new HashMap<>();
    private final List<Subscriber> all = new ArrayList<>();
    /** Bytes of all messages that were sent, as the limit counts them. */
    private long sentBytes;

    Subscribers(final SimRandom random)
    {
        this.random = random;
    }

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
        final List<Message> sent = (isSession ? sessions : topics).computeIfAbsent(id, key -> new ArrayList<>());
        if (number == sent.size() + 1)
        {
            sent.add(message);
            sentBytes += 28 + message.text.length() + (Watches.TOPIC == id ? Watches.KEY_OFFSET : 0);
            if (1 == number && Watches.TOPIC == id)
            {
                all.add(new Subscriber(random, false, id, StoreUser.PREFIX, sent));
                all.add(new Subscriber(random, false, id, StoreUser.PREFIX + 1, sent));
            }
            else if (1 == number)
            {
                all.add(new Subscriber(random, isSession, id, null, sent));
            }
        }
        Violation.check(number <= sent.size() && sent.get((int)number - 1).equals(message),
            "every node sends the same messages with the same numbers", 0, message.index);
    }

    /** A node has done a cycle. Some subscribers read from it; one that has lost its leadership may have some left. */
    void onCycle(final SimNode node)
    {
        if (all.isEmpty() || random.nextInt(node.isLeader() ? 4 : 40) > 0)
        {
            return;
        }
        final Pushes pushes = node.replica().pushes();
        Violation.check(0 == pushes.droppedIndex() || sentBytes > pushes.limit(),
            "messages are dropped only for newer ones", node.id(), pushes.droppedIndex());
        all.get(random.nextInt(all.size())).read(node);
    }

    /** Nothing is under way any more: each subscriber gets the rest from the leader. */
    void readLast(final SimNode leader)
    {
        all.forEach(subscriber -> subscriber.readLast(leader));
    }
}
