package io.ukehi.internal.statemachine;

import java.util.ArrayList;
import java.util.function.LongPredicate;

/**
 * Lets the readers of some sessions hold back the applying of entries, so that their messages are not dropped before
 * they are sent. A gateway needs that, because all of its clients lose their sessions with one missed message. It
 * changes only when entries are applied, so it is no part of the replicated state. Duty-cycle thread.
 */
public final class PushPacing
{
    /** A reader that has taken nothing for so long is probably gone, and holds nothing back. */
    static final long PATIENCE_NS = 5_000_000_000L;

    /** How far one subscription has read. */
    public static final class Place
    {
        private long position;
        private long readNs;
        /** The reader was told that it has all messages of the entries before this index. */
        private long completeBefore;
        private boolean isListed;
    }

    /** Tells by its id whether a session may hold entries back. */
    LongPredicate isPaced = sessionId -> false;
    private final PushPages pages;
    private final ArrayList<Place> places = new ArrayList<>();
    /** The oldest message that a reader waits for. */
    private long oldestPosition = Long.MAX_VALUE;

    PushPacing(final PushPages pages)
    {
        this.pages = pages;
    }

    public boolean isPaced(final long sessionId)
    {
        return isPaced.test(sessionId);
    }

    /**
     * The reader of a paced session has sent messages, or has found that it has sent all.
     *
     * @param reader the reader, at its next message; null if there is none.
     */
    public void onRead(final Place place, final PushReader reader, final long nowNs)
    {
        place.position = null == reader ? pages.tail : reader.position();
        place.readNs = nowNs;
        place.isListed = place.isListed || places.add(place);
    }

    /** A leader that hands over has told a reader that it has sent all messages of the entries before an index. */
    public void onComplete(final Place place, final long index)
    {
        place.completeBefore = index;
    }

    /** Whether each reader that still reads was told that it has all messages before an index. */
    public boolean areAllComplete(final long index, final long nowNs)
    {
        for (int i = 0; i < places.size(); i++)
        {
            if (places.get(i).completeBefore != index && nowNs - places.get(i).readNs < PATIENCE_NS)
            {
                return false;
            }
        }
        return true;
    }

    /** The reader's subscription has ended. */
    public void onClosed(final Place place)
    {
        place.isListed &= !places.remove(place);
    }

    /** Called before entries are applied. */
    public void onCycle(final long nowNs)
    {
        oldestPosition = Long.MAX_VALUE;
        for (int i = 0; i < places.size(); i++)
        {
            final Place place = places.get(i);
            if (nowNs - place.readNs < PATIENCE_NS && place.position >= pages.head)
            {
                oldestPosition = Math.min(oldestPosition, place.position);
            }
        }
    }

    /** Whether the next entry has to wait. The other half of the limit is left for the messages of one entry. */
    boolean isHoldingBack(final int limit)
    {
        return pages.tail - oldestPosition > limit / 2;
    }
}
