package io.ukehi.bridge;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.aeron.cluster.client.ClusterException;
import io.aeron.cluster.codecs.CloseReason;
import io.aeron.exceptions.AeronException;
import io.ukehi.internal.statemachine.Decider;
import io.ukehi.internal.statemachine.DeciderHost;
import io.ukehi.internal.statemachine.EngineServices;
import io.ukehi.internal.statemachine.Timers;
import io.ukehi.statemachine.CommandHeader;
import io.ukehi.statemachine.Services;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableRingBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * Lets the leader decide which timers fire, which messages the service gets from itself, and which sessions close, as
 * Aeron's consensus module does. Each member remembers what its own service has asked for, so that it can decide when
 * it leads. A decision is the service's position when the leader made it (8), and then events, all little-endian:
 * <pre>
 *   1 timer     kind (4) | id (8) | deadline in nanoseconds (8)
 *   2 message   kind (4) | position at which it was sent (8) | length (4) | bytes
 *   3 closing   kind (4) | session id (8) | Aeron's reason (4)
 *   4 message   as 2, and the leader has a further one from the same position
 *   5 piece     as 2: a part of a message that is too long for an entry. The next message in this term ends it
 * </pre>
 * <p>
 * Before the first decision of a cluster, each member runs these events itself. So a log that release 0.3.0 has written
 * means what it meant there. The path of an event allocates nothing.
 */
final class LeaderDecisions implements Decider
{
    private static final int TIMER = 1;
    private static final int MESSAGE = 2;
    private static final int CLOSING = 3;
    private static final int MESSAGE_OF_SEVERAL = 4;
    private static final int PIECE = 5;
    private static final int ID_OFFSET = Integer.BYTES;
    private static final int VALUE_OFFSET = ID_OFFSET + Long.BYTES;
    private static final int TIMER_LENGTH = VALUE_OFFSET + Long.BYTES;
    private static final int HEAD_LENGTH = VALUE_OFFSET + Integer.BYTES;

    /** A decision takes no further event after so many bytes. */
    private static final int FULL_LENGTH = 64 * 1024;

    /** No command precedes this index: an import has its snapshot at index 1, and its members at index 2. */
    private static final long FIRST_TERM_INDEX = 3;

    boolean isWanted = true;
    boolean isKeepingSessions;
    private final ServiceHost host;
    private final BridgeState state;
    private final SessionRouter sessions;
    /** Sessions from before the start of all members, which this leader ends. */
    private final ArrayList<BridgeSession> outlived = new ArrayList<>();
    private final Timers.Visitor timerEncoder = this::encodeTimer;
    private final ExpandableRingBuffer.MessageConsumer messageEncoder = this::encodeMessage;
    private final Predicate<BridgeSession> isEnded;
    /** Null if a program calls the bridge with other services than the engine's. */
    private DeciderHost member;
    /** Whether the cluster is known to have had no command. */
    private boolean isUnused;
    private boolean hasLed;
    private MutableDirectBuffer out;
    private int outLength;
    private int maxOutLength;
    /** Of the last message in the decision that is being written; 0 if it has none. */
    private int messageOffset;
    /** A message costs about as much as a timer, so a decision has the same limit for both. */
    private int messagesLeft;

    /** Where the next event of the decision that is being applied begins, and whether one has used the own timer. */
    private int eventOffset;
    private boolean isOwnTimerUsed;

    LeaderDecisions(final ServiceHost host, final BridgeState state, final SessionRouter sessions)
    {
        this.host = host;
        this.state = state;
        this.sessions = sessions;
        isEnded = session -> session != state.session(session.id());
    }

    /**
     * With other services than the engine's, the bridge works without a decider. It must not find a way around them,
     * because the snapshots of such a cluster have digests that cover timers and messages.
     */
    void open(final Services services)
    {
        if (services instanceof final EngineServices engine)
        {
            member = engine.decideBy(this);
            host.scratchDirectoryName = member.scratchDirectoryName;
            host.timers.ofMember = member.timers;
        }
        else if (null != services)
        {
            services.report(new ClusterException("the ServiceBridge was started with " + services.getClass().getName() +
                " in place of the node's services. So the service must set the same timers and send the same " +
                "messages on all members, sessions outlive a restart, a slow gateway may lose its sessions, " +
                "snapshots are taken by default and pass through memory, and a failed node runs no termination " +
                "hook: for a new cluster, let the wrapper pass on the services that its onStart gets",
                AeronException.Category.WARN));
        }
    }

    boolean hasMemberFailed()
    {
        return null != member && member.hasFailed;
    }

    @Override
    public boolean areMessagesEqual()
    {
        return false;
    }

    @Override
    public boolean isPaced(final long sessionId)
    {
        return state.isGateway(sessionId);
    }

    @Override
    public boolean hasUndecidedMessages()
    {
        return state.ownMessages.count() > 0;
    }

