package io.ukehi.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.aeron.Aeron;
import io.aeron.FragmentAssembler;
import io.aeron.Publication;
import io.aeron.Subscription;
import io.aeron.logbuffer.Header;
import io.ukehi.Await;
import io.ukehi.codecs.relay.AnswerDecoder;
import io.ukehi.codecs.relay.CommandEncoder;
import io.ukehi.codecs.relay.ConfirmEncoder;
import io.ukehi.codecs.relay.DetachedDecoder;
import io.ukehi.codecs.relay.HeartbeatDecoder;
import io.ukehi.codecs.relay.MessageDecoder;
import io.ukehi.codecs.relay.MessageHeaderDecoder;
import io.ukehi.codecs.relay.MessageHeaderEncoder;
import io.ukehi.codecs.relay.NoticeDecoder;
import io.ukehi.codecs.relay.NoticeKind;
import io.ukehi.codecs.relay.QueryEncoder;
import io.ukehi.codecs.relay.ReadLevel;
import io.ukehi.codecs.relay.ReplyDecoder;
import io.ukehi.codecs.relay.ResumeEncoder;
import io.ukehi.codecs.relay.ResumedDecoder;
import io.ukehi.codecs.relay.Source;
import io.ukehi.codecs.relay.SubscribeEncoder;
import io.ukehi.codecs.relay.UnsubscribeEncoder;
import io.ukehi.internal.os.DirectBuffers;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A program at a relay, which does only what a test says, and notes each message but the heartbeats as a line. It shows
 * that it is alive only while it reads.
 */
final class RelayProgram implements AutoCloseable
{
    static final int STREAM_ID = 70;
    static final long TOPIC = 7;

    final Publication control;
    final Publication commands;
    /** Of the last heartbeat; null before the first. */
    Boolean hasCluster;
    /** Of the last reply. */
    long index;
    long token;
    /** Of the Detached, or of the last notice. */
    String text;
    /** Of the last message or notice of a subscription. */
    long history;
    /** Gets the bytes of each message that becomes a line. */
    Consumer<byte[]> tap = bytes -> {};

    private final Subscription replies;
    private final FragmentAssembler assembler = new FragmentAssembler(this::onMessage);
    private final MutableDirectBuffer message = new ExpandableArrayBuffer();
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final Queue<String> lines = new ArrayDeque<>();
    private boolean isResumed;

    RelayProgram(final Aeron aeron)
    {
        control = aeron.addExclusivePublication("aeron:ipc", STREAM_ID);
        commands = aeron.addExclusivePublication("aeron:ipc", STREAM_ID);
        replies = aeron.addSubscription("aeron:ipc?session-id=" + control.sessionId(), STREAM_ID + 1);
    }

    RelayProgram resume(final long handledNumber)
    {
        send(control, new ResumeEncoder().wrapAndApplyHeader(message, 0, header)
            .handledNumber(handledNumber).commandSessionId(commands.sessionId()).limit());
        return this;
    }

    void confirm(final long number)
    {
        send(control, new ConfirmEncoder().wrapAndApplyHeader(message, 0, header).handledNumber(number).limit());
    }

    void command(final long number, final String bytes)
    {
        send(commands, encodeCommand(number, bytes));
    }

    /** Returns false on back pressure. */
    boolean offer(final long number, final String bytes)
    {
        return commands.offer(message, 0, encodeCommand(number, bytes)) > 0;
    }

    /** Returns the length of the message, which a test may change before it sends it. */
    int encodeCommand(final long number, final String bytes)
    {
        return new CommandEncoder().wrapAndApplyHeader(message, 0, header)
            .number(number).putBytes(bytes.getBytes(UTF_8), 0, bytes.length()).limit();
    }

    MutableDirectBuffer message()
    {
        return message;
    }

    void query(final long id, final ReadLevel level, final long maxLagNs, final String bytes)
    {
        send(commands, new QueryEncoder().wrapAndApplyHeader(message, 0, header)
            .id(id).level(level).maxLagNs(maxLagNs).putBytes(bytes.getBytes(UTF_8), 0, bytes.length()).limit());
    }

