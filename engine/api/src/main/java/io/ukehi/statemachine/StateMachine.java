package io.ukehi.statemachine;

import io.ukehi.raft.Role;
import org.agrona.DirectBuffer;

/**
 * The application's replicated logic. Every replica gets the same commands in the same order, so state and replies must
 * depend on the commands alone: not on the wall clock (use {@link CommandHeader#clusterTimeNs()}), nor on randomness,
 * identity hash codes, threads or I/O.
 * <p>
 * The thread that launches the node asks for the versions, the longest reply and the capacity, and calls
 * {@link #onMemoryPlan}. From {@link #onStart()} on, the node's duty-cycle thread calls the methods, one at a time.
 * None may block, and {@link #onCommand} should allocate nothing: its time delays every later command. An exception
 * stops the node, unless it comes from {@link #onQuery} or the state machine can {@linkplain #undoCallback undo} it.
 * <p>
 * <b>Give each node a new object</b>, also when you launch a node again, because a node replays its log from an empty
 * state. A launch fails if another node is running the object, and its {@link #stateDigest() digest} has changed. If it
 * changes later, both nodes stop. A node also stops if the digest after {@link #onStart()} differs from that at the
 * object's first start, unless a snapshot is about to replace the state. If no digest shows whether an object with
 * fields has state, the node can only report its second use.
 * <p>
 * To wrap another state machine, extend {@link ForwardingStateMachine}.
 * <p>
 * A callback that takes longer than {@code ukehi.election.timeout.min} can cost the leader its leadership. Each member
 * then reports where the code has spent the time.
 */
public interface StateMachine
{
    /** The result of {@link #doBackgroundWork} if the node need not wake up for this state machine. */
    int NO_BACKGROUND_WORK = -1;

    /** Called once, before the first entry or snapshot, with an empty state. */
    default void onStart()
    {
    }

    /**
     * Called once, before the first entry or snapshot, with an empty state. The default calls {@link #onStart()}.
     *
     * @param services the services of the engine. Keep the reference if the state machine needs them.
     */
    default void onStart(final Services services)
    {
        onStart();
    }

    /**
     * The length in bytes of the longest reply or message that this state machine can produce, or 0 if it does not say.
     * A node allows this length even if {@code ukehi.max.reply.length} is lower. The thread that launches the node
     * calls this method.
     */
    default int maxReplyLength()
    {
        return 0;
    }

    /**
     * Tells the state machine what else needs the direct memory of this process. The thread that launches the node
     * calls this method once, before {@link #stateCapacity()}.
     *
     * @param groups    the number of groups in this member, 1 or more. Each has a node and a state machine.
     * @param nodeBytes the bytes of direct memory that each node needs with its settings, for queues and messages to
     *                  clients.
     */
    default void onMemoryPlan(final int groups, final long nodeBytes)
    {
    }

    /**
     * The number of bytes of state for which this replica has memory, as the state machine counts them. The thread that
     * launches the node may call this method several times before {@link #onStart()}. The members exchange the values
     * and agree on a limit, which a small disk lowers: see {@link #onStateLimit}.
     *
     * @return 0 or more; {@link Long#MAX_VALUE} for a state machine that has no limit.
     */
    default long stateCapacity()
    {
        return Long.MAX_VALUE;
    }

    /**
     * The current size of the state in bytes, counted as in {@link #stateCapacity()}. The node shows it in its status
     * and its metrics. It asks in each duty cycle, so return a number that you keep up to date.
     *
     * @return 0 or more; -1 for a state machine that does not measure its size. Such a state counts as full, so a
     *         member with less capacity cannot become a voter.
     */
    default long stateSize()
    {
        return -1;
    }

    /**
     * Called when the members have agreed on a limit for the size of the state, which is the smallest capacity of any
     * member. The call comes between the same commands on every replica, so the state machine may refuse commands
     * because of this limit.
     *
     * @param maxBytes the maximum size of the state in bytes, from the next command on; {@link Long#MAX_VALUE} if there
     *                 is no limit. The state may be larger already.
     */
    default void onStateLimit(final long maxBytes)
    {
    }

