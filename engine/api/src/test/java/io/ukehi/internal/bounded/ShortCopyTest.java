package io.ukehi.internal.bounded;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.Random;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

class ShortCopyTest
{
    @Test
    void shouldCopyExactlyItsRangeOrNothing()
    {
        final UnsafeBuffer source = new UnsafeBuffer(new byte[64]);
        new Random(1).nextBytes(source.byteArray());
        for (int i = 1; i < 50; i++)
        {
            final int length = i;
            final ExpandableArrayBuffer expected = new ExpandableArrayBuffer(8);
            final ExpandableArrayBuffer target = new ExpandableArrayBuffer(8);
            expected.putBytes(3, source, 1, length);
            ShortCopy.copy(source, 1, target, 3, length);
            assertArrayEquals(expected.byteArray(), target.byteArray());

            final UnsafeBuffer tooShort = new UnsafeBuffer(new byte[length - 1]);
            assertThrows(IndexOutOfBoundsException.class, () -> ShortCopy.copy(source, 0, tooShort, 0, length));
            assertArrayEquals(new byte[length - 1], tooShort.byteArray());
        }
    }
}
