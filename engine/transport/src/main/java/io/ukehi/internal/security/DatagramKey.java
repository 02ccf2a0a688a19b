package io.ukehi.internal.security;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * A key for datagrams in one direction. The receiver has generated it at random for one key exchange, so it opens no
 * earlier datagram.
 * <pre>
 *    0  key id    int32   below 0, so that a process without security sees an invalid frame
 *    4  parts     uint8   number of datagrams that share this seal, 1 or more; a plain datagram has 0 here
 *    5  part      uint8   which of them this is, from 0 on
 *    6  length    uint16  of the whole datagram, since the kernel joins several
 *    8  counter   int64   1, 2, 3, ... for each seal; the nonce is four zeros and these bytes
 *   16  Aeron's frames, and a tag of 16 bytes: AES-256-GCM, which also authenticates the bytes before them
 * </pre>
 * A <i>message</i> is what one seal covers. If it has several parts, the encrypted frames and their one tag continue
 * after the header of each further part. The tag covers the first header, and the others must agree with that.
 * <p>
 * Numbers are little-endian. Only the driver's thread seals and opens. It uses arrays, with which the JDK is up to
 * twice as fast as with direct buffers.
 */
public abstract sealed class DatagramKey
{
    public static final int HEADER_LENGTH = 16;
    public static final int OVERHEAD = 32;
    public static final int MAX_LENGTH = 0xFFFF;

    static final int SECRET_LENGTH = 32;
    /** In blocks of AES. New keys are due after the first; RFC 9001, B.1, allows the second. */
    static final long RENEWAL_BLOCKS = 1L << 33;
    static final long MAX_BLOCKS = 1L << 35;

    private static final int PARTS_OFFSET = 4;
    private static final int PART_OFFSET = 5;
    private static final int LENGTH_OFFSET = 6;
    private static final int COUNTER_OFFSET = 8;
    private static final int BLOCK_LENGTH = 16;
    private static final int TAG_LENGTH = OVERHEAD - HEADER_LENGTH;

    final int id;
    final long sinceNs = System.nanoTime();
    /** The certificates that the other side presented in the key exchange. Set before the key is used. */
    List<X509Certificate> chain;
    final Instant exchanged = Instant.now();
    /** Only the driver's thread uses it. */
    long blocks;
    private final SecretKeySpec secret;
    private final Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
    private final byte[] nonce = new byte[12];

    private DatagramKey(final int id, final byte[] secret) throws GeneralSecurityException
    {
        this.id = id;
        this.secret = new SecretKeySpec(secret, "AES");
    }

    /** Whether bytes begin like a plain datagram of Aeron. */
    public static boolean isPlain(final DirectBuffer bytes, final int offset, final int limit)
    {
        return limit - offset > PARTS_OFFSET && 0 == partCountAt(bytes, offset);
    }

    /** The length of the sealed datagram at an offset; 0 if there is none. */
    public static int lengthAt(final DirectBuffer bytes, final int offset, final int limit)
    {
        if (limit - offset <= HEADER_LENGTH || partAt(bytes, offset) >= partCountAt(bytes, offset))
        {
            return 0;
        }
        final int length = bytes.getShort(offset + LENGTH_OFFSET, LITTLE_ENDIAN) & 0xFFFF;
        return length > (0 == partAt(bytes, offset) ? OVERHEAD : HEADER_LENGTH) && length <= limit - offset ?
            length : 0;
    }

    public static int partCountAt(final DirectBuffer bytes, final int offset)
    {
        return bytes.getByte(offset + PARTS_OFFSET) & 0xFF;
    }

    public static int partAt(final DirectBuffer bytes, final int offset)
    {
        return bytes.getByte(offset + PART_OFFSET) & 0xFF;
    }

    /** Whether the datagram at an offset claims to be a part of the message that begins with a header. */
    public static boolean isSameMessage(final DirectBuffer header, final DirectBuffer bytes, final int offset)
    {
        return header.getLong(COUNTER_OFFSET) == bytes.getLong(offset + COUNTER_OFFSET) &&
            idAt(header, 0) == idAt(bytes, offset) && partCountAt(header, 0) == partCountAt(bytes, offset);
    }

    /**
     * Copies a sealed message to an offset as its datagrams, one after the other. Returns where they end.
     *
     * @param length of its frames.
     */
    public static int cut(
        final DirectBuffer message, final int length, final MutableDirectBuffer target, final int offset)
    {
        final int fullLength = lengthAt(message, 0, message.capacity()) - HEADER_LENGTH;
        int at = offset;
        for (int part = 0, from = HEADER_LENGTH; from < length + OVERHEAD; part++, from += fullLength)
        {
            final int contentLength = Math.min(fullLength, length + OVERHEAD - from);
            target.putLong(at, message.getLong(0));
            target.putByte(at + PART_OFFSET, (byte)part);
            target.putShort(at + LENGTH_OFFSET, (short)(HEADER_LENGTH + contentLength), LITTLE_ENDIAN);
            target.putLong(at + COUNTER_OFFSET, message.getLong(COUNTER_OFFSET));
            target.putBytes(at + HEADER_LENGTH, message, from, contentLength);
            at += HEADER_LENGTH + contentLength;
        }
        return at;
    }

