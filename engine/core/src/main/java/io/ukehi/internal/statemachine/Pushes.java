package io.ukehi.internal.statemachine;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.ukehi.internal.assertion.CoverageMark;
import io.ukehi.internal.checksum.XxHash64;
import io.ukehi.statemachine.Services;
import io.ukehi.statemachine.SnapshotLoader;
import io.ukehi.statemachine.SnapshotTask;
import io.ukehi.statemachine.SnapshotWriter;
import java.util.ArrayList;
import org.agrona.BitUtil;
import org.agrona.DirectBuffer;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The newest messages that the state machine has sent to clients, and the number of the last one of each stream: one
 * for each session, and one for each topic. All of it depends on log entries alone, so it is the same on every replica.
 * <p>
 * <b>Limit.</b> After each message the oldest ones are dropped until the rest is within the limit. The newest is always
 * kept. What counts is the length of the records that a snapshot would have, so the limit does not depend on the layout
 * in memory.
 * <p>
 * <b>Unequal messages.</b> A service of Aeron Cluster may send a message only when it leads, or put a local time into
 * it. So its bridge lets members send different messages. They are then no part of the digest, and a session's numbers
 * follow from the entry's index and term instead of a count. A new leader continues at the same place in the log with
 * the messages that it has. If all members have sent the same ones, the client still gets each once.
 * <p>
 * Duty-cycle thread. The first message of a session or topic allocates, others do not once there are enough pages.
 */
public final class Pushes
{
    /** Bytes of messages that are kept if no entry has said otherwise. */
    public static final int LIMIT_DEFAULT = 16 * 1024 * 1024;

    /** Longest message that a record of a snapshot can hold, in bytes. */
    public static final int MAX_LENGTH = SnapshotWriter.MAX_RECORD_LENGTH - PushMessage.RECORD_HEADER_LENGTH;

    private static final int MIN_PAGE_LENGTH = 1024 * 1024;

    /** Numbers for each entry, where they have gaps. An entry with more messages takes those of the next entries. */
    private static final long NUMBERS_PER_ENTRY = 1024;

    /** Numbers that a term skips, so that the last leader has taken none of those that the next one uses. */
    private static final long NUMBERS_PER_TERM = 1 << 28;

    final PushPages pages;
    public final PushPacing pacing;
    /** In the order of their first messages, which is the same on every replica. */
    final ArrayList<PushStream> streams = new ArrayList<>();
    private final Long2ObjectHashMap<PushStream> sessions = new Long2ObjectHashMap<>();
    private final Long2ObjectHashMap<PushStream> topics = new Long2ObjectHashMap<>();
    /** The stream of the last message, which usually gets the next one too; null if there is none. */
    private PushStream latest;
    private final int maxLength;
    private int limit = LIMIT_DEFAULT;
    private long keptBytes;
    private long digest;
    /** Index of the newest message that was dropped; 0 if none was. */
    private long droppedIndex;
    /** How often the content was replaced. Positions from before are invalid. */
    int version;
    /** Whether records of a snapshot are still to come. */
    boolean isLoading;
    boolean mayBeUnequal;
    /** Of the entry that sends a message. */
    long term;

    /** @param maxLength of a message in bytes, at most {@link #MAX_LENGTH}. */
    Pushes(final int maxLength)
    {
        this(maxLength, MIN_PAGE_LENGTH);
    }

    Pushes(final int maxLength, final int minPageLength)
    {
        this.maxLength = Math.min(maxLength, MAX_LENGTH);
        this.pages = new PushPages(pageLength(maxLength, minPageLength));
        this.pacing = new PushPacing(pages);
        limit(LIMIT_DEFAULT);
    }

    private static int pageLength(final int maxLength, final int minPageLength)
    {
        return BitUtil.findNextPositivePowerOfTwo(
            Math.max(minPageLength, PushMessage.HEADER_LENGTH + Math.min(maxLength, MAX_LENGTH)));
    }

    /** Most bytes of direct memory for messages within a limit. Headers or unused ends may take half of the pages. */
    public static long directLength(final int limit, final int maxLength)
    {
        return 2L * limit + 2L * pageLength(maxLength, MIN_PAGE_LENGTH);
    }

    /** Sets the limit of kept messages in bytes. It counts from the next message on. */
    void limit(final int newLimit)
    {
        limit = Math.max(0, newLimit);
        pages.directLimit = directLength(limit, maxLength);
    }

