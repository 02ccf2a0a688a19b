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
    /** For sealed datagrams, which never wait in it. */
    final ByteBuffer outgoing = ByteBuffer.allocateDirect(DatagramKey.MAX_LENGTH);
    /** Of what {@link #open} has opened last; null if that came plain. */
    Partner sender;
    private final Keyring keyring;
    private final byte[] frames = new byte[DatagramKey.MAX_LENGTH];
    /** For a message that is being sealed, or that has come in one datagram. */
    private final PartJoiner.Slot message = new PartJoiner.Slot();
    /** The client port has its own, so that nobody there can slow down replication. */
    private final PartJoiner partsOfMembers = new PartJoiner();
    /** Null in a client. */
    private final PartJoiner partsOfClients;
    private final UnsafeBuffer sealed = new UnsafeBuffer(outgoing);
    private final UnsafeBuffer received = new UnsafeBuffer(0, 0);
    /** Of what {@link #open} has put into {@link #frames} so far. */
    private int openedLength;

    Sealer(final Keyring keyring, final boolean isPlainAllowed)
    {
        this.keyring = keyring;
        this.isPlainAllowed = isPlainAllowed;
        partsOfClients = keyring.isMember() ? new PartJoiner() : null;
    }

    /** As the other {@code seal}, for one datagram. */
    boolean seal(final Partner receiver, final ByteBuffer plain)
    {
        return seal(receiver, plain, plain.remaining(), false);
    }

    /**
     * Puts sealed datagrams between the position and the limit of {@link #outgoing}, all but the last of one length.
     * Leaves the plain bytes as they are, since Aeron may send them again.
     *
     * @param plainLength of each plain datagram but the last.
     * @param isShared    whether one seal covers them all.
     * @return false if there is no key.
     */
    boolean seal(final Partner receiver, final ByteBuffer plain, final int plainLength, final boolean isShared)
    {
        final DatagramKey.Sealing key = null == receiver ? null : receiver.sealingKey();
        final int step = isShared ? plain.remaining() : plainLength;
        int end = 0;
        for (int at = plain.position(); at < plain.limit(); at += step)
        {
            final int length = Math.min(step, plain.limit() - at);
            plain.get(at, frames, 0, length);
            if (null == key || !key.seal(frames, length, Math.min(length, plainLength), message.bytes))
            {
                return false;
            }
            end = DatagramKey.cut(message.bytes, length, sealed, end);
        }
        outgoing.limit(end).position(0);
        return true;
    }

    /**
     * Replaces what one read has returned by the frames of the messages that it completes, without gaps. All are from
     * one {@link #sender}.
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
        openedLength = 0;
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
            if (null != fault)
            {
                drop(fault);
                forgedCount += DropReason.FORGED == fault ? 1 : 0;
            }
            at += length;
        }
        while (at < limit && forgedCount < MAX_FORGED);
        received.putBytes(0, frames, 0, openedLength);
        buffer.position(openedLength);
        return openedLength > 0;
    }

    /** Null also for a part of a message that is incomplete, because that cannot be told from a loss. */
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
        final PartJoiner parts = isMembersOnly || null == partsOfClients ? partsOfMembers : partsOfClients;
        final PartJoiner.Slot whole = 1 == DatagramKey.partCountAt(received, at) ?
            message.begin(received, at, length) : parts.add(received, at, length, isMembersOnly ? null : key.sender);
        // With parts from earlier reads, the frames may be too many for the caller's buffer. They are lost then.
        final int room = Math.min(frames.length, received.capacity()) - openedLength;
        if (null == whole || whole.length - DatagramKey.OVERHEAD > room)
        {
            return null;
        }
        if (!key.open(whole.bytes, whole.length, frames, openedLength, nowNs))
        {
            return DropReason.FORGED;
        }
        openedLength += whole.length - DatagramKey.OVERHEAD;
        sender = key.sender;
        return null;
    }

    void drop(final DropReason reason)
    {
        dropCounts.incrementAndGet(reason.ordinal());
        dropCount.incrementAndGet();
    }
}
