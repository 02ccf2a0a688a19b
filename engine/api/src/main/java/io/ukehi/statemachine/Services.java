package io.ukehi.statemachine;

import org.agrona.DirectBuffer;

/**
 * What a state machine may ask of the engine. These services work on replicated state: every replica does the same at
 * the same entry.
 * <p>
 * Call them only from callbacks that change the state: {@link StateMachine#onCommand}, {@link StateMachine#onTimer},
 * {@link StateMachine#onNewTerm}, {@link StateMachine#onRulesVersionRaised}, {@link StateMachine#onSkipped} and the
 * callbacks for sessions. A call at another time, such as from {@link StateMachine#onQuery}, or on another thread
 * throws {@link IllegalStateException}, because only this replica would make it. The one exception is {@link #report}.
 */
public interface Services
{
    /** The result of {@link #push} if there is no such session, or it has ended. */
    long NO_SESSION = -1;

    /** The result of {@link #publish} if the topic is new and {@link #MAX_TOPICS} topics exist already. */
    long TOPIC_LIMIT = -2;

    /** The maximum number of topics. */
    int MAX_TOPICS = 64 * 1024;

    /** The upper bound of {@link #timerLimit()}. */
    int MAX_TIMERS = 16 * 1024 * 1024;

    /**
     * The id of the one timer that can still be set when the agreed limit of timers is reached. Use it for
     * housekeeping, for example.
     */
    long SPARE_TIMER_ID = Long.MAX_VALUE;

    /**
     * Sends a message to a client. The client gets the messages of its session in order, each exactly once, even if the
     * leader changes.
     * <p>
     * Every replica keeps the newest messages to all sessions and topics, up to the limit {@code
     * ukehi.push.retention}. A client that is too slow, or away for too long, learns which ones it has missed.
     *
     * @param sessionId the client's session: see {@link CommandHeader#sessionId()}.
     * @param buffer    the buffer that contains the message. The message is copied.
     * @param offset    the offset of the message in bytes.
     * @param length    the length of the message in bytes: at most the maximum length of a reply, and less than 4 MiB.
     * @return the number of the message in the session: 1, 2, 3, and so on; or {@link #NO_SESSION}.
     * @throws IllegalArgumentException if the message is too long.
     */
    long push(long sessionId, DirectBuffer buffer, int offset, int length);

    /**
     * Sends a message to all clients that have subscribed to a topic. In other respects it works like {@link #push}.
     *
     * @param topic any number. A topic begins with its first message, and is never removed.
     * @return the number of the message in the topic: 1, 2, 3, and so on; or {@link #TOPIC_LIMIT}.
     */
    long publish(long topic, DirectBuffer buffer, int offset, int length);

    /** The number of the last message of a topic, or 0 if there was none. */
    long lastPublished(long topic);

    /**
     * Sets a timer: {@link StateMachine#onTimer} is called once, at the first entry that the leader writes for timers
     * at or after the deadline. Timers fire in the order of their deadlines, and timers with the same deadline in the
     * order of their ids. They survive changes of the leader, restarts and snapshots.
     * <p>
     * This method allocates nothing, unless there are more timers than ever before. A pending timer takes about 50
     * bytes of heap, and at most 200 while a snapshot is written.
     *
     * @param timerId    an id that the state machine chooses. If a timer with this id is pending, it gets the new
     *                   deadline.
     * @param deadlineNs the deadline as cluster time, in nanoseconds since the epoch: see
     *                   {@link CommandHeader#clusterTimeNs()}. If it has passed, the timer fires soon.
     * @return false if the timer is new and {@link #timerLimit()} others are pending. The timer is then not set. See
     *         also {@link #SPARE_TIMER_ID}.
     */
    boolean schedule(long timerId, long deadlineNs);

    /**
     * The number of pending timers at which {@link #schedule} refuses a new one. The members agree on it from their
     * settings {@code ukehi.timer.limit}, so it may change between two entries. If the limit is lowered, the timers
     * that exceed it stay pending.
     * <p>
     * By default a member computes its capacity from its heap, at 200 bytes a timer: about 550,000 timers with
     * {@code -Xmx512m}. The limit begins as the lowest capacity of all members, once a leader has heard from each of
     * them. It rises when all members can hold more, and falls to a member's capacity when the pending timers fit that,
     * or when no member can hold that many. A member whose capacity is below the limit reports that.
     *
     * @return 1 or more; {@link #MAX_TIMERS} until the members have agreed.
     */
    default int timerLimit()
    {
        return MAX_TIMERS;
    }

    /**
     * Cancels a timer, so that it does not fire.
     *
     * @return false if no timer with this id is pending.
     */
    boolean cancel(long timerId);

    /**
     * Ends a client's session. No further command of the session is applied, and {@link StateMachine#onSessionClosed}
     * follows at the end of the current entry. The client still gets the replies and messages up to then, for at most
     * {@code ukehi.session.timeout}. The outcome of its other commands is unknown. The client opens a new session when
     * it offers another command, so remember whom you have shut out.
     *
     * @return false if there is no such session, or it is closed already.
     */
    default boolean close(final long sessionId)
    {
        throw new UnsupportedOperationException("these are not the engine's services");
    }

    /**
     * Tells the operator of a problem that does not stop the node. The node passes it to its error handler, also while
     * it replays its log. A report changes no state, so any callback from {@link StateMachine#onStart(Services)} on
     * may make one, on the thread that runs the callback.
     */
    default void report(final Throwable problem)
    {
        System.getLogger(Services.class.getName())
            .log(System.Logger.Level.WARNING, "the state machine reports a problem", problem);
    }
}