    /** The limit of kept messages in bytes. */
    public int limit()
    {
        return limit;
    }

    /** Bytes of the kept messages, as the limit counts them. */
    public long keptBytes()
    {
        return keptBytes;
    }

    /**
     * Sends a message to an open session.
     *
     * @param index of the entry that is being applied.
     * @return number of the message in the session.
     * @throws IllegalArgumentException if the message is too long.
     */
    long push(final long sessionId, final long index, final DirectBuffer buffer, final int offset, final int length)
    {
        checkLength(length);
        PushStream stream = stream(PushStream.SESSION, sessionId);
        if (null == stream)
        {
            stream = add(new PushStream(PushStream.SESSION, sessionId, 0));
        }
        return send(stream, index, buffer, offset, length);
    }

    /**
     * Sends a message to all subscribers of a topic.
     *
     * @param index of the entry that is being applied.
     * @return number of the message in the topic, or {@link Services#TOPIC_LIMIT}.
     * @throws IllegalArgumentException if the message is too long.
     */
    public long publish(
        final long topic, final long index, final DirectBuffer buffer, final int offset, final int length)
    {
        checkLength(length);
        PushStream stream = stream(PushStream.TOPIC, topic);
        if (null == stream)
        {
            if (topics.size() >= Services.MAX_TOPICS)
            {
                return Services.TOPIC_LIMIT;
            }
            stream = add(new PushStream(PushStream.TOPIC, topic, 0));
        }
        return send(stream, index, buffer, offset, length);
    }

    /** Number of the last message of a topic, 0 if there was none. */
    public long lastOfTopic(final long topic)
    {
        final PushStream stream = topics.get(topic);
        return null == stream ? 0 : stream.last;
    }

    /** Number of the last message to a session, 0 if there was none. */
    public long lastOfSession(final long sessionId)
    {
        final PushStream stream = sessions.get(sessionId);
        return null == stream ? 0 : stream.last;
    }

    /** Whether the numbers of a stream follow from indexes. */
    boolean hasGaps(final PushStream stream)
    {
        return mayBeUnequal && PushStream.SESSION == stream.kind;
    }

    private void checkLength(final int length)
    {
        if (length < 0 || length > maxLength)
        {
            throw new IllegalArgumentException("a message of " + length + " bytes is not within 0.." + maxLength +
                ": set ukehi.max.reply.length high enough, and alike on all members");
        }
    }

    private long send(
        final PushStream stream, final long index, final DirectBuffer buffer, final int offset, final int length)
    {
        if (latest != stream)
        {
            latest = stream;
        }
        digest -= mayBeUnequal ? 0 : stream.digest();
        stream.last++;
        if (hasGaps(stream))
        {
            stream.last = Math.max(stream.last, index * NUMBERS_PER_ENTRY + term * NUMBERS_PER_TERM);
        }
        digest += mayBeUnequal ? 0 : stream.digest();
        store(stream, stream.last, index, buffer, offset, length);
        while (keptBytes > limit && pages.head != stream.lastPosition)
        {
            dropOldest();
        }
        return stream.last;
    }

    private void store(
        final PushStream stream,
        final long number,
        final long index,
        final DirectBuffer buffer,
        final int offset,
        final int length)
    {
        final long position = pages.add(PushMessage.HEADER_LENGTH + length);
        final UnsafeBuffer page = pages.page(position);
        final int at = pages.offset(position);
        PushMessage.write(page, at, stream, number, index, buffer, offset, length);
        final int recordLength = PushMessage.RECORD_HEADER_LENGTH + length;
        final long hash = mayBeUnequal ? 0 : XxHash64.hash(page, at + PushMessage.RECORD_OFFSET, recordLength, 0);
        PushMessage.hash(page, at, hash);
        digest += hash;
        keptBytes += recordLength;
        if (stream.lastPosition >= pages.head)
        {
            PushMessage.next(pages.page(stream.lastPosition), pages.offset(stream.lastPosition), position);
        }
        else
        {
            stream.firstPosition = position;
        }
        stream.lastPosition = position;
    }

    private void dropOldest()
    {
        CoverageMark.PUSH_DROPPED.hit();
        final DirectBuffer page = pages.page(pages.head);
        final int at = pages.offset(pages.head);
        digest -= PushMessage.hash(page, at);
        keptBytes -= PushMessage.RECORD_HEADER_LENGTH + PushMessage.length(page, at);
        droppedIndex = PushMessage.index(page, at);
        final PushStream stream = stream(PushMessage.kind(page, at), PushMessage.id(page, at));
        if (null != stream)
        {
            stream.firstPosition = PushMessage.next(page, at);
            stream.lastDropped = PushMessage.number(page, at);
        }
        pages.dropOldest();
    }

