package io.ukehi.typed;

import io.ukehi.statemachine.ClientIdentity;
import io.ukehi.statemachine.CommandHeader;
import java.util.Optional;

/** The context of a command, a timer or a new term. It also describes the entry of the log. */
public interface Context extends EventContext
{
    /**
     * The entry's position in the log. Timers that fire together share it, so take ids from {@link #newUniqueId}.
     * <p>
     * If a timer takes the index as a {@code Long} key, and replaces another timer's row without reading it, the node
     * reports that once for each table, and so does the test kit. It does not notice an index inside another key, or
     * one that serves only as the id of a timer. A released machine that took its ids from indexes must call
     * {@link #newUniqueId} only from a new state machine version on.
     */
    long index();

    /** The term of the leader that wrote the entry. */
    long term();

    /** The entry's fencing token. See {@link CommandHeader#fencingToken()}. */
    long fencingToken();

    /** The session of the client that sent the command. See {@link CommandHeader#sessionId()}. */
    long sessionId();

    /** The name and role in the client's certificate, if it has one. See {@link CommandHeader#client()}. */
    Optional<ClientIdentity> client();

    /** The name that the command's sender holds, if it has one. See {@link CommandHeader#senderName()}. */
    default Optional<String> senderName()
    {
        return Optional.empty();
    }
}
