package io.ukehi.sim;

import io.ukehi.statemachine.StateMachine;
import java.util.random.RandomGenerator;
import org.agrona.MutableDirectBuffer;

/**
 * Supplies your own state machine to the simulator, with the commands and queries that simulated clients send to it.
 * Pass an implementation to {@link Simulate#check}; the manual's page on testing a state machine explains how. The
 * simulator never calls it from two threads at once.
 */
public interface SimApplication
{
    /** The maximum length of a command, a query or a reply, in bytes. */
    int MAX_LENGTH = 1024;

    /** Returned by {@link #encodeQuery} if the state machine answers no queries. */
    int NO_QUERIES = -1;

    /** Returns a new state machine with an empty state. The simulator calls this at each start of a simulated node. */
    StateMachine newStateMachine();

    /**
     * Writes a command. Its bytes must depend only on the random numbers, because a client may send it more than once.
     *
     * @param random a generator that gives the same numbers each time the same command is written.
     * @param buffer the buffer to write the command into.
     * @param offset the offset in the buffer at which the command begins.
     * @return the length of the command in bytes, 0 to {@link #MAX_LENGTH}.
     */
    int encodeCommand(RandomGenerator random, MutableDirectBuffer buffer, int offset);

    /**
     * Writes a query. By default the simulated clients send no queries.
     *
     * @param random a generator that gives the same numbers each time the same query is written.
     * @param buffer the buffer to write the query into.
     * @param offset the offset in the buffer at which the query begins.
     * @return the length of the query in bytes, 0 to {@link #MAX_LENGTH}. If the state machine answers no queries,
     *         every call must return {@link #NO_QUERIES}.
     */
    default int encodeQuery(final RandomGenerator random, final MutableDirectBuffer buffer, final int offset)
    {
        return NO_QUERIES;
    }
}
