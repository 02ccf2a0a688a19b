package io.ukehi.benchmarks.survey;

import io.aeron.Aeron;
import io.aeron.FragmentAssembler;
import io.aeron.Publication;
import io.aeron.Subscription;
import io.aeron.logbuffer.Header;
import io.ukehi.codecs.relay.AnswerDecoder;
import io.ukehi.codecs.relay.CommandEncoder;
import io.ukehi.codecs.relay.CommandOutcome;
import io.ukehi.codecs.relay.ConfirmEncoder;
import io.ukehi.codecs.relay.DetachedDecoder;
import io.ukehi.codecs.relay.MessageDecoder;
import io.ukehi.codecs.relay.MessageHeaderDecoder;
import io.ukehi.codecs.relay.MessageHeaderEncoder;
import io.ukehi.codecs.relay.QueryEncoder;
import io.ukehi.codecs.relay.QueryOutcome;
import io.ukehi.codecs.relay.ReadLevel;
import io.ukehi.codecs.relay.ReplyDecoder;
import io.ukehi.codecs.relay.ResumeEncoder;
import io.ukehi.codecs.relay.ResumedDecoder;
import io.ukehi.codecs.relay.Source;
import io.ukehi.codecs.relay.SubscribeEncoder;
import io.ukehi.internal.cli.trial.ChildProcesses;
import io.ukehi.internal.os.OwnDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** A program behind {@code ukehi relay}, which reaches the leader by IPC. The program yields while it waits. */
final class RelayLoad extends Load
{
    enum Kind
    {
        COMMANDS, READS, MESSAGES
    }

    private static final int STREAM_ID = 9001;
    private static final long CONFIRM_NS = TimeUnit.MILLISECONDS.toNanos(100);

    private final UnsafeBuffer out = new UnsafeBuffer(new byte[2 * Shape.ONE_LONG.length()]);
    private final UnsafeBuffer bytes = new UnsafeBuffer();
    private final MessageHeaderEncoder headerOut = new MessageHeaderEncoder();
    private final MessageHeaderDecoder headerIn = new MessageHeaderDecoder();
    private final CommandEncoder command = new CommandEncoder();
    private final QueryEncoder query = new QueryEncoder();
    private final ConfirmEncoder confirm = new ConfirmEncoder();
    private final ReplyDecoder reply = new ReplyDecoder();
    private final AnswerDecoder answer = new AnswerDecoder();
    private final MessageDecoder message = new MessageDecoder();
    private final FragmentAssembler assembler = new FragmentAssembler(this::onMessage);
    private final BitSet answered = new BitSet();
    private final Kind kind;
    private final ChildProcesses relay;
    private final String driver;
    private Aeron aeron;
    private Publication control;
    private Publication requests;
    private Subscription replies;
    private boolean isResumed;
    private long messageCount;
    private long confirmedNs;
    /** Aeron passes the exception of a handler to its error handler. */
    private volatile Throwable failure;

    RelayLoad(final Rows rows, final Members members, final Kind kind) throws IOException
    {
        super(rows.inputs);
        this.kind = kind;
        relay = new ChildProcesses(rows.directory);
        driver = members.leaderDriver + "-relay";
        final ProcessBuilder builder = rows.launcher.command(
            "relay", "--sender", UUID.randomUUID().toString(), "--aeron-dir", driver, "-e", members.ipcEndpoints());
        builder.environment().put("UKEHI_CLIENT_AERON_DIR", members.leaderDriver);
        relay.start(0, builder);
        try
        {
            attach();
        }
        catch (final RuntimeException ex)
        {
            close();
            throw ex;
        }
    }

    private void attach()
    {
        aeron = Aeron.connect(new Aeron.Context().aeronDirectoryName(driver).errorHandler(error -> failure = error));
        control = aeron.addExclusivePublication("aeron:ipc", STREAM_ID);
        requests = aeron.addExclusivePublication("aeron:ipc", STREAM_ID);
        replies = aeron.addSubscription("aeron:ipc?session-id=" + control.sessionId(), STREAM_ID + 1);
        sendControl(new ResumeEncoder().wrapAndApplyHeader(out, 0, headerOut)
            .handledNumber(0).commandSessionId(requests.sessionId()).limit());
        while (!isResumed)
        {
            poll();
        }
        if (Kind.MESSAGES == kind)
        {
            sendControl(new SubscribeEncoder().wrapAndApplyHeader(out, 0, headerOut)
                .id(1).topic(0).history(0).number(0).index(0).source(Source.SESSION).limit());
        }
    }

    private void sendControl(final int messageLength)
    {
        Rows.await("the relay takes no message", () ->
        {
            relay.checkRunning();
            return control.offer(out, 0, messageLength) > 0;
        });
    }

    @Override
    protected long offer()
    {
        return requests.offer(out, 0, Kind.READS == kind ?
            query.wrapAndApplyHeader(out, 0, headerOut).id(sentCount).maxLagNs(0).level(ReadLevel.LINEARIZABLE)
            .putBytes(inputs.text, offset(), length).limit() :
            command.wrapAndApplyHeader(out, 0, headerOut).number(sentCount + 1)
            .putBytes(inputs.text, offset(), length).limit());
    }

    @Override
    void receive()
    {
        final boolean isIdle = 0 == replies.poll(assembler, 256);
        if (null != failure)
        {
            throw new IllegalStateException(failure.getMessage(), failure);
        }
        final long nowNs = System.nanoTime();
        if (!isIdle && Kind.READS != kind || nowNs - confirmedNs > CONFIRM_NS)
        {
            confirmedNs = nowNs;
            control.offer(out, 0, confirm.wrapAndApplyHeader(out, 0, headerOut)
                .handledNumber(Kind.READS == kind ? 0 : endedCount).limit());
        }
        if (isIdle)
        {
            Thread.yield();
        }
    }

    private void onMessage(final DirectBuffer buffer, final int offset, final int size, final Header header)
    {
        switch (headerIn.wrap(buffer, offset).templateId())
        {
            case ResumedDecoder.TEMPLATE_ID -> isResumed = true;
            case ReplyDecoder.TEMPLATE_ID ->
            {
                expect(CommandOutcome.APPLIED, reply.wrapAndApplyHeader(buffer, offset, headerIn).outcome());
                reply.wrapBytes(bytes);
                require(Kind.MESSAGES != kind || messageCount > endedCount, "a message is missing");
                check(endedCount++, bytes, 0, bytes.capacity());
            }
            case AnswerDecoder.TEMPLATE_ID ->
            {
                expect(QueryOutcome.ANSWERED, answer.wrapAndApplyHeader(buffer, offset, headerIn).outcome());
                answer.wrapBytes(bytes);
                check(answer.id(), bytes, 0, bytes.capacity());
                require(!answered.get((int)answer.id()), "an answer has come twice");
                answered.set((int)answer.id());
                endedCount++;
            }
            case MessageDecoder.TEMPLATE_ID ->
            {
                message.wrapAndApplyHeader(buffer, offset, headerIn).wrapBytes(bytes);
                check(messageCount++, bytes, 0, bytes.capacity());
            }
            case DetachedDecoder.TEMPLATE_ID -> throw new IllegalStateException("the relay has detached the program: " +
                new DetachedDecoder().wrapAndApplyHeader(buffer, offset, headerIn).text());
            default ->
            {
                // Heartbeats and notices need no answer, and the next check finds a message that was missed.
            }
        }
    }

    @Override
    public void close()
    {
        CloseHelper.closeAll(aeron, relay, () -> OwnDirectory.delete(Path.of(driver)));
    }
}
