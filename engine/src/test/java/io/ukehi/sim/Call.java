package io.ukehi.sim;

import io.ukehi.kv.KvCommand;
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
    boolean isSent;
    /** When the client must have ended it. */
    long dueNs;
    /** Whether the cluster was healthy when it began. */
    boolean isHealthy;
    /** Where a node was seen to apply it, and the reply; 0 and null before. */
    long index;
    byte[] reply;
    /** The user was told that it is applied up to this index, or never. */
    long finalIndex = Long.MAX_VALUE;

    Call(final int op, final byte[] command)
    {
        this.op = op;
        this.command = command;
    }

    /** Whether a command that is sent may be this call's. A command of an earlier session may never have been sent. */
    boolean mayBe(final long ofSessionId, final byte[] sent)
    {
        return (0 == sessionId || ofSessionId == sessionId) && (null != command ||
            LIBRARY_COMMANDS.contains(KvCommand.read(new UnsafeBuffer(sent), 0, sent.length).operation()));
    }
}
