package io.ukehi.kv;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.ukehi.internal.observe.StateTime;
import io.ukehi.internal.os.DirectBuffers;
import io.ukehi.statemachine.CommandHeader;
import io.ukehi.statemachine.Reply;
import io.ukehi.statemachine.Services;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Drives a key-value state machine as an applier would, one index after the other. */
final class KvHarness implements CommandHeader, Reply, Services, StateTime
{
    final KvStateMachine store;
    final KvReplyDecoder reply = new KvReplyDecoder();
    final UnsafeBuffer command = new UnsafeBuffer(new byte[KvCodec.MAX_COMMAND_LENGTH + 8192]);
    private final UnsafeBuffer keyBuffer = new UnsafeBuffer(0, 0);
    private final UnsafeBuffer valueBuffer = new UnsafeBuffer(0, 0);
    private final UnsafeBuffer otherBuffer = new UnsafeBuffer(0, 0);
    final UnsafeBuffer replyBuffer = new UnsafeBuffer(new byte[KvCodec.MAX_REPLY_LENGTH]);
    private int replyLength;
    long session = 1;
    long clusterTimeNs = 0;
    int rulesVersion = 1;
    /** Deadline of the store's timer; null if it is not set. */
    private Long timerNs;
    private long index;

    KvHarness(final long maxUsedBytes)
    {
        store = new KvStateMachine(maxUsedBytes);
        store.onStart(this);
    }

    /** Starts the store with the services of a test, because a store starts only once. */
    KvHarness(final Services services)
    {
        store = new KvStateMachine(KvStateMachine.UNBOUNDED);
        store.onStart(services);
    }

    KvHarness()
    {
        this(KvStateMachine.UNBOUNDED);
    }

    int put(final byte[] key, final byte[] value)
    {
        keyBuffer.wrap(key);
        valueBuffer.wrap(value);
        return apply(KvCodec.encodePut(command, 0, keyBuffer, 0, key.length, valueBuffer, 0, value.length));
    }

    int get(final byte[] key)
    {
        keyBuffer.wrap(key);
        return apply(KvCodec.encodeGet(command, 0, keyBuffer, 0, key.length));
    }

    int delete(final byte[] key)
    {
        keyBuffer.wrap(key);
        return apply(KvCodec.encodeDelete(command, 0, keyBuffer, 0, key.length));
    }

    int casAbsent(final byte[] key, final byte[] value)
    {
        keyBuffer.wrap(key);
        valueBuffer.wrap(value);
        return apply(KvCodec.encodeCasAbsent(command, 0, keyBuffer, 0, key.length, valueBuffer, 0, value.length));
    }

    int cas(final byte[] key, final byte[] expected, final byte[] value)
    {
        keyBuffer.wrap(key);
        otherBuffer.wrap(expected);
        valueBuffer.wrap(value);
        return apply(KvCodec.encodeCas(
            command, 0, keyBuffer, 0, key.length, otherBuffer, 0, expected.length, valueBuffer, 0, value.length));
    }

    int casVersion(final byte[] key, final long version, final byte[] value)
    {
        keyBuffer.wrap(key);
        valueBuffer.wrap(value);
        return apply(KvCodec.encodeCasVersion(
            command, 0, keyBuffer, 0, key.length, version, valueBuffer, 0, value.length));
    }

    int scan(
        final byte[] from, final boolean isAfter, final byte[] to, final byte[] prefix,
        final int limit, final int byteLimit)
    {
        keyBuffer.wrap(from);
        otherBuffer.wrap(to);
        valueBuffer.wrap(prefix);
        return apply(KvCodec.encodeScan(
            command, 0, isAfter ? KvCodec.SCAN_AFTER_FROM : 0, limit, byteLimit,
            keyBuffer, 0, from.length, otherBuffer, 0, to.length, valueBuffer, 0, prefix.length));
    }

    int commit(final KvTransaction transaction)
    {
        return apply(transaction.encode(command, 0));
    }

    /** When a key expires; 0 if it does not. */
    long expiryNs(final byte[] key)
    {
        keyBuffer.wrap(key);
        store.onQuery(index, command, 0, KvCodec.encodeKeyCommand(
            command, 0, KvCodec.OP_EXPIRY, keyBuffer, 0, key.length), this);
        return reply.wrap(replyBuffer, 0, replyLength) && KvStatus.OK == reply.status() ?
            replyBuffer.getLong(KvCodec.REPLY_HEADER_LENGTH, LITTLE_ENDIAN) : 0;
    }

    /** Time passes, and then an entry fires the timers that are due, as the engine does. */
    void pass(final long durationNs)
    {
        clusterTimeNs += durationNs;
        index++;
        while (null != timerNs && timerNs <= clusterTimeNs)
        {
            timerNs = null;
            store.onTimer(this, 0);
        }
    }

    @Override
    public boolean schedule(final long timerId, final long deadlineNs)
    {
        timerNs = deadlineNs;
        return true;
    }

    @Override
    public boolean cancel(final long timerId)
    {
        final boolean isPending = null != timerNs;
        timerNs = null;
        return isPending;
    }

    @Override
    public long push(final long sessionId, final DirectBuffer buffer, final int offset, final int length)
    {
        throw new UnsupportedOperationException("the store sends no messages");
    }

    @Override
    public long publish(final long topic, final DirectBuffer buffer, final int offset, final int length)
    {
        throw new UnsupportedOperationException("nobody watches");
    }

    @Override
    public long lastPublished(final long topic)
    {
        return 0;
    }

    /** Applies the first bytes of {@link #command}, and gives the status of the reply. */
    int apply(final int length)
    {
        return apply(command, 0, length);
    }

    int apply(final DirectBuffer buffer, final int offset, final int length)
    {
        index++;
        replyLength = 0;
        store.onCommand(this, buffer, offset, length, this);
        if (!reply.wrap(replyBuffer, 0, replyLength))
        {
            throw new AssertionError("the reply is not whole: " + replyLength);
        }
        return reply.status();
    }

    byte[] value()
    {
        return DirectBuffers.copyOf(reply.buffer(), reply.valueOffset(), reply.valueLength());
    }

    byte[] key()
    {
        return DirectBuffers.copyOf(reply.buffer(), reply.keyOffset(), reply.keyLength());
    }

    int replyLength()
    {
        return replyLength;
    }

    @Override
    public long index()
    {
        return index;
    }

    @Override
    public long term()
    {
        return 1;
    }

    @Override
    public long fencingToken()
    {
        return (1L << 32) + index;
    }

    @Override
    public long stateTimeNs()
    {
        return clusterTimeNs;
    }

    @Override
    public long clusterTimeNs()
    {
        return clusterTimeNs;
    }

    @Override
    public int rulesVersion()
    {
        return rulesVersion;
    }

    @Override
    public long sessionId()
    {
        return session;
    }

    @Override
    public long correlationId()
    {
        return index;
    }

    @Override
    public MutableDirectBuffer buffer(final int capacity)
    {
        if (capacity > replyBuffer.capacity())
        {
            throw new IllegalArgumentException("reply too long: " + capacity);
        }
        return replyBuffer;
    }

    @Override
    public void length(final int length)
    {
        replyLength = length;
    }

    @Override
    public int length()
    {
        return replyLength;
    }
}