    void subscribe(final long id, final Source source, final long ofHistory, final long number, final long fromIndex)
    {
        send(control, new SubscribeEncoder().wrapAndApplyHeader(message, 0, header)
            .id(id).source(source).topic(TOPIC).history(ofHistory).number(number).index(fromIndex).limit());
    }

    void unsubscribe(final long id)
    {
        send(control, new UnsubscribeEncoder().wrapAndApplyHeader(message, 0, header).id(id).limit());
    }

    void send(final Publication publication, final int length)
    {
        Await.await(() -> publication.offer(message, 0, length) > 0);
    }

    /** The next line; null if none has come. */
    String poll()
    {
        replies.poll(assembler, 256);
        return lines.poll();
    }

    String next()
    {
        Await.await(60, Await.polling(() -> replies.poll(assembler, 256), () -> !lines.isEmpty()));
        return lines.remove();
    }

    void expect(final String... expected)
    {
        Stream.of(expected).forEach(line -> assertEquals(line, next(), text));
    }

    private void onMessage(final DirectBuffer buffer, final int offset, final int length, final Header frame)
    {
        final MessageHeaderDecoder in = new MessageHeaderDecoder().wrap(buffer, offset);
        if (isResumed)
        {
            control.offer(
                message, 0, new ConfirmEncoder().wrapAndApplyHeader(message, 0, header).handledNumber(0).limit());
        }
        final int count = lines.size();
        note(in, buffer, offset);
        if (lines.size() > count)
        {
            tap.accept(DirectBuffers.copyOf(buffer, offset, length));
        }
    }

    private void note(final MessageHeaderDecoder in, final DirectBuffer buffer, final int offset)
    {
        switch (in.templateId())
        {
            case ResumedDecoder.TEMPLATE_ID ->
            {
                isResumed = true;
                lines.add("resumed " + new ResumedDecoder().wrapAndApplyHeader(buffer, offset, in).lastNumber());
            }
            case MessageDecoder.TEMPLATE_ID ->
            {
                final MessageDecoder pushed = new MessageDecoder().wrapAndApplyHeader(buffer, offset, in);
                history = pushed.history();
                lines.add("#" + pushed.id() + " " + pushed.number() + textOf(pushed::wrapBytes));
            }
            case NoticeDecoder.TEMPLATE_ID ->
            {
                final NoticeDecoder notice = new NoticeDecoder().wrapAndApplyHeader(buffer, offset, in);
                history = notice.history();
                text = notice.text();
                // On a busy machine, any subscription may have to wait.
                if (NoticeKind.WAITING != notice.kind())
                {
                    lines.add("#" + notice.id() + " " + notice.kind() + " " + notice.nextNumber());
                }
            }
            case ReplyDecoder.TEMPLATE_ID ->
            {
                final ReplyDecoder reply = new ReplyDecoder().wrapAndApplyHeader(buffer, offset, in);
                index = reply.index();
                token = reply.fencingToken();
                lines.add(reply.number() + " " + reply.outcome() + textOf(reply::wrapBytes));
            }
            case AnswerDecoder.TEMPLATE_ID ->
            {
                final AnswerDecoder answer = new AnswerDecoder().wrapAndApplyHeader(buffer, offset, in);
                lines.add("query " + answer.id() + " " + answer.outcome() + textOf(answer::wrapBytes));
            }
            case DetachedDecoder.TEMPLATE_ID ->
            {
                final DetachedDecoder detached = new DetachedDecoder().wrapAndApplyHeader(buffer, offset, in);
                lines.add(detached.reason() + " " + detached.number());
                text = detached.text();
            }
            default -> hasCluster = 1 == new HeartbeatDecoder().wrapAndApplyHeader(buffer, offset, in).hasCluster();
        }
    }

    private static String textOf(final Consumer<DirectBuffer> wrapper)
    {
        final DirectBuffer bytes = new UnsafeBuffer(new byte[0]);
        wrapper.accept(bytes);
        return 0 == bytes.capacity() ? "" : " " + bytes.getStringWithoutLengthAscii(0, bytes.capacity());
    }

    @Override
    public void close()
    {
        CloseHelper.closeAll(control, commands, replies);
    }
}
