package io.ukehi.sim.world;

import io.ukehi.kv.KvCommand;
import java.util.Arrays;
import java.util.Set;
import org.agrona.concurrent.UnsafeBuffer;

/** A command that a {@link User} has given to its client, and what became of it. */
final class Call
{
    static final int NO_OP = -1;

    private static final Set<String> LIBRARY_COMMANDS = Set.of("acquire", "renew", "release", "watch");

    /** Its row in the history of the clients' keys, or {@link #NO_OP}. */
    final int op;
    /** Null if the library chooses the bytes. */
    final byte[] command;
    /** Null unless the command is a transaction. */
    WatchedTransaction transaction;
    /** In which the client has accepted it; 0 while the user cannot know. */
    long sessionId;
    /** Whether it waits in the queue of an {@code AsyncClient}, where it may fail. Its bytes are unique. */
    boolean isQueued;
    boolean isSent;
    /** Whether the first node that applies it has yet to decide whether it throws. */
    boolean mayThrow;
    boolean isDoomed;
    /** When the client must have ended it. */
    long dueNs;
    /** Whether the cluster was healthy when it began. */
    boolean isHealthy;
    /** Where a node was seen to apply it, and the reply; 0 and null before. */
    long index;
    byte[] reply;
    /** The user was told that it is applied up to this index, or never. */
    long finalIndex = Long.MAX_VALUE;

    /** Null unless it has a request key. */
    RequestKeys.Request request;
    /** What was committed when a call with a key began. */
    long beganIndex;
    /** Null unless a named sender has given it a number. */
    SenderNames.Holder holder;
    long number;
    /** Whether that number is not above an earlier one. */
    boolean isStale;
    /** Whether a program has handled its reply, or has given it up. */
    boolean isHandled;
    /** When the program was told that its outcome is unknown; negative if it was not. */
    long unknownNs = -1;
    /** Whether its client has told the cluster that it may drop the reply. */
    boolean isConfirmed;
    /** In which the client has accepted a command with a key; 0 if that is not known. */
    long keySessionId;
    /** Of the entry that has applied a command with a key or a number. */
    long token;
    long clusterTimeNs;

    Call(final int op, final byte[] command)
    {
        this.op = op;
        this.command = command;
    }

    /** Whether a command that is sent may be this call's. A command of an earlier session may never have been sent. */
    boolean mayBe(final long ofSessionId, final byte[] sent)
    {
        return isQueued ? Arrays.equals(command, sent) :
            (0 == sessionId || ofSessionId == sessionId) && (null != command ||
            LIBRARY_COMMANDS.contains(KvCommand.read(new UnsafeBuffer(sent), 0, sent.length).operation()));
    }

    /** Whether it has a key or a number. Then the {@link OnceMachine} always knows whether it was applied. */
    boolean isOnce()
    {
        return null != request || null != holder;
    }

    /** Whether a command with a key or a number was applied with this result. */
    boolean hasResult(final long toldIndex, final long toldToken, final byte[] toldReply)
    {
        return 0 != index && index == toldIndex && token == toldToken && Arrays.equals(reply, toldReply);
    }

    @Override
    public String toString()
    {
        return null != request ? request.key.toString() : null != holder ? "number " + number : "op " + op;
    }
}
