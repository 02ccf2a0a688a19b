package io.ukehi.internal.aeron.stream;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Lets the writer of a stream tell its reader that there is something new. The reader then need not look into the
 * memory of idle streams, where each look misses the CPU's caches. Setting and clearing it allocate nothing, and
 * take no lock.
 * <p>
 * The writer sets the mark after it has written, and the reader clears it before it reads. Both do so with a full
 * fence. So either the reader sees the data, or the mark is set again.
 */
public final class StreamMark
{
    /** The marks that are set, for one reader. */
    public static final class Inbox
    {
        private final AtomicReference<StreamMark> latest = new AtomicReference<>();

        /** The reader's thread: clears each mark, and then calls its action. That must not throw. */
        public void drain()
        {
            StreamMark mark = null == latest.get() ? null : reversed(latest.getAndSet(null));
            while (null != mark)
            {
                final StreamMark next = mark.next;
                mark.next = null;
                mark.isSet.getAndSet(false);
                mark.action.run();
                mark = next;
            }
        }

        /** The stream that has waited longest comes first. */
        private static StreamMark reversed(final StreamMark last)
        {
            StreamMark first = null;
            for (StreamMark mark = last, earlier; null != mark; mark = earlier)
            {
                earlier = mark.next;
                mark.next = first;
                first = mark;
            }
            return first;
        }
    }

    private final AtomicBoolean isSet = new AtomicBoolean();
    /** Null until the stream has a reader. */
    private volatile Inbox inbox;
    private Runnable action;
    private StreamMark next;
    private volatile boolean hasWriter;

    /**
     * The reader must look into the stream afterwards.
     *
     * @return false if the stream has a reader already. A second one must keep looking.
     */
    public synchronized boolean readBy(final Inbox readersInbox, final Runnable onSet)
    {
        if (null != inbox)
        {
            return false;
        }
        action = onSet;
        inbox = readersInbox;
        return true;
    }

    /** Any thread, after it has written. */
    public void set()
    {
        if (isSet.getAndSet(true))
        {
            return;
        }
        final Inbox to = inbox;
        if (null == to)
        {
            isSet.set(false);
            return;
        }
        do
        {
            next = to.latest.get();
        }
        while (!to.latest.compareAndSet(next, this));
    }

    /** The writer promises to set this mark from now on. */
    void onWriter()
    {
        hasWriter = true;
    }

    /** If not, the stream is written by another process or by Aeron's own classes, and the reader must keep looking. */
    public boolean hasWriter()
    {
        return hasWriter;
    }
}
