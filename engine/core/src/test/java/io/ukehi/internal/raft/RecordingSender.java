package io.ukehi.internal.raft;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/** Keeps what a node says, as values; or hands it on; or says that there is no room. */
public final class RecordingSender implements PeerSender
{
    /** What it answers when it is asked for room. It refuses no message because of that. */
    public boolean hasRoomForEntries = true;
    private final int fromId;
    private final Predicate<PeerMessage> network;
    private final List<PeerMessage> sent = new ArrayList<>();
    private final List<String> snapshots = new ArrayList<>();
    private final Map<Integer, Boolean> routineByPeer = new HashMap<>();
    private boolean isBackPressured;

    /** Keeps everything. */
    public RecordingSender(final int fromId)
    {
        this.fromId = fromId;
        this.network = sent::add;
    }

    /**
     * Hands everything on and keeps nothing.
     *
     * @param network returns false if it does not take the message.
     */
    public RecordingSender(final int fromId, final Predicate<PeerMessage> network)
    {
        this.fromId = fromId;
        this.network = network;
    }

    /** Whether every message is refused from now on. */
    public void backPressured(final boolean isRefusing)
    {
        isBackPressured = isRefusing;
    }

    /** What was sent since the last {@link #clear()}. */
    public List<PeerMessage> sent()
    {
        return sent;
    }

    public void clear()
    {
        sent.clear();
    }

    @Override
    public boolean hasRoomForEntries(final int peerId)
    {
        return hasRoomForEntries;
    }

    /** Messages of one type, in order. */
    public <T extends PeerMessage> List<T> sent(final Class<T> type)
    {
        return sent.stream().filter(type::isInstance).map(type::cast).toList();
    }

    /** Messages of one type to one peer, in order. */
    public <T extends PeerMessage> List<T> sent(final Class<T> type, final int toId)
    {
        return sent(type).stream().filter(message -> toId == message.to()).toList();
    }

    /** The newest message of a type; fails if there is none. */
    public <T extends PeerMessage> T last(final Class<T> type)
    {
        return sent(type).getLast();
    }

    /** Whether the last message to a peer was routine. */
    public boolean wasRoutine(final int peerId)
    {
        return routineByPeer.get(peerId);
    }

    /** Messages about snapshots, one line for each; they are not part of {@link #sent()}. */
    public List<String> snapshots()
    {
        return snapshots;
    }

    @Override
    public boolean send(final Message message)
    {
        if (isBackPressured)
        {
            return false;
        }
        routineByPeer.put(message.peerId, message.isRoutine);
        final String to = " to " + message.peerId;
        return switch (message.type)
        {
            case SNAPSHOT_OFFER -> snapshots.add("offer " + message.attempt + to);
            case SNAPSHOT_CHUNK -> snapshots.add("chunk " + message.chunk + " of " + message.attempt + to);
            case SNAPSHOT_STATUS -> snapshots.add(
                message.snapshotStatus + " " + message.chunk + " of " + message.attempt + to);
            case SNAPSHOT_DIGEST -> snapshots.add("digest " + message.digest + " at " + message.index + to);
            default -> network.test(PeerMessage.of(fromId, message));
        };
    }
}
