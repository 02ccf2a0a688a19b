package io.ukehi.internal.cli.load;

import io.ukehi.client.ClientContext;
import io.ukehi.client.Outcome;
import io.ukehi.client.QueryListener;
import io.ukehi.client.ReplyListener;
import io.ukehi.client.UkehiClient;
import io.ukehi.codecs.client.QueryCode;
import io.ukehi.codecs.client.ReplyCode;
import io.ukehi.internal.client.link.ClientEndpoint;
import io.ukehi.internal.transport.ClientFrontendConfig;
import io.ukehi.kv.KvClient;
import io.ukehi.kv.KvEntry;
import io.ukehi.kv.KvWatch;
import io.ukehi.kv.KvWatchListener;
import io.ukehi.raft.ReadConsistency;
import io.ukehi.statemachine.CommandHeader;
import io.ukehi.tap.LogListener;
import io.ukehi.tap.LogSubscriber;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.collections.Long2LongHashMap;
import org.agrona.collections.LongHashSet;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.concurrent.TimeUnit;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

/**
 * Ukehi's client of one group, for the load generator. An {@link EchoStateMachine} gets the generator's bytes as they
 * are, and the store gets them as the value of a put. A command has come back when its reply arrives, unless the caller
 * chooses another way: a watch, a log subscriber, or a message.
 */
public final class LoadClient implements EchoClient, ReplyListener, QueryListener, LogListener
{
    /** A member refuses more queries of a client. A read that is due waits here instead, and that time counts. */
    public static final int MAX_READS = ClientFrontendConfig.QUERY_LIMIT;

    /** The limit of one poll, for the clients of all loads. */
    public static final int FRAGMENT_LIMIT = 256;

    /** For stale reads; the default of {@code ukehi get}. */
    private static final long MAX_LAG_NS = TimeUnit.SECONDS.toNanos(1);

    private final UkehiClient client;
    private final LoadKeys keys;
    /** The stamps by correlation id, because the store's replies do not contain them. */
    private final Long2LongHashMap stampsNs = new Long2LongHashMap(Long.MIN_VALUE);
    /** All that this client has had. A subscriber also gets the commands of other clients. */
    private final LongHashSet sessionIds = new LongHashSet();
    private EchoListener listener = EchoListener.NONE;
    /** Null for commands. */
    private ReadConsistency reads;
    private LogSubscriber subscriber;
    private KvWatch watch;
    private boolean isReplyEcho = true;
    private int commandLength;
    private int readCount;

    /**
     * @param client that stays open when this is closed.
     * @param keys   for a store; null for an echo.
     */
    public LoadClient(final UkehiClient client, final LoadKeys keys)
    {
        this.client = client;
        this.keys = keys;
    }

    /** Gives a client the settings of a load: the generator's thread runs its media driver. Returns the context. */
    public static ClientContext configure(final ClientContext context)
    {
        if (!ClientEndpoint.hasIpc(context.endpoints()))
        {
            context.embeddedDriver(true);
        }
        return context.useDriverInvoker(true).fragmentLimit(FRAGMENT_LIMIT);
    }

    /** Sends queries instead of commands. */
    public void read(final ReadConsistency.Level level)
    {
        reads = new ReadConsistency(level, MAX_LAG_NS);
    }

    /** A command has come back when the echo's message for it arrives. */
    public void receive()
    {
        isReplyEcho = false;
        client.receive((number, index, buffer, offset, length) ->
            listener.onEcho(buffer.getLong(offset, LITTLE_ENDIAN), index));
    }

    /** A put has come back when a watch of the keys gets it. */
    public void watch()
    {
        isReplyEcho = false;
        watch = new KvClient(client).watchPrefix(keys.prefix(), 0, new Changes());
    }

    /**
     * Adds a log subscriber, which this closes.
     *
     * @param isEcho whether a command has come back when the subscriber gets it.
     */
    public void subscribe(final LogSubscriber newSubscriber, final boolean isEcho)
    {
        subscriber = newSubscriber;
        isReplyEcho = !isEcho;
    }

    /**
     * Waits until the subscriber has begun: it misses no command from now on.
     *
     * @param polled this, or a client that also runs its media driver.
     */
    public void awaitSubscriber(final EchoClient polled, final long timeoutNs)
    {
        final long deadlineNs = System.nanoTime() + timeoutNs;
        while (LogSubscriber.NEXT == subscriber.nextIndex())
        {
            if (System.nanoTime() - deadlineNs > 0)
            {
                throw new IllegalStateException("no member sends its log:" + subscriber.describeMembers());
            }
            polled.poll(EchoListener.NONE);
            Thread.yield();
        }
    }

