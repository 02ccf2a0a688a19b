package com.example.topiclink;

import io.ukehi.client.ClientContext;
import io.ukehi.client.Outcome;
import io.ukehi.client.SenderException;
import io.ukehi.client.UkehiClient;
import io.ukehi.codecs.client.ReplyCode;
import java.util.ArrayDeque;
import java.util.Queue;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.BackoffIdleStrategy;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Links two clusters: each message of a topic in the first becomes a command in the second, once and in order. The link
 * stores nothing. Its name in the second cluster remembers the number of the last message, so a link may be killed and
 * started anywhere, and a second one shuts out the first.
 */
public final class TopicLink
{
    private static final int MAX_UNSENT = 1024;

    private final UkehiClient source;
    private final UkehiClient target;
    private final Queue<Message> unsent = new ArrayDeque<>();
    private boolean isInDoubt;

    private record Message(long number, UnsafeBuffer bytes)
    {
    }

    /** @param target a client with a sender's name. */
    public TopicLink(final UkehiClient source, final long topic, final UkehiClient target)
    {
        this.source = source;
        this.target = target;
        // If the first cluster has dropped some of these messages, poll throws instead of leaving a gap.
        source.subscribe(topic, target.sender().lastApplied() + 1, this::onMessage);
    }

    private void onMessage(
        final long number, final long index, final DirectBuffer buffer, final int offset, final int length)
    {
        final byte[] bytes = new byte[length];
        buffer.getBytes(offset, bytes);
        unsent.add(new Message(number, new UnsafeBuffer(bytes)));
    }

    /**
     * Call this again and again. Returns the work done.
     *
     * @throws SenderException if the link has lost its name.
     */
    public int doWork()
    {
        int workCount = unsent.size() < MAX_UNSENT ? source.poll(null) : 0;
        for (Message next = unsent.peek(); null != next && isAccepted(next); next = unsent.peek())
        {
            unsent.remove();
            workCount++;
        }
        workCount += target.poll((id, outcome, code, index, token, reply, offset, length) ->
        {
            if (ReplyCode.FAILED == code)
            {
                throw new IllegalStateException("a message has failed in entry " + index + " of the second cluster; " +
                    "the next link goes on without it");
            }
            isInDoubt |= Outcome.COMMITTED != outcome;
        });
        if (isInDoubt)
        {
            isInDoubt = false;
            throwIfNameIsLost();
        }
        return workCount;
    }

    /** The client sends each command until it is applied, or until it loses the name. Only sender() has the reason. */
    private void throwIfNameIsLost() throws SenderException
    {
        target.sender();
    }

    private boolean isAccepted(final Message message)
    {
        final long result = target.offer(message.number, message.bytes, 0, message.bytes.capacity());
        isInDoubt |= UkehiClient.NAME_LOST == result;
        if (UkehiClient.MESSAGE_TOO_LARGE == result || UkehiClient.CLOSED == result)
        {
            throw new IllegalStateException("message " + message.number + " cannot be sent: code " + result);
        }
        return result > 0;
    }

    /** Arguments: the endpoints of the first cluster, the topic, the endpoints of the second, and the link's name. */
    public static void main(final String[] args)
    {
        try (UkehiClient source = UkehiClient.openForQueries(new ClientContext().endpoints(args[0]));
            UkehiClient target = UkehiClient.connect(new ClientContext().endpoints(args[2]).sender(args[3])))
        {
            final TopicLink link = new TopicLink(source, Long.parseLong(args[1]), target);
            final IdleStrategy idle = new BackoffIdleStrategy();
            while (!Thread.currentThread().isInterrupted())
            {
                idle.idle(link.doWork());
            }
        }
    }
}