    /**
     * The highest state machine version that this program knows. Raise it when the same commands would lead to a
     * different state, reply or snapshot than before, and keep the code for each lower version. The thread that
     * launches the node calls this method before {@link #onStart()}.
     * <p>
     * While a cluster is upgraded, old and new programs work together. So the cluster uses the highest version that all
     * members know: the leader raises it through the log as soon as all members are running, unless an operator holds
     * it, and never lowers it. A program that does not know the cluster's version can no longer start.
     * <p>
     * A new cluster begins at the highest version that its running founders all know.
     *
     * @return 0 or more.
     */
    default int rulesVersion()
    {
        return 0;
    }

    /**
     * The lowest state machine version whose code this program still has. The node stops rather than apply an entry or
     * load a snapshot of a lower version. So raise it only when every member has a snapshot of this version or a higher
     * one, and has deleted the older log. The thread that launches the node may call this method several times before
     * {@link #onStart()}.
     *
     * @return 0 to {@link #rulesVersion()}.
     */
    default int lowestRulesVersion()
    {
        return 0;
    }

    /**
     * Called when another state machine version is in force from the next command on. The call comes between the same
     * commands on every replica, and before {@link #onLoadSnapshot()} if a snapshot was written under another version.
     * Before the first call the version is 0. {@link CommandHeader#rulesVersion()} returns it for every command.
     *
     * @param version the new version, at most {@link #rulesVersion()}.
     */
    default void onRulesVersion(final int version)
    {
    }

    /**
     * Called after {@link #onRulesVersion} at the entry that raises the version, and never for a snapshot. So this
     * method may change the state and use the {@link Services}, for example to begin a migration. The entry may pass
     * over several versions. An exception has the same effect as one in {@link #onCommand}.
     *
     * @param header the header of the entry, with the new version. It is reused, and valid only during the call.
     */
    default void onRulesVersionRaised(final CommandHeader header)
    {
    }

    /**
     * Applies a committed command.
     *
     * @param header the index, term, fencing token, cluster time and sender of the command. It is reused, and valid
     *               only during the call.
     * @param buffer the log's buffer, which contains the command. It is read-only, and valid only during the call. A
     *               write would damage the log. The node checks up to 64 KiB of its first 256 commands, and then of
     *               one in about 4,000. It repairs and reports what it finds.
     * @param offset the offset of the command in the buffer.
     * @param length the length of the command in bytes, 0 or more.
     * @param reply  the reply to the client. It is empty unless you fill it.
     */
    void onCommand(CommandHeader header, DirectBuffer buffer, int offset, int length, Reply reply);

    /**
     * Called when a timer fires that was set with {@link Services#schedule}. The timer is no longer pending, so it may
     * be set again. The call comes between the same commands on every replica.
     *
     * @param header  the header of the entry at which the timer fires. It has no sender, is reused, and is valid only
     *                during the call. Its cluster time is not before the deadline.
     * @param timerId the id of the timer.
     */
    default void onTimer(final CommandHeader header, final long timerId)
    {
        throw new UnsupportedOperationException("this state machine has no timers, but timer " + timerId + " fires");
    }

    /**
     * Answers a query about the current state, without an entry in the log. It must not change the state, since only
     * this replica would change. Called on any replica, between two commands. If it throws, only this query fails: its
     * caller gets the exception's class and message, and the error handler gets a {@link QueryFailedException}.
     * The test kit expects equal answers from equal states, so sort what a hash map lists.
     * <p>
     * An error such as {@link StackOverflowError}, a reply that is too long, and a use of the {@link Services} also
     * fail only the query. The caller's text is truncated to 512 bytes. The node reports the first ten failures at once
     * and then one every 10 s, and {@code ukehi_errors_total} counts them all. A JVM with
     * {@code -XX:+ExitOnOutOfMemoryError}, which the {@code ukehi} script sets, still exits if a query exhausts its
     * heap.
     * <p>
     * If this method changes the state, also before it throws, only the {@linkplain #stateDigest() digest} shows that.
     * If the digest takes at most a millisecond, the node takes it before and after up to 256 first queries, fewer the
     * longer it takes, and then one in about 4,000. It reports a change. The member keeps running until a check finds
     * that it has diverged.
     * <p>
     * The node may call this method more than once for one query of a slow client, because it does not queue the
     * answer.
     *
     * @param index  the index of the last entry that the state contains.
     * @param buffer the buffer that contains the query. It is read-only, and valid only during the call.
     * @param offset the offset of the query in the buffer.
     * @param length the length of the query in bytes, 0 or more.
     * @param reply  the reply to the client. It is empty unless you fill it.
     * @return false if this state machine answers no queries, which is the default.
     */
    default boolean onQuery(
        final long index, final DirectBuffer buffer, final int offset, final int length, final Reply reply)
    {
        return false;
    }

