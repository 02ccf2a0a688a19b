package io.ukehi.internal.aeron.encryption;

import io.ukehi.internal.aeron.stream.DropReason;
import io.ukehi.internal.security.DatagramKey;
import io.ukehi.internal.security.Keyring;
import io.ukehi.internal.security.Partner;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.AtomicReference;
import org.agrona.concurrent.UnsafeBuffer;

/** Seals and opens the datagrams of all endpoints of a driver. Driver's thread; others read the counts. */
final class Sealer
{
    /** Where frames other than data and SETUP have the id of their session, and after it that of their stream. */
    static final int CONTROL_IDS_OFFSET = 8;
    /** A wrong tag costs microseconds, and one read may hold two thousand. The rest of it is lost after so many. */
    private static final int MAX_FORGED = 2;

    final boolean isPlainAllowed;
    final AtomicLongArray dropCounts = new AtomicLongArray(DropReason.values().length);
    final AtomicLong dropCount = new AtomicLong();
    /** Of the last plain datagram that was taken. */
    final AtomicReference<InetSocketAddress> plainSender = new AtomicReference<>();
    final AtomicLong plainNs = new AtomicLong(System.nanoTime());
    /** For a sealed datagram that is sent at once. */
    final ByteBuffer single = ByteBuffer.allocateDirect(DatagramKey.MAX_LENGTH);
    final AnswerBatches answerBatches;
    /** Of what {@link #open} has opened last; null if that came plain. */
    Partner sender;
    private final Keyring keyring;
    private final byte[] frames = new byte[DatagramKey.MAX_LENGTH];
    private final UnsafeBuffer datagram = new UnsafeBuffer(new byte[DatagramKey.MAX_LENGTH]);
    private final UnsafeBuffer received = new UnsafeBuffer(0, 0);

    Sealer(final Keyring keyring, final boolean isPlainAllowed)
    {
        this.keyring = keyring;
        this.isPlainAllowed = isPlainAllowed;
        answerBatches = new AnswerBatches(keyring.isMember() ? AnswerBatches.COUNT_OF_MEMBER : 0);
    }

    /**
     * Leaves the plain bytes as they are, since Aeron may send them again.
     *
     * @param target gets the datagram at an offset, between its position and its limit.
     * @return false if there is no key.
     */
    boolean seal(final Partner receiver, final ByteBuffer plain, final ByteBuffer target, final int offset)
    {
        final DatagramKey.Sealing key = null == receiver ? null : receiver.sealingKey();
        final int length = plain.remaining();
        plain.get(plain.position(), frames, 0, length);
        if (null == key || !key.seal(frames, length, datagram))
        {
            return false;
        }
        target.limit(offset + length + DatagramKey.OVERHEAD).position(offset)
            .put(offset, datagram.byteArray(), 0, length + DatagramKey.OVERHEAD);
        return true;
    }

    /**
     * Replaces what one read has returned by the frames in it, without gaps. All are from one {@link #sender}.
     *
     * @param buffer        with one or several datagrams before its position.
     * @param isMembersOnly whether clients are refused.
     * @return false if nothing is left.
     */
    boolean open(final ByteBuffer buffer, final InetSocketAddress from, final boolean isMembersOnly, final long nowNs)
    {
        final int limit = buffer.position();
        received.wrap(buffer);
        sender = null;
        if (isPlainAllowed && DatagramKey.isPlain(received, 0, limit))
        {
            plainSender.setRelease(from);
            plainNs.setRelease(nowNs);
            return true;
        }
        int end = 0;
        int at = 0;
        int forgedCount = 0;
        do
        {
            final int length = DatagramKey.lengthAt(received, at, limit);
            if (0 == length)
            {
                // Nothing tells where the next datagram begins.
                drop(DatagramKey.isPlain(received, at, limit) ? DropReason.PLAIN : DropReason.FORGED);
                break;
            }
            final DropReason fault = openOne(at, length, isMembersOnly, nowNs);
            if (null == fault)
            {
                received.putBytes(end, frames, 0, length - DatagramKey.OVERHEAD);
                end += length - DatagramKey.OVERHEAD;
            }
            else
            {
                drop(fault);
                forgedCount += DropReason.FORGED == fault ? 1 : 0;
            }
            at += length;
        }
        while (at < limit && forgedCount < MAX_FORGED);
        buffer.position(end);
        return end > 0;
    }

    private DropReason openOne(final int at, final int length, final boolean isMembersOnly, final long nowNs)
    {
        final DatagramKey.Opening key = keyring.key(DatagramKey.idAt(received, at));
        if (null == key)
        {
            return DropReason.NO_KEY;
        }
        if (isMembersOnly && !key.sender.isMember() || null != sender && sender != key.sender)
        {
            return DropReason.NOT_ALLOWED;
        }
        if (key.isRepeated(received, at))
        {
            return DropReason.REPEATED;
        }
        received.getBytes(at, datagram.byteArray(), 0, length);
        if (!key.open(datagram, length, frames, nowNs))
        {
            return DropReason.FORGED;
        }
        sender = key.sender;
        return null;
    }

    void drop(final DropReason reason)
    {
        dropCounts.incrementAndGet(reason.ordinal());
        dropCount.incrementAndGet();
    }
}
