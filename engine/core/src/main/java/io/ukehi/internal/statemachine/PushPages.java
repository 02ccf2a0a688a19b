package io.ukehi.internal.statemachine;

import io.ukehi.internal.assertion.Invariant;
import io.ukehi.internal.os.DirectBuffers;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Objects;
import org.agrona.BitUtil;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Messages one after the other, in pages of equal length off heap. A message is in one page, so it can be sent and
 * written from there. Its position never changes and is never used again.
 * <pre>
 *   | released | held for a snapshot | released |  kept messages  | free, then new pages
 *              heldFrom              heldTo     head              tail
 * </pre>
 * A snapshot reads messages where they are. Pages that it still needs are kept after their messages are dropped, and
 * new messages go to other pages meanwhile. Pages are used again, so nothing is allocated once there are enough.
 * Pages above the planned direct memory, which only a snapshot can make necessary, are on the heap.
 */
final class PushPages
{
    /** No message has this position. */
    static final long NONE = 0;

    /** Messages begin at multiples of this. */
    private static final int ALIGNMENT = Long.BYTES;

    /** In place of a message's length: the rest of the page is unused. */
    private static final int UNUSED = -1;

    private static final int FIRST_RING_LENGTH = 64;

    private final int pageBits;
    private final int pageLength;
    private final ArrayDeque<UnsafeBuffer> spares = new ArrayDeque<>();
    /** A ring by the number of the page, from the first one that is held or kept. Released ones are null. */
    private UnsafeBuffer[] pages = new UnsafeBuffer[FIRST_RING_LENGTH];
    /** Pages before this one have no kept messages. */
    private long firstPage;
    /** The number after that of the newest page. */
    private long endPage;
    /** Position of the oldest message; {@link #tail} if there is none. */
    long head;
    /** The end of the newest message. */
    long tail;
    /** Numbers of the pages that a snapshot needs, the second exclusive. */
    private long heldFrom;
    private long heldTo;
    /** Bytes of pages that may be in direct memory. */
    long directLimit = Long.MAX_VALUE;
    private long allocated;

    /** @param pageLength a power of two. */
    PushPages(final int pageLength)
    {
        Invariant.check(BitUtil.isPowerOfTwo(pageLength), "the length of a page is a power of two", pageLength);
        this.pageLength = pageLength;
        this.pageBits = Integer.numberOfTrailingZeros(pageLength);
        // Position 0 is no message's.
        firstPage = 1;
        head = pageLength;
        tail = pageLength;
    }

    /** The page of a position. */
    UnsafeBuffer page(final long position)
    {
        return pages[slotOf(position >>> pageBits)];
    }

    private int slotOf(final long number)
    {
        return (int)number & pages.length - 1;
    }

    /** The offset of a position in its page. */
    int offset(final long position)
    {
        return (int)position & pageLength - 1;
    }

    /** Makes room for a message, and returns its position. Its length must be written by {@link PushMessage}. */
    long add(final int length)
    {
        final int room = BitUtil.align(length, ALIGNMENT);
        Invariant.check(room <= pageLength, "a message fits in a page", length, pageLength);
        final int used = offset(tail);
        if (0 != used && pageLength - used < room)
        {
            if (pageLength - used >= PushMessage.HEADER_LENGTH)
            {
                PushMessage.length(page(tail), used, UNUSED);
            }
            final boolean isEmpty = head == tail;
            tail += pageLength - used;
            head = isEmpty ? tail : head;
        }
        if (0 == offset(tail))
        {
            addPage(tail >>> pageBits);
        }
        final long position = tail;
        tail += room;
        return position;
    }

    private void addPage(final long number)
    {
        final long oldest = heldFrom < heldTo ? Math.min(heldFrom, firstPage) : firstPage;
        if (number - oldest >= pages.length)
        {
            final UnsafeBuffer[] more = new UnsafeBuffer[2 * Integer.highestOneBit(Math.toIntExact(number - oldest))];
            for (long moved = oldest; moved < endPage; moved++)
            {
                more[(int)moved & more.length - 1] = pages[slotOf(moved)];
            }
            pages = more;
        }
        pages[slotOf(number)] = spares.isEmpty() ? newPage() : spares.pop();
        endPage = number + 1;
    }

    /** Position of the message after another; {@link #tail} if there is none. */
    long after(final long position)
    {
        final int offset = offset(position);
        final long next = position + BitUtil.align(
            PushMessage.HEADER_LENGTH + PushMessage.length(page(position), offset), ALIGNMENT);
        return next < tail && isUnused(next) ? (next | pageLength - 1) + 1 : next;
    }

    /** Whether the rest of a page has no message. */
    private boolean isUnused(final long position)
    {
        final int offset = offset(position);
        return 0 != offset && (pageLength - offset < PushMessage.HEADER_LENGTH ||
            UNUSED == PushMessage.length(page(position), offset));
    }

    /** Drops the oldest message. */
    void dropOldest()
    {
        head = after(head);
        release();
    }

    /** Drops all messages. Their positions are not used again. */
    void clear()
    {
        tail = (tail | pageLength - 1) + 1;
        head = tail;
        release();
    }

    /** Holds the pages of the present messages, also after these are dropped. */
    void hold()
    {
        heldFrom = firstPage;
        heldTo = (tail >>> pageBits) + 1;
    }

    /** No longer holds the pages before a position; {@link Long#MAX_VALUE} for all. */
    void holdFrom(final long position)
    {
        for (; heldFrom < Math.min(heldTo, position >>> pageBits); heldFrom++)
        {
            if (heldFrom < firstPage)
            {
                addSpare(heldFrom);
            }
        }
    }

    private void release()
    {
        // The page of the tail is kept, because the next message may go there.
        for (; firstPage < head >>> pageBits; firstPage++)
        {
            if (firstPage < heldFrom || firstPage >= heldTo)
            {
                addSpare(firstPage);
            }
        }
    }

    private void addSpare(final long number)
    {
        // A number that clear() has passed over has no page, and its slot may have a held one.
        if (number < endPage && null != pages[slotOf(number)])
        {
            spares.push(pages[slotOf(number)]);
            pages[slotOf(number)] = null;
        }
    }

    private UnsafeBuffer newPage()
    {
        allocated += pageLength;
        return allocated > directLimit ? new UnsafeBuffer(new byte[pageLength]) : DirectBuffers.allocate(pageLength);
    }

    /** Frees all pages. Nobody reads a message afterwards. */
    void free()
    {
        Arrays.stream(pages).filter(Objects::nonNull).forEach(DirectBuffers::free);
        spares.forEach(DirectBuffers::free);
    }
}
