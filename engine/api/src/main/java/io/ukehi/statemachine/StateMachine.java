package io.ukehi.statemachine;

import io.ukehi.raft.Role;
import org.agrona.DirectBuffer;

/**
 * The application's replicated logic. Every replica gets the same commands in the same order, so state and replies must
 * depend on the commands alone: not on the wall clock (use {@link CommandHeader#clusterTimeNs()}), nor on randomness,
 * identity hash codes, threads or I/O.
 * <p>
 * The node's duty-cycle thread calls all methods, one at a time. None may block, and {@link #onCommand} should allocate
 * nothing: its time delays every later command. An exception stops the node, since a replica must not skip a command.
 * Only {@link #onQuery} may throw without that.
 */
public interface StateMachine
{
    /** Result of {@link #doBackgroundWork}: the node need not wake up for this state machine. */
    int NO_BACKGROUND_WORK = -1;

    /** Called once, before anything else, with an empty state. */
    default void onStart()
    {
    }

    /**
     * Called once, before anything else, with an empty state. Calls {@link #onStart()} if not overridden.
     *
     * @param services of the engine, to be kept by a state machine that needs them.
     */
    default void onStart(final Services services)
    {
        onStart();
    }

    /**
     * Bytes of the longest reply or message that this state machine can make; 0 if it does not say. A node allows this
     * length even if {@code ukehi.max.reply.length} is lower. The thread that launches the node calls it.
     */
    default int maxReplyLength()
    {
        return 0;
    }

    /**
     * Tells who else needs the direct memory of this process. The thread that launches the node calls it once, before
     * {@link #stateCapacity()}.
     *
     * @param groups    of this member, each with a node and a state machine; 1 or more.
     * @param nodeBytes of direct memory that each node needs with its settings, for queues and messages to clients.
     */
    default void onMemoryPlan(final int groups, final long nodeBytes)
    {
    }

    /**
     * Bytes of state for which this replica has memory, as the state machine counts them. Called once, before {@link
     * #onStart()}. The members exchange the values and agree on a limit: see {@link #onStateLimit}.
     *
     * @return 0 or more; {@link Long#MAX_VALUE} for a state machine that knows no limit.
     */
    default long stateCapacity()
    {
        return Long.MAX_VALUE;
    }

    /**
     * Bytes of state at this moment, counted as in {@link #stateCapacity()}. The node shows them in its status and its
     * metrics. It asks in each duty cycle, so return a number that you keep up to date.
     *
     * @return 0 or more; -1 for a state machine that does not count.
     */
    default long stateSize()
    {
        return -1;
    }

    /**
     * The members have agreed on a limit for the state, the smallest capacity of any member. The call comes between the
     * same commands on every replica, so the state machine may refuse commands by this limit.
     *
     * @param maxBytes of state from the next command on; {@link Long#MAX_VALUE} if there is no limit. The state may be
     *                 larger already.
     */
    default void onStateLimit(final long maxBytes)
    {
    }

    /**
     * The highest version of its rules that this program knows. Raise it when the same commands would lead to another
     * state, reply or snapshot than before, and keep the earlier rules. Called once, first.
     * <p>
     * While a cluster is upgraded, old and new programs work together. So the cluster follows the highest version that
     * all members know: the leader raises it through the log as soon as all are running, and never lowers it. A program
     * that does not know it cannot start any more.
     *
     * @return 0 or more.
     */
    default int rulesVersion()
    {
        return 0;
    }

    /**
     * Another version of the rules is in force from the next command on. The call comes between the same commands on
     * every replica, and before {@link #onLoadSnapshot()} if a snapshot was written by other rules. Before the first
     * call it is 0. {@link CommandHeader#rulesVersion()} tells it with every command.
     *
     * @param version at most {@link #rulesVersion()}.
     */
    default void onRulesVersion(final int version)
    {
    }

    /**
     * Applies a committed command.
     *
     * @param header index, term, fencing token, cluster time and sender of the command; reused, valid during the call.
     * @param buffer the log, which contains the command. Read only, valid during the call.
     * @param offset of the command in the buffer.
     * @param length of the command in bytes, 0 or more.
     * @param reply  for the client; empty unless you fill it.
     */
    void onCommand(CommandHeader header, DirectBuffer buffer, int offset, int length, Reply reply);

    /**
     * A timer fires that was set with {@link Services#schedule}. It is no longer pending, so it may be set again. The
     * call comes between the same commands on every replica.
     *
     * @param header  of the entry at which it fires, without a sender; reused, valid during the call. Its cluster time
     *                is not before the deadline.
     * @param timerId of the timer.
     */
    default void onTimer(final CommandHeader header, final long timerId)
    {
        throw new UnsupportedOperationException("this state machine has no timers, but timer " + timerId + " fires");
    }

