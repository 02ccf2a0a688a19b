package com.example.gateway;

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
import io.ukehi.codecs.relay.MessageDecoder;
import io.ukehi.codecs.relay.MessageHeaderDecoder;
import io.ukehi.codecs.relay.MessageHeaderEncoder;
import io.ukehi.codecs.relay.NoticeDecoder;
import io.ukehi.codecs.relay.NoticeKind;
import io.ukehi.codecs.relay.ReplyDecoder;
import io.ukehi.codecs.relay.ResumeEncoder;
import io.ukehi.codecs.relay.ResumedDecoder;
import io.ukehi.codecs.relay.Source;
import io.ukehi.codecs.relay.SubscribeEncoder;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.BackoffIdleStrategy;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Sends orders to an empty order book through {@code ukehi relay}, and receives their fills from the book's topic. The
 * n-th pair of orders sells and buys n units, so the gateway can check that each fill comes once and in order. You can
 * kill it, the relay or the leader at any time.
 * <p>
 * Arguments: the relay's {@code --aeron-dir}, a file for the progress, the number of orders, and the most orders in a
 * millisecond.
 */
public final class OrderGateway
{
    private static final String CHANNEL = "aeron:ipc?term-length=256k";
    private static final int STREAM_ID = 9001;
    private static final long CONFIRM_MS = 100;
    private static final long SILENCE_MS = 2000;
    /** The most orders without a fill. */
    private static final int WINDOW = 1000;

    /** As the class OrderBook defines them. */
    private static final ByteOrder ORDER = ByteOrder.LITTLE_ENDIAN;
    private static final long BUY = 1;
    private static final long SELL = 2;
    private static final long MARKET = 1;
    private static final int PRICE_OFFSET = 8;
    private static final int QUANTITY_OFFSET = 16;

    /** The file has the numbers of the last reply and of the last fill, and the history of the fills. */
    private static final int REPLIES = 0;
    private static final int FILLS = 8;
    private static final int HISTORY = 16;

    private final UnsafeBuffer out = new UnsafeBuffer(new byte[64]);
    private final UnsafeBuffer order = new UnsafeBuffer(new byte[4 * Long.BYTES]);
    private final UnsafeBuffer bytes = new UnsafeBuffer(new byte[0]);
    private final MessageHeaderEncoder headerOut = new MessageHeaderEncoder();
    private final MessageHeaderDecoder headerIn = new MessageHeaderDecoder();
    private final CommandEncoder command = new CommandEncoder();
    private final ConfirmEncoder confirm = new ConfirmEncoder();
    private final ReplyDecoder reply = new ReplyDecoder();
    private final MessageDecoder fill = new MessageDecoder();
    /** A real gateway stores each number together with the effect of its reply or fill. */
    private final UnsafeBuffer progress;
    private final Aeron aeron;
    private final Publication control;
    private final Publication commands;
    private final Subscription replies;
    /** The next number to send; 0 until the relay has said where the cluster has stopped. */
    private long next;
    private boolean isDetached;

    private OrderGateway(final Aeron aeron, final UnsafeBuffer progress)
    {
        this.aeron = aeron;
        this.progress = progress;
        control = aeron.addExclusivePublication(CHANNEL, STREAM_ID);
        commands = aeron.addExclusivePublication(CHANNEL, STREAM_ID);
        replies = aeron.addSubscription("aeron:ipc?session-id=" + control.sessionId(), STREAM_ID + 1);
    }

    public static void main(final String[] args) throws IOException, InterruptedException
    {
        final long last = Long.parseLong(args[2]);
        try (RandomAccessFile file = new RandomAccessFile(args[1], "rw"))
        {
            final UnsafeBuffer progress =
                new UnsafeBuffer(file.getChannel().map(FileChannel.MapMode.READ_WRITE, 0, HISTORY + Long.BYTES));
            while (!isDone(progress, last))
            {
                // The remedy for every failure is the same: close everything, and attach again.
                try (Aeron aeron = Aeron.connect(new Aeron.Context().aeronDirectoryName(args[0])
                    .driverTimeoutMs(SILENCE_MS).useConductorAgentInvoker(true)
                    .errorHandler(System.err::println).subscriberErrorHandler(RethrowingErrorHandler.INSTANCE)))
                {
                    new OrderGateway(aeron, progress).trade(last, Integer.parseInt(args[3]));
                }
                catch (final AeronException ex)
                {
                    System.err.println("the relay is away: " + ex.getMessage());
                }
                Thread.sleep(CONFIRM_MS);
            }
            System.out.println(progress.getLong(REPLIES) + " orders, " + progress.getLong(FILLS) + " fills");
        }
    }

