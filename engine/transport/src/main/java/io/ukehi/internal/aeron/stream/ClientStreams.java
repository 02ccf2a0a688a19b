package io.ukehi.internal.aeron.stream;

import io.aeron.ChannelUri;
import io.aeron.CommonContext;
import io.ukehi.internal.aeron.SharedMemory;
import io.ukehi.internal.connection.StreamNeed;
import io.ukehi.internal.connection.TermLengths;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.agrona.collections.Long2LongHashMap;

/**
 * Keeps the streams to and from a member's clients within their share of the shared memory. A stream counts at its
 * whole length, from the moment it is admitted until the media driver has removed its file.
 * <p>
 * The driver itself counts the bytes of all its files. What belongs to neither the driver nor the links between members
 * is the clients'. A stream to a client has no file at first, so it is counted here for a moment.
 * <p>
 * Any thread. It takes a lock only when a stream is opened.
 */
public final class ClientStreams
{
    /** A client begins a stream with this id of its first term buffer if it can go on without the stream. */
    public static final int GROWTH_TERM_ID = 0x67726F77;

    /** Short streams that only newcomers and operators get, and those of them that only operators get. */
    static final int SPARE_STREAMS = 36;
    static final int OPERATOR_STREAMS = 12;

    /** Streams of clients that have gone stay for some seconds. */
    private static final int LINGERING_STREAMS = 64;

    private static final long SHORT_LENGTH = TermLengths.streamLength(TermLengths.SHORT);
    private static final long OPENING_NS = TimeUnit.MILLISECONDS.toNanos(250);
    private static final long ACCEPTED_NS = TimeUnit.SECONDS.toNanos(5);
    private static final long REPORT_INTERVAL_NS = TimeUnit.MINUTES.toNanos(1);
    private static final int KIB = 1024;

    /** Bytes or streams that are counted for at least one interval, and at most two. */
    private static final class Recent
    {
        private final long intervalNs;
        private long newer;
        private long older;
        private long sinceNs;

        Recent(final long intervalNs)
        {
            this.intervalNs = intervalNs;
        }

        /** Returns whether an interval has ended. */
        boolean advance(final long nowNs)
        {
            final long ageNs = Math.abs(nowNs - sinceNs);
            if (ageNs >= intervalNs)
            {
                older = ageNs < 2 * intervalNs ? newer : 0;
                newer = 0;
                sinceNs = nowNs;
            }
            return ageNs >= intervalNs;
        }

        long length()
        {
            return newer + older;
        }
    }

    private final long limit;
    private final long driverLength;
    private final long shortOnlyLength;
    private final int streamLimit;
    private final int maxTermLength;
    private final Consumer<String> reports;
    private final AtomicLong membersLength = new AtomicLong();
    private final Recent opening = new Recent(OPENING_NS);
    /** Streams from clients. One that has ended keeps its counters in the driver for ten seconds. */
    private final Recent accepted = new Recent(ACCEPTED_NS);
    /** Term buffer lengths of the streams that were just accepted. Their senders repeat the request. */
    private final Long2LongHashMap admitted = new Long2LongHashMap(0);
    private volatile long usedLength;
    private volatile long refusedCount;
    private long lentLength;
    private boolean hasReported;
    private long reportedNs;

    /**
     * @param limit         bytes for the streams of clients.
     * @param driverLength  bytes of the driver's files without any stream.
     * @param places        clients that all groups together take.
     * @param maxTermLength the longest term buffer of any stream. The driver stands still while it frees a very long
     *                      one.
     * @param reports       gets the reason for a refusal, at most once a minute.
     */
    public ClientStreams(
        final long limit,
        final long driverLength,
        final int places,
        final int maxTermLength,
        final Consumer<String> reports)
    {
        this.limit = limit;
        this.driverLength = driverLength;
        this.maxTermLength = maxTermLength;
        this.reports = reports;
        shortOnlyLength = Math.min(lengthFor(places), limit / 4);
        streamLimit = streamsFor(places);
    }

    /** Bytes that so many clients need while none is busy. */
    public static long lengthFor(final int places)
    {
        return (2L * places + SPARE_STREAMS) * SHORT_LENGTH;
    }

    /** The inverse of {@link #lengthFor}. */
    public static long placesIn(final long length)
    {
        return (length / SHORT_LENGTH - SPARE_STREAMS) / 2;
    }

    /** Most streams that come from so many clients. Each client has two while its stream grows. */
    public static int streamsFor(final int places)
    {
        return 2 * places + LINGERING_STREAMS + SPARE_STREAMS;
    }

    /** Tells the member that a publication may be refused without harm. */
    public static void markAsGrowth(final ChannelUri channel)
    {
        if (!channel.containsKey(CommonContext.INITIAL_TERM_ID_PARAM_NAME))
        {
            channel.put(CommonContext.INITIAL_TERM_ID_PARAM_NAME, Integer.toString(GROWTH_TERM_ID));
            channel.put(CommonContext.TERM_ID_PARAM_NAME, Integer.toString(GROWTH_TERM_ID));
            channel.put(CommonContext.TERM_OFFSET_PARAM_NAME, "0");
        }
    }

