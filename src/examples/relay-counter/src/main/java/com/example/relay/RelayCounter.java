package com.example.relay;

import io.aeron.Aeron;
import io.aeron.FragmentAssembler;
import io.aeron.Publication;
import io.aeron.RethrowingErrorHandler;
import io.aeron.Subscription;
import io.aeron.exceptions.AeronException;
import io.aeron.logbuffer.Header;
import io.ukehi.codecs.relay.CommandEncoder;
import io.ukehi.codecs.relay.CommandOutcome;
import io.ukehi.codecs.relay.ConfirmEncoder;
import io.ukehi.codecs.relay.DetachedDecoder;
import io.ukehi.codecs.relay.MessageHeaderDecoder;
import io.ukehi.codecs.relay.MessageHeaderEncoder;
import io.ukehi.codecs.relay.ReplyDecoder;
import io.ukehi.codecs.relay.ResumeEncoder;
import io.ukehi.codecs.relay.ResumedDecoder;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.BackoffIdleStrategy;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.UnsafeBuffer;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.channels.FileChannel;

/**
 * Sends the numbers from 1 on through {@code ukehi relay}, and expects each one back. You can kill it, the relay or the
 * leader at any time. Arguments: the relay's {@code --aeron-dir}, a file for the progress, and the last number.
 */
public final class RelayCounter
{
    /** The longest message is an eighth of the term length. */
    private static final String CHANNEL = "aeron:ipc?term-length=256k";
    private static final int STREAM_ID = 9001;
    private static final long CONFIRM_MS = 100;
    private static final long SILENCE_MS = 2000;

    private final UnsafeBuffer message = new UnsafeBuffer(new byte[64]);
    private final UnsafeBuffer payload = new UnsafeBuffer(new byte[Long.BYTES]);
    private final MessageHeaderEncoder headerOut = new MessageHeaderEncoder();
    private final MessageHeaderDecoder headerIn = new MessageHeaderDecoder();
    private final CommandEncoder command = new CommandEncoder();
    private final ConfirmEncoder confirm = new ConfirmEncoder();
    private final ReplyDecoder reply = new ReplyDecoder();
    /** The number of the last reply that was handled. A real program stores it together with the reply's effect. */
    private final UnsafeBuffer handled;
    /** The next number to send; 0 until the relay has said where the cluster has stopped. */
    private long next;
    private boolean isDetached;

    private RelayCounter(final UnsafeBuffer handled)
    {
        this.handled = handled;
    }

    public static void main(final String[] args) throws IOException, InterruptedException
    {
        final long last = Long.parseLong(args[2]);
        try (RandomAccessFile file = new RandomAccessFile(args[1], "rw"))
        {
            final UnsafeBuffer handled =
                new UnsafeBuffer(file.getChannel().map(FileChannel.MapMode.READ_WRITE, 0, Long.BYTES));
            while (handled.getLong(0) < last)
            {
                // The remedy for every failure is the same: close everything, and attach again.
                try (Aeron aeron = Aeron.connect(new Aeron.Context().aeronDirectoryName(args[0])
                    .driverTimeoutMs(SILENCE_MS).useConductorAgentInvoker(true)
                    .errorHandler(System.err::println).subscriberErrorHandler(RethrowingErrorHandler.INSTANCE)))
                {
                    new RelayCounter(handled).count(aeron, last);
                }
                catch (final AeronException ex)
                {
                    System.err.println("the relay is away: " + ex.getMessage());
                }
                Thread.sleep(CONFIRM_MS);
            }
            System.out.println("counted to " + handled.getLong(0));
        }
    }

    private void count(final Aeron aeron, final long last)
    {
        final Publication control = aeron.addExclusivePublication(CHANNEL, STREAM_ID);
        final Publication commands = aeron.addExclusivePublication(CHANNEL, STREAM_ID);
        final Subscription replies =
            aeron.addSubscription("aeron:ipc?session-id=" + control.sessionId(), STREAM_ID + 1);
        final FragmentAssembler assembler = new FragmentAssembler(this::onMessage);
        final IdleStrategy idle = new BackoffIdleStrategy();
        final ResumeEncoder resume = new ResumeEncoder().wrapAndApplyHeader(message, 0, headerOut)
            .handledNumber(handled.getLong(0)).commandSessionId(commands.sessionId());
        isDetached = control.offer(message, 0, resume.limit()) < 0;
        long heardMs = System.nanoTime() / 1_000_000;
        long confirmedMs = heardMs;
        while (handled.getLong(0) < last && !isDetached && !aeron.isClosed())
        {
            final long nowMs = System.nanoTime() / 1_000_000;
            final int received = replies.poll(assembler, 256);
            heardMs = received > 0 ? nowMs : heardMs;
            isDetached |= nowMs - heardMs > SILENCE_MS;
            if (received > 0 || nowMs - confirmedMs >= CONFIRM_MS)
            {
                confirm.wrapAndApplyHeader(message, 0, headerOut).handledNumber(handled.getLong(0));
                confirmedMs = control.offer(message, 0, confirm.limit()) > 0 ? nowMs : confirmedMs;
            }
            idle.idle(received + send(commands, last) + aeron.conductorAgentInvoker().invoke());
        }
    }

    /** Sends until the relay applies back pressure, and returns how many commands. */
    private int send(final Publication commands, final long last)
    {
        int sent = 0;
        for (; next > 0 && next <= last && sent < 256; next++, sent++)
        {
            payload.putLong(0, next);
            command.wrapAndApplyHeader(message, 0, headerOut).number(next).putBytes(payload, 0, Long.BYTES);
            if (commands.offer(message, 0, command.limit()) < 0)
            {
                break;
            }
        }
        return sent;
    }

    private void onMessage(final DirectBuffer buffer, final int offset, final int length, final Header header)
    {
        switch (headerIn.wrap(buffer, offset).templateId())
        {
            case ReplyDecoder.TEMPLATE_ID ->
            {
                final long number = reply.wrapAndApplyHeader(buffer, offset, headerIn).number();
                reply.getBytes(payload, 0, Long.BYTES);
                if (number != handled.getLong(0) + 1 || CommandOutcome.APPLIED != reply.outcome() ||
                    number != payload.getLong(0))
                {
                    throw new IllegalStateException("after " + handled.getLong(0) + " comes " + reply);
                }
                handled.putLong(0, number);
            }
            case ResumedDecoder.TEMPLATE_ID ->
            {
                next = new ResumedDecoder().wrapAndApplyHeader(buffer, offset, headerIn).lastNumber() + 1;
                if (next != handled.getLong(0) + 1)
                {
                    throw new IllegalStateException("the file is not of this cluster, which expects number " + next);
                }
            }
            case DetachedDecoder.TEMPLATE_ID ->
            {
                System.err.println(new DetachedDecoder().wrapAndApplyHeader(buffer, offset, headerIn).text());
                isDetached = true;
            }
            default ->
            {
                // A heartbeat only shows that the relay is there.
            }
        }
    }
}
