package io.ukehi.internal.relay;

import io.aeron.Publication;
import io.ukehi.codecs.relay.AnswerEncoder;
import io.ukehi.codecs.relay.CommandOutcome;
import io.ukehi.codecs.relay.DetachReason;
import io.ukehi.codecs.relay.DetachedEncoder;
import io.ukehi.codecs.relay.HeartbeatEncoder;
import io.ukehi.codecs.relay.MessageEncoder;
import io.ukehi.codecs.relay.MessageHeaderEncoder;
import io.ukehi.codecs.relay.NoticeEncoder;
import io.ukehi.codecs.relay.NoticeKind;
import io.ukehi.codecs.relay.QueryOutcome;
import io.ukehi.codecs.relay.ReplyEncoder;
import io.ukehi.codecs.relay.ResumedEncoder;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.ExpandableRingBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A program as the relay knows it, and the stream on which only that program gets its messages. Messages for which the
 * stream has no room wait here. The cluster limits the replies that are not confirmed, {@link QueryQueue} the
 * answers and {@link Subscriptions} the messages, so they are bounded.
 */
final class Program implements AutoCloseable
{
    /** The remedy for bytes that the stream cannot carry. */
    static final String LENGTHEN = "raise ukehi.client.max.command.length of the relay to that, and give it more " +
        "shared memory if it has asked for that";

    private static final long HEARTBEAT_NS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final DirectBuffer NOTHING = new UnsafeBuffer(new byte[0]);

    /** Aeron's session id of the program's control publication, and of the relay's publication to it. */
    final int sessionId;
    /** The same of its publication for commands. */
    int commandSessionId;
    /** When its last Resume or Confirm came. */
    long heardNs;
    /** The highest number that it has confirmed. */
    long handledNumber;

    private final ExpandableRingBuffer waiting = new ExpandableRingBuffer(0, ExpandableRingBuffer.MAX_CAPACITY, false);
    private final ExpandableRingBuffer.MessageConsumer sender = this::sendWaiting;
    private final MutableDirectBuffer message = new ExpandableArrayBuffer();
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final ReplyEncoder reply = new ReplyEncoder();
    private final AnswerEncoder answer = new AnswerEncoder();
    private final MessageEncoder pushed = new MessageEncoder();
    private final HeartbeatEncoder heartbeat = new HeartbeatEncoder();
    /** Null until the relay has opened it, and if that has failed. */
    private Publication publication;
    private long heartbeatDueNs;
    private boolean isDetached;
    private boolean isBacklogKept;

    Program(final int sessionId, final long nowNs)
    {
        this.sessionId = sessionId;
        commandSessionId = sessionId;
        heardNs = nowNs;
        heartbeatDueNs = nowNs;
    }

    void open(final Publication replies)
    {
        publication = replies;
    }

    boolean isDetached()
    {
        return isDetached;
    }

    /** Whether messages wait for room in the stream. */
    boolean isBehind()
    {
        return !waiting.isEmpty();
    }

    /** Whether the stream can carry so many bytes after a block. */
    boolean canTake(final int blockLength, final int length)
    {
        return length <= publication.maxMessageLength() - MessageHeaderEncoder.ENCODED_LENGTH -
            blockLength - ReplyEncoder.bytesHeaderLength();
    }

    void reply(
        final long number, final CommandOutcome outcome, final long index, final long token, final DirectBuffer buffer,
        final int offset, final int length)
    {
        send(reply.wrapAndApplyHeader(message, 0, header)
            .number(number).index(index).fencingToken(token).outcome(outcome).putBytes(buffer, offset, length).limit());
    }

    void answer(
        final long id, final QueryOutcome outcome, final long index, final DirectBuffer buffer, final int offset,
        final int length)
    {
        send(answer.wrapAndApplyHeader(message, 0, header)
            .id(id).index(index).outcome(outcome).putBytes(buffer, offset, length).limit());
    }

    /** @param text null for none. */
    void answer(final long id, final QueryOutcome outcome, final String text)
    {
        final DirectBuffer bytes = null == text ? NOTHING : new UnsafeBuffer(text.getBytes(StandardCharsets.UTF_8));
        answer(id, outcome, 0, bytes, 0, bytes.capacity());
    }

    void message(
        final long id, final long history, final long number, final long index, final DirectBuffer buffer,
        final int offset, final int length)
    {
        send(pushed.wrapAndApplyHeader(message, 0, header)
            .id(id).history(history).number(number).index(index).putBytes(buffer, offset, length).limit());
    }

    void notice(final long id, final long history, final long nextNumber, final NoticeKind kind, final String text)
    {
        send(new NoticeEncoder().wrapAndApplyHeader(message, 0, header)
            .id(id).history(history).nextNumber(nextNumber).kind(kind).text(text).limit());
    }

    /** From now on {@link #detach} drops nothing, because no later attachment gets the messages of this session. */
    void keepBacklog()
    {
        isBacklogKept = true;
    }

    void resumed(final long lastNumber, final int maxCommandLength)
    {
        send(new ResumedEncoder().wrapAndApplyHeader(message, 0, header)
            .lastNumber(lastNumber).maxCommandLength(maxCommandLength).limit());
    }

    /** Sends the last message. The replies that still wait are dropped, because the next attachment repeats them. */
    void detach(final DetachReason reason, final long number, final String text)
    {
        if (!isDetached)
        {
            if (!isBacklogKept)
            {
                waiting.reset(0);
            }
            send(new DetachedEncoder().wrapAndApplyHeader(message, 0, header)
                .number(number).reason(reason).text(text).limit());
            isDetached = true;
        }
    }

    private void send(final int length)
    {
        if (!isDetached && (isBehind() || !offer(message, 0, length)) && !waiting.append(message, 0, length))
        {
            isBacklogKept = false;
            detach(DetachReason.TOO_LONG, 0, "more than 1 GiB of replies waits for this program: read them sooner");
        }
    }

    private boolean sendWaiting(final MutableDirectBuffer buffer, final int offset, final int length, final int head)
    {
        return offer(buffer, offset, length);
    }

    private boolean offer(final DirectBuffer buffer, final int offset, final int length)
    {
        return null != publication && publication.offer(buffer, offset, length) > 0;
    }

    /** Sends what waits, or a heartbeat. Returns work done. */
    int doWork(final boolean hasCluster, final long nowNs)
    {
        if (isBehind())
        {
            return waiting.consume(sender, Integer.MAX_VALUE);
        }
        if (!isDetached && nowNs - heartbeatDueNs >= 0)
        {
            heartbeatDueNs = nowNs + HEARTBEAT_NS;
            heartbeat.wrapAndApplyHeader(message, 0, header).hasCluster((short)(hasCluster ? 1 : 0));
            offer(message, 0, heartbeat.limit());
        }
        return 0;
    }

    @Override
    public void close()
    {
        isDetached = true;
        CloseHelper.quietClose(publication);
    }
}
