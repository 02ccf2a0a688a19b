package io.ukehi.internal.raft;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.internal.protocol.Block;
import io.ukehi.internal.protocol.EntryType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

class PayloadRunTest
{
    private static final int HEAD_LENGTH = EntryType.headLength(EntryType.SESSION_COMMAND);

    private final Random random = new Random(1);

    @Test
    void shouldWriteAnyPartOfABlockAsIfTheClientHadSentOnlyThat()
    {
        for (int round = 0; round < 300; round++)
        {
            final List<byte[]> bodies = bodies(1 + random.nextInt(20));
            final int from = random.nextInt(bodies.size());
            final int count = 1 + random.nextInt(bodies.size() - from);
            final PayloadRun run = Blocks.of(EntryType.SESSION_COMMAND, 7, 100, 90, bodies);
            run.next(from);
            run.limit(count);
            final UnsafeBuffer written = new UnsafeBuffer(new byte[run.payloadLength(count)]);
            written.setMemory(0, written.capacity(), (byte)-1);
            run.writeTo(written, 0);

            final List<byte[]> part = bodies.subList(from, from + count);
            assertArrayEquals(
                Blocks.of(EntryType.SESSION_COMMAND, 7, 100 + from, 90, part).buffer().byteArray(),
                written.byteArray());
            assertEquals(part.stream().mapToInt(body -> body.length).sum(), run.lengthBefore(count));
        }
    }

    @Test
    void shouldShowOnlyABlockWhoseBodiesLieWithinItsBytes()
    {
        final PayloadRun run = new PayloadRun(Block.MAX_COUNT);
        int wholeCount = 0;
        for (int round = 0; round < 5000; round++)
        {
            final UnsafeBuffer bytes = new UnsafeBuffer(new byte[random.nextInt(200)]);
            for (int at = HEAD_LENGTH; at < bytes.capacity(); at++)
            {
                bytes.putByte(at, (byte)(0 == at % 2 ? random.nextInt(40) : random.nextInt(41) / 40));
            }
            final int more = 0 == round % 50 ? Block.MAX_COUNT + random.nextInt(1 << 23) : random.nextInt(9);
            final boolean isWhole = run.ofBlock(bytes, 0, bytes.capacity(), HEAD_LENGTH, more);

            assertEquals(isWhole, Block.fits(bytes, HEAD_LENGTH, more, bytes.capacity() - HEAD_LENGTH));
            assertEquals(isWhole ? more + 1 : 0, run.count());
            for (int place = 0; place < run.count(); place++)
            {
                assertEquals(0, run.offset(place) % Long.BYTES);
                assertTrue(run.length(place) >= 0 && run.offset(place) + run.length(place) <= bytes.capacity());
            }
            wholeCount += isWhole ? 1 : 0;
        }
        assertTrue(wholeCount > 1000 && wholeCount < 4000, "whole blocks: " + wholeCount);
    }

    @Test
    void shouldKeepWhatItHasCheckedWhenTheClientChangesItsMessage()
    {
        final PayloadRun run = Blocks.of(EntryType.SESSION_COMMAND, 7, 100, 90, List.of(new byte[3], new byte[5]));
        final byte[] checked = run.buffer().byteArray().clone();
        Arrays.fill(run.buffer().byteArray(), 0, HEAD_LENGTH + Long.BYTES, (byte)-1);
        final UnsafeBuffer written = new UnsafeBuffer(new byte[checked.length]);
        run.writeTo(written, 0);

        assertArrayEquals(checked, written.byteArray());
    }

    @Test
    void shouldCutABlockToALengthButKeepItsFirstBody()
    {
        final PayloadRun run =
            Blocks.of(EntryType.SESSION_COMMAND, 7, 1, 1, List.of(new byte[30], new byte[30], new byte[30]));
        run.limitLength(HEAD_LENGTH + 8 + 32 + 30);
        assertEquals(2, run.count());
        run.limitLength(0);
        assertEquals(1, run.count());
        assertTrue(run.next(2));
        assertEquals(3, run.sequence());
        assertFalse(run.next(1));
    }

    private List<byte[]> bodies(final int count)
    {
        final List<byte[]> bodies = new ArrayList<>();
        while (bodies.size() < count)
        {
            bodies.add(new byte[random.nextInt(3) * random.nextInt(20)]);
            random.nextBytes(bodies.getLast());
        }
        return bodies;
    }
}
