package io.ukehi.internal.checksum;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Random;
import java.util.zip.CRC32C;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

class Crc32cTest
{
    /** Lengths that share a place among the remembered ones follow each other. */
    @Test
    void shouldSumANumberAndARangeAsIfTheyWereOneRange()
    {
        final Random random = new Random(7);
        final Crc32c crc = new Crc32c();
        final byte[] bytes = new byte[2000];
        final UnsafeBuffer array = new UnsafeBuffer(bytes);
        final UnsafeBuffer direct = new UnsafeBuffer(ByteBuffer.allocateDirect(bytes.length));
        for (int i = 0; i < 20_000; i++)
        {
            random.nextBytes(bytes);
            final int length = random.nextInt(4) + 256 * random.nextInt(4);
            final int offset = random.nextInt(bytes.length - length);
            final int number = random.nextBoolean() ? length + 8 : random.nextInt(1, 4);
            direct.putBytes(0, bytes);
            final CRC32C plain = new CRC32C();
            plain.update(ByteBuffer.allocate(4).order(ByteOrder.LITTLE_ENDIAN).putInt(0, number));
            plain.update(bytes, offset, length);
            assertEquals((int)plain.getValue(), crc.compute(number, i % 2 > 0 ? array : direct, offset, length));
        }
    }
}
