package io.ukehi.internal.statemachine;

import org.agrona.DirectBuffer;

/**
 * Finds the first message of a topic that an entry of the log, or a later one, has caused. A call passes a limited
 * number of messages. Duty-cycle thread.
 */
public final class PushSearch
{
    /** Result of {@link #poll}: the search is not over. */
    public static final int LATER = 0;

    /** Result of {@link #poll}: {@link #number()} is the message, or the next one if there is none yet. */
    public static final int FOUND = 1;

    /**
     * Result of {@link #poll}: the topic began later, or messages since then may be dropped. All are kept from {@link
     * #firstIndex()} on.
     */
    public static final int GONE = 2;

    private static final int SEARCH_LIMIT = 1024;

    private final Pushes pushes;
    private final long topic;
    private final long index;
    private int version;
    private long from;
    private long number;
    private long firstIndex;

    /** @param index of the entry. */
    public PushSearch(final Pushes pushes, final long topic, final long index)
    {
        this.pushes = pushes;
        this.topic = topic;
        this.index = index;
    }

    /** Goes on from the newest message to older ones. */
    public int poll()
    {
        if (pushes.isLoading)
        {
            return LATER;
        }
        final PushStream stream = pushes.stream(PushStream.TOPIC, topic);
        if (null == stream)
        {
            number = 1;
            return FOUND;
        }
        final PushPages pages = pushes.pages;
        if (PushPages.NONE == stream.firstPosition)
        {
            number = stream.last + 1;
            return checkFrom(pushes.droppedIndex() + 1);
        }
        if (version != pushes.version || from < pages.head)
        {
            version = pushes.version;
            from = stream.lastPosition;
            number = stream.last + 1;
        }
        for (int i = 0; i < SEARCH_LIMIT; i++)
        {
            final DirectBuffer page = pages.page(from);
            final int at = pages.offset(from);
            if (PushMessage.index(page, at) < index)
            {
                return FOUND;
            }
            number = PushMessage.number(page, at);
            if (from == stream.firstPosition)
            {
                return checkFrom(1 == number ? PushMessage.index(page, at) : pushes.droppedIndex() + 1);
            }
            from = PushMessage.previous(page, at);
        }
        return LATER;
    }

    private int checkFrom(final long completeFrom)
    {
        firstIndex = completeFrom;
        return index >= completeFrom ? FOUND : GONE;
    }

    /** The first index from which on all messages are kept, if those that were wanted are not. */
    public long firstIndex()
    {
        return firstIndex;
    }

    /** Number of the message. */
    public long number()
    {
        return number;
    }
}
