package io.ukehi.internal.aeron.stream;

import io.aeron.Aeron;
import io.aeron.Image;
import java.util.ArrayDeque;
import org.agrona.concurrent.ManyToOneConcurrentLinkedQueue;

/**
 * The images of a subscription that may have something to read. An image joins the line when the media driver sets its
 * {@link StreamMark}, and leaves it when all is read. One without a mark always stays. Owned by the reader's thread.
 */
public final class ImageLine
{
    /** A smaller share would not be worth the switch to another image. */
    private static final int MIN_SHARE = 4;

    /** Reads one image. */
    public interface Reader
    {
        /** Returns the fragments read. */
        int read(Image image, int limit);
    }

    private final class Source
    {
        private final Image image;
        private final boolean isMarked;
        private boolean isInLine;
        private boolean isDropped;

        Source(final Image image)
        {
            this.image = image;
            final StreamMark mark = null == marks ? null : marks.get(image.correlationId());
            isMarked = null != mark && mark.readBy(inbox, this::join);
        }

        void join()
        {
            if (!isInLine && !isDropped)
            {
                isInLine = true;
                line.addLast(this);
            }
        }
    }

    private final ManyToOneConcurrentLinkedQueue<Image> newImages = new ManyToOneConcurrentLinkedQueue<>();
    private final StreamMark.Inbox inbox = new StreamMark.Inbox();
    private final ArrayDeque<Source> line = new ArrayDeque<>();
    /** Null if the driver is not in this process. */
    private final StreamMarks marks;
    private final Reader reader;
    private Source present;
    private boolean isLeftUnread;
    private boolean isStopped;

    public ImageLine(final Aeron aeron, final Reader reader)
    {
        marks = StreamMarks.of(aeron);
        this.reader = reader;
    }

    /** Any thread. */
    public void add(final Image image)
    {
        newImages.offer(image);
    }

    /**
     * Reads from the images in turn, from each at most a share, so that a busy one hardly delays the others. If the
     * limit is reached, the next call continues with the next image.
     *
     * @param limit most fragments.
     * @return fragments read.
     */
    public int poll(final int limit)
    {
        for (Image added; null != (added = newImages.poll());)
        {
            new Source(added).join();
        }
        inbox.drain();
        isStopped = false;
        final int sources = line.size();
        final int share = Math.max(MIN_SHARE, limit / Math.max(1, sources));
        int count = 0;
        int served = 0;
        for (; served < sources && count < limit && !isStopped; served++)
        {
            count += read(line.removeFirst(), Math.min(share, limit - count));
        }
        if (served == sources && line.size() > 1)
        {
            // The first image gets the room that has become free at the reader, so the images take turns.
            line.addLast(line.removeFirst());
        }
        return count;
    }

    private int read(final Source source, final int limit)
    {
        present = source;
        source.isInLine = false;
        isLeftUnread = false;
        final long position = source.isMarked ? source.image.position() : 0;
        try
        {
            return reader.read(source.image, limit);
        }
        finally
        {
            // A poll also ends with a term buffer, so only one that has passed nothing shows that all is read.
            if (!source.image.isClosed() && (!source.isMarked || isLeftUnread || position != source.image.position()))
            {
                source.join();
            }
        }
    }

    /** The image that is being read. */
    public Image image()
    {
        return present.image;
    }

    /** While an image is read: the reader leaves a fragment for later. */
    public void keep()
    {
        isLeftUnread = true;
    }

    /** While an image is read: it is never read again. */
    public void drop()
    {
        present.isDropped = true;
    }

    /** While an image is read: this poll reads no further one. */
    public void stop()
    {
        isStopped = true;
    }
}
