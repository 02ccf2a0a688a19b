package io.ukehi.benchmarks.cluster;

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
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Starts {@code ukehi relay}, and speaks its protocol as a program does. It throws if an operation fails. */
public final class RelayLink implements AutoCloseable
{
    /** Gets the bytes of the state machine. */
    public interface Listener
    {
        void onReply(DirectBuffer bytes);

        default void onAnswer(final long id, final DirectBuffer bytes)
        {
        }

        default void onMessage(final DirectBuffer bytes)
        {
        }
    }

    private static final int STREAM_ID = 9001;
    private static final long CONFIRM_NS = TimeUnit.MILLISECONDS.toNanos(100);

    private final ExpandableArrayBuffer out = new ExpandableArrayBuffer();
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
    private final Listener listener;
    private final ChildProcesses relay;
    private final String driver;
    private Aeron aeron;
    private Publication control;
    private Publication requests;
    private Subscription replies;
    private boolean isResumed;
    private long sentNumber;
    private long handledNumber;
    private long confirmedNumber;
    private long confirmedNs;
    /** Aeron passes the exception of a handler to its error handler. */
    private volatile Throwable failure;

    /**
     * @param program   the command line of the relay, with a new sender's name.
     * @param directory gets the relay's output.
     * @param driver    its option {@code --aeron-dir}.
     */
    public RelayLink(final ProcessBuilder program, final Path directory, final String driver, final Listener listener)
    {
        this.driver = driver;
        this.listener = listener;
        relay = new ChildProcesses(directory);
        try
        {
            relay.start(0, program);
            attach();
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
        catch (final RuntimeException ex)
        {
            close();
            throw ex;
        }
    }

    private void attach()
    {
        aeron = Aeron.connect(new Aeron.Context().aeronDirectoryName(driver)
            .driverTimeoutMs(LeaderWatch.TIMEOUT.toMillis()).errorHandler(error -> failure = error));
        control = aeron.addExclusivePublication("aeron:ipc", STREAM_ID);
        requests = aeron.addExclusivePublication("aeron:ipc", STREAM_ID);
        replies = aeron.addSubscription("aeron:ipc?session-id=" + control.sessionId(), STREAM_ID + 1);
        sendControl(new ResumeEncoder().wrapAndApplyHeader(out, 0, headerOut)
            .handledNumber(0).commandSessionId(requests.sessionId()).limit());
        await(() -> 0 == poll() && isResumed);
    }

    /** Asks for the messages of the relay's session. */
    public void subscribe()
    {
        sendControl(new SubscribeEncoder().wrapAndApplyHeader(out, 0, headerOut)
            .id(1).topic(0).history(0).number(0).index(0).source(Source.SESSION).limit());
    }

    private void sendControl(final int messageLength)
    {
        await(() -> control.offer(out, 0, messageLength) > 0);
    }

    private void await(final BooleanSupplier isDone)
    {
        final long deadlineNs = System.nanoTime() + LeaderWatch.TIMEOUT.toNanos();
        while (!isDone.getAsBoolean())
        {
            relay.checkRunning();
            if (System.nanoTime() - deadlineNs > 0)
            {
                throw new IllegalStateException("the relay does not answer: " + relay.output(0));
            }
            Thread.yield();
        }
    }

    /** Returns a number above 0 if the command was taken. */
    public long offerCommand(final DirectBuffer buffer, final int offset, final int length)
    {
        final long result = requests.offer(out, 0, command.wrapAndApplyHeader(out, 0, headerOut)
            .number(sentNumber + 1).putBytes(buffer, offset, length).limit());
        sentNumber += result > 0 ? 1 : 0;
        return result;
    }

    /** As {@link #offerCommand}, for a linearizable read. */
    public long offerQuery(final long id, final DirectBuffer buffer, final int offset, final int length)
    {
        return requests.offer(out, 0, query.wrapAndApplyHeader(out, 0, headerOut)
            .id(id).maxLagNs(0).level(ReadLevel.LINEARIZABLE).putBytes(buffer, offset, length).limit());
    }

    /** Calls the listener, and confirms the replies. Returns the work done. */
    public int poll()
    {
        final int work = replies.poll(assembler, 256);
        if (null != failure)
        {
            throw new IllegalStateException(failure.getMessage(), failure);
        }
        final long nowNs = System.nanoTime();
        if ((handledNumber > confirmedNumber || nowNs - confirmedNs > CONFIRM_NS) && control.offer(
            out, 0, confirm.wrapAndApplyHeader(out, 0, headerOut).handledNumber(handledNumber).limit()) > 0)
        {
            confirmedNs = nowNs;
            confirmedNumber = handledNumber;
        }
        return work;
    }

    private void onMessage(final DirectBuffer buffer, final int offset, final int size, final Header header)
    {
        switch (headerIn.wrap(buffer, offset).templateId())
        {
            case ResumedDecoder.TEMPLATE_ID -> isResumed = true;
            case ReplyDecoder.TEMPLATE_ID ->
            {
                expect(CommandOutcome.APPLIED, reply.wrapAndApplyHeader(buffer, offset, headerIn).outcome());
                handledNumber = reply.number();
                reply.wrapBytes(bytes);
                listener.onReply(bytes);
            }
            case AnswerDecoder.TEMPLATE_ID ->
            {
                expect(QueryOutcome.ANSWERED, answer.wrapAndApplyHeader(buffer, offset, headerIn).outcome());
                answer.wrapBytes(bytes);
                listener.onAnswer(answer.id(), bytes);
            }
            case MessageDecoder.TEMPLATE_ID ->
            {
                message.wrapAndApplyHeader(buffer, offset, headerIn).wrapBytes(bytes);
                listener.onMessage(bytes);
            }
            case DetachedDecoder.TEMPLATE_ID -> throw new IllegalStateException("the relay has detached the program: " +
                new DetachedDecoder().wrapAndApplyHeader(buffer, offset, headerIn).text());
            default ->
            {
                // Heartbeats and notices need no answer, and the next check finds a message that was missed.
            }
        }
    }

    private static void expect(final Object wanted, final Object outcome)
    {
        if (wanted != outcome)
        {
            throw new IllegalStateException("an operation has ended with " + outcome + " instead of " + wanted);
        }
    }

    @Override
    public void close()
    {
        CloseHelper.closeAll(aeron, relay, () -> OwnDirectory.delete(Path.of(driver)));
    }
}
