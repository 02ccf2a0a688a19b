package io.ukehi.statemachine;

import org.agrona.DirectBuffer;

/**
 * What a state machine may ask of the engine. All of it is replicated state: every replica does the same at the same
 * entry.
 * <p>
 * To be called only from callbacks that change the state: {@link StateMachine#onCommand}, {@link StateMachine#onTimer},
 * {@link StateMachine#onNewTerm} and the events of sessions. A call at another time, such as from
 * {@link StateMachine#onQuery}, or on another thread throws {@link IllegalStateException}, because only this replica
 * would make it.
 */
public interface Services
{
    /** Result of {@link #push}: there is no such session, or it has ended. */
    long NO_SESSION = -1;

    /** Result of {@link #publish}: it would be the first message of one topic too many. */
    long TOPIC_LIMIT = -2;

    /** Greatest number of topics. */
    int MAX_TOPICS = 64 * 1024;

    /** Upper bound of {@link #timerLimit()}. */
    int MAX_TIMERS = 16 * 1024 * 1024;

    /** The one timer that can be set at the limit on which the members have agreed, such as for housekeeping. */
    long SPARE_TIMER_ID = Long.MAX_VALUE;

    /**
     * Sends a message to a client. The client gets the messages of its session in order, each once, also if the leader
     * changes.
     * <p>
     * Every replica keeps the newest messages to all sessions and topics, up to the limit {@code
     * ukehi.push.retention}. A client that is too slow, or away for too long, learns which ones it has missed.
     *
     * @param sessionId of the client: {@link CommandHeader#sessionId()}.
     * @param buffer    with the message, which is copied.
     * @param offset    of the message in bytes.
     * @param length    of the message in bytes: at most the longest reply, and less than 4 MiB.
     * @return number of the message in the session: 1, 2, 3, and so on; or {@link #NO_SESSION}.
     * @throws IllegalArgumentException if the message is too long.
     */
    long push(long sessionId, DirectBuffer buffer, int offset, int length);

    /**
     * Sends a message to all clients that have subscribed to a topic. Otherwise as {@link #push}.
     *
     * @param topic any number. A topic begins with its first message, and is never removed.
     * @return number of the message in the topic: 1, 2, 3, and so on; or {@link #TOPIC_LIMIT}.
     */
    long publish(long topic, DirectBuffer buffer, int offset, int length);

    /** Number of the last message of a topic, 0 if there was none. */
    long lastPublished(long topic);

    /**
     * Sets a timer: {@link StateMachine#onTimer} is called once, at the first entry that the leader writes for timers
     * at or after the deadline. Timers fire by deadline, and those of one deadline by id. They survive changes of the
     * leader, restarts and snapshots.
     * <p>
     * Allocates nothing, unless there are more timers than ever before. A pending timer takes about 50 bytes of heap,
     * and at most 200 while a snapshot is written.
     *
     * @param timerId    chosen by the state machine. If a timer with this id is pending, it gets the new deadline.
     * @param deadlineNs cluster time in nanoseconds since the epoch, as {@link CommandHeader#clusterTimeNs()}. If it
     *                   has passed, the timer fires soon.
     * @return false if the timer is new and {@link #timerLimit()} others are pending. Then there is no new timer. See
     *         also {@link #SPARE_TIMER_ID}.
     */
    boolean schedule(long timerId, long deadlineNs);

    /**
     * Number of pending timers at which {@link #schedule} refuses a new one. The members agree on it from their
     * settings {@code ukehi.timer.limit}, so it may change between two entries. Timers above a lowered limit stay.
     *
     * @return 1 or more; {@link #MAX_TIMERS} until the members have agreed.
     */
    default int timerLimit()
    {
        return MAX_TIMERS;
    }

    /**
     * Cancels a timer. It does not fire any more.
     *
     * @return false if no timer with this id is pending.
     */
    boolean cancel(long timerId);

    /**
     * Ends a client's session. No further command of it is applied, and {@link StateMachine#onSessionClosed} follows at
     * the end of the present entry. The client still gets the replies and messages up to then. Its other commands end
     * as unknown. It opens a new session when it offers another command, so remember whom you have shut out.
     *
     * @return false if there is no such session, or it was closed before.
     */
    default boolean close(final long sessionId)
    {
        throw new UnsupportedOperationException("these are not the engine's services");
    }
}