    /** The streams between members have become longer by so many bytes, or shorter. */
    public void onMembersStreams(final long difference)
    {
        membersLength.addAndGet(difference);
    }

    /**
     * Keeps so many bytes from the clients until the next call, if that leaves them their usual share.
     *
     * @return whether it does.
     */
    public synchronized boolean lend(final long length)
    {
        lentLength = limit - usedLength - length >= SharedMemory.CLIENTS_LENGTH ? length : 0;
        return lentLength == length;
    }

    /** Takes the length of all the driver's files. */
    public void measure(final long mappedLength)
    {
        usedLength = Math.max(0, mappedLength - driverLength - membersLength.get());
    }

    /** Whether the member may open a stream to a client. If so, it counts as opened. */
    public synchronized boolean take(
        final int termLength, final StreamNeed need, final long mappedLength, final long nowNs)
    {
        advance(mappedLength, nowNs);
        final long length = TermLengths.streamLength(termLength);
        if (length > room(termLength, need))
        {
            return refuse("to a client", termLength, need, noRoom(), nowNs);
        }
        opening.newer += length;
        return true;
    }

    /**
     * Whether the driver may accept a stream from a client. {@link #onAccepted} follows if it does.
     *
     * @param stream      as {@link StreamKey#of}.
     * @param streamCount streams that come from clients now.
     */
    public synchronized boolean admits(
        final long stream,
        final Object from,
        final int termLength,
        final StreamNeed need,
        final int streamCount,
        final long mappedLength,
        final long nowNs)
    {
        advance(mappedLength, nowNs);
        if (termLength == admitted.get(stream))
        {
            return true;
        }
        final long length = TermLengths.streamLength(termLength);
        final String obstacle = termLength > maxTermLength ?
            "its term buffers may have at most " + maxTermLength / KIB +
            " KiB. Lower the client's ukehi.client.term.length" :
            Math.max(streamCount, accepted.length()) >= streamLimit - keptFrom(need) ?
            "it has " + streamCount + " streams from clients, and has accepted " + accepted.length() +
            " in the last seconds. Close clients, keep them open for longer, or raise ukehi.session.limit" :
            length > room(termLength, need) ? noRoom() : null;
        return null == obstacle || refuse("from " + from, termLength, need, obstacle, nowNs);
    }

    /** The driver has made the file of a stream from a client, or is about to. */
    public synchronized void onAccepted(final long stream, final int termLength)
    {
        admitted.put(stream, termLength);
        accepted.newer++;
    }

    private void advance(final long mappedLength, final long nowNs)
    {
        measure(mappedLength);
        accepted.advance(nowNs);
        if (opening.advance(nowNs))
        {
            admitted.clear();
        }
    }

    /** Short streams that are kept for those with a greater need. */
    private static int keptFrom(final StreamNeed need)
    {
        return switch (need)
        {
            case OPERATOR -> 0;
            case NEWCOMER -> OPERATOR_STREAMS;
            default -> SPARE_STREAMS;
        };
    }

    /** Long streams leave room for short ones, and those that only make a connection faster leave room for all. */
    private long room(final int termLength, final StreamNeed need)
    {
        final long ofShort = limit - lentLength - keptFrom(need) * SHORT_LENGTH;
        final long ofLong = Math.min(ofShort, limit - lentLength - shortOnlyLength);
        final long ofAllGrowth = Math.min(ofLong / 2, Math.max(SharedMemory.CLIENTS_LENGTH, ofLong / 4));
        // The longest streams leave room for others to take their first step.
        final long ofGrowth = termLength < TermLengths.LONG ? ofAllGrowth : ofAllGrowth / 4 * 3;
        final long ceiling = StreamNeed.GROWTH == need ? ofGrowth : termLength > TermLengths.SHORT ? ofLong : ofShort;
        return ceiling - usedLength - opening.length();
    }

    private String noRoom()
    {
        return "the streams of its clients take " + (usedLength + opening.length()) / KIB / KIB + " of " +
            limit / KIB / KIB + " MiB of shared memory, and it keeps the rest for short streams. " +
            "Give the member more shared memory (--shm-size, ukehi.shared.memory.limit)";
    }

    private boolean refuse(
        final String which, final int termLength, final StreamNeed need, final String obstacle, final long nowNs)
    {
        if (StreamNeed.GROWTH != need)
        {
            refusedCount++;
            if (!hasReported || nowNs - reportedNs >= REPORT_INTERVAL_NS)
            {
                hasReported = true;
                reportedNs = nowNs;
                reports.accept("refuses a stream " + which + " with term buffers of " + termLength / KIB +
                    " KiB, because " + obstacle);
            }
        }
        return false;
    }

    /** Bytes for the streams of clients. */
    public long limit()
    {
        return limit;
    }

    /** Bytes of the streams of clients when they were last measured. */
    public long usedLength()
    {
        return usedLength;
    }

    /** Requests for streams that clients needed and did not get. */
    public long refusedCount()
    {
        return refusedCount;
    }
}