    /** Nothing shows that the snapshot restores the service, and Aeron Cluster has perhaps never asked for one. */
    @Override
    public boolean hasDefaultSnapshots()
    {
        return false;
    }

    /** As in Aeron Cluster, a leader that was elected at its start ends all sessions. */
    void onNewTerm(final long index)
    {
        isUnused |= index <= FIRST_TERM_INDEX;
        if (null == member || member.hasFollowed)
        {
            outlived.clear();
        }
        else if (host.isLeading() && wouldEndSessions())
        {
            outlived.addAll(state.sessions.reversed());
        }
        hasLed |= host.isLeading();
    }

    private boolean wouldEndSessions()
    {
        return !hasLed && isWanted && !isKeepingSessions && !member.hasFollowed;
    }

    /** The service gets a command or a timer, or a snapshot that may contain some. */
    void onUse()
    {
        isUnused = false;
    }

    @Override
    public boolean isWanted()
    {
        return isWanted;
    }

    @Override
    public boolean isInForce()
    {
        return state.isDecided;
    }

    @Override
    public boolean isBeginning()
    {
        return isWanted && isUnused && !state.isDecided;
    }

    @Override
    public boolean isDue()
    {
        return !state.isDecided || !state.closing.isEmpty() || !outlived.isEmpty();
    }

    /** A service that has started from a snapshot may not know the sessions that are going to end. */
    @Override
    public boolean precedesCommands(final boolean isTermApplied)
    {
        return !outlived.isEmpty() || !isTermApplied && wouldEndSessions();
    }

    @Override
    public int encode(
        final MutableDirectBuffer buffer, final int maxLength, final int timerLimit, final long clusterTimeNs)
    {
        out = buffer;
        maxOutLength = maxLength;
        messagesLeft = timerLimit;
        out.putLong(0, state.position, LITTLE_ENDIAN);
        outLength = Long.BYTES;
        encodeClosings(outlived, CloseReason.TIMEOUT);
        encodeClosings(state.closing, CloseReason.SERVICE_ACTION);
        // The members note when a timer was set only after the first decision, so that one cannot fire any.
        member.timers.visitDue(clusterTimeNs, state.isDecided ? timerLimit : 0, timerEncoder);
        return outLength;
    }

    /** The first event always has room, so that each decision gets somewhere. */
    private boolean hasRoom(final int length)
    {
        return Long.BYTES == outLength || outLength < FULL_LENGTH && outLength + length <= maxOutLength;
    }

    private void encodeClosings(final List<BridgeSession> ending, final CloseReason reason)
    {
        for (int i = 0; i < ending.size() && hasRoom(HEAD_LENGTH); i++)
        {
            encodeHead(CLOSING, ending.get(i).id(), reason.value());
        }
    }

    private void encodeHead(final int kind, final long id, final int value)
    {
        out.putInt(outLength, kind, LITTLE_ENDIAN);
        out.putLong(outLength + ID_OFFSET, id, LITTLE_ENDIAN);
        out.putInt(outLength + VALUE_OFFSET, value, LITTLE_ENDIAN);
        outLength += HEAD_LENGTH;
    }

    private boolean encodeTimer(final long timerId, final long deadlineNs)
    {
        if (ServiceTimers.OWN_TIMER == timerId)
        {
            messageOffset = 0;
            state.ownMessages.forEach(messageEncoder);
            if (0 == messageOffset && state.ownMessages.count() > 0)
            {
                // The timer keeps its place, so that the next decision begins with this message.
                return false;
            }
        }
        if (!hasRoom(TIMER_LENGTH))
        {
            return false;
        }
        out.putInt(outLength, TIMER, LITTLE_ENDIAN);
        out.putLong(outLength + ID_OFFSET, timerId, LITTLE_ENDIAN);
        out.putLong(outLength + VALUE_OFFSET, deadlineNs, LITTLE_ENDIAN);
        outLength += TIMER_LENGTH;
        return true;
    }

    private boolean encodeMessage(final DirectBuffer buffer, final int offset, final int length, final int next)
    {
        final long stamp = buffer.getLong(offset);
        if (0 != messageOffset && stamp == out.getLong(messageOffset + ID_OFFSET, LITTLE_ENDIAN))
        {
            out.putInt(messageOffset, MESSAGE_OF_SEVERAL, LITTLE_ENDIAN);
        }
        final int from = OwnMessages.STAMP_LENGTH + (0 == messageOffset ? state.pieceLength : 0);
        if (messagesLeft-- <= 0 || !hasRoom(HEAD_LENGTH + length - from))
        {
            return false;
        }
        final int taken = Math.min(length - from, maxOutLength - outLength - HEAD_LENGTH);
        final boolean isWhole = from + taken == length;
        messageOffset = isWhole ? outLength : 0;
        encodeHead(isWhole ? MESSAGE : PIECE, stamp, taken);
        out.putBytes(outLength, buffer, offset + from, taken);
        outLength += taken;
        return isWhole;
    }

