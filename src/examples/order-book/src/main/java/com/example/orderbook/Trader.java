package com.example.orderbook;

import io.ukehi.client.ClientContext;
import io.ukehi.client.Outcome;
import io.ukehi.client.UkehiClient;
import io.ukehi.codecs.client.ReplyCode;
import io.ukehi.push.PushListener;
import io.ukehi.push.PushSubscription;
import io.ukehi.statemachine.CommandHeader;
import io.ukehi.tap.LogListener;
import io.ukehi.tap.LogSubscriber;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.BackoffIdleStrategy;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.UnsafeBuffer;

/** Places random orders, hears what the market says, and counts all orders that anybody places. For one thread. */
public final class Trader implements PushListener, LogListener, AutoCloseable
{
    private static final String ENDPOINTS = "1=localhost:9111,2=localhost:9112,3=localhost:9113";
    private static final int WINDOW = 64;
    private static final long MIDDLE = 1_000;

    private final UkehiClient client;
    private final LogSubscriber log;
    private final UnsafeBuffer command = new UnsafeBuffer(new byte[OrderBook.COMMAND_LENGTH]);
    private final IdleStrategy idle = new BackoffIdleStrategy();
    private final SplittableRandom random = new SplittableRandom(1);
    private int ended;
    private long tradedByReplies;
    private long tradedByMarket;
    private long expired;
    private long counted;

    Trader(final String endpoints)
    {
        client = UkehiClient.connect(new ClientContext().endpoints(endpoints));
        final PushSubscription market = client.subscribe(OrderBook.MARKET, 0, this);
        log = LogSubscriber.from(new ClientContext().endpoints(endpoints), client.sessionId());
        while (0 == market.nextNumber())
        {
            poll();
        }
    }

    private boolean place(final long side, final long price, final long quantity, final long lifetimeNs)
    {
        command.putLong(0, side, OrderBook.ORDER);
        command.putLong(Long.BYTES, price, OrderBook.ORDER);
        command.putLong(2 * Long.BYTES, quantity, OrderBook.ORDER);
        command.putLong(3 * Long.BYTES, lifetimeNs, OrderBook.ORDER);
        return client.offer(command, 0, OrderBook.COMMAND_LENGTH) > 0;
    }

    void trade(final int count)
    {
        int sent = 0;
        while (ended < count)
        {
            while (sent < count && sent - ended < WINDOW && place(
                random.nextBoolean() ? OrderBook.BUY : OrderBook.SELL, MIDDLE + random.nextLong(-5, 6),
                random.nextLong(1, 100), TimeUnit.SECONDS.toNanos(2)))
            {
                sent++;
            }
            poll();
        }
    }

    /** What is left in the book expires, and everything that has happened arrives. */
    void awaitTheEnd()
    {
        while (0 == expired || tradedByMarket < tradedByReplies || counted < ended)
        {
            poll();
        }
    }

    private void poll()
    {
        idle.idle(client.poll(this::onReply) + log.poll(this));
    }

    private void onReply(
        final long correlationId, final Outcome outcome, final ReplyCode code, final long index, final long token,
        final DirectBuffer buffer, final int offset, final int length)
    {
        ended++;
        if (Outcome.COMMITTED == outcome)
        {
            tradedByReplies += buffer.getLong(offset + Long.BYTES, OrderBook.ORDER);
        }
        if (0 == ended % 2_000)
        {
            System.out.println(ended + " orders have ended, member " + client.leaderId() + " leads");
        }
    }

    /** The market says something: each message comes once, also when the leader changes. */
    @Override
    public void onMessage(
        final long number, final long index, final DirectBuffer buffer, final int offset, final int length)
    {
        final boolean isTrade = OrderBook.TRADED == buffer.getLong(offset, OrderBook.ORDER);
        tradedByMarket += isTrade ? buffer.getLong(offset + 2 * Long.BYTES, OrderBook.ORDER) : 0;
        expired += isTrade ? 0 : 1;
    }

    /** Somebody has sent a command: each that was applied comes once. */
    @Override
    public void onCommand(final CommandHeader header, final DirectBuffer buffer, final int offset, final int length)
    {
        counted += OrderBook.CANCEL == buffer.getLong(offset, OrderBook.ORDER) ? 0 : 1;
    }

    @Override
    public void close()
    {
        log.close();
        client.close();
    }

    /** Number of orders, and the members' endpoints where they are not those above. */
    public static void main(final String[] args)
    {
        try (Trader trader = new Trader(args.length > 1 ? args[1] : ENDPOINTS))
        {
            trader.trade(Integer.parseInt(args[0]));
            trader.awaitTheEnd();
            System.out.println(trader.ended + " orders placed, " + trader.counted + " in the log");
            System.out.println(trader.tradedByReplies + " traded by the replies, " + trader.tradedByMarket +
                " by the market");
            System.out.println("orders have expired: " + (trader.expired > 0));
        }
    }
}
