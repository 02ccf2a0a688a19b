package io.ukehi.internal.checks;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.internal.bounded.RecordRing;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.IntSupplier;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;

class ReplyHashTest
{
    @Test
    void shouldStayAsTheLogsHaveRecordedIt()
    {
        final CRC32C padded = new CRC32C();
        padded.update("one\0\0\0\0\0eight...nine.....\0\0\0\0\0\0\0".getBytes(US_ASCII));
        final long lengths = (((33 + 2 * 3) * 33) * 33 + 2 * 8) * 33 + 2 * 9;

        assertEquals(padded.getValue() << 32 | lengths, hashOf("one", "", "eight...", "nine....."));
        assertEquals(ReplyHash.EMPTY, hashOf());
    }

    @Test
    void shouldTellRepliesApartThatHaveTheSamePaddedBytes()
    {
        final Set<Long> hashes = new HashSet<>();
        for (final String[] replies : new String[][]{
            {}, {""}, {"", ""}, {"a"}, {"a\0"}, {"", "a"}, {"a", ""}, {"b"}, {"12345678a"}, {"12345678", "a"}})
        {
            assertTrue(hashes.add(hashOf(replies)), String.join("|", replies));
        }
    }

    @Test
    void shouldNotDependOnRunsOnTheRingOrOnSnapshots()
    {
        final Random random = new Random(1);
        final List<byte[]> replies = new ArrayList<>();
        while (replies.size() < 3000)
        {
            replies.add(new byte[random.nextInt(3) * random.nextInt(40)]);
            random.nextBytes(replies.getLast());
        }
        final long whole = hashOf(replies, replies::size);

        assertEquals(whole, hashOf(replies, () -> 1));
        assertEquals(whole, hashOf(replies, () -> 1 + random.nextInt(30)));
    }

    @Test
    void shouldStayUnknown()
    {
        final RecordRing ring = new RecordRing(1, 8);
        final int at = ring.add(8);
        ring.buffer().putLong(at, 1);
        final ReplyHash hash = new ReplyHash();
        hash.set(ReplyHash.UNKNOWN);
        hash.add(ring, 1, 1);

        assertEquals(ReplyHash.UNKNOWN, hash.value());
    }

    private static long hashOf(final String... replies)
    {
        return hashOf(Stream.of(replies).map(reply -> reply.getBytes(US_ASCII)).toList(), () -> 2);
    }

    /** Each run goes on from the value of the one before, in a ring that wraps and has old bytes. */
    private static long hashOf(final List<byte[]> replies, final IntSupplier runCounts)
    {
        final RecordRing ring = new RecordRing(1, 8);
        long value = ReplyHash.EMPTY;
        for (int done = 0; done < replies.size();)
        {
            final long first = ring.next();
            final int count = Math.min(replies.size() - done, runCounts.getAsInt());
            for (final byte[] reply : replies.subList(done, done + count))
            {
                final int at = ring.add(reply.length);
                System.arraycopy(reply, 0, ring.array(), at, reply.length);
            }
            final ReplyHash hash = new ReplyHash();
            hash.set(value);
            hash.add(ring, first, count);
            value = hash.value();
            ring.releaseBelow(first);
            done += count;
        }
        return value;
    }
}
