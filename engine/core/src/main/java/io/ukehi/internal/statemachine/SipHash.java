package io.ukehi.internal.statemachine;

import org.agrona.DirectBuffer;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

/**
 * SipHash-2-4, as Aumasson and Bernstein describe it in "SipHash: a fast short-input PRF". Without the secret nobody
 * can choose inputs that collide, so a hash table with it stays fast even if its keys come from strangers.
 * <p>
 * For one thread; allocates nothing.
 */
public final class SipHash
{
    private static final int FINAL_ROUNDS = 4;

    private final long secret0;
    private final long secret1;
    private long v0;
    private long v1;
    private long v2;
    private long v3;

    /** The arguments are the two halves of the secret, each little-endian. */
    public SipHash(final long secret0, final long secret1)
    {
        this.secret0 = secret0;
        this.secret1 = secret1;
    }

    /** Hash of a range of a buffer. */
    public long hash(final DirectBuffer buffer, final int offset, final int length)
    {
        v0 = secret0 ^ 0x736F_6D65_7073_6575L;
        v1 = secret1 ^ 0x646F_7261_6E64_6F6DL;
        v2 = secret0 ^ 0x6C79_6765_6E65_7261L;
        v3 = secret1 ^ 0x7465_6462_7974_6573L;

        final int end = offset + length;
        int at = offset;
        for (; at <= end - Long.BYTES; at += Long.BYTES)
        {
            absorb(buffer.getLong(at, LITTLE_ENDIAN));
        }
        long last = (long)length << 56;
        for (int shift = 0; at < end; at++, shift += Byte.SIZE)
        {
            last |= (buffer.getByte(at) & 0xFFL) << shift;
        }
        absorb(last);

        v2 ^= 0xFF;
        for (int i = 0; i < FINAL_ROUNDS; i++)
        {
            round();
        }
        return v0 ^ v1 ^ v2 ^ v3;
    }

    private void absorb(final long word)
    {
        v3 ^= word;
        round();
        round();
        v0 ^= word;
    }

    private void round()
    {
        v0 += v1;
        v2 += v3;
        v1 = Long.rotateLeft(v1, 13) ^ v0;
        v3 = Long.rotateLeft(v3, 16) ^ v2;
        v0 = Long.rotateLeft(v0, 32) + v3;
        v2 += v1;
        v1 = Long.rotateLeft(v1, 17) ^ v2;
        v3 = Long.rotateLeft(v3, 21) ^ v0;
        v2 = Long.rotateLeft(v2, 32);
    }
}
