package io.ukehi.internal.table;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;

import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

class ChunksAheadTest
{
    @Test
    void shouldGiveEachChunkOnceAndWithTheLengthThatIsWanted()
    {
        final ChunksAhead chunks = new ChunksAhead();
        ByteBuffer last = chunks.take(4096, 4096);
        for (int i = 1; i < 20; i++)
        {
            final int length = i < 10 ? 4096 : 8192;
            final ByteBuffer next = chunks.take(4096, i + 1 < 10 ? 4096 : 8192);
            assertEquals(length, next.capacity());
            assertNotSame(last, next);
            assertEquals(0, next.getLong(0));
            next.putLong(0, i);
            last = next;
        }
    }
}
