package io.ukehi.statemachine;

/**
 * Describes the log entry that is being applied: a command, an entry that fires timers, or the first entry of a term.
 * The node reuses this object for every entry, so read what you need and do not keep it.
 */
public interface CommandHeader
{
    /** The entry's position in the log. It rises by at least one from command to command. */
    long index();

    /** The term of the leader that accepted the command. */
    long term();

    /**
     * The fencing token of the command. Compared as unsigned numbers, tokens rise strictly from command to command,
     * even when the leader changes. Pass the token to resources that must refuse late writes. See
     * {@link io.ukehi.fencing.FencingToken}.
     */
    long fencingToken();

    /**
     * The time that the leader wrote into the entry, in nanoseconds since the epoch. It never decreases. A state
     * machine must use no other clock.
     * <p>
     * Cluster time advances with elapsed time rather than with a wall clock, even when the leader changes, so it is
     * suitable for leases. It is close to the time of day. After all members were down, it may jump forward to the
     * median of their wall clocks.
     */
    long clusterTimeNs();

    /**
     * The state machine version that is in force at this command: see {@link StateMachine#rulesVersion()}. A
     * {@code LogSubscriber} tells it only to a {@code MirrorListener}, and otherwise returns 0.
     */
    default int rulesVersion()
    {
        return 0;
    }

    /**
     * Identifies the sender. The id is greater than 0 for a client's session, less than 0 for the embedding program,
     * and 0 if the sender is unknown.
     */
    long sessionId();

    /**
     * The name and role with which the sender opened its session. They are the same on every member. The result is null
     * for a client without a certificate, a session that was opened with {@code ukehi.security.plain}, the embedding
     * program and a timer. A {@code LogSubscriber} tells them only to a {@code MirrorListener}.
     */
    default ClientIdentity client()
    {
        return null;
    }

    /**
     * The name that the command's {@linkplain io.ukehi.once.Sender sender} holds. It is the same on every member, and
     * stays the same when the sender restarts and gets another session. The result is null for a client without a name,
     * the embedding program and a timer. A {@code LogSubscriber} tells it only to a {@code MirrorListener}.
     * <p>
     * A client chooses its own name, so only {@link #client()} proves who it is. The call allocates nothing.
     */
    default String senderName()
    {
        return null;
    }

    /**
     * The number that the sender gave the command. In a client's session the numbers are 1, 2, 3, and so on, without
     * gaps.
     */
    long correlationId();
}
