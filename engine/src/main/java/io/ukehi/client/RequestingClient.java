package io.ukehi.client;

import io.ukehi.codecs.client.AdminCode;
import io.ukehi.codecs.client.AdminOperation;
import io.ukehi.codecs.client.ReplyCode;
import io.ukehi.internal.client.ClientTransport;
import io.ukehi.internal.client.LeaderFinder;
import io.ukehi.internal.client.Refusals;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * The commands and operators' requests of {@link UkehiClient} that wait. Each call polls the client until its answer
 * has come or its timeout has passed.
 */
abstract sealed class RequestingClient extends ReadingClient permits UkehiClient
{
    private final ReplyListener replyListener = this::onReply;
    private final ClientTransport transport;
    private final MemberAnswers answers;
    private ReplyListener others;
    private MutableDirectBuffer reply;
    private long awaitedId;
    /** How the awaited command ended, or null while it has not. */
    private Outcome outcome;
    private ReplyCode code;
    private int replyLength;

    RequestingClient(final ClientCore core, final ClientContext ctx)
    {
        super(core, ctx);
        transport = core.transport;
        answers = core.answers;
    }

    /**
     * Sends a command and waits for its reply. It waits for a leader for up to the message timeout, and for the reply
     * for as long again.
     * <p>
     * No commands of {@link UkehiClient#offer} may be outstanding, because no listener would be called for them. For
     * that case there is {@link #request(DirectBuffer, int, int, MutableDirectBuffer, ReplyListener)}.
     *
     * @param buffer holds the command.
     * @param offset of the command.
     * @param length in bytes.
     * @param reply  gets the state machine's reply at 0; expandable, or long enough for it.
     * @return length of the reply in bytes.
     * @throws CommandRejectedException if the cluster refused the command. It was not applied.
     * @throws ClientTimeoutException   if there was no leader. The command was not applied.
     * @throws OutcomeUnknownException  if the command was sent but no answer came in time, or the thread was
     *                                  interrupted.
     * @throws TwoClustersException     if the members belong to different clusters. The command was not applied.
     * @throws UkehiClientException     if the client is closed, or the reply is too long for its buffer.
     */
    public int request(
        final DirectBuffer buffer, final int offset, final int length, final MutableDirectBuffer reply)
    {
        return request(buffer, offset, length, reply, null);
    }

    /**
     * As {@link #request(DirectBuffer, int, int, MutableDirectBuffer)}, but other commands may be outstanding.
     *
     * @param others called for other commands that end meanwhile.
     */
    public int request(
        final DirectBuffer buffer,
        final int offset,
        final int length,
        final MutableDirectBuffer reply,
        final ReplyListener others)
    {
        claim();
        try
        {
            expect(0, reply, listenerOf(others));
            return send(buffer, offset, length);
        }
        finally
        {
            expect(0, null, null);
            idleStrategy.reset();
            release();
        }
    }

    /**
     * Gets the status of one member. This needs no leader. No commands of {@link UkehiClient#offer} may be outstanding.
     *
     * @param memberId  one of the endpoints.
     * @param timeoutNs how long to wait, in nanoseconds.
     * @return the member's status.
     * @throws IllegalArgumentException if there is no such member.
     * @throws ClientTimeoutException   if it does not answer in time.
     */
    public MemberStatus status(final int memberId, final long timeoutNs)
    {
        final int index = transport.indexOf(memberId);
        if (LeaderFinder.NONE == index)
        {
            throw new IllegalArgumentException("member " + memberId + " is none of " + ctx.endpoints());
        }
        askStatus(index, index + 1, timeoutNs);
        if (null == answers.status(index))
        {
            throw new ClientTimeoutException("member " + memberId + " did not answer within " +
                timeoutNs / 1_000_000 + " ms");
        }
        return answers.status(index);
    }

    /**
     * Gets the status of all members at the same time. No commands of {@link UkehiClient#offer} may be outstanding.
     *
     * @param timeoutNs how long to wait for all of them together, in nanoseconds.
     * @return the status of the members that answered in time.
     */
    public ClusterStatus clusterStatus(final long timeoutNs)
    {
        askStatus(0, transport.memberCount(), timeoutNs);
        final List<MemberStatus> answered = new ArrayList<>();
        final List<Integer> silent = new ArrayList<>();
        for (int i = 0; i < transport.memberCount(); i++)
        {
            if (null == answers.status(i))
            {
                silent.add(transport.member(i).memberId());
            }
            else
            {
                answered.add(answers.status(i));
            }
        }
        return new ClusterStatus(answered, silent);
    }