    private static boolean isDone(final DirectBuffer progress, final long last)
    {
        return progress.getLong(REPLIES) >= last && progress.getLong(FILLS) >= last / 2;
    }

    private void trade(final long last, final int ordersPerMs)
    {
        final FragmentAssembler assembler = new FragmentAssembler(this::onMessage);
        final IdleStrategy idle = new BackoffIdleStrategy();
        sendControl(new ResumeEncoder().wrapAndApplyHeader(out, 0, headerOut)
            .handledNumber(progress.getLong(REPLIES)).commandSessionId(commands.sessionId()).limit());
        long heardMs = System.nanoTime() / 1_000_000;
        long confirmedMs = heardMs;
        long sentMs = heardMs;
        while (!isDone(progress, last) && !isDetached && !aeron.isClosed())
        {
            final long nowMs = System.nanoTime() / 1_000_000;
            final int received = replies.poll(assembler, 256);
            heardMs = received > 0 ? nowMs : heardMs;
            isDetached |= nowMs - heardMs > SILENCE_MS;
            if (received > 0 || nowMs - confirmedMs >= CONFIRM_MS)
            {
                confirm.wrapAndApplyHeader(out, 0, headerOut).handledNumber(progress.getLong(REPLIES));
                confirmedMs = control.offer(out, 0, confirm.limit()) > 0 ? nowMs : confirmedMs;
            }
            if (next > 0 && nowMs != sentMs)
            {
                sentMs = nowMs;
                sendUpTo(Math.min(last, Math.min(next - 1 + ordersPerMs, 2 * progress.getLong(FILLS) + WINDOW)));
            }
            idle.idle(received + aeron.conductorAgentInvoker().invoke());
        }
    }

    private void sendControl(final int length)
    {
        isDetached |= control.offer(out, 0, length) < 0;
    }

    private void sendUpTo(final long last)
    {
        for (; next <= last; next++)
        {
            order.putLong(0, 1 == next % 2 ? SELL : BUY, ORDER);
            order.putLong(PRICE_OFFSET, 1000, ORDER);
            order.putLong(QUANTITY_OFFSET, (next + 1) / 2, ORDER);
            command.wrapAndApplyHeader(out, 0, headerOut).number(next).putBytes(order, 0, order.capacity());
            if (commands.offer(out, 0, command.limit()) < 0)
            {
                return;
            }
        }
    }

    private void onMessage(final DirectBuffer buffer, final int offset, final int length, final Header header)
    {
        switch (headerIn.wrap(buffer, offset).templateId())
        {
            case ResumedDecoder.TEMPLATE_ID ->
                onResumed(new ResumedDecoder().wrapAndApplyHeader(buffer, offset, headerIn));
            case ReplyDecoder.TEMPLATE_ID ->
            {
                reply.wrapAndApplyHeader(buffer, offset, headerIn).wrapBytes(bytes);
                // The book refuses an order with a negative id.
                check(reply.number() == progress.getLong(REPLIES) + 1 && CommandOutcome.APPLIED == reply.outcome() &&
                    bytes.getLong(0, ORDER) > 0, reply);
                progress.putLong(REPLIES, reply.number());
            }
            case MessageDecoder.TEMPLATE_ID ->
            {
                fill.wrapAndApplyHeader(buffer, offset, headerIn).wrapBytes(bytes);
                check(fill.number() == progress.getLong(FILLS) + 1 &&
                    fill.number() == bytes.getLong(QUANTITY_OFFSET, ORDER), fill);
                progress.putLong(HISTORY, fill.history());
                progress.putLongRelease(FILLS, fill.number());
            }
            case NoticeDecoder.TEMPLATE_ID ->
            {
                final NoticeDecoder notice = new NoticeDecoder().wrapAndApplyHeader(buffer, offset, headerIn);
                check(NoticeKind.STARTED == notice.kind() || NoticeKind.WAITING == notice.kind(), notice);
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

    private void onResumed(final ResumedDecoder resumed)
    {
        check(resumed.lastNumber() == progress.getLong(REPLIES), resumed);
        next = resumed.lastNumber() + 1;
        sendControl(new SubscribeEncoder().wrapAndApplyHeader(out, 0, headerOut).id(1).source(Source.TOPIC)
            .topic(MARKET).history(progress.getLong(HISTORY)).number(progress.getLong(FILLS) + 1).index(0).limit());
    }

    private void check(final boolean isExpected, final Object message)
    {
        if (!isExpected)
        {
            throw new IllegalStateException("after reply " + progress.getLong(REPLIES) + " and fill " +
                progress.getLong(FILLS) + " comes " + message);
        }
    }
}
