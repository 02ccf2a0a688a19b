package io.ukehi.node;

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
import io.ukehi.codecs.relay.MessageHeaderDecoder;
import io.ukehi.codecs.relay.MessageHeaderEncoder;
import io.ukehi.codecs.relay.QueryEncoder;
import io.ukehi.codecs.relay.ReadLevel;
import io.ukehi.codecs.relay.ReplyDecoder;
import io.ukehi.codecs.relay.ResumeEncoder;
import io.ukehi.codecs.relay.ResumedDecoder;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.Consumer;
import java.util.stream.Stream;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

/** A program at a relay, which does only what a test says, and notes each message but the heartbeats as a line. */
final class RelayProgram implements AutoCloseable
{
    static final int STREAM_ID = 70;

    final Publication control;
    final Publication commands;
    /** Of the last heartbeat; null before the first. */
    Boolean hasCluster;
    /** Of the last reply. */
    long index;
    long token;
    /** Of the Detached. */
    String text;

    private final Subscription replies;
    private final FragmentAssembler assembler = new FragmentAssembler(this::onMessage);
    private final MutableDirectBuffer message = new ExpandableArrayBuffer();
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final Queue<String> lines = new ArrayDeque<>();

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
        switch (in.templateId())
        {
            case ResumedDecoder.TEMPLATE_ID ->
                lines.add("resumed " + new ResumedDecoder().wrapAndApplyHeader(buffer, offset, in).lastNumber());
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