    @Override
    public boolean offer(final DirectBuffer buffer, final int offset, final int length)
    {
        commandLength = length;
        if (null == keys)
        {
            return isAccepted(client, send(buffer, offset, length));
        }
        final long id = send(keys.command(), 0, null == reads ? keys.encodePut(buffer, offset) : keys.encodeGet());
        if (id > 0)
        {
            stampsNs.put(id, buffer.getLong(offset, LITTLE_ENDIAN));
            keys.advance();
        }
        return isAccepted(client, id);
    }

    private long send(final DirectBuffer buffer, final int offset, final int length)
    {
        if (null != reads)
        {
            final long id = MAX_READS == readCount ? UkehiClient.BACK_PRESSURED :
                client.offerQuery(reads, UkehiClient.ANY_MEMBER, buffer, offset, length);
            readCount += id > 0 ? 1 : 0;
            return id;
        }
        final long id = client.offer(buffer, offset, length);
        if (null != subscriber && id > 0)
        {
            sessionIds.add(client.sessionId());
        }
        return id;
    }

    /** Whether the result of an offer is a correlation id. Throws if no later offer can succeed. */
    static boolean isAccepted(final UkehiClient client, final long result)
    {
        if (UkehiClient.MESSAGE_TOO_LARGE == result)
        {
            throw new IllegalStateException("the cluster takes commands of at most " + client.maxCommandLength() +
                " bytes: lower --length, or raise ukehi.max.command.length");
        }
        if (UkehiClient.CLOSED == result)
        {
            throw new IllegalStateException("the client was closed, because its media driver has ended");
        }
        return result > 0;
    }

    @Override
    public int poll(final EchoListener echoListener)
    {
        listener = echoListener;
        return client.poll(this, this) + (null == subscriber ? 0 : subscriber.poll(this));
    }

    @Override
    public void onReply(
        final long correlationId,
        final Outcome outcome,
        final ReplyCode code,
        final long index,
        final long token,
        final DirectBuffer buffer,
        final int offset,
        final int length)
    {
        if (Outcome.COMMITTED != outcome)
        {
            onLost(correlationId);
            return;
        }
        if (null != keys)
        {
            keys.checkStored(buffer, offset, length);
        }
        final long stampNs = takeStamp(correlationId, buffer, offset);
        if (isReplyEcho)
        {
            listener.onEcho(stampNs, index);
        }
    }

    @Override
    public void onQuery(
        final long correlationId,
        final QueryCode code,
        final int memberId,
        final long index,
        final DirectBuffer buffer,
        final int offset,
        final int length)
    {
        readCount--;
        if (QueryCode.ANSWERED == code)
        {
            listener.onEcho(takeStamp(correlationId, buffer, offset));
        }
        else
        {
            onLost(correlationId);
        }
    }

    private long takeStamp(final long correlationId, final DirectBuffer reply, final int offset)
    {
        return null == keys ? reply.getLong(offset, LITTLE_ENDIAN) : stampsNs.remove(correlationId);
    }

    private void onLost(final long correlationId)
    {
        stampsNs.remove(correlationId);
        if (isReplyEcho)
        {
            listener.onLost();
        }
        else
        {
            // The cluster may have applied the command. It has then come back already, or will come back later.
            listener.onAllInDoubt();
        }
    }

    @Override
    public void onCommand(final CommandHeader header, final DirectBuffer buffer, final int offset, final int length)
    {
        if (!isReplyEcho && sessionIds.contains(header.sessionId()))
        {
            // The generator's bytes are the whole command, or the value at the end of a put.
            listener.onEcho(buffer.getLong(offset + length - commandLength, LITTLE_ENDIAN), header.index());
        }
    }

    /** Null with a subscriber: the client's own strategy does not wake up for it. */
    @Override
    public IdleStrategy idleStrategy()
    {
        return null == subscriber ? client.idleStrategy() : null;
    }

    @Override
    public long term()
    {
        return client.term();
    }

    @Override
    public int leaderId()
    {
        return client.leaderId();
    }

    @Override
    public void close()
    {
        CloseHelper.quietCloseAll(watch, subscriber);
    }

    private final class Changes implements KvWatchListener
    {
        private final UnsafeBuffer value = new UnsafeBuffer(0, 0);

        @Override
        public void onPut(final KvEntry entry)
        {
            value.wrap(entry.value());
            listener.onEcho(value.getLong(0, LITTLE_ENDIAN), entry.version());
        }

        @Override
        public void onDelete(final byte[] key, final long revision)
        {
        }

        @Override
        public void onMissed(final long revision)
        {
            throw new IllegalStateException("the watch is so far behind that the cluster has dropped changes: " +
                "lower the load, or raise ukehi.push.retention");
        }
    }
}
