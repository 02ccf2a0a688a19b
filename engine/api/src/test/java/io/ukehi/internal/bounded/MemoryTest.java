package io.ukehi.internal.bounded;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.ExpandableDirectByteBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

class MemoryTest
{
    private static final int LENGTH = 100;

    private final byte[] random = new byte[LENGTH];

    MemoryTest()
    {
        new Random(1).nextBytes(random);
    }

    private static UnsafeBuffer block()
    {
        return new UnsafeBuffer(ByteBuffer.allocateDirect(LENGTH));
    }

    private static byte[] bytesOf(final DirectBuffer buffer)
    {
        final byte[] bytes = new byte[LENGTH];
        buffer.getBytes(0, bytes, 0, Math.min(LENGTH, buffer.capacity()));
        return bytes;
    }

    @Test
    void shouldCopyExactlyItsRangeBetweenAllKindsOfMemory()
    {
        final UnsafeBuffer block = block();
        block.putBytes(0, random);
        for (int length = 0; length < LENGTH - 3; length++)
        {
            final byte[] expected = new byte[LENGTH];
            System.arraycopy(random, 1, expected, 3, length);
            for (final DirectBuffer source : List.of(block, new UnsafeBuffer(random)))
            {
                final byte[] array = new byte[LENGTH];
                Memory.read(source, 1, array, 3, length);
                assertArrayEquals(expected, array);
                for (final MutableDirectBuffer target : targets())
                {
                    Memory.copy(source, 1, target, 3, length);
                    assertArrayEquals(expected, bytesOf(target));
                }
            }
            for (final MutableDirectBuffer target : targets())
            {
                Memory.write(random, 1, target, 3, length);
                assertArrayEquals(expected, bytesOf(target));
            }

            final UnsafeBuffer written = block();
            final UnsafeBuffer copied = block();
            final byte[] read = new byte[LENGTH];
            Memory.writeBlock(random, 1, written, 3, length);
            Memory.copyBlock(block, 1, copied, 3, length);
            Memory.readBlock(block, 1, read, 3, length);
            List.of(bytesOf(written), bytesOf(copied), read).forEach(bytes -> assertArrayEquals(expected, bytes));
        }
    }

    private static List<MutableDirectBuffer> targets()
    {
        return List.of(block(), new UnsafeBuffer(new byte[2 * LENGTH], 7, LENGTH), new ExpandableArrayBuffer(8),
            new ExpandableDirectByteBuffer(8));
    }

    @Test
    void shouldTouchNothingOfARangeThatEndsOutside()
    {
        assertTrue(Memory.IS_CHECKED, "the tests run with assertions, so that they check each access to a block");
        final UnsafeBuffer block = block();
        final UnsafeBuffer source = new UnsafeBuffer(random);
        final byte[] array = new byte[LENGTH];
        for (final int[] range : new int[][]{{LENGTH - 7, 8}, {-1, 8}, {Integer.MAX_VALUE, 8}, {0, -1}})
        {
            final int at = range[0];
            final int length = range[1];
            List.<Executable>of(
                () -> Memory.copy(source, 0, block, at, length), () -> Memory.copy(source, at, block, 0, length),
                () -> Memory.read(source, at, array, 0, length), () -> Memory.read(source, 0, array, at, length),
                () -> Memory.write(random, at, block, 0, length), () -> Memory.write(random, 0, block, at, length),
                () -> Memory.readBlock(block, at, array, 0, length),
                () -> Memory.writeBlock(random, 0, block, at, length),
                () -> Memory.copyBlock(block, at, block, 0, length))
                .forEach(access -> assertThrows(IndexOutOfBoundsException.class, access, Arrays.toString(range)));
        }
        assertThrows(IndexOutOfBoundsException.class, () -> Memory.putLong(block, LENGTH - 7, 1));
        assertThrows(IndexOutOfBoundsException.class, () -> Memory.getInt(source, 0), "an array is no block");
        assertArrayEquals(new byte[LENGTH], bytesOf(block));
        assertArrayEquals(new byte[LENGTH], array);
    }

    @Test
    void shouldReadWordsLittleEndian()
    {
        final UnsafeBuffer block = block();
        Memory.putWord(block, 1, 0x0807_0605_0403_0201L);

        assertArrayEquals(new byte[]{0, 1, 2, 3, 4, 5, 6, 7, 8}, Arrays.copyOf(bytesOf(block), 9));
        assertEquals(Memory.getWord(block, 1), Memory.getWord(bytesOf(block), 1));
    }
}