    /** A session has ended. Its messages stay until they are dropped as the oldest. */
    void closeSession(final long sessionId)
    {
        final PushStream stream = sessions.remove(sessionId);
        if (null != stream)
        {
            streams.remove(stream);
            latest = null;
            digest -= stream.digest();
        }
    }

    private PushStream add(final PushStream stream)
    {
        (PushStream.SESSION == stream.kind ? sessions : topics).put(stream.id, stream);
        streams.add(stream);
        digest += stream.digest();
        return stream;
    }

    /** The messages to a session or of a topic; null before the first, and after the end of the session. */
    PushStream stream(final int kind, final long id)
    {
        return null != latest && id == latest.id && kind == latest.kind ?
            latest : (PushStream.SESSION == kind ? sessions : topics).get(id);
    }

    /** All messages of entries after this index are kept. */
    public long droppedIndex()
    {
        return droppedIndex;
    }

    /** A number that is equal for equal content, and very likely different otherwise; 0 before the first message. */
    public long digest()
    {
        return mayBeUnequal ? 0 : digest;
    }

    /** Freezes the content, to be written as records of a snapshot; null if there is nothing to write. */
    public SnapshotTask freeze()
    {
        return streams.isEmpty() && pages.head == pages.tail && LIMIT_DEFAULT == limit ? null :
            new PushSnapshot(this);
    }

    /**
     * Drops everything, and receives the records of a snapshot instead. Until the end nothing can be read, since what
     * is not there yet would look as if it was dropped.
     */
    public SnapshotLoader load()
    {
        pages.clear();
        streams.clear();
        sessions.clear();
        topics.clear();
        latest = null;
        limit(LIMIT_DEFAULT);
        keptBytes = 0;
        digest = 0;
        droppedIndex = 0;
        version++;
        isLoading = true;
        return new Loader();
    }

    /** Reads the records of a {@link PushSnapshot}. */
    private final class Loader implements SnapshotLoader
    {
        @Override
        public void onRecord(final DirectBuffer record, final int offset, final int length)
        {
            if (PushSnapshot.STREAMS == record.getInt(offset, LITTLE_ENDIAN))
            {
                restoreStreams(record, offset, offset + length);
            }
            else
            {
                restoreMessage(record, offset, length);
            }
        }

        @Override
        public void onEnd()
        {
            isLoading = false;
        }
    }

    private void restoreStreams(final DirectBuffer record, final int offset, final int end)
    {
        limit(record.getInt(offset + Integer.BYTES, LITTLE_ENDIAN));
        droppedIndex = record.getLong(offset + 2 * Integer.BYTES, LITTLE_ENDIAN);
        for (int at = offset + PushSnapshot.STREAMS_HEADER_LENGTH; at < end; at += PushSnapshot.STREAM_LENGTH)
        {
            final int kind = record.getInt(at, LITTLE_ENDIAN);
            final long id = record.getLong(at + Integer.BYTES, LITTLE_ENDIAN);
            final long last = record.getLong(at + Integer.BYTES + Long.BYTES, LITTLE_ENDIAN);
            if (PushStream.DROPPED == kind && sessions.containsKey(id))
            {
                sessions.get(id).lastDropped = last;
                continue;
            }
            if (PushStream.SESSION != kind && PushStream.TOPIC != kind || null != stream(kind, id))
            {
                throw new IllegalArgumentException("no stream of messages: " + id + " of kind " + kind);
            }
            add(new PushStream(kind, id, last));
        }
    }

    /** The messages come in the order in which they were sent. */
    private void restoreMessage(final DirectBuffer record, final int offset, final int length)
    {
        final int at = offset - PushMessage.RECORD_OFFSET;
        final int kind = PushMessage.kind(record, at);
        final long id = PushMessage.id(record, at);
        final PushStream stream = stream(kind, id);
        store(
            // The session may have ended. Nobody can read its message, which still counts for the limit.
            null == stream ? new PushStream(kind, id, 0) : stream,
            PushMessage.number(record, at), PushMessage.index(record, at), record,
            offset + PushMessage.RECORD_HEADER_LENGTH, length - PushMessage.RECORD_HEADER_LENGTH);
    }
}