    /**
     * Asks the leader to hand leadership to another member, and waits until that one leads. No commands of {@link
     * UkehiClient#offer} may be outstanding.
     *
     * @param targetId  a voter.
     * @param timeoutNs how long to wait, in nanoseconds.
     * @return the last answer: {@link AdminCode#STARTED} only if the target leads now.
     * @throws ClientTimeoutException if no member answered, or the target does not lead in time. The transfer was given
     *                                up.
     */
    public AdminCode transferLeadership(final int targetId, final long timeoutNs)
    {
        if (core.leaderId() == targetId)
        {
            return AdminCode.STARTED;
        }
        final AdminCode code =
            admin(AdminOperation.TRANSFER_LEADERSHIP, UkehiClient.ANY_MEMBER, targetId, "", timeoutNs).code();
        if (AdminCode.STARTED == code && !await(timeoutNs, () -> core.leaderId() == targetId))
        {
            throw new ClientTimeoutException("member " + targetId + " does not lead; the leader is " +
                core.leaderId());
        }
        return code;
    }

    /**
     * Asks the leader to give up leadership, and waits for a leader in a higher term. No commands of {@link
     * UkehiClient#offer} may be outstanding.
     *
     * @param timeoutNs how long to wait, in nanoseconds.
     * @return the answer.
     * @throws ClientTimeoutException if no member answered, or there is no leader in time.
     */
    public AdminCode stepDown(final long timeoutNs)
    {
        final long before = core.term();
        final AdminCode code = admin(AdminOperation.STEP_DOWN, UkehiClient.ANY_MEMBER, 0, "", timeoutNs).code();
        if (AdminCode.STARTED == code && !await(timeoutNs, () -> core.leaderId() > 0 && core.term() > before))
        {
            throw new ClientTimeoutException("the leader has stepped down, and no other member leads yet");
        }
        return code;
    }

    /**
     * Asks a member to take a snapshot soon. No commands of {@link UkehiClient#offer} may be outstanding.
     *
     * @param memberId  whom to ask.
     * @param timeoutNs how long to wait for its answer, in nanoseconds.
     * @return {@link AdminCode#STARTED} if it will.
     * @throws ClientTimeoutException if it does not answer.
     */
    public AdminCode takeSnapshot(final int memberId, final long timeoutNs)
    {
        return admin(AdminOperation.TAKE_SNAPSHOT, memberId, 0, "", timeoutNs).code();
    }

    /**
     * Makes a node a voter, or changes a voter's address, and waits until that is committed. A new node runs with
     * {@code ukehi.joining}, and first catches up as a learner. You may repeat the request while the change is under
     * way or complete. No commands of {@link UkehiClient#offer} may be outstanding for this and the following methods.
     *
     * @param member    {@code ID=HOST:PEERPORT:CLIENTPORT}.
     * @param timeoutNs how long to wait, in nanoseconds.
     * @return {@link AdminCode#DONE}, or the reason for a refusal: IN_PROGRESS (another change is), WOULD_LOSE_QUORUM,
     *         NOT_CAUGHT_UP, INVALID.
     * @throws ClientTimeoutException if no answer came in time. The change may be under way.
     */
    public AdminAnswer addMember(final String member, final long timeoutNs)
    {
        return admin(AdminOperation.ADD_MEMBER, UkehiClient.ANY_MEMBER, 0, member, timeoutNs);
    }

    /** Makes a node a learner, which gets the log but does not vote. It may be a voter now. */
    public AdminAnswer addLearner(final String member, final long timeoutNs)
    {
        return admin(AdminOperation.ADD_LEARNER, UkehiClient.ANY_MEMBER, 0, member, timeoutNs);
    }

    /** Makes a learner a voter when it has caught up. */
    public AdminAnswer promote(final int memberId, final long timeoutNs)
    {
        return admin(AdminOperation.PROMOTE_MEMBER, UkehiClient.ANY_MEMBER, memberId, "", timeoutNs);
    }

    /**
     * Removes a member, which may be the leader. Returns {@link AdminCode#NO_SUCH_MEMBER} if there is none with this
     * id.
     */
    public AdminAnswer removeMember(final int memberId, final long timeoutNs)
    {
        return admin(AdminOperation.REMOVE_MEMBER, UkehiClient.ANY_MEMBER, memberId, "", timeoutNs);
    }

    /** Replaces a member by a node, in one change, when the node has caught up. */
    public AdminAnswer replaceMember(final int memberId, final String member, final long timeoutNs)
    {
        return admin(AdminOperation.REPLACE_MEMBER, UkehiClient.ANY_MEMBER, memberId, member, timeoutNs);
    }