    /**
     * Called when a client's session begins. The call comes between the same commands on every replica.
     *
     * @param sessionId     the id of the session. Ids rise from session to session. The session's commands have it as
     *                      {@link CommandHeader#sessionId()}.
     * @param clusterTimeNs the cluster time of the entry, in nanoseconds since the epoch.
     */
    default void onSessionOpened(final long sessionId, final long clusterTimeNs)
    {
    }

    /**
     * Called when a client's session has ended. The call comes between the same commands on every replica. Release here
     * what the session holds, such as locks. No further command of the session follows.
     *
     * @param sessionId     the id of the session.
     * @param clusterTimeNs the cluster time of the entry at which the session ended, in nanoseconds since the epoch.
     */
    default void onSessionClosed(final long sessionId, final long clusterTimeNs)
    {
    }

    /**
     * Called with the reason when a client's session has ended. Calls {@link #onSessionClosed(long, long)} if not
     * overridden.
     */
    default void onSessionClosed(final long sessionId, final long clusterTimeNs, final SessionEnd reason)
    {
        onSessionClosed(sessionId, clusterTimeNs);
    }

    /**
     * Called when the first entry of a new leader is applied. The call comes between the same commands on every
     * replica, so unlike {@link #onRoleChange} it may change the state and use the {@link Services}.
     *
     * @param header the header of the entry. It has no sender, is reused, and is valid only during the call.
     */
    default void onNewTerm(final CommandHeader header)
    {
    }

    /**
     * Does a little work between commands, such as keeping a connection alive. It must not change the state. The node
     * calls it in each duty cycle, also while it replays its log or writes a snapshot, but not while it loads one.
     * A call may fall between two timers of one entry.
     *
     * @param nowNs the monotonic time of this process, as from {@link System#nanoTime()}.
     * @return the amount of work done, 0 or more, or {@link #NO_BACKGROUND_WORK}. After 0 or more, a node that has no
     *         other work calls again after about a millisecond. {@link #NO_BACKGROUND_WORK} lets it sleep.
     */
    default int doBackgroundWork(final long nowNs)
    {
        return NO_BACKGROUND_WORK;
    }

    /**
     * Called when the node's role or term has changed. Use it only for observation, such as logging and gauges. The
     * state must not depend on it.
     *
     * @param role the node's current role.
     * @param term the node's current term.
     */
    default void onRoleChange(final Role role, final long term)
    {
    }

    /**
     * Freezes the current state, to be written as a snapshot over many duty cycles. Called between two commands. The
     * time that it takes delays the next command, so do not copy a large state here. The bytes of the snapshot must
     * depend on the state alone: the replicas compare their snapshots of the same index.
     *
     * @return the task that writes the state, or null if this state machine has no snapshots. Without snapshots the log
     *         is kept for ever.
     */
    default SnapshotTask onTakeSnapshot()
    {
        return null;
    }

    /**
     * Whether commands may be applied while a {@link SnapshotTask} writes the frozen state. If not, commands wait until
     * the task has ended, and so the leader takes only snapshots of up to 4 MiB. For a longer one it hands over
     * leadership after a while, and takes the snapshot as a follower. Clients have to wait for such a snapshot only if
     * no other member can lead.
     * <p>
     * The answer may turn false while a task is open, if the frozen state takes too much memory. The node asks after
     * each entry of the log, and between timers. Once the answer is false, the node writes the rest of the snapshot at
     * full speed, and commands and timers wait as long as the answer stays false. While it waits between the timers of
     * one entry, queries wait or are rejected, and {@link #doBackgroundWork} and {@link #onStop} see a part of that
     * entry.
     * <p>
     * A leader hands over after it has skipped eight snapshots, or at once if it is short of space. By default it
     * counts at most one for 64 MiB of log or 10,000 entries. If no other member can lead, it takes every sixteenth
     * snapshot.
     */
    default boolean isAppliedDuringSnapshot()
    {
        return false;
    }