    /** The id of the key of the sealed datagram at an offset. */
    public static int idAt(final DirectBuffer bytes, final int offset)
    {
        return bytes.getInt(offset, LITTLE_ENDIAN);
    }

    /** The cipher for the message whose header is at the beginning of an array. */
    final Cipher cipherFor(final int mode, final byte[] header) throws GeneralSecurityException
    {
        System.arraycopy(header, COUNTER_OFFSET, nonce, nonce.length - Long.BYTES, Long.BYTES);
        cipher.init(mode, secret, new GCMParameterSpec(TAG_LENGTH * Byte.SIZE, nonce));
        cipher.updateAAD(header, 0, HEADER_LENGTH);
        return cipher;
    }

    /** Seals what this process sends to one other. */
    public static final class Sealing extends DatagramKey
    {
        /** Atomic, so that no mistake with threads can repeat a nonce. */
        private final AtomicLong counter = new AtomicLong();

        Sealing(final int id, final byte[] secret) throws GeneralSecurityException
        {
            super(id, secret);
        }

        /**
         * Each call uses up a counter, whether the message is sent or not.
         *
         * @param partLength of the frames that fill a datagram, at most all of them and at least a 255th.
         * @param message    wraps a whole array, and gets what {@link #cut} takes, which is {@link #OVERHEAD} longer
         *                   than the frames. With one part that is the datagram.
         * @return false if the key is used up, or the frames are too long.
         */
        public boolean seal(
            final byte[] frames, final int length, final int partLength, final MutableDirectBuffer message)
        {
            blocks += (length + OVERHEAD) / BLOCK_LENGTH;
            if (blocks > MAX_BLOCKS || length > MAX_LENGTH - OVERHEAD)
            {
                return false;
            }
            message.putInt(0, id, LITTLE_ENDIAN);
            message.putByte(PARTS_OFFSET, (byte)Math.ceilDiv(length + TAG_LENGTH, partLength + TAG_LENGTH));
            message.putByte(PART_OFFSET, (byte)0);
            message.putShort(LENGTH_OFFSET, (short)(partLength + OVERHEAD), LITTLE_ENDIAN);
            message.putLong(COUNTER_OFFSET, counter.incrementAndGet(), LITTLE_ENDIAN);
            try
            {
                cipherFor(Cipher.ENCRYPT_MODE, message.byteArray())
                    .doFinal(frames, 0, length, message.byteArray(), HEADER_LENGTH);
                return true;
            }
            catch (final GeneralSecurityException ex)
            {
                throw new IllegalStateException("AES-GCM has failed", ex);
            }
        }
    }

    /** Opens what one other process sends, each message once. */
    public static final class Opening extends DatagramKey
    {
        /** A ring of bits as in RFC 6479. It is long because several sockets share a key, and are read in turn. */
        private static final int WINDOW_WORDS = 1024;

        public final Partner sender;
        volatile long usedNs = sinceNs;
        private final long[] window = new long[WINDOW_WORDS];
        private long newestWord;

        Opening(final int id, final byte[] secret, final Partner sender) throws GeneralSecurityException
        {
            super(id, secret);
            this.sender = sender;
        }

        /** Whether the message of the datagram at an offset was opened before, or is too old to know that. */
        public boolean isRepeated(final DirectBuffer bytes, final int offset)
        {
            final long counter = bytes.getLong(offset + COUNTER_OFFSET, LITTLE_ENDIAN);
            final long word = counter / Long.SIZE;
            return counter < 1 || word <= newestWord - WINDOW_WORDS ||
                word <= newestWord && 0 != (window[(int)(word % WINDOW_WORDS)] & 1L << counter);
        }

        /**
         * The window moves only if the tag is right.
         *
         * @param message wraps a whole array, with a message of this length at its beginning.
         * @param frames  gets its content at the offset, which must not be used unless the result is true.
         * @return false if it is forged, damaged or repeated.
         */
        public boolean open(
            final DirectBuffer message, final int length, final byte[] frames, final int offset, final long nowNs)
        {
            if (isRepeated(message, 0))
            {
                return false;
            }
            try
            {
                cipherFor(Cipher.DECRYPT_MODE, message.byteArray())
                    .doFinal(message.byteArray(), HEADER_LENGTH, length - HEADER_LENGTH, frames, offset);
            }
            catch (final AEADBadTagException ignore)
            {
                // The caller counts it.
                return false;
            }
            catch (final GeneralSecurityException ex)
            {
                throw new IllegalStateException("AES-GCM has failed", ex);
            }
            mark(message.getLong(COUNTER_OFFSET, LITTLE_ENDIAN));
            blocks += length / BLOCK_LENGTH;
            usedNs = nowNs;
            return true;
        }

        private void mark(final long counter)
        {
            final long word = counter / Long.SIZE;
            for (long next = Math.max(newestWord, word - WINDOW_WORDS) + 1; next <= word; next++)
            {
                window[(int)(next % WINDOW_WORDS)] = 0;
            }
            newestWord = Math.max(newestWord, word);
            window[(int)(word % WINDOW_WORDS)] |= 1L << counter;
        }
    }
}
