package io.ukehi.kv;

import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ukehi.statemachine.Services;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the store publishes for watching clients. */
class KvChangesTest implements Services
{
    private static final long LEASE_NS = 1_000;

    private final KvHarness kv = new KvHarness(this);
    private final List<String> published = new ArrayList<>();
    /** The store as a client sees it that has received all changes. */
    private final TreeMap<String, String> seen = new TreeMap<>();

    @Override
    public long publish(final long topic, final DirectBuffer buffer, final int offset, final int length)
    {
        assertEquals(KvChanges.TOPIC, topic);
        final int valueLength = buffer.getInt(offset, LITTLE_ENDIAN);
        final int keyLength = buffer.getShort(offset + 6, LITTLE_ENDIAN);
        assertEquals(length, 8 + keyLength + Math.max(0, valueLength));
        final String key = text(buffer, offset + 8, keyLength);
        final String value = valueLength < 0 ? null : text(buffer, offset + 8 + keyLength, valueLength);
        published.add(key + (null == value ? " gone" : "=" + value));
        if (null == value)
        {
            seen.remove(key);
        }
        else if (keyLength > 0)
        {
            seen.put(key, value);
        }
        return published.size();
    }

    private static String text(final DirectBuffer buffer, final int offset, final int length)
    {
        final byte[] bytes = new byte[length];
        buffer.getBytes(offset, bytes);
        // One character a byte: a lock is no text.
        return new String(bytes, ISO_8859_1);
    }

    @Override
    public long lastPublished(final long topic)
    {
        return published.size();
    }

    @Override
    public long push(final long sessionId, final DirectBuffer buffer, final int offset, final int length)
    {
        throw new AssertionError("no session is sent to");
    }

    @Override
    public boolean schedule(final long timerId, final long deadlineNs)
    {
        return true;
    }

    @Override
    public boolean cancel(final long timerId)
    {
        return false;
    }

    private int watch()
    {
        return kv.apply(KvCodec.encodeWatch(kv.command, 0));
    }

    private static byte[] bytes(final String text)
    {
        return text.getBytes(UTF_8);
    }

    @Test
    void shouldPublishNothingBeforeSomebodyWatches()
    {
        kv.put(bytes("a"), bytes("1"));
        kv.delete(bytes("a"));
        assertEquals(List.of(), published);
        assertEquals(KvStatus.OK, watch());
        assertEquals(3, kv.reply.version());
        kv.put(bytes("a"), bytes("2"));
        assertEquals(KvStatus.CAS_MISMATCH, kv.casAbsent(bytes("a"), bytes("3")));
        kv.delete(bytes("a"));
        kv.delete(bytes("a"));
        assertEquals(KvStatus.OK, watch());
        assertEquals(List.of("=", "a=2", "a gone"), published);
    }

    @Test
    void shouldAnswerAsOlderMembersDoWhenTheyAreStillThere()
    {
        kv.rulesVersion = 0;
        assertEquals(KvStatus.MALFORMED, watch());
        kv.put(bytes("a"), bytes("1"));
        assertEquals(List.of(), published);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5})
    void shouldPublishWhateverChangesTheStore(final long seed)
    {
        final SplittableRandom random = new SplittableRandom(seed);
        watch();
        for (int i = 0; i < 3_000; i++)
        {
            final byte[] key = bytes("k" + random.nextInt(20));
            final byte[] value = bytes("v".repeat(random.nextInt(50)) + i);
            kv.clusterTimeNs += random.nextInt(100);
            kv.session = 1 + random.nextInt(3);
            switch (random.nextInt(7))
            {
                case 0, 1 -> kv.put(key, value);
                case 2 -> kv.delete(key);
                case 3 -> kv.casAbsent(key, value);
                case 4 -> kv.casVersion(key, 1 + random.nextInt(i + 2), value);
                case 5 -> kv.apply(KvCodec.encodeAcquire(
                    kv.command, 0, new UnsafeBuffer(key), 0, key.length, LEASE_NS));
                default -> kv.store.onSessionClosed(kv.session, kv.clusterTimeNs);
            }
        }
        final TreeMap<String, String> stored = new TreeMap<>();
        kv.scan(new byte[0], false, new byte[0], new byte[0], 1000, KvCodec.MAX_REPLY_LENGTH);
        while (kv.reply.nextEntry())
        {
            stored.put(text(kv.reply.buffer(), kv.reply.keyOffset(), kv.reply.keyLength()),
                text(kv.reply.buffer(), kv.reply.valueOffset(), kv.reply.valueLength()));
        }
        assertEquals(stored, seen);
    }
}
