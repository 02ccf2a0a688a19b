package io.ukehi.sim.world;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.ukehi.check.History;
import io.ukehi.kv.KvCodec;
import io.ukehi.kv.KvReplyDecoder;
import io.ukehi.kv.KvStatus;
import io.ukehi.sim.SimRandom;
import io.ukehi.sim.environment.Rule;
import io.ukehi.statemachine.StateMachine;
import java.util.Arrays;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The key-value store, with timers and messages. The bytes of a value follow from its number, so that a damaged one is
 * noticed.
 */
final class KvDialect implements Dialect
{
    private final int maxValueLength;
    private final SimWorld world;
    private final UnsafeBuffer key = new UnsafeBuffer(new byte[1]);
    private final UnsafeBuffer value = new UnsafeBuffer(new byte[1024]);
    private final UnsafeBuffer expected = new UnsafeBuffer(new byte[1024]);
    private final KvReplyDecoder decoder = new KvReplyDecoder();

    KvDialect(final SimWorld world)
    {
        this.world = world;
        this.maxValueLength = world.settings().maxValueLength;
    }

    @Override
    public StateMachine newStateMachine()
    {
        final StateMachine store = new CheckedStore(world);
        final long longestTimerNs = 4 * world.settings().electionMaxNs;
        final StateMachine timed = new TimedMachine(new PushingMachine(store, world.subscribers()), longestTimerNs);
        return new FailingMachine(new SessionClosingMachine(new OnceMachine(timed, world), world), world);
    }

    /** A CAS with two of the longest values. */
    @Override
    public int maxCommandLength()
    {
        return Math.max(WatchedTransaction.MAX_LENGTH, KvCodec.casLength(1, maxValueLength, maxValueLength));
    }

    @Override
    public int encodeCommand(final History history, final int op, final MutableDirectBuffer buffer, final int offset)
    {
        key.putByte(0, (byte)('a' + history.key(op)));
        final int valueLength = putValue(value, history.value(op));
        return switch (history.kind(op))
        {
            case History.PUT -> KvCodec.encodePut(buffer, offset, key, 0, 1, value, 0, valueLength);
            case History.GET -> KvCodec.encodeGet(buffer, offset, key, 0, 1);
            case History.DELETE -> KvCodec.encodeDelete(buffer, offset, key, 0, 1);
            default -> 0 == history.expected(op) ?
                KvCodec.encodeCasAbsent(buffer, offset, key, 0, 1, value, 0, valueLength) :
                KvCodec.encodeCas(
                    buffer, offset, key, 0, 1, expected, 0, putValue(expected, history.expected(op)),
                    value, 0, valueLength);
        };
    }

    static byte[] key(final int number)
    {
        return new byte[]{(byte)('a' + number)};
    }

    /** The bytes of the value with a number. */
    byte[] value(final long id)
    {
        return Calls.bytes(value, 0, putValue(value, id));
    }

    /** As {@link #read}, for what {@code KvClient.get} has returned. */
    long answerOf(final byte[] found)
    {
        if (null == found)
        {
            return KvStatus.NOT_FOUND;
        }
        final long id = new UnsafeBuffer(found).getLong(0, LITTLE_ENDIAN);
        Rule.check(Arrays.equals(value(id), found), "a value is as it was written", 0, id);
        return KvStatus.OK | id << 8;
    }

    private int putValue(final UnsafeBuffer buffer, final long id)
    {
        final int length = valueLength(id);
        buffer.setMemory(0, length, (byte)id);
        buffer.putLong(0, id, LITTLE_ENDIAN);
        return length;
    }

    private int valueLength(final long id)
    {
        return 8 + (int)Long.remainderUnsigned(SimRandom.mix(id), maxValueLength - 7);
    }

    @Override
    public boolean hasQueries()
    {
        return true;
    }

    @Override
    public int encodeQuery(final int read, final int keyNumber, final MutableDirectBuffer buffer)
    {
        key.putByte(0, (byte)('a' + keyNumber));
        return KvCodec.encodeGet(buffer, 0, key, 0, 1);
    }

    @Override
    public long read(final int nodeId, final DirectBuffer reply, final int offset, final int length)
    {
        Rule.check(decoder.wrap(reply, offset, length), "a reply that can be read", nodeId, length);
        if (0 == decoder.valueLength())
        {
            return decoder.status();
        }
        final long result = reply.getLong(decoder.valueOffset(), LITTLE_ENDIAN);
        Rule.check(decoder.valueLength() == valueLength(result) && (decoder.valueLength() == 8 ||
            reply.getByte(decoder.valueOffset() + decoder.valueLength() - 1) == (byte)result),
            "a value is as it was written", nodeId, result);
        return decoder.status() | result << 8;
    }

    @Override
    public boolean isKeyValue()
    {
        return true;
    }
}