    /**
     * Called when a snapshot replaces the state. Discard the current state. No command is applied before the loader has
     * received all records. If the node stops before that, this object is not used again.
     *
     * @return the loader, which gets the records.
     */
    default SnapshotLoader onLoadSnapshot()
    {
        throw new UnsupportedOperationException("this state machine has no snapshots");
    }

    /**
     * A hash of the state, which is equal for equal states and very likely different otherwise. 0 means that there is
     * no digest.
     * <p>
     * Members compare it about once a second, and the log records it, so that each replay is compared too. It must
     * therefore be the same in every JVM, and in every build for the same state machine version. If it takes longer
     * than a millisecond, the members ask less often.
     * <p>
     * A build that returns 0 cannot load a snapshot that has a digest, and stops. So if you add a digest, return 0
     * until a new state machine version is in force, or a member cannot go back to the earlier build.
     * <p>
     * The members compare their digests at a <b>check</b>, and a later entry, the <b>result</b>, records those of a
     * majority. Without a digest, the replies to commands stand in for it, so a member stops if its replies differ.
     * Timers and messages always count as state. Checks have these limits:
     * <ul>
     * <li>The newest entries are unprotected until the next result. A check follows 100 ms after the last command by
     * default, and a clean stop waits for one, for up to an election timeout.</li>
     * <li>Checks miss a difference that later commands have removed by then. If a snapshot falls between these
     * commands, the earlier build may stop on it. Then replace the member.</li>
     * <li>Between two checks, the leader pauses for at least 1,000 times as long as a digest takes. If a digest takes
     * over 100 microseconds, a replay leaves out the checks before the newest result, and the message about a
     * difference names a longer range.</li>
     * <li>A member finishes a snapshot only after a result has confirmed its state. If it has not reached that
     * result after five election timeouts, it finishes the snapshot unverified in these cases: somebody has asked for
     * it, it replaces a damaged one, the disk is full or has no room for the leader's snapshot, or the log has
     * meanwhile grown by more than 1 GiB plus the state, or than {@code ukehi.snapshot.log.max}.</li>
     * <li>If replies differ while the digests are equal, members report that and go on. But near the limits of kept
     * replies or of request keys, the length of a reply decides which commands are applied, and so changes the
     * state.</li>
     * </ul>
     */
    default long stateDigest()
    {
        return 0;
    }

    /**
     * Gives the digest of each table, so that the message about a difference can name the table. If a state machine
     * gives any, the node also asks for {@link #stateDigest()} after each entry, to name the command. So both must take
     * constant time. A {@code TableMachine} implements this method.
     * <p>
     * Tables whose numbers are equal modulo 32 are named together. The command is named only if running members can
     * still compare it, which they can for the last 131,072 entries.
     */
    default void tableDigests(final TableDigests digests)
    {
    }

    /**
     * Called after a {@link Callback} has thrown a {@link RuntimeException}. If the state machine undoes all that the
     * callback has done, only that command or event fails. The {@link Services} cannot undo anything, so the node stops
     * if the callback has used them. A {@code TableMachine} implements this method.
     *
     * @return whether the state is as if {@link #onSkipped} had been called instead. If not, which is the default, the
     *         node stops.
     */
    default boolean undoCallback()
    {
        return false;
    }

    /**
     * Called in place of a callback that has failed on a majority, or that an operator has passed over. The event has
     * still happened: the timer is no longer pending, the session has begun or ended, or the version has risen. This
     * method may change the state, and use the {@link Services}. An exception stops the node.
     *
     * @param header the header of the entry. It is reused, and valid only during the call.
     * @param id     the index of the command, the id of the timer or the session, the term, or the version.
     */
    default void onSkipped(final CommandHeader header, final Callback callback, final long id)
    {
    }

    /** Called once, after all other calls, also if {@link #onStart()} has thrown. */
    default void onStop()
    {
    }
}
