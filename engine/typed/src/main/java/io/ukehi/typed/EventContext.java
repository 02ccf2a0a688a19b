package io.ukehi.typed;

import io.ukehi.statemachine.CommandHeader;
import io.ukehi.statemachine.Services;
import java.time.Duration;
import java.time.Instant;

/**
 * The time, timers and messages of a {@link TypedMachine}'s callback. Timers and messages take effect only if the
 * callback is not refused. The object is valid only during the callback.
 */
public interface EventContext
{
    /** The cluster time, which never decreases. Use no other clock. See {@link CommandHeader#clusterTimeNs()}. */
    Instant time();

    /**
     * Returns an id that this machine has not given out before, for a row or a timer. Ids rise by one from
     * 5,000,000,000,000,001, so they differ from those that an earlier build took from {@link Context#index()}. A
     * refusal undoes the call. A restore or a recovery of the quorum lets the ids jump past all earlier ones, by the
     * time of day. From then on, many elections can make them jump too.
     */
    default long newUniqueId()
    {
        throw new UnsupportedOperationException("this is not the context of a TypedMachine");
    }

    /**
     * Sets a timer, so that {@link TypedMachine#applyTimer(long, Context)} is called once at or after a cluster time.
     * Timers survive restarts and changes of the leader.
     *
     * @param timerId  an id of your choice, such as {@link #newUniqueId()}. A pending timer gets the new deadline.
     * @param deadline a time after the year 2262 counts as that year.
     * @throws Refused if the timer is new, and as many as {@code ukehi.timer.limit} are pending.
     */
    void schedule(long timerId, Instant deadline);

    /** As {@link #schedule(long, Instant)}, at a delay after {@link #time()}. */
    void schedule(long timerId, Duration delay);

    /** Cancels a timer. Returns false if no timer with this id is pending. */
    boolean cancel(long timerId);

    /**
     * Sends a message to the client of a session, as {@link Services#push} does.
     *
     * @return the number of the message in the session, or {@link Services#NO_SESSION} if the session has ended;
     *         0 below the {@link MessageType#since version} of the type, when nothing is sent.
     * @throws Refused if the message cannot be encoded, or is longer than 1,023 KiB.
     */
    <M> long push(long sessionId, MessageType<M> type, M message);

    /**
     * Sends a message to the subscribers of a topic, as {@link Services#publish} does.
     *
     * @return the number of the message in the topic; 0 below the version of the type.
     * @throws Refused as {@link #push} does, or if the topic is new and {@link Services#MAX_TOPICS} exist.
     */
    <M> long publish(long topic, MessageType<M> type, M message);

    /** Ends a client's session, as {@link Services#close} does. Returns false if it has ended already. */
    boolean closeSession(long sessionId);
}
