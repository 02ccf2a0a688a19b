package io.ukehi.internal.statemachine;

import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Reads the messages of one session or topic in order, from a number on, and notices which ones were dropped.
 * Duty-cycle thread; allocates nothing after its construction.
 * <pre>
 *   switch (reader.poll())
 *     NONE:     all messages are read
 *     LATER:    this call has passed many messages and found none; the next one goes on
 *     MESSAGE:  number(), buffer(), offset(), length(), then next()
 *     MISSED:   the messages from number() to missedTo() are gone, then next()
 * </pre>
 */
public final class PushReader
{
    /** Result of {@link #poll()}: there is no message to read now. */
    public static final int NONE = 0;

    /** Result of {@link #poll()}: there is a message. */
    public static final int MESSAGE = 1;

    /** Result of {@link #poll()}: messages were dropped before they were read. */
    public static final int MISSED = 2;

    /** Result of {@link #poll()}: there may be a message, which the next call finds. */
    public static final int LATER = 3;

    /** Messages passed in one call. */
    private static final int SEARCH_LIMIT = 1024;

    private final Pushes pushes;
    private final int kind;
    private final long id;
    private long number;
    private long missedTo;
    private int version;
    /** The message before {@link #number}, or another one of the stream if that is being looked for. */
    private long from;
    private boolean isSearching = true;
    private long position;
    private DirectBuffer filter = new UnsafeBuffer();
    private int filterOffset;
    private long markedNumber;
    private long markedFrom;
    private int markedVersion;
    private boolean isMarkedSearching;

    private PushReader(final Pushes pushes, final int kind, final long id, final long number)
    {
        this.pushes = pushes;
        this.kind = kind;
        this.id = id;
        this.number = Math.max(1, number);
        this.version = pushes.version;
    }

    /** Reads the messages to a session. */
    public static PushReader ofSession(final Pushes pushes, final long sessionId, final long fromNumber)
    {
        return new PushReader(pushes, PushStream.SESSION, sessionId, fromNumber);
    }

    /** Reads the messages of a topic. */
    public static PushReader ofTopic(final Pushes pushes, final long topic, final long fromNumber)
    {
        return new PushReader(pushes, PushStream.TOPIC, topic, fromNumber);
    }

    /**
     * Passes over messages that do not have these bytes at an offset. A dropped message counts as missed, because
     * its bytes are no longer known.
     *
     * @param bytes not to be changed afterwards.
     */
    public void filter(final int atOffset, final DirectBuffer bytes)
    {
        filterOffset = atOffset;
        filter = bytes;
    }

    /** Looks for the next message. */
    public int poll()
    {
        for (int i = 0; i < SEARCH_LIMIT; i++)
        {
            final int found = find();
            if (MESSAGE != found || isWanted())
            {
                return found;
            }
            next();
        }
        return LATER;
    }

    /** Whether a snapshot has replaced the messages since the last poll, by those of a member that had others. */
    public boolean isReplaced()
    {
        return pushes.mayBeUnequal && version != pushes.version;
    }

    private boolean isWanted()
    {
        final int length = filter.capacity();
        if (0 == length || length() - filterOffset < length)
        {
            return 0 == length;
        }
        final DirectBuffer page = buffer();
        final int at = offset() + filterOffset;
        for (int i = 0; i < length; i++)
        {
            if (page.getByte(at + i) != filter.getByte(i))
            {
                return false;
            }
        }
        return true;
    }

    private int find()
    {
        final PushStream stream = pushes.stream(kind, id);
        if (null == stream || stream.last < number || pushes.isLoading)
        {
            return NONE;
        }
        final PushPages pages = pushes.pages;
        if (version != pushes.version || from < pages.head)
        {
            version = pushes.version;
            isSearching = true;
            from = PushPages.NONE;
        }
        if (PushPages.NONE == stream.firstPosition)
        {
            missedTo = stream.last;
            return MISSED;
        }
        if (!isSearching)
        {
            position = PushMessage.next(pages.page(from), pages.offset(from));
            number = numberAt(position);
            return MESSAGE;
        }
        final long first = numberAt(stream.firstPosition);
        if (number < first && (!pushes.hasGaps(stream) || number <= stream.lastDropped))
        {
            missedTo = first - 1;
            return MISSED;
        }
        return search(stream, first);
    }

    /** Goes through the stream from its nearer end. */
    private int search(final PushStream stream, final long first)
    {
        if (PushPages.NONE == from)
        {
            from = number - first < stream.last - number ? stream.firstPosition : stream.lastPosition;
        }
        for (int i = 0; i < SEARCH_LIMIT; i++)
        {
            final long found = numberAt(from);
            final DirectBuffer page = pushes.pages.page(from);
            final int at = pushes.pages.offset(from);
            // The wanted number may be in a gap.
            if (found >= number && (found == first || numberAt(PushMessage.previous(page, at)) < number))
            {
                number = found;
                position = from;
                return MESSAGE;
            }
            from = found < number ? PushMessage.next(page, at) : PushMessage.previous(page, at);
        }
        return LATER;
    }

    private long numberAt(final long at)
    {
        return PushMessage.number(pushes.pages.page(at), pushes.pages.offset(at));
    }

    /** Goes on after the message, or after those that were missed. */
    public void next()
    {
        if (missedTo >= number)
        {
            number = missedTo + 1;
            return;
        }
        number++;
        from = position;
        isSearching = false;
    }

    /** Remembers the next message, for {@link #reset()}. */
    public void mark()
    {
        markedNumber = number;
        markedFrom = from;
        markedVersion = version;
        isMarkedSearching = isSearching;
    }

    /** Goes back to the message that was next at {@link #mark()}. */
    public void reset()
    {
        number = markedNumber;
        from = markedFrom;
        version = markedVersion;
        isSearching = isMarkedSearching;
    }

    /** Number of the next message, or of the first one that was missed. */
    public long number()
    {
        return number;
    }

    /** Where the message is in the pages. */
    long position()
    {
        return position;
    }

    /** Number of the last message that was missed. */
    public long missedTo()
    {
        return missedTo;
    }

    /** Index of the log entry that made the state machine send the message. */
    public long index()
    {
        return PushMessage.index(pushes.pages.page(position), pushes.pages.offset(position));
    }

    /** Holds the message until the next entry is applied. */
    public DirectBuffer buffer()
    {
        return pushes.pages.page(position);
    }

    /** Offset of the message in {@link #buffer()}. */
    public int offset()
    {
        return pushes.pages.offset(position) + PushMessage.HEADER_LENGTH;
    }

    /** Length of the message in bytes. */
    public int length()
    {
        return PushMessage.length(pushes.pages.page(position), pushes.pages.offset(position));
    }
}