    @Override
    public void onCommandSkipped(
        final CommandHeader header, final DirectBuffer buffer, final int offset, final int length)
    {
        host.onEntry(header.clusterTimeNs());
        host.skip(() -> sessions.onCommandSkipped(header.sessionId(), buffer, offset, length));
    }

    @Override
    public boolean apply(
        final CommandHeader header,
        final DirectBuffer buffer,
        final int offset,
        final int length,
        final boolean isResumed,
        final BooleanSupplier mustPause)
    {
        if (!isResumed)
        {
            begin(header, buffer, offset, length);
        }
        while (eventOffset < length)
        {
            applyEvent(buffer, offset + eventOffset);
            eventOffset += eventLength(buffer, offset + eventOffset);
            if (mustPause.getAsBoolean() && eventOffset < length)
            {
                return false;
            }
        }
        if (isOwnTimerUsed)
        {
            host.timers.scheduleOwnMessages();
            sessions.watchOrphans();
        }
        outlived.removeIf(isEnded);
        return true;
    }

    private void begin(final CommandHeader header, final DirectBuffer buffer, final int offset, final int length)
    {
        host.onEntry(header.clusterTimeNs());
        if (!isWanted && !state.isDecided)
        {
            host.onError(new ClusterException("decideOnEveryMember() has no effect, because a leader without it has " +
                "begun to decide for this cluster: remove the call"));
        }
        state.isDecided = true;
        state.isImport = false;
        final long decidedAt = buffer.getLong(offset, LITTLE_ENDIAN);
        forgetTimers(buffer, offset + Long.BYTES, offset + length, decidedAt);
        eventOffset = Long.BYTES;
        isOwnTimerUsed = false;
    }

    private void applyEvent(final DirectBuffer buffer, final int at)
    {
        final long id = buffer.getLong(at + ID_OFFSET, LITTLE_ENDIAN);
        final int value = buffer.getInt(at + VALUE_OFFSET, LITTLE_ENDIAN);
        final int kind = buffer.getInt(at, LITTLE_ENDIAN);
        if (CLOSING == kind && CloseReason.TIMEOUT.value() == value)
        {
            sessions.endOutlived(state.session(id));
        }
        else if (CLOSING == kind)
        {
            sessions.end(state.session(id), CloseReason.get(value));
        }
        else if (TIMER != kind)
        {
            isOwnTimerUsed |= onOwnMessage(kind, id, buffer, at + HEAD_LENGTH, value);
        }
        else if (ServiceTimers.OWN_TIMER == id)
        {
            sessions.endOrphans();
            isOwnTimerUsed = true;
        }
        else
        {
            host.onTimer(id);
        }
    }

    /** Returns false if the message is not complete yet. */
    private boolean onOwnMessage(
        final int kind, final long stamp, final DirectBuffer buffer, final int offset, final int length)
    {
        if (PIECE != kind && 0 == state.pieceLength)
        {
            state.ownMessages.onDelivered(stamp, MESSAGE == kind, length);
            host.onMessage(null, buffer, offset, length);
            return true;
        }
        state.piece.putBytes(state.pieceLength, buffer, offset, length);
        final int joinedLength = state.pieceLength + length;
        state.pieceLength = PIECE == kind ? joinedLength : 0;
        return PIECE != kind && onOwnMessage(kind, stamp, state.piece, 0, joinedLength);
    }

    /**
     * Removes this member's timers that the decision fires, before the service can set them again. A timer that the
     * service has moved since the leader decided stays pending. Another deadline alone does not show that, because the
     * service may have taken it from a local clock.
     */
    private void forgetTimers(final DirectBuffer buffer, final int offset, final int end, final long decidedAt)
    {
        for (int at = offset; at < end; at += eventLength(buffer, at))
        {
            final long id = buffer.getLong(at + ID_OFFSET, LITTLE_ENDIAN);
            if (TIMER == buffer.getInt(at, LITTLE_ENDIAN) &&
                (ServiceTimers.OWN_TIMER == id || state.timerSetAt(id) <= decidedAt ||
                member.timers.deadlineNs(id) == buffer.getLong(at + VALUE_OFFSET, LITTLE_ENDIAN)))
            {
                host.services.cancel(id);
            }
        }
        // The next leader to decide has applied this entry, so older positions no longer matter.
        state.forgetTimerPositions();
    }

    private static int eventLength(final DirectBuffer buffer, final int at)
    {
        return switch (buffer.getInt(at, LITTLE_ENDIAN))
        {
            case TIMER -> TIMER_LENGTH;
            case MESSAGE, MESSAGE_OF_SEVERAL, PIECE -> HEAD_LENGTH + buffer.getInt(at + VALUE_OFFSET, LITTLE_ENDIAN);
            case CLOSING -> HEAD_LENGTH;
            default -> throw new IllegalStateException("a later release has written this entry: upgrade this member");
        };
    }
}