    /**
     * Answers a query about the present state, without an entry in the log. It must not change the state, since only
     * this replica would change. Called on any replica, between two commands. If it throws, only this query fails: its
     * caller gets the exception's class and message, and the error handler a {@link QueryFailedException}.
     *
     * @param index  of the last entry that the state contains.
     * @param buffer with the query; read only, valid during the call.
     * @param offset of the query in the buffer.
     * @param length of the query in bytes, 0 or more.
     * @param reply  for the client; empty unless you fill it.
     * @return false if this state machine answers no queries, which is the default.
     */
    default boolean onQuery(
        final long index, final DirectBuffer buffer, final int offset, final int length, final Reply reply)
    {
        return false;
    }

    /**
     * A client's session begins. The call comes between the same commands on every replica.
     *
     * @param sessionId     rises from session to session; its commands have it as {@link CommandHeader#sessionId()}.
     * @param clusterTimeNs of the entry, in nanoseconds since the epoch.
     */
    default void onSessionOpened(final long sessionId, final long clusterTimeNs)
    {
    }

    /**
     * A client's session has ended. The call comes between the same commands on every replica. Release here what the
     * session holds, such as locks. No command of it follows.
     *
     * @param sessionId     of the session.
     * @param clusterTimeNs of the entry at which it ended, in nanoseconds since the epoch.
     */
    default void onSessionClosed(final long sessionId, final long clusterTimeNs)
    {
    }

    /** A client's session has ended for a reason. Calls {@link #onSessionClosed(long, long)} if not overridden. */
    default void onSessionClosed(final long sessionId, final long clusterTimeNs, final SessionEnd reason)
    {
        onSessionClosed(sessionId, clusterTimeNs);
    }

    /**
     * A new leader's first entry is applied. The call comes between the same commands on every replica, so unlike
     * {@link #onRoleChange} it may change the state and use the {@link Services}.
     *
     * @param header of the entry, without a sender; reused, valid during the call.
     */
    default void onNewTerm(final CommandHeader header)
    {
    }

    /**
     * Does a little work between commands, such as keeping a connection alive. It must not change the state. The node
     * calls it in each duty cycle, also while it replays its log or writes a snapshot, but not while it loads one.
     *
     * @param nowNs monotonic time of this process, as {@link System#nanoTime()}.
     * @return the work done, 0 or more. Then a node without other work calls again after about a millisecond. Or
     *         {@link #NO_BACKGROUND_WORK}, which lets it sleep.
     */
    default int doBackgroundWork(final long nowNs)
    {
        return NO_BACKGROUND_WORK;
    }

    /**
     * The node's role or term has changed. For observation (logs, gauges): state must not depend on it.
     *
     * @param role now.
     * @param term now.
     */
    default void onRoleChange(final Role role, final long term)
    {
    }

    /**
     * Freezes the present state, to be written as a snapshot over many cycles. Called between two commands. Its time
     * delays the next command, so do not copy a large state here. The bytes must depend on the state alone: the
     * replicas compare their snapshots of the same index.
     *
     * @return the task that writes the state; null if this state machine has no snapshots. Then the log is kept for
     *         ever.
     */
    default SnapshotTask onTakeSnapshot()
    {
        return null;
    }

    /**
     * Whether commands may be applied while a {@link SnapshotTask} writes the frozen state. If not, commands wait until
     * it has ended. So the leader then takes only snapshots of up to 4 MiB. For a longer one it hands over leadership
     * after a while, and takes it as a follower. Clients wait for that only if no other member can lead.
     * <p>
     * The answer may turn false while a task is open, if the frozen state takes too much memory. The node asks at least
     * after each MiB of commands. It then writes the rest at full speed, and commands wait while the answer is false.
     */
    default boolean isAppliedDuringSnapshot()
    {
        return false;
    }

    /**
     * A snapshot replaces the state: drop the present one. No command is applied before the loader has got all records.
     * If the node ends before that, this object is not used again.
     *
     * @return the loader, which gets the records.
     */
    default SnapshotLoader onLoadSnapshot()
    {
        throw new UnsupportedOperationException("this state machine has no snapshots");
    }

    /**
     * A number that is equal for equal states and very likely different otherwise. 0: there is no digest.
     */
    default long stateDigest()
    {
        return 0;
    }

    /** Called once, last. */
    default void onStop()
    {
    }
}
