package io.ukehi.internal.timing;

import java.util.concurrent.atomic.AtomicReference;
import org.agrona.concurrent.NanoClock;

/**
 * The stages of a client's command, in order, to measure where its time goes. Every n-th entry is marked, if the system
 * property {@value #PROPERTY} has the number n when the class is loaded. Otherwise a mark is a branch on a constant,
 * which the compiler removes. Marking begins when a node of this process has set the clock ({@link #start}), and
 * allocates nothing after that.
 * <p>
 * For measurements of <b>one</b> cluster in one process, since entries are known by their index alone, and times of
 * several threads are compared on one clock.
 */
public enum Stage
{
    /** The leader has read the command from the network, and is about to check its session. */
    INGRESS(1, false),
    /** The leader's log contains its entry. */
    APPEND(2, false),
    /** The leader begins to send the entry to a peer. Only the first successful attempt counts. */
    SEND(Stage.PEER_LIMIT, true),
    /** The peer's log contains the entry. It need not be durable. */
    FOLLOWER_APPEND(2 * Stage.PEER_LIMIT, true),
    /** The leader has received the peer's acknowledgement: the entry is as durable there as configured. */
    ACK(3 * Stage.PEER_LIMIT, true),
    /** The leader knows that the entry is committed. */
    COMMIT(3, false),
    /** The leader's state machine has applied the entry and replied. */
    APPLY(4, false),
    /** The leader begins to send the reply to the client. */
    EGRESS(5, false);

    /** With the number n, every n-th entry is marked. 0, the default, marks none. */
    public static final String PROPERTY = "ukehi.stages";

    /** Ids of peers whose stages are marked are lower. */
    public static final int PEER_LIMIT = 8;

    /**
     * Number of marked entries that are remembered. If every seventh is marked, they cover 28,672 entries, far more
     * than a client has in flight.
     */
    private static final int CAPACITY = 4096;

    private static final int EVERY = Integer.getInteger(PROPERTY, 0);
    private static final boolean IS_ON = EVERY > 0;
    private static final AtomicReference<StageMarks> MARKS = new AtomicReference<>();

    private final int place;
    private final boolean isOfPeer;

    Stage(final int place, final boolean isOfPeer)
    {
        this.place = place;
        this.isOfPeer = isOfPeer;
    }

    /** Whether each peer has its own time for this stage. */
    public boolean isOfPeer()
    {
        return isOfPeer;
    }

    /** Position of its time among those of an entry; the position for peer 0 if each peer has its own. */
    int place()
    {
        return place;
    }

    /** Whether stages are marked. */
    public static boolean isOn()
    {
        return IS_ON;
    }

    /** A node starts. From now on stages are marked if the property says so. Later clocks are ignored. */
    public static void start(final NanoClock clock)
    {
        if (IS_ON && null == MARKS.get())
        {
            MARKS.compareAndSet(null, new StageMarks(clock, EVERY, CAPACITY));
        }
    }

    /** The marks; null before {@link #start}, and if nothing is marked. Any thread. */
    public static StageMarks marks()
    {
        return IS_ON ? MARKS.get() : null;
    }

    /** Whether the stages of an entry are marked. */
    public static boolean isMarked(final long index)
    {
        final StageMarks marks = marks();
        return null != marks && marks.isMarked(index);
    }

    /** The present time, for a later mark; 0 if nothing is marked. */
    public static long nowNs()
    {
        final StageMarks marks = marks();
        return null == marks ? 0 : marks.nowNs();
    }

    /** As {@link StageMarks#begin}. */
    public static void begin(final long index, final long ingressNs)
    {
        final StageMarks marks = marks();
        if (null != marks)
        {
            marks.begin(index, ingressNs);
        }
    }

    /** The leader passes this stage with an entry. */
    public void mark(final long index)
    {
        mark(0, index, index);
    }

    /**
     * The leader passes this stage with a run of entries. The run is empty if the last index is lower than the first.
     */
    public void mark(final long fromIndex, final long toIndex)
    {
        mark(0, fromIndex, toIndex);
    }

    /** A peer passes this stage with a run of entries, or the leader passes it for that peer. */
    public void mark(final int peerId, final long fromIndex, final long toIndex)
    {
        final StageMarks marks = marks();
        if (null != marks)
        {
            marks.mark(this, peerId, fromIndex, toIndex);
        }
    }

    /** As above, with an earlier time from {@link #nowNs}. */
    public void mark(final int peerId, final long fromIndex, final long toIndex, final long timeNs)
    {
        final StageMarks marks = marks();
        if (null != marks)
        {
            marks.mark(this, peerId, fromIndex, toIndex, timeNs);
        }
    }
}