    /**
     * The members, as the leader reports them.
     *
     * @param timeoutNs how long to wait, in nanoseconds.
     * @throws ClientTimeoutException if no leader answers.
     */
    public List<ClusterMember> members(final long timeoutNs)
    {
        return ClusterMember.parse(
            admin(AdminOperation.LIST_MEMBERS, UkehiClient.ANY_MEMBER, 0, "", timeoutNs).text());
    }

    final void awaitConnected(final long timeoutNs)
    {
        final long startNs = clock.nanoTime();
        expect(0, null, ReadingClient::noCommandIsOutstanding);
        while (UkehiClient.State.CONNECTED != core.state())
        {
            checkOneCluster();
            if (clock.nanoTime() - startNs >= timeoutNs)
            {
                throw new ClientTimeoutException((answers.isLed() ? "no session in" : "no leader of") + " cluster " +
                    ctx.clusterId() + ", group " + ctx.groupId() + " within " + timeoutNs / 1_000_000 + " ms:" +
                    describeAbsence());
            }
            checkInterrupt("while looking for a leader");
            idleStrategy.idle(core.poll(replyListener));
        }
        idleStrategy.reset();
    }

    private String describeAbsence()
    {
        return !core.session.isRefused() ? answers.describe() : " the leader has no room for another session: " +
            "close clients, or raise ukehi.session.limit or the members' heap";
    }

    /** From now on the end of a command is kept here, 0 for none, and others are passed on. */
    private void expect(final long correlationId, final MutableDirectBuffer replyBuffer, final ReplyListener listener)
    {
        awaitedId = correlationId;
        reply = replyBuffer;
        others = listener;
        outcome = null;
    }

    private void onReply(
        final long correlationId,
        final Outcome newOutcome,
        final ReplyCode newCode,
        final long index,
        final long token,
        final DirectBuffer buffer,
        final int offset,
        final int length)
    {
        if (correlationId != awaitedId)
        {
            others.onReply(correlationId, newOutcome, newCode, index, token, buffer, offset, length);
            return;
        }
        outcome = newOutcome;
        code = newCode;
        replyLength = length;
        if (reply.isExpandable() || reply.capacity() >= length)
        {
            reply.putBytes(0, buffer, offset, length);
        }
    }

    private int send(final DirectBuffer buffer, final int offset, final int length)
    {
        final long deadlineNs = clock.nanoTime() + ctx.messageTimeoutNs();
        ReplyCode refusal = ReplyCode.NULL_VAL;
        core.session.onNewCommand();
        while (true)
        {
            final long correlationId = core.offer(buffer, offset, length);
            if (UkehiClient.MESSAGE_TOO_LARGE == correlationId)
            {
                throw new CommandRejectedException(ReplyCode.REJECTED_TOO_LARGE,
                    "a command of " + length + " bytes is longer than " + core.maxCommandLength());
            }
            checkOneCluster();
            if (correlationId > 0)
            {
                refusal = awaitReply(correlationId);
                if (ReplyCode.COMMITTED == refusal)
                {
                    return fitting(reply, replyLength, "the command is committed, but its reply");
                }
            }
            // A node that has refused would only refuse again at once, so the client waits first.
            final long againNs = clock.nanoTime() + (correlationId > 0 ? ctx.backoffMinNs() : 0);
            do
            {
                if (clock.nanoTime() - deadlineNs >= 0)
                {
                    throw notTaken(refusal);
                }
                checkInterrupt("before the command was taken");
                idleStrategy.idle(core.poll(replyListener));
            }
            while (clock.nanoTime() - againNs < 0);
        }
    }

    /** Waits until a command has ended. Returns {@link ReplyCode#COMMITTED}, or the reason why it may be sent again. */
    private ReplyCode awaitReply(final long correlationId)
    {
        final long startNs = clock.nanoTime();
        expect(correlationId, reply, others);
        while (null == outcome)
        {
            if (Thread.currentThread().isInterrupted())
            {
                core.forget(correlationId);
                throw new OutcomeUnknownException(correlationId, "interrupted while waiting for the reply");
            }
            final String clusters = core.twoClusters();
            if (null != clusters && core.forget(correlationId))
            {
                throw new OutcomeUnknownException(correlationId, "no reply, and now " + clusters);
            }
            // A listener's exception must not leave the command outstanding: no later call could wait.
            idleStrategy.idle(core.pollKeepingFailures(replyListener, null));
        }
        core.listeners.rethrow();
        if (Outcome.UNKNOWN == outcome)
        {
            final String cause =
                core.session.isStorageFull() ? ": " + Refusals.explain(ReplyCode.REJECTED_STORAGE) : "";
            throw new OutcomeUnknownException(correlationId, clock.nanoTime() - startNs < ctx.messageTimeoutNs() ?
                "the client's session ended before the reply came" + cause :
                "no reply within " + ctx.messageTimeoutNs() / 1_000_000 + " ms" + cause);
        }
        if (ReplyCode.REJECTED_TOO_LARGE == code)
        {
            throw new CommandRejectedException(
                code, "the leader accepts no command of this length (ukehi.max.command.length)");
        }
        return code;
    }

