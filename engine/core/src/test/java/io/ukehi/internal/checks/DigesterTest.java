package io.ukehi.internal.checks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.Set;
import java.util.SplittableRandom;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

class DigesterTest
{
    private static final int MAX_LENGTH = 140;

    private final byte[] bytes = new byte[MAX_LENGTH];

    @Test
    void shouldNoticeEachByteAndTheLengthOfAReply()
    {
        final Set<Long> hashes = new HashSet<>();
        for (int length = 0; length <= MAX_LENGTH; length++)
        {
            assertTrue(hashes.add(Digester.hashOf(new UnsafeBuffer(bytes), length)));
            for (int at = 0; at < length; at++)
            {
                bytes[at] = 0x55;
                assertTrue(hashes.add(Digester.hashOf(new UnsafeBuffer(bytes), length)), at + " of " + length);
                bytes[at] = 0;
            }
        }
    }

    /** The log records sums of these hashes, so every release must compute the same ones. */
    @Test
    void shouldKeepItsHashes()
    {
        new SplittableRandom(1).nextBytes(bytes);
        long all = 0;
        for (int length = 0; length <= MAX_LENGTH; length++)
        {
            all = 31 * all + Digester.hashOf(new UnsafeBuffer(bytes), length);
        }
        assertEquals(-5851658609125234238L, all);
    }

    @Test
    void shouldDependOnNothingButTheBytesOfTheReply()
    {
        new SplittableRandom(1).nextBytes(bytes);
        for (int length = 0; length <= MAX_LENGTH; length++)
        {
            final UnsafeBuffer direct = new UnsafeBuffer(ByteBuffer.allocateDirect(2 * MAX_LENGTH), 3, MAX_LENGTH);
            direct.putBytes(0, bytes, 0, length);
            assertEquals(Digester.hashOf(new UnsafeBuffer(bytes), length), Digester.hashOf(direct, length));
        }
    }
}
