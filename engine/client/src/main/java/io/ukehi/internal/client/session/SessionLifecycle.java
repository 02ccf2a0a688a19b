package io.ukehi.internal.client.session;

/**
 * What the client knows about its session in the cluster. Only the table of transitions changes the state. Owned by the
 * thread that uses the client, except for {@link #ownedId()}.
 */
public final class SessionLifecycle
{
    /** Instead of a session's id. */
    static final long NO_ID = 0;

    /** The default {@code ukehi.session.timeout}, until a leader has named its own. */
    private static final long TIMEOUT_DEFAULT_NS = 10_000_000_000L;

    public enum State
    {
        /** The client has no session. */
        NONE,

        /** It has none, because the cluster has as many sessions as it may. */
        REFUSED,

        /** The program may send commands. */
        OPEN,

        /** As {@link #OPEN}, and the leader has just said so: a rare poll need not ask again before a command. */
        CONFIRMED,

        /** The cluster may have ended the session. The client asks the leader before it sends a command. */
        IN_DOUBT,

        /** The client has given the session up, because commands have no reply. It must send a Close. */
        CLOSE_DUE,

        /** It has sent the Close, and asks the leader whether the session is gone. */
        CLOSE_SENT,

        /** The session that the client has given up is gone. */
        CLOSED,

        /** The cluster has ended the session, or is another cluster. */
        ENDED
    }

    enum Event
    {
        /** The leader has opened the session, or still has it. */
        GRANTED,

        /** The leader has no room for a new session. */
        NO_ROOM,

        /** The member that was asked for a new session does not lead. */
        NOT_LEADER,

        /** The session has accepted a command. */
        COMMAND,

        /** The client may have missed the session's end, or must wait for the replies of a name's earlier holders. */
        DOUBT,

        /** Those replies have arrived. */
        INHERITED,

        /** The client stops waiting for its commands. */
        GIVE_UP,

        /** The client has sent a Close. */
        CLOSE,

        /** The cluster does not have the session that the client knows. */
        GONE,

        /** The cluster has ended a session of this client, perhaps before the client heard that it was opened. */
        OVER,

        /** The client has dealt with the session's end, and may ask for the next one. */
        FORGET
    }

    /** By event and state. Null means that the event changes nothing in that state. */
    private static final State[][] NEXT = new State[Event.values().length][State.values().length];

    static
    {
        // The event, the new state, and the states in which the event leads there.
        on(Event.GRANTED, State.OPEN, State.NONE, State.REFUSED);
        on(Event.GRANTED, State.CONFIRMED, State.IN_DOUBT);
        on(Event.GRANTED, State.CLOSE_DUE, State.CLOSE_SENT);
        on(Event.NO_ROOM, State.REFUSED, State.NONE);
        on(Event.NOT_LEADER, State.NONE, State.REFUSED);
        on(Event.COMMAND, State.OPEN, State.CONFIRMED);
        on(Event.DOUBT, State.IN_DOUBT, State.OPEN, State.CONFIRMED);
        on(Event.INHERITED, State.OPEN, State.IN_DOUBT);
        on(Event.GIVE_UP, State.CLOSE_DUE, State.OPEN, State.CONFIRMED, State.IN_DOUBT);
        on(Event.GIVE_UP, State.CLOSED, State.NONE, State.REFUSED);
        on(Event.CLOSE, State.CLOSE_SENT, State.CLOSE_DUE);
        on(Event.GONE, State.ENDED, State.OPEN, State.CONFIRMED, State.IN_DOUBT);
        on(Event.GONE, State.CLOSED, State.CLOSE_DUE, State.CLOSE_SENT);
        on(Event.OVER, State.ENDED, State.NONE, State.REFUSED, State.IN_DOUBT);
        on(Event.FORGET, State.NONE, State.values());
    }

    private State state = State.NONE;
    private long id = NO_ID;
    private volatile long ownedId = NO_ID;
    private long lastId = NO_ID;
    private long timeoutNs = TIMEOUT_DEFAULT_NS;

    private static void on(final Event event, final State next, final State... from)
    {
        for (final State state : from)
        {
            NEXT[event.ordinal()][state.ordinal()] = next;
        }
    }

    void on(final Event event)
    {
        final State next = NEXT[event.ordinal()][state.ordinal()];
        if (null != next)
        {
            state = next;
            id = State.NONE == next ? NO_ID : id;
        }
    }

    /** @param isOwned false if the program must not rely on the session, because the state machine has closed it. */
    void onGranted(final long sessionId, final long sessionTimeoutNs, final boolean isOwned)
    {
        on(Event.GRANTED);
        if (isOpen())
        {
            id = sessionId;
            lastId = sessionId;
            ownedId = isOwned ? id : NO_ID;
            timeoutNs = sessionTimeoutNs;
        }
    }

    /** The session is going to end. The holders of its locks must learn that before the cluster frees them. */
    public void disown()
    {
        ownedId = NO_ID;
    }

    public boolean is(final State other)
    {
        return other == state;
    }

    public boolean isOpen()
    {
        return State.OPEN == state || State.CONFIRMED == state;
    }

    /**
     * Whether the cluster no longer has the session. Late replies to its commands may still come, so the next session
     * needs another client id.
     */
    public boolean isGone()
    {
        return State.CLOSED == state || State.ENDED == state;
    }

    /** Whether the client has closed the session or is closing it, and has counted it as lost. */
    public boolean isGivenUp()
    {
        return State.CLOSE_DUE == state || State.CLOSE_SENT == state || State.CLOSED == state;
    }

    /** Whether the session is gone or given up. */
    boolean isEnding()
    {
        return isGone() || isGivenUp();
    }

    /** Id in the cluster, {@link #NO_ID} while there is none. */
    public long id()
    {
        return id;
    }

    /** Any thread: the id, or {@link #NO_ID} as soon as the client knows that the session ends. */
    public long ownedId()
    {
        return ownedId;
    }

    /** The id of the latest session, also after its end; {@link #NO_ID} before the first. */
    public long lastId()
    {
        return lastId;
    }

    /** The session timeout: the cluster ends the session of a client that is silent for so long. */
    public long timeoutNs()
    {
        return timeoutNs;
    }
}
