package io.ukehi.sim.world;

import io.ukehi.check.History;
import io.ukehi.statemachine.StateMachine;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/** The state machine of a simulated cluster, and the encoding of its commands, queries and replies. */
interface Dialect
{
    StateMachine newStateMachine();

    /** Longest command in bytes. */
    int maxCommandLength();

    /** Writes a command, the same bytes each time; returns its length. */
    int encodeCommand(History history, int op, MutableDirectBuffer buffer, int offset);

    /** Whether the state machine answers queries. */
    boolean hasQueries();

    /** Writes a query about a key; returns its length. */
    int encodeQuery(int read, int key, MutableDirectBuffer buffer);

    /** Reads a reply as the number {@code status | value << 8}, which clients compare. */
    long read(int nodeId, DirectBuffer reply, int offset, int length);

    /** Whether clients' histories are those of a key-value store. */
    boolean isKeyValue();
}
