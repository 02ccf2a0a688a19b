package io.ukehi.replay;

import io.ukehi.statemachine.Callback;
import io.ukehi.statemachine.CommandHeader;
import java.time.Instant;
import java.util.List;

/**
 * One call of a state machine in a {@link Replay}, with its effects. Commands, results, messages and rows are the
 * records of a typed machine. The store has a {@code KvCommand}, the name of a status, and rows of {@code byte[]} in
 * table 1. Anything else is a {@code byte[]}. A step never changes, so you may keep it.
 */
public interface ReplayStep
{
    /** How a call has ended. */
    enum Outcome
    {
        /** The call has returned. */
        APPLIED,
        /** A machine with tables or the store has refused the call, and changed nothing. */
        REFUSED,
        /** The call has thrown in the cluster, or an operator has passed over it. */
        FAILED
    }

    /**
     * A row of a table.
     *
     * @param table the table's number.
     * @param key   the row's key.
     * @param value the row's value; null if the step has removed the row.
     */
    record Row(int table, Object key, Object value)
    {
    }

    /**
     * A message to clients.
     *
     * @param isOfTopic whether it was published on a topic, and not pushed to a session.
     * @param target    the topic, or the session's id.
     * @param number    the message's number in that topic or session.
     * @param content   the message.
     */
    record Message(boolean isOfTopic, long target, long number, Object content)
    {
    }

    /** The index of the entry. Several steps have the same one if the entry fires several timers, for example. */
    long index();

    /** The cluster time of the entry. */
    Instant time();

    /** The time of day that the members' clocks showed at the entry. Moments mean this time. */
    default Instant timeOfDay()
    {
        return time();
    }

    /** Which method of the state machine was called. */
    Callback callback();

    /** The session of a command, as in {@link CommandHeader#sessionId()}; otherwise the timer, session or term. */
    long id();

    /** The name of a command's sender, or else the name in its certificate; null if it has neither. */
    String sender();

    /** The command; null for any other callback. */
    Object command();

    /** How the call has ended. */
    Outcome outcome();

    /** The reply to a command, or the reason for a refusal; otherwise null. */
    Object result();

    /** The messages that the call has sent. */
    List<Message> messages();

    /**
     * The rows that the call has written or removed, each with its last value. Those of a bulk command lie in a
     * temporary file, so go through the list instead of copying it, on the replay's thread.
     */
    List<Row> rows();
}
