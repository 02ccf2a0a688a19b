package io.ukehi.node;

import io.ukehi.client.AsyncClient;
import io.ukehi.client.ClientContext;
import io.ukehi.codecs.client.AdminOperation;
import io.ukehi.codecs.client.Consistency;
import io.ukehi.codecs.client.NodeRole;
import io.ukehi.internal.client.Codes;
import io.ukehi.internal.node.CommandRing;
import io.ukehi.internal.node.assembly.NodeParts;
import io.ukehi.internal.node.cycle.InvokedCycle;
import io.ukehi.internal.replica.Replica;
import io.ukehi.metrics.Metric;
import io.ukehi.raft.AdminOutcome;
import io.ukehi.raft.MemberState;
import io.ukehi.raft.QueryOutcome;
import io.ukehi.raft.ReadConsistency;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A running member of a cluster, embedded in this process. Only the leader takes the commands of {@link #submit} and
 * {@link #offer}. To send from any member, use {@link #client()}, which finds the leader.
 * <pre>
 *   try (UkehiNode node = UkehiNode.launch(new NodeContext().alone().stateMachine(new MyStateMachine())))
 *   {
 *       CommandResult result = node.submit(bytes).get();
 *   }
 * </pre>
 * Close the node when the process gets SIGTERM, in a shutdown hook. Then a leader hands over before it stops.
 * All methods but {@link #invoke()} may be called by any thread.
 * <p>
 * <b>Logs.</b> If the program sets an error handler, errors and warnings go to it and not to the logger, because most
 * handlers log them anyway. Any thread of the node may call the handler. It cannot tell a warning from an error, but
 * only errors count in {@code ukehi_errors_total}. With an error handler, the node logs its other events only if the
 * program has set a logger or has configured its logging, as Spring Boot does. The JDK's logging ends when the JVM
 * begins to exit, so the node then prints warnings and errors to the standard error, and its other events may be lost.
 * <p>
 * <b>The process.</b> A process may have several nodes, each with its own context. A running node keeps the process
 * alive, unless a daemon thread has launched it or its driver is {@link DriverMode#EXTERNAL}. A node that has failed
 * does not, even if nobody closes it: the process can end as soon as the listeners have handled the failure, or after
 * 20 seconds. A closed node or client leaves no thread and does not keep its class loader, so a server can deploy the
 * application again. While a node runs, it lists its locked files in system properties that begin with
 * {@code io.ukehi.locked}, for the copies of Ukehi in other applications.
 * <p>
 * <b>Errors.</b> An exception of a {@link CommandListener} goes to the error handler, and does not stop the node. An
 * {@link Error} in the duty cycle, or in a thread of the log, the archive or the media driver, stops it. If the heap is
 * full, {@link #isStopped()} says so at once. The node ends its futures and tells its listeners when the heap has room
 * again; a node without a thread of its own waits for that within {@link #invoke()}.
 * <p>
 * <b>Futures</b> refuse a wait in a callback of the duty cycle, which alone could complete them: {@code get} and
 * {@code join} throw {@link IllegalStateException}, and {@code get} with a timeout throws {@link TimeoutException} at
 * once. A future that can end otherwise, as with {@code orTimeout}, allows the wait, and the node stands still for that
 * time. Futures of clients and of {@code CompletableFuture.allOf} cannot see the mistake, and block the node.
 */
public final class UkehiNode implements AutoCloseable
{
    /** Result of {@link #offer}: the queue is full now, or holds about a second of work for the state machine. */
    public static final long BACK_PRESSURED = CommandRing.BACK_PRESSURED;

    /** Result of {@link #offer}: the node is closed or has failed. */
    public static final long CLOSED = CommandRing.CLOSED;

    /** Result of {@link #offer}: the command is longer than {@link NodeContext#maxCommandLength()}. */
    public static final long TOO_LARGE = CommandRing.TOO_LARGE;

    private final NodeContext context;
    private final NodeParts parts;
    private final NodeCounters counters;

    UkehiNode(final NodeContext context, final NodeParts parts)
    {
        this.context = context;
        this.parts = parts;
        this.counters = new NodeCounters(parts.counters);
    }

    /**
     * Recovers the member's log, opens its ports and starts its threads. Returns before the replica has replayed its
     * log or found a leader.
     *
     * @param context settings for this node alone.
     * @return the running node; to be closed.
     * @throws ConfigurationException        that names all wrong settings.
     * @throws io.ukehi.log.StorageException if the data directory cannot be used, is in use, belongs to another member
     *                                       or is damaged.
     * @throws LaunchException               if a port is in use or the media driver cannot be reached.
     */
    public static UkehiNode launch(final NodeContext context)
    {
        context.conclude();
        if (context.groups() > 1)
        {
            throw new ConfigurationException(List.of(NodeContext.GROUPS_PROP_NAME + " = " + context.groups() +
                ": must be 1 for a program that launches one node; UkehiGroups launches several"));
        }
        return new UkehiNode(context, new NodeParts(context, null).launch());
    }

    /**
     * Passes a command to the node. {@link NodeContext#commandListener} is called when it has ended, unless the result
     * is negative. Only a leader accepts commands: see {@link #leaderId()}. Allocates nothing.
     * <p>
     * A leader that loses contact with the other members steps down, and learns the outcomes of its commands when it
     * reaches them again. Unlike a future, a command of this method waits for that without a limit.
     *
     * @param buffer with the command, which is copied.
     * @param offset of the command in bytes.
     * @param length of the command in bytes.
     * @return a correlation id greater than 0; or {@link #BACK_PRESSURED}, {@link #CLOSED} or {@link #TOO_LARGE} if the
     * command was not accepted.
     */
    public long offer(final DirectBuffer buffer, final int offset, final int length)
    {
        final long result = parts.commands.offer(buffer, offset, length);
        parts.wake();
        return result;
    }

    /**
     * Passes a command to the node, which must lead. The future completes with its result, or fails with
     * {@link RefusedCommandException} if the node did not accept it. Its callbacks run on the duty-cycle thread unless
     * they are asynchronous, and must not block.
     * <p>
     * In the first 15 seconds after the launch, a command waits until the node knows its first leader. Later commands
     * of {@link #offer} wait until it has gone. If the node loses its leadership and does not learn the outcome within
     * 30 seconds, the future completes with {@link CommandOutcome#UNKNOWN}.
     * <p>
     * If the program ends the future itself, as with {@code cancel}, {@code orTimeout} or {@code completeOnTimeout},
     * the node drops the command unless it has proposed it. So the outcome is unknown to the program. To stop waiting
     * and keep the command, end a {@code copy()} of the future, or use {@code get} with a timeout.
     */
    public CompletableFuture<CommandResult> submit(final DirectBuffer buffer, final int offset, final int length)
    {
        parts.onSubmit();
        return handedOver(parts.commands.submit(buffer, offset, length));
    }

    /** As {@link #submit(DirectBuffer, int, int)}. */
    public CompletableFuture<CommandResult> submit(final byte[] command)
    {
        return submit(new UnsafeBuffer(command), 0, command.length);
    }

    /**
     * The node's own client, which sends commands and queries to the leader from any member. It returns at once, also
     * if there is no leader: calls wait for one until their deadlines. The client uses this node's media driver,
     * members and certificate, and takes a place among the clients of each member. All threads share it, and it is
     * closed with the node. If a node fails that runs its own media driver in its duty cycle, as it does by default,
     * the client closes too, and its calls end with the node's {@link #failure()} as their cause.
     *
     * @throws IllegalStateException if the node has stopped.
     */
    public AsyncClient client()
    {
        checkRunning();
        return parts.clients.shared();
    }

    /**
     * As {@link #client()}, but opens a further client with its own settings, such as a sender's name or timeouts. The
     * client takes a copy of the context, with the node's endpoints, cluster, group, media driver and security.
     *
     * @throws io.ukehi.client.ClientConfigurationException if other settings are wrong.
     * @throws IllegalStateException                        if the node has stopped.
     */
    public AsyncClient client(final ClientContext settings)
    {
        checkRunning();
        return parts.clients.open(settings);
    }

    private void checkRunning()
    {
        if (isStopped())
        {
            throw new IllegalStateException("the node has stopped", failure());
        }
    }

    /**
     * Waits until this member knows a leader, which may be another member.
     *
     * @return member id of the leader.
     * @throws TimeoutException      if there is none in time, as when a majority of the members is not running.
     * @throws IllegalStateException if the node has stopped, or if this thread runs the node.
     */
    public int awaitLeader(final Duration timeout) throws InterruptedException, TimeoutException
    {
        final long startNs = System.nanoTime();
        int leaderId;
        while ((leaderId = leaderId()) < 0)
        {
            if (isStopped() || isRunByThisThread())
            {
                throw new IllegalStateException(
                    isStopped() ? "the node has stopped" : "the thread that runs the node cannot wait", failure());
            }
            if (System.nanoTime() - startNs >= TimeUnit.NANOSECONDS.convert(timeout))
            {
                throw new TimeoutException("member " + context.memberId() + " is " + state() + " and knows no leader " +
                    "after " + timeout.toMillis() + " ms. A majority of these must run: " + context.members() +
                    (context.useAgentInvoker() ? ", and another thread must call invoke()" : ""));
            }
            Thread.sleep(1);
        }
        return leaderId;
    }

    private boolean isRunByThisThread()
    {
        return Thread.currentThread() == parts.runner() || null != parts.invokedCycle && parts.invokedCycle.isInvoker();
    }

    /**
     * Checks the node as the HTTP routes {@code /health/live} and {@code /health/ready} do. The call waits up to a
     * second for the duty cycle, and up to another second for the member to catch up.
     *
     * @throws IllegalStateException if this thread runs the node, and so cannot wait for it.
     */
    public NodeHealth health()
    {
        if (!isStopped() && isRunByThisThread())
        {
            throw new IllegalStateException("the thread that runs the node cannot wait for it: ask from another one");
        }
        return parts.served().health();
    }

    /**
     * The present values of all that the HTTP route {@code /metrics} serves, sorted by name. Series come and go: for
     * example, a kind of error has none until it occurs. The call reads the sizes of the node's files, so do not make
     * it in a callback of the duty cycle. The artifact {@code ukehi-micrometer} passes these values to Micrometer.
     */
    public List<Metric> metrics()
    {
        return parts.served().metrics();
    }

    /**
     * Asks the state machine, on any member. The answer includes everything that was committed before the call. Check
     * {@link QueryResult#isAnswered()}: without a leader there is no answer, so call {@link #awaitLeader} first.
     */
    public CompletableFuture<QueryResult> query(final byte[] query)
    {
        return query(ReadConsistency.FOLLOWER, query);
    }

    /** As {@link #query(ReadConsistency, DirectBuffer, int, int)}. */
    public CompletableFuture<QueryResult> query(final ReadConsistency consistency, final byte[] query)
    {
        return query(consistency, new UnsafeBuffer(query), 0, query.length);
    }

    /**
     * Asks this member's state machine ({@link io.ukehi.statemachine.StateMachine#onQuery}), without an entry in the
     * log. Only the leader answers with {@link ReadConsistency#LINEARIZABLE} or {@link ReadConsistency#LEASE}; all its
     * queries of one cycle share one round of heartbeats. Callbacks of the future run on the duty-cycle thread unless
     * they are asynchronous, and must not block.
     *
     * @param consistency which commits the answer must include.
     * @param buffer      holds the query, which is copied.
     * @param offset      where the query begins.
     * @param length      the query's length in bytes.
     * @return the answer, or the reason why there is none; never completed with an exception. A query that the member
     * cannot answer, as when it is cut off, ends with {@link QueryOutcome#NO_LEADER} once it knows no leader, or with
     * {@link QueryOutcome#TOO_STALE} after 5 to 10 seconds.
     */
    public CompletableFuture<QueryResult> query(
        final ReadConsistency consistency, final DirectBuffer buffer, final int offset, final int length)
    {
        final Consistency level = Codes.as(Consistency.class, consistency.level());
        return handedOver(parts.requests.query(level, consistency.maxLagNs(), buffer, offset, length));
    }

    /**
     * Makes a node a voter, or changes a voter's address. A new voter first catches up as a learner, so a node that
     * never answers does no harm. Only a leader changes the members. You may repeat the request while the change is
     * in progress or complete.
     * <p>
     * The future of this and the other changes completes when the change is committed. Its callbacks run on the
     * duty-cycle thread unless they are asynchronous, and must not block.
     *
     * @param member {@code ID=HOST:PEERPORT:CLIENTPORT}; the node waits with {@link NodeContext#joining(boolean)}.
     * @return {@link AdminOutcome#DONE}, or the reason for a refusal; never completed with an
     *         exception.
     */
    public CompletableFuture<AdminResult> addMember(final String member)
    {
        return ask(AdminOperation.ADD_MEMBER, 0, member);
    }

    /** Makes a node a learner: it gets the log and does not vote. Also turns a voter into a learner. */
    public CompletableFuture<AdminResult> addLearner(final String member)
    {
        return ask(AdminOperation.ADD_LEARNER, 0, member);
    }

    /** Makes a learner a voter when it has caught up. */
    public CompletableFuture<AdminResult> promote(final int memberId)
    {
        return ask(AdminOperation.PROMOTE_MEMBER, memberId, "");
    }

    /**
     * Removes a member. A leader that removes itself leads until the change is committed, and then hands over
     * leadership.
     */
    public CompletableFuture<AdminResult> removeMember(final int memberId)
    {
        return ask(AdminOperation.REMOVE_MEMBER, memberId, "");
    }

    /** Replaces a member by a node, in one change, when the node has caught up. */
    public CompletableFuture<AdminResult> replaceMember(final int memberId, final String member)
    {
        return ask(AdminOperation.REPLACE_MEMBER, memberId, member);
    }

    /**
     * The members that this one knows: {@code ID=HOST:PEERPORT:CLIENTPORT STATE} of each, separated by commas. The
     * state is voter, learner or leaving. A leader adds each one's durable index, and whether it leads, or was heard
     * within an election timeout. Last comes {@code log:} and the id of its log, if it is known.
     */
    public CompletableFuture<AdminResult> members()
    {
        return ask(AdminOperation.LIST_MEMBERS, 0, "");
    }

    /**
     * Begins to hand leadership to a voter: sends it the missing entries and asks it to stand for election, while
     * commands wait. After an election timeout the leader gives up and accepts commands again.
     *
     * @param memberId 0 for the best voter. Any other is refused while it is silent or has much to apply.
     * @return {@link AdminOutcome#STARTED}, or the reason for a refusal. {@link #leaderId()} shows
     *         when the transfer is complete.
     */
    public CompletableFuture<AdminResult> transferLeadership(final int memberId)
    {
        return ask(AdminOperation.TRANSFER_LEADERSHIP, memberId, "");
    }

    /** Gives up leadership. The next leader may be any voter, also this one. */
    public CompletableFuture<AdminResult> stepDown()
    {
        return ask(AdminOperation.STEP_DOWN, 0, "");
    }

    private CompletableFuture<AdminResult> ask(final AdminOperation operation, final int memberId, final String member)
    {
        return handedOver(parts.requests.ask(operation, memberId, member));
    }

    /** Wakes the duty cycle, which may be asleep. */
    private <T> T handedOver(final T answer)
    {
        parts.wake();
        return answer;
    }

    /**
     * Runs one duty cycle, if {@link NodeContext#useAgentInvoker} was set. Call it again and again from the same
     * thread, many times in an election timeout. Several nodes, their drivers and a client can share one thread this
     * way. An interrupt of the thread does not affect the node; the flag is still set on return.
     *
     * @return work done, 0 if there was nothing; the caller may then be idle for a moment.
     * @throws IllegalStateException if the node has its own thread, another thread is in this method, or a callback of
     *                               the node calls it.
     */
    public int invoke()
    {
        final InvokedCycle cycle = parts.invokedCycle;
        if (null == cycle)
        {
            throw new IllegalStateException("the node runs on its own thread");
        }
        return cycle.invoke();
    }

    /**
     * Makes this member take a snapshot soon, regardless of the policy. {@link NodeCounters.Kind#SNAPSHOT_INDEX} rises
     * when it is durable. Nothing happens if no entry was applied since the last one, or if the state machine has no
     * snapshots. A leader whose clients would have to wait hands over leadership first.
     */
    public void takeSnapshot()
    {
        parts.agent.execute(Replica::takeSnapshot);
        parts.wake();
    }

    /** The checked settings. */
    public NodeContext context()
    {
        return context;
    }

    private NodeRole role()
    {
        return NodeRole.get((short)counter(NodeCounters.Kind.ROLE));
    }

    /** What the member is doing now; {@link MemberState#STOPPED} after it was closed or has failed. */
    public MemberState state()
    {
        return Codes.as(MemberState.class, role());
    }

    /** Whether this member leads the cluster, as far as it knows. */
    public boolean isLeader()
    {
        return NodeRole.LEADER == role() && null == failure();
    }

    /** Whether the node was closed or has failed; see {@link #failure()}. */
    public boolean isStopped()
    {
        return NodeRole.STOPPED == role();
    }

    /** Current term. */
    public long term()
    {
        return counter(NodeCounters.Kind.TERM);
    }

    /** Member id of the leader, -1 if none is known. */
    public int leaderId()
    {
        return (int)counter(NodeCounters.Kind.LEADER_ID);
    }

    /** The value of a counter. */
    public long counter(final NodeCounters.Kind kind)
    {
        return counters.get(kind);
    }

    /** Duty cycles since the start. Any thread; may be a moment old. */
    long cycleCount()
    {
        return parts.agent.cycleCount();
    }

    /** The error that stopped the node; null while it runs, and after a clean {@link #close()}. */
    public Throwable failure()
    {
        return parts.agent.failure();
    }

    /**
     * Stops the node. A leader first hands over leadership, within an election timeout. Then the node refuses commands,
     * ends open ones as unknown, makes the log durable and releases everything. Idempotent. After a failure it no
     * longer writes to the log.
     * <p>
     * Any thread may call this. A node without its own thread ends in the next {@link #invoke()}. If there is none for
     * a second, or the invoking thread has ended, the closing thread does the rest. If a callback has called {@link
     * System#exit}, this returns at once, because the process ends without the callback.
     * <p>
     * This method waits for a running callback to return, and interrupts it after 5 seconds.
     *
     * @throws IllegalStateException if a callback of the node calls this, because it cannot wait for its own end; or if
     *                               a callback has not returned for 20 seconds. The node then ends when the callback
     *                               returns.
     */
    @Override
    public void close()
    {
        parts.close();
    }
}
