package io.ukehi.internal.segment;

import io.ukehi.internal.checksum.Crc32c;
import io.ukehi.internal.os.DirectBuffers;
import java.util.Arrays;
import java.util.SplittableRandom;
import java.util.function.IntSupplier;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

class ShortFramesTest
{
    private final ShortFrames sender = new ShortFrames();
    private final ShortFrames receiver = new ShortFrames();

    @Test
    void shouldSendOnlyLengthChecksumAndCommandWithinARun()
    {
        final byte[] frames = run(10, () -> 24 + 64);
        final byte[] shortForm = shorten(frames);
        assertEquals(136 + 9 * 72, shortForm.length);
        assertArrayEquals(Arrays.copyOf(frames, 136), Arrays.copyOf(shortForm, 136));
        assertArrayEquals(new byte[]{(byte)136, 0, 0, 64}, Arrays.copyOfRange(shortForm, 136, 140));
        assertArrayEquals(frames, expand(shortForm));
    }

    @Test
    void shouldExpandToTheSameBytesWhereverFramesDiffer()
    {
        for (long seed = 1; seed <= 300; seed++)
        {
            final SplittableRandom random = new SplittableRandom(seed);
            final byte[] frames = run(20, () -> random.nextInt(50));
            final UnsafeBuffer buffer = new UnsafeBuffer(frames);
            for (int at = 0; at < frames.length; at += EntryFrame.alignedLength(buffer, at))
            {
                final int place = random.nextInt(EntryFrame.CRC_OFFSET, EntryFrame.alignedLength(buffer, at));
                frames[at + place] ^= (byte)(0 == random.nextInt(3) ? 1 : 0);
            }
            assertArrayEquals(frames, expand(shorten(frames)), "seed " + seed);
        }
    }

    /** The follower's checks then find the difference. */
    @Test
    void shouldNeitherThrowNorHideDamageToTheShortForm()
    {
        final byte[] frames = run(4, () -> 29);
        final byte[] shortForm = shorten(frames);
        for (int bit = 0; bit < Byte.SIZE * shortForm.length; bit++)
        {
            final byte[] damaged = shortForm.clone();
            damaged[bit / Byte.SIZE] ^= (byte)(1 << bit % Byte.SIZE);
            assertFalse(Arrays.equals(frames, expand(damaged)), "bit " + bit);
            assertFalse(Arrays.equals(frames, expand(Arrays.copyOf(shortForm, bit / Byte.SIZE))), "cut at " + bit);
        }
    }

    @Test
    void shouldRefuseMoreFramesThanItsLimit()
    {
        final int count = ShortFrames.MAX_LENGTH / 64;
        final byte[] shortForm = shorten(run(count, () -> 16));
        assertEquals(ShortFrames.MAX_LENGTH, expand(shortForm).length);

        final byte[] longer = Arrays.copyOf(shortForm, shortForm.length + 24);
        System.arraycopy(shortForm, shortForm.length - 24, longer, shortForm.length, 24);
        assertEquals(ShortFrames.MALFORMED, receiver.expand(new UnsafeBuffer(longer), 0, longer.length));
        final byte[] frames = run(count + 1, () -> 16);
        assertEquals(ShortFrames.MALFORMED, sender.shorten(new UnsafeBuffer(frames), 0, frames.length));
    }

    private byte[] shorten(final byte[] frames)
    {
        return DirectBuffers.copyOf(sender.buffer(), 0, sender.shorten(new UnsafeBuffer(frames), 0, frames.length));
    }

    /** Null if the bytes are malformed. */
    private byte[] expand(final byte[] shortForm)
    {
        final int length = receiver.expand(new UnsafeBuffer(shortForm), 0, shortForm.length);
        return ShortFrames.MALFORMED == length ? null : DirectBuffers.copyOf(receiver.buffer(), 0, length);
    }

    private static byte[] run(final int count, final IntSupplier payloadLengths)
    {
        final UnsafeBuffer frames = new UnsafeBuffer(new byte[136 * count]);
        final UnsafeBuffer payload = new UnsafeBuffer(new byte[88]);
        final Crc32c crc = new Crc32c();
        payload.setMemory(0, payload.capacity(), (byte)7);
        int at = 0;
        int previous = 0;
        for (int i = 1; i <= count; i++)
        {
            final int length = payloadLengths.getAsInt();
            payload.putLong(8, i, LITTLE_ENDIAN);
            EntryFrame.putHeader(frames, at, length, 3, 100 + i, 200 + i, 999, 5, previous);
            frames.putBytes(at + EntryFrame.HEADER_LENGTH, payload, 0, length);
            previous = EntryFrame.seal(crc, frames, at);
            at += EntryFrame.alignedLength(length);
        }
        return DirectBuffers.copyOf(frames, 0, at);
    }
}