    private UkehiClientException notTaken(final ReplyCode refusal)
    {
        final String within = " within " + ctx.messageTimeoutNs() / 1_000_000 + " ms";
        return ReplyCode.NULL_VAL == refusal ?
            new ClientTimeoutException("no leader took the command" + within + ":" + describeAbsence()) :
            new CommandRejectedException(refusal, "not taken" + within + ": " + Refusals.explain(refusal));
    }

    /** Asks a range of members at the same time: each as soon as it is connected, and again while it is silent. */
    private void askStatus(final int from, final int to, final long timeoutNs)
    {
        final long startNs = clock.nanoTime();
        final long[] askAtNs = new long[to];
        for (int i = from; i < to; i++)
        {
            answers.awaitStatus(i);
            askAtNs[i] = startNs;
        }
        expect(0, null, listenerOf(null));
        int answered = 0;
        while (answered < to - from && clock.nanoTime() - startNs < timeoutNs)
        {
            checkOpen();
            checkInterrupt("while asking for a member's status");
            answered = 0;
            for (int i = from; i < to; i++)
            {
                if (null != answers.status(i))
                {
                    answered++;
                }
                else if (clock.nanoTime() - askAtNs[i] >= 0 && 0 != core.askStatus(i))
                {
                    askAtNs[i] = clock.nanoTime() + ctx.keepAliveTimeoutNs();
                }
            }
            idleStrategy.idle(core.poll(replyListener));
        }
        idleStrategy.reset();
    }

    /** Asks the leader or a given member, again and again until it answers or the timeout has passed. */
    private AdminAnswer admin(
        final AdminOperation operation,
        final int memberId,
        final int targetId,
        final String subject,
        final long timeoutNs)
    {
        listenerOf(null);
        final long deadlineNs = clock.nanoTime() + timeoutNs;
        AdminAnswer answer = null;
        int asked = 0;
        while (clock.nanoTime() - deadlineNs < 0)
        {
            final int id = UkehiClient.ANY_MEMBER == memberId ? core.leaderId() : memberId;
            final int member = transport.indexOf(id);
            if (id > 0 && LeaderFinder.NONE == member)
            {
                throw new IllegalArgumentException("member " + id + " is none of " + ctx.endpoints());
            }
            if (id > 0 && core.admin.ask(member, operation, targetId, subject))
            {
                asked++;
                final long againNs = clock.nanoTime() + ctx.keepAliveTimeoutNs();
                while (null == core.admin.answer() && clock.nanoTime() - againNs < 0)
                {
                    pollOnce();
                }
                answer = core.admin.answer();
            }
            final AdminCode code = null == answer ? null : answer.code();
            if (AdminCode.NO_SUCH_MEMBER == code && AdminOperation.REMOVE_MEMBER == operation && asked > 1)
            {
                // An earlier request has removed the member, but its answer was lost with the leader or came too late.
                return new AdminAnswer(AdminCode.DONE, "");
            }
            final boolean isPassing = AdminCode.NOT_LEADER == code || AdminCode.RECOVERING == code;
            if (null != code && !(isPassing && UkehiClient.ANY_MEMBER == memberId))
            {
                return answer;
            }
            pollOnce();
        }
        if (null == answer)
        {
            throw new ClientTimeoutException("no answer to the request within " + timeoutNs / 1_000_000 + " ms:" +
                answers.describe());
        }
        return answer;
    }

    /** Returns false after the timeout. */
    private boolean await(final long timeoutNs, final BooleanSupplier isSo)
    {
        final long deadlineNs = clock.nanoTime() + timeoutNs;
        while (!isSo.getAsBoolean())
        {
            if (clock.nanoTime() - deadlineNs >= 0)
            {
                return false;
            }
            pollOnce();
        }
        return true;
    }

    private void pollOnce()
    {
        checkOneCluster();
        checkInterrupt("while an operation was waited for");
        expect(0, null, ReadingClient::noCommandIsOutstanding);
        idleStrategy.idle(core.poll(replyListener));
    }

    private static void checkInterrupt(final String when)
    {
        if (Thread.currentThread().isInterrupted())
        {
            throw new UkehiClientException("interrupted " + when + "; nothing was applied");
        }
    }
}
