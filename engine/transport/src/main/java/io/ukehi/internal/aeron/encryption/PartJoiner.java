package io.ukehi.internal.aeron.encryption;

import io.ukehi.internal.security.DatagramKey;
import java.util.Arrays;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Joins the datagrams that share a seal, which may come in several reads, with those of other senders between them.
 * <p>
 * Nothing here is authenticated yet. So the memory is fixed, and a part can do no more than spoil a message, which then
 * counts as lost. That also happens if parts overtake each other, or if more messages are incomplete than there are
 * slots. Its sender then {@link SealedSends seals each datagram by itself}, and needs no slot. Driver's thread.
 */
final class PartJoiner
{
    static final int SLOT_COUNT = 4;

    /** The header of a message's first datagram, and after it the contents of all that have come. */
    static final class Slot
    {
        final UnsafeBuffer bytes = new UnsafeBuffer(new byte[DatagramKey.MAX_LENGTH]);
        int length;
        /** 0 while the slot is free. */
        private int nextPart;
        private long number;
        private Object owner;

        /** Takes a datagram that has a seal of its own, or is the first part of a message. */
        Slot begin(final DirectBuffer received, final int at, final int datagramLength)
        {
            bytes.putBytes(0, received, at, datagramLength);
            length = datagramLength;
            return this;
        }
    }

    private final Slot[] slots = new Slot[SLOT_COUNT];
    private long begunCount;

    PartJoiner()
    {
        Arrays.setAll(slots, i -> new Slot());
    }

    /**
     * Takes one of several parts. Returns its message if that is now complete, until the next call; otherwise null.
     *
     * @param owner may have only one slot, so that it cannot displace the messages of others; null for no such limit.
     */
    Slot add(final DirectBuffer received, final int at, final int length, final Object owner)
    {
        final int part = DatagramKey.partAt(received, at);
        final int contentLength = length - DatagramKey.HEADER_LENGTH;
        final Slot slot = find(received, at);
        if (null == slot && 0 == part)
        {
            final Slot taken = slotFor(owner).begin(received, at, length);
            taken.owner = owner;
            taken.nextPart = 1;
            taken.number = ++begunCount;
        }
        if (null == slot || part != slot.nextPart || slot.length + contentLength > slot.bytes.capacity())
        {
            return null;
        }
        slot.bytes.putBytes(slot.length, received, at + DatagramKey.HEADER_LENGTH, contentLength);
        slot.length += contentLength;
        slot.nextPart = (part + 1) % DatagramKey.partCountAt(received, at);
        return 0 == slot.nextPart ? slot : null;
    }

    private Slot find(final DirectBuffer received, final int at)
    {
        for (final Slot slot : slots)
        {
            if (0 != slot.nextPart && DatagramKey.isSameMessage(slot.bytes, received, at))
            {
                return slot;
            }
        }
        return null;
    }

    private Slot slotFor(final Object owner)
    {
        for (final Slot slot : slots)
        {
            if (null != owner && owner == slot.owner)
            {
                return slot;
            }
        }
        Slot oldest = slots[0];
        for (final Slot slot : slots)
        {
            if (0 == slot.nextPart)
            {
                return slot;
            }
            oldest = slot.number < oldest.number ? slot : oldest;
        }
        return oldest;
    }
}
