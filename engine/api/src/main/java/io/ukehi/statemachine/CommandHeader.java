package io.ukehi.statemachine;

/**
 * The log entry of a command or of timers, without its payload. Reused for every entry: read what you need, do not keep
 * it.
 */
public interface CommandHeader
{
    /** Position in the log; rises by at least one from command to command. */
    long index();

    /** Term of the leader that accepted the command. */
    long term();

    /**
     * Fencing token of the command, strictly rising (unsigned) from command to command, over all leaders. Pass it to
     * resources that must refuse late writes. See {@link io.ukehi.fencing.FencingToken}.
     */
    long fencingToken();

    /**
     * Time that the leader wrote into the entry, in nanoseconds since the epoch; never falls. A state machine must use
     * no other clock.
     * <p>
     * It advances with elapsed time, also over changes of the leader, and not with a wall clock, so it is fit for
     * leases. It is close to the time of day. It may jump forward to the wall clock of a new leader after all members
     * were down.
     */
    long clusterTimeNs();

    /**
     * Version of the state machine's rules that is in force at this command: see {@link StateMachine#rulesVersion()}. A
     * {@code LogSubscriber} does not know it and gives 0.
     */
    default int rulesVersion()
    {
        return 0;
    }

    /** The sender: a client's session (greater than 0), or the embedding program (less than 0); 0 if unknown. */
    long sessionId();

    /**
     * The name and role with which the sender has opened its session; the same on every member. Null for a client
     * without a certificate, a session that was opened with {@code ukehi.security.plain}, the embedding program, a
     * timer, and in a {@code LogSubscriber}.
     */
    default ClientIdentity client()
    {
        return null;
    }

    /** The sender's number of the command: in a client's session 1, 2, 3, and so on without gaps. */
    long correlationId();
}
