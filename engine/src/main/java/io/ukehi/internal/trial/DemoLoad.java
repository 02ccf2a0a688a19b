package io.ukehi.internal.trial;

import io.ukehi.client.Outcome;
import io.ukehi.client.ReplyListener;
import io.ukehi.client.UkehiClient;
import io.ukehi.codecs.client.ReplyCode;
import io.ukehi.kv.KvCodec;
import io.ukehi.kv.KvReplyDecoder;
import io.ukehi.kv.KvStatus;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.DirectBuffer;
import org.HdrHistogram.Histogram;

/**
 * Sends writes, and records how each one ended.
 * <p>
 * In an <b>open loop</b> writes are due at a steady rate, and latency counts from the moment when a write was due, not
 * from when it could be sent. So the wait for a new leader is part of the latency. In a <b>closed loop</b> a fixed
 * number of writes is under way, and the next is due when one ends.
 */
public final class DemoLoad implements ReplyListener
{
    public static final int KEY_LENGTH = 12;
    private static final long MAX_LATENCY_NS = 60_000_000_000L;
    private static final int SLOTS = 1 << 20;
    private static final int BURST = 64;

    /** Latencies of acknowledged writes. The caller resets them, the recent ones after each look. */
    public final Histogram total = new Histogram(MAX_LATENCY_NS, 3);
    public final Histogram recent = new Histogram(MAX_LATENCY_NS, 3);
    /** Number of writes that were sent, which is also the number of the next one. */
    public long sentCount;
    /** Number of writes that the store refused. */
    public long badReplyCount;
    /** Longest time without an acknowledgement since {@link #watchGap}. */
    public long longestGapNs;

    private final UkehiClient client;
    private final long intervalNs;
    private final int maxOutstanding;
    private final int valueLength;
    private final UnsafeBuffer key = new UnsafeBuffer(new byte[KEY_LENGTH]);
    private final UnsafeBuffer value;
    private final UnsafeBuffer command;
    private final KvReplyDecoder reply = new KvReplyDecoder();
    private final long[] numbers = new long[SLOTS];
    private final long[] dueNs = new long[SLOTS];
    private final DemoWrites writes;
    private long beganNs;
    private long outstanding;
    private long lastAckNs;
    private long gapSinceNs;
    private boolean hasEnded;

    /** An open loop. */
    public static DemoLoad atRate(final UkehiClient client, final int rate, final int valueLength)
    {
        return new DemoLoad(client, Math.max(1, 1_000_000_000L / rate), SLOTS / 2, valueLength);
    }

    /** A closed loop. */
    public static DemoLoad withOutstanding(final UkehiClient client, final int outstanding, final int valueLength)
    {
        return new DemoLoad(client, 0, outstanding, valueLength);
    }

    private DemoLoad(
        final UkehiClient client, final long intervalNs, final int maxOutstanding, final int valueLength)
    {
        this.client = client;
        this.intervalNs = intervalNs;
        writes = new DemoWrites(valueLength);
        this.maxOutstanding = Math.min(maxOutstanding, writes.keyCount);
        this.valueLength = valueLength;
        this.value = new UnsafeBuffer(new byte[valueLength]);
        this.command = new UnsafeBuffer(new byte[KvCodec.putLength(KEY_LENGTH, valueLength)]);
    }

    public void begin(final long nowNs)
    {
        beganNs = nowNs;
        lastAckNs = nowNs;
    }

    /** Sends what is due until a point in time, and takes replies. Work done. */
    public int doWork(final long nowNs, final long untilNs)
    {
        int workCount = 0;
        while (workCount < BURST && isDue(nowNs, untilNs) && send(sentCount))
        {
            sentCount++;
            workCount++;
        }
        return workCount + client.poll(this);
    }

    private boolean isDue(final long nowNs, final long untilNs)
    {
        return !hasEnded && beganNs + sentCount * intervalNs <= Math.min(nowNs, untilNs) &&
            (0 != intervalNs || nowNs <= untilNs);
    }

    private boolean send(final long number)
    {
        if (outstanding >= maxOutstanding)
        {
            return false;
        }
        putKey(key, number % writes.keyCount);
        putValue(value, number, valueLength);
        final int length = KvCodec.encodePut(command, 0, key, 0, KEY_LENGTH, value, 0, valueLength);
        final long correlationId = client.offer(command, 0, length);
        if (correlationId < 0)
        {
            return false;
        }
        final int slot = (int)correlationId & (SLOTS - 1);
        numbers[slot] = number;
        dueNs[slot] = 0 == intervalNs ? System.nanoTime() : beganNs + number * intervalNs;
        outstanding++;
        return true;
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
        final long number = numbers[slot];
        final long nowNs = System.nanoTime();
        outstanding--;
        switch (outcome)
        {
            case COMMITTED -> onCommitted(number, nowNs - dueNs[slot], nowNs, buffer, offset, length);
            case UNKNOWN -> writes.onUnknown(number);
            default -> throw new IllegalStateException("no such outcome: " + outcome);
        }
    }

    private void onCommitted(
        final long number,
        final long tookNs,
        final long nowNs,
        final DirectBuffer buffer,
        final int offset,
        final int length)
    {
        if (!reply.wrap(buffer, offset, length) || KvStatus.OK != reply.status())
        {
            badReplyCount++;
            return;
        }
        writes.onAcknowledged(number);
        final long latencyNs = Math.min(MAX_LATENCY_NS, tookNs);
        total.recordValue(latencyNs);
        recent.recordValue(latencyNs);
        final long gapNs = nowNs - Math.max(lastAckNs, gapSinceNs);
        if (0 != gapSinceNs && gapNs > longestGapNs)
        {
            longestGapNs = gapNs;
        }
        lastAckNs = nowNs;
    }

    /** From now on measures the longest time without an acknowledgement. */
    public void watchGap(final long nowNs)
    {
        gapSinceNs = nowNs;
        longestGapNs = 0;
    }

    public boolean isDone(final long nowNs, final long untilNs)
    {
        return 0 == outstanding && nowNs > untilNs &&
            (0 == intervalNs || !isDue(untilNs, untilNs));
    }

    /**
     * Sends nothing more.
     *
     * @param untilNs as in {@link #doWork}.
     * @return how many writes were due by then and were not sent.
     */
    public long end(final long untilNs)
    {
        hasEnded = true;
        return 0 == intervalNs ? 0 : Math.max(0, (untilNs - beganNs) / intervalNs + 1 - sentCount);
    }

    /** Whether a write has not ended. */
    public boolean isUnderWay()
    {
        return outstanding > 0;
    }

    public DemoWrites writes()
    {
        return writes;
    }
}
