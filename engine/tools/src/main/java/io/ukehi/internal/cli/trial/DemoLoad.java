package io.ukehi.internal.cli.trial;

import io.ukehi.client.Outcome;
import io.ukehi.client.ReplyListener;
import io.ukehi.client.UkehiClient;
import io.ukehi.codecs.client.ReplyCode;
import io.ukehi.internal.cli.load.EchoClient;
import io.ukehi.internal.cli.load.EchoListener;
import io.ukehi.internal.cli.load.LoadGenerator;
import io.ukehi.internal.cli.load.LoadObserver;
import io.ukehi.kv.KvCodec;
import io.ukehi.kv.KvReplyDecoder;
import io.ukehi.kv.KvStatus;
import java.nio.ByteOrder;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.UnsafeBuffer;

/** The demo's client for the {@link LoadGenerator}: makes a numbered write of each command, and records its end. */
public final class DemoLoad implements EchoClient, ReplyListener
{
    public static final int KEY_LENGTH = 12;
    private static final int SLOTS = 1 << 20;

    /** Number of writes that were sent, which is also the number of the next one. */
    public long sentCount;
    /** Number of writes that the store refused. */
    public long badReplyCount;

    private final UkehiClient client;
    private final int valueLength;
    private final UnsafeBuffer key = new UnsafeBuffer(new byte[KEY_LENGTH]);
    private final UnsafeBuffer value;
    private final UnsafeBuffer command;
    private final KvReplyDecoder reply = new KvReplyDecoder();
    private final long[] numbers = new long[SLOTS];
    private final long[] stampsNs = new long[SLOTS];
    private final DemoWrites writes;
    private EchoListener listener;

    /** @param client that stays open when this is closed. */
    public DemoLoad(final UkehiClient client, final int valueLength)
    {
        this.client = client;
        this.valueLength = valueLength;
        writes = new DemoWrites(valueLength);
        value = new UnsafeBuffer(new byte[valueLength]);
        command = new UnsafeBuffer(new byte[KvCodec.putLength(KEY_LENGTH, valueLength)]);
    }

    /** A generator of these writes. */
    public LoadGenerator generator(final IdleStrategy idle, final LoadObserver observer)
    {
        return new LoadGenerator(this, LoadGenerator.STAMP_LENGTH, idle, observer);
    }

    @Override
    public boolean offer(final DirectBuffer stamp, final int offset, final int length)
    {
        if (client.outstandingCount() >= Math.min(SLOTS, writes.keyCount))
        {
            return false;
        }
        putKey(key, sentCount % writes.keyCount);
        putValue(value, sentCount, valueLength);
        final long correlationId =
            client.offer(command, 0, KvCodec.encodePut(command, 0, key, 0, KEY_LENGTH, value, 0, valueLength));
        if (correlationId < 0)
        {
            return false;
        }
        final int slot = (int)correlationId & (SLOTS - 1);
        numbers[slot] = sentCount++;
        stampsNs[slot] = stamp.getLong(offset, ByteOrder.LITTLE_ENDIAN);
        return true;
    }

    @Override
    public int poll(final EchoListener echoListener)
    {
        listener = echoListener;
        return client.poll(this);
    }

    /** {@code w} and eleven digits, so that keys are in the order of the numbers. */
    public static void putKey(final UnsafeBuffer target, final long number)
    {
        target.putByte(0, (byte)'w');
        long rest = number;
        for (int i = KEY_LENGTH - 1; i > 0; i--)
        {
            target.putByte(i, (byte)('0' + rest % 10));
            rest /= 10;
        }
    }

    static long numberOf(final byte[] keyBytes)
    {
        long number = 0;
        for (int i = 1; i < keyBytes.length; i++)
        {
            number = number * 10 + keyBytes[i] - '0';
        }
        return number;
    }

    /** Bytes that follow from the number. */
    static void putValue(final UnsafeBuffer target, final long number, final int length)
    {
        long bits = number * 0x9E37_79B9_7F4A_7C15L + 1;
        for (int i = 0; i < length; i++)
        {
            bits ^= bits << 13;
            bits ^= bits >>> 7;
            bits ^= bits << 17;
            target.putByte(i, (byte)bits);
        }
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
        final int slot = (int)correlationId & (SLOTS - 1);
        if (Outcome.COMMITTED != outcome)
        {
            writes.onUnknown(numbers[slot]);
            listener.onLost();
        }
        else if (!reply.wrap(buffer, offset, length) || KvStatus.OK != reply.status())
        {
            badReplyCount++;
            listener.onLost();
        }
        else
        {
            writes.onAcknowledged(numbers[slot]);
            listener.onEcho(stampsNs[slot], index);
        }
    }

    @Override
    public int leaderId()
    {
        return client.leaderId();
    }

    public DemoWrites writes()
    {
        return writes;
    }

    /** Waits until each write has ended. The client's message timeout limits that. */
    @Override
    public void close()
    {
        while (client.outstandingCount() > 0)
        {
            client.idleStrategy().idle(poll(stampNs -> {}));
        }
    }
}
