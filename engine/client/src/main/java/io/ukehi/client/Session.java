package io.ukehi.client;

import io.aeron.Publication;
import io.ukehi.codecs.client.Availability;
import io.ukehi.codecs.client.ConnectCode;
import io.ukehi.codecs.client.ReplyCode;
import io.ukehi.codecs.client.ReplyRecordDecoder;
import io.ukehi.codecs.client.SenderCode;
import io.ukehi.codecs.client.SenderOpenedDecoder;
import io.ukehi.codecs.client.SessionOpenedDecoder;
import io.ukehi.internal.client.ClientPort;
import io.ukehi.internal.client.ClientTransport;
import io.ukehi.internal.client.CommandHead;
import io.ukehi.internal.client.CommandWindow;
import io.ukehi.internal.client.Members;
import io.ukehi.internal.client.PushSubscriptions;
import io.ukehi.internal.client.RequestPublisher;
import io.ukehi.internal.client.ResponseAdapter;
import io.ukehi.internal.thread.CompiledApart;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.NanoClock;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

/**
 * The client's session in the cluster, and its commands. The client asks the leader for a session if it has none,
 * numbers its commands, and sends them again, in order, if they may be lost. Owned by the thread that uses the client.
 * <p>
 * <b>A command that is reported as unknown stays here</b> until its fate is final, and {@link #hasUnknown()} holds back
 * reads and new commands meanwhile. The session goes on sending it, so a short timeout costs no lock. If the cluster
 * answers nothing for a whole session timeout, nobody trusts a lease of this session any more. Only then does the
 * client close it, and it asks the leader until the leader confirms that the session has ended.
 * <p>
 * <b>The commands of a named sender outlive a session</b> that the cluster has ended: the next session of the name
 * continues their numbers. If they cannot be sent on, the client loses the name, so that no later command leaves a gap.
 */
final class Session
{
    private static final ReplyCode[] CODES =
        ResponseAdapter.byValue(ReplyCode.values(), ReplyCode::value, ReplyCode.NULL_VAL);
    private static final long NONE = 0;
    private static final int MAX_WINDOW_LENGTH = 32 * 1024 * 1024;
    /** After so long without any reply, the client sends all unanswered commands again. */
    private static final long RESEND_NS = 1_000_000_000L;

    /** The default {@code ukehi.session.timeout}, for members that do not name theirs. */
    private static final long TIMEOUT_DEFAULT_NS = 10_000_000_000L;

    /** What the client knows about its session. */
    private enum State
    {
        /** It has none. */
        NONE,

        /** It has none, because the cluster has as many sessions as it may. */
        REFUSED,

        /** The program may send commands. */
        OPEN,

        /** As {@link #OPEN}, and the leader has just said so: a rare poll need not ask again before a command. */
        CONFIRMED,

        /** The cluster may have ended it. The client asks the leader before it sends a command. */
        IN_DOUBT,

        /** The client has given it up, because commands have no reply. It must send a Close. */
        CLOSE_DUE,

        /** It has sent the Close, and asks the leader whether the session is gone. */
        CLOSE_SENT,

        /** The session that the client has given up is gone. */
        CLOSED,

        /** The cluster has ended it, or is another cluster. */
        ENDED
    }

    final ShutOuts shutOuts;
    /** Null if the client has no sender's name. */
    final HeldName name;

    private final NanoClock clock;
    private final ClientPort port;
    private final Members members;
    private final RequestPublisher requests;
    private final Listeners listeners;
    private final LeaderLink leader;
    private final ClientStats stats;
    private final CommandWindow window;
    private final Confirmations confirmations;
    private final Silences silences;
    private final CompiledApart sendMessage = new CompiledApart(this::sendMessage);
    private final long messageTimeoutNs;
    private final int maxOutstanding;
    private final long backoffMinNs;
    private final long backoffMaxNs;
    private long id = NONE;
    /** The id while the program may rely on the session, otherwise 0. Any thread reads it. */
    private volatile long ownedId = NONE;
    private State state = State.NONE;
    private long closeDueNs;
    /** When a reply came last, or no command was in flight. */
    private long answeredNs;
    private long timeoutNs = TIMEOUT_DEFAULT_NS;
    private int windowLimit;
    /** Why the leader will not take the oldest command by itself; null if it has not said so. */
    private ReplyCode obstacle;
    private long openDueNs;
    private long resendDueNs;
    /** Bytes of commands taken since the last message. */
    private int gatheredLength;
    /** Number after the highest one that was ever sent. */
    private long sentTo = 1;
    /** Whether commands were in flight at the last poll, and no reply has come since. */
    private boolean isAwaitingReply;
    /** When a reply came last, or the unanswered commands were sent again. */
    private long progressNs;
    /**
     * Correlation id of the last command in the session before. Added to a command's number, it gives that command's
     * correlation id.
     */
    private long baseId;
    /** Whether the members must keep the replies of a name's earlier holders, because no command has followed. */
    private boolean isHoldingInherited;

    Session(
        final ClientContext ctx,
        final ClientTransport transport,
        final LeaderLink leader,
        final Listeners listeners,
        final ClientStats stats)
    {
        port = transport.port;
        members = transport.members;
        requests = transport.requests;
        this.listeners = listeners;
        this.leader = leader;
        this.stats = stats;
        clock = ctx.nanoClock();
        messageTimeoutNs = ctx.messageTimeoutNs();
        maxOutstanding = ctx.maxOutstanding();
        backoffMinNs = ctx.backoffMinNs();
        backoffMaxNs = ctx.backoffMaxNs();
        shutOuts = new ShutOuts(ctx);
        name = null == ctx.sender() ? null : new HeldName(ctx.sender(), port.randomId(), maxOutstanding);
        confirmations = new Confirmations(requests);
        window = new CommandWindow(maxOutstanding, MAX_WINDOW_LENGTH);
        answeredNs = clock.nanoTime();
        silences = new Silences(answeredNs);
    }

    boolean isOpen()
    {
        return State.OPEN == state || State.CONFIRMED == state;
    }

    /** Whether the client has a sender's name in its settings, and will never have that name. */
    boolean isNameLost()
    {
        return null != name && name.isLost();
    }

    /** Confirms no reply from a correlation id on, because the program has not handled it; 0 confirms all again. */
    void holdRepliesFrom(final long correlationId)
    {
        if (!isHoldingInherited)
        {
            window.holdFrom(0 == correlationId ? Long.MAX_VALUE : correlationId - baseId);
        }
    }

    /**
     * To be called in every poll. The cluster ends the session of a silent client, and a command that is sent after
     * that ends as unknown. So if the last poll was long ago and nothing is in flight, the client asks whether its
     * session is still there. Polls ask only once between two commands, or a program that always polls so rarely would
     * do nothing else.
     */
    void checkSilence()
    {
        if (0 == window.size())
        {
            final long nowNs = clock.nanoTime();
            if (silences.notice(nowNs, timeoutNs) && State.OPEN == state)
            {
                askAgain(nowNs);
            }
        }
    }

    /** To be called before a command is offered. Only its first offer asks again, for the same reason. */
    void beforeOffer()
    {
        checkSilence();
        if (silences.isQuestionDue() && 0 == window.size())
        {
            askAgain(clock.nanoTime());
        }
        silences.onOffer();
    }

    /** The next offer is the first of its command. */
    void onNewCommand()
    {
        silences.onNewCommand();
    }

    /** The search also makes the client ignore an answer that has waited for it during the silence. */
    private void askAgain(final long nowNs)
    {
        silences.onAsked();
        doubt();
        leader.search(leader.member(), nowNs);
    }

    private void doubt()
    {
        state = isOpen() ? State.IN_DOUBT : state;
    }

    /** The session is gone, if there was one. */
    private void end()
    {
        state = isGivenUp() ? State.CLOSED : NONE == id ? state : State.ENDED;
    }

    /** The session timeout: the cluster ends the session of a client that is silent for so long. */
    long timeoutNs()
    {
        return timeoutNs;
    }

    /** Id in the cluster, 0 while there is none. */
    long id()
    {
        return id;
    }

    /** Any thread: the id, or 0 as soon as the client knows that the session ends. */
    long ownedId()
    {
        return ownedId;
    }

    /** The session is going to end. The holders of its locks must learn that before the cluster frees them. */
    void disown()
    {
        ownedId = NONE;
    }

    /** Whether a command that was reported as unknown may still be applied. */
    boolean hasUnknown()
    {
        return listeners.forgottenCount() > 0;
    }

    /** Whether the cluster has as many sessions as it may. */
    boolean isRefused()
    {
        return State.REFUSED == state;
    }

    /** Why the leader has refused a command until an operator acts; null if it has not, or one was committed since. */
    ReplyCode obstacle()
    {
        return obstacle;
    }

    /** Commands that have not ended. */
    int size()
    {
        return window.size();
    }

    /** Reports commands as unknown that have exceeded the message timeout. To be called in every poll. */
    int checkTimeouts(final long nowNs)
    {
        silences.onPoll(nowNs, timeoutNs, isOpen());
        if (!isAwaitingReply)
        {
            answeredNs = nowNs;
            progressNs = nowNs;
        }
        isAwaitingReply = window.size() > 0;
        if (!isAwaitingReply)
        {
            return 0;
        }
        int count = 0;
        for (long sequence; 0 != (sequence = window.pollExpired(nowNs, messageTimeoutNs)); count++)
        {
            stats.timeouts++;
            listeners.giveUp(baseId + sequence);
        }
        // A sender goes on, so that it leaves no gap, and learns whether it has a successor.
        if (!isGivenUp() && !isGone() && listeners.hasGivenUp() && nowNs - answeredNs >= timeoutNs &&
            (null == name || port.isReadOnly()))
        {
            giveUpSession(nowNs);
        }
        else if (port.isReadOnly())
        {
            giveUpAll();
        }
        return count;
    }

    private void giveUpSession(final long nowNs)
    {
        disown();
        stats.sessionsLost++;
        // Between two sessions of a name there is none to close.
        state = NONE == id ? State.CLOSED : State.CLOSE_DUE;
        closeDueNs = nowNs;
        giveUpAll();
    }

    /** Reports all commands in flight as unknown. */
    private void giveUpAll()
    {
        final long end = window.next();
        for (long sequence = window.firstUnanswered();
            sequence < end && window.size() > listeners.forgottenCount(); sequence++)
        {
            if (window.contains(sequence))
            {
                listeners.giveUp(baseId + sequence);
            }
        }
    }

    /**
     * Whether the cluster no longer has the session. Late replies to its commands may still come, so the next session
     * needs another client id.
     */
    boolean isGone()
    {
        return State.CLOSED == state || State.ENDED == state;
    }

    /** Whether the client has closed the session or is closing it, and has counted it as lost. */
    boolean isGivenUp()
    {
        return State.CLOSE_DUE == state || State.CLOSE_SENT == state || State.CLOSED == state;
    }

    /**
     * Whether the state machine has closed the session, and its last replies and messages have arrived, or have expired
     * with it.
     */
    boolean isDrained(final PushSubscriptions pushes, final long nowNs)
    {
        return shutOuts.isDrained(window.firstUnanswered(), pushes, timeoutNs, nowNs);
    }

    /**
     * Accepts a command; there must be a leader and a session. {@link #flush} sends it, or a later call of this method
     * once the commands fill a message.
     *
     * @return its correlation id, greater than 0; or why it was not accepted.
     */
    long offer(final CommandHead head, final DirectBuffer buffer, final int offset, final int length)
    {
        if (shutOuts.isShutOut())
        {
            return UkehiClient.NOT_CONNECTED;
        }
        if (isHoldingInherited)
        {
            isHoldingInherited = false;
            holdRepliesFrom(0);
        }
        final CommandHead sentHead = null == name ? head : name.numbers.shorten(head);
        if (!window.hasRoom(sentHead.length() + length, windowLimit))
        {
            return UkehiClient.BACK_PRESSURED;
        }
        final int recordLength = CommandWindow.recordLength(sentHead.length() + length);
        if (gatheredLength > 0 && gatheredLength + recordLength > longestMessage() && isHeldUp())
        {
            return UkehiClient.BACK_PRESSURED;
        }
        state = State.CONFIRMED == state ? State.OPEN : state;
        silences.onAccepted();
        final long sequence = window.next();
        head.stamp(port);
        window.add(id, sentHead, buffer, offset, length);
        if (null != name)
        {
            name.numbers.onAccepted(sequence, head.number());
        }
        gatheredLength += recordLength;
        stats.accepted++;
        return baseId + sequence;
    }

    private int longestMessage()
    {
        return leader.member().maxPayloadLength() - RequestPublisher.COMMANDS_OFFSET;
    }

    private boolean isHeldUp()
    {
        flush(clock.nanoTime());
        return isDue();
    }

    /** Whether there is something to be sent. */
    boolean isDue()
    {
        return !isGivenUp() && 0 != window.due();
    }

    /** With a leader: sends due commands, as many in a message as fit into a datagram. Returns their number. */
    int flush(final long nowNs)
    {
        int sent = 0;
        while (leader.isFound() && 0 != window.due() && nowNs - resendDueNs >= 0)
        {
            final int count = sendMessage.run(nowNs);
            if (0 == count)
            {
                return sent;
            }
            sent += count;
        }
        return sent;
    }

    private int sendMessage(final long nowNs)
    {
        final long first = window.due();
        final int length = window.take(first, longestMessage());
        final long result = requests.commands(leader.member(), window.buffer(), window.offset(first), length);
        if (result <= 0)
        {
            window.backTo(first);
            if (Publication.NOT_CONNECTED == result)
            {
                leader.search(null, nowNs);
            }
            return 0;
        }
        gatheredLength = 0;
        if (!window.isHolding())
        {
            confirmations.onCommandSent(nowNs);
        }
        final long next = window.nextToSend();
        stats.resent += Math.max(0, Math.min(sentTo, next) - first);
        sentTo = Math.max(sentTo, next);
        return (int)(next - first);
    }

    /**
     * With a leader: asks for a session while there is none, and sends unanswered commands again if they may be lost.
     */
    int doWork(final long nowNs)
    {
        if (State.CLOSE_DUE == state)
        {
            return close(nowNs);
        }
        if (!isOpen())
        {
            if (State.CLOSE_SENT == state && port.isReadOnly())
            {
                // No member would answer the request for a session, and none takes this client's commands.
                end();
                return 1;
            }
            if (nowNs - openDueNs < 0 || shutOuts.isBackingOff(nowNs))
            {
                return 0;
            }
            openDueNs = nowNs + backoffMaxNs;
            ask(nowNs);
            return 1;
        }
        // No reply can come to a command that is not completely sent yet.
        progressNs = leader.member().isSending() ? nowNs : progressNs;
        if (nowNs - progressNs >= RESEND_NS)
        {
            progressNs = nowNs;
            window.rewind();
        }
        final int sent = flush(nowNs);
        return leader.isFound() && !window.isHolding() ?
            sent + confirmations.doWork(leader.member(), id, window.firstUnanswered(), nowNs) : sent;
    }

    /** Asks the leader for a session, or whether the one that was closed is gone. */
    private void ask(final long nowNs)
    {
        final Availability names = leader.member().keysAndNames;
        if (null == name || State.CLOSE_SENT == state)
        {
            requests.openSession(leader.member());
        }
        else if (Availability.OLDER_MEMBER == names && !name.wasTaken())
        {
            name.onUnsupported();
        }
        else
        {
            // A member that is alone begins its cluster, and so agrees on names, only when a client asks for a session.
            name.ask(requests, leader.member());
            openDueNs = Availability.AVAILABLE == names ? openDueNs : nowNs + backoffMinNs;
        }
    }

    /** A Close has no answer, and ends the connection. The next request for a session shows whether it has worked. */
    private int close(final long nowNs)
    {
        if (nowNs - closeDueNs < 0)
        {
            return 0;
        }
        state = State.CLOSE_SENT;
        closeDueNs = nowNs + RESEND_NS;
        requests.close(leader.member());
        leader.member().isOpen = false;
        leader.search(leader.member(), nowNs);
        return 1;
    }

    /** A restored cluster has no such session, or an earlier state of it. */
    void onOtherCluster()
    {
        disown();
        end();
        if (null != name)
        {
            name.onOtherCluster();
            endIfNameLost();
        }
    }

    /** Commands that wait for the next session of a name end with the name. */
    private void endIfNameLost()
    {
        state = name.isLost() && NONE == id && window.size() > 0 ? State.CLOSED : state;
    }

    /** A leader was found, or elected again. Commands of an earlier term may be lost. */
    void onTermOfLeader(final long nowNs)
    {
        if (0 == window.size())
        {
            // The notice of the session's end may have died with the last leader, and no command would bring another.
            doubt();
        }
        if (null != name)
        {
            name.onTermOfLeader();
        }
        window.rewind();
        confirmations.onTermOfLeader(window.firstUnanswered() > 1);
        openDueNs = nowNs;
        resendDueNs = nowNs;
        progressNs = nowNs;
    }

    /**
     * The leader has answered the request for a session. The session must not be open.
     *
     * @return false if that member does not lead.
     */
    boolean onOpened(final SessionOpenedDecoder opened)
    {
        final short code = opened.codeRaw();
        final boolean isOpened = code == ConnectCode.OK.value() && opened.sessionId() > 0 && opened.window() > 0;
        final boolean isRefused = code == ConnectCode.SESSION_LIMIT.value();
        if (isGone())
        {
            return true;
        }
        if (NONE == id)
        {
            state = isRefused ? State.REFUSED : State.NONE;
            if (isOpened)
            {
                stats.sessions++;
                open(opened.sessionId(), opened.timeoutNs(), opened.window(), State.OPEN);
            }
        }
        else if (isRefused || isOpened && opened.sessionId() != id)
        {
            // The leader refuses no client that still has a session.
            end();
        }
        else if (isOpened && State.IN_DOUBT == state)
        {
            open(id, opened.timeoutNs(), opened.window(), State.CONFIRMED);
        }
        else if (isOpened && State.CLOSE_SENT == state)
        {
            state = State.CLOSE_DUE;
        }
        return isOpened || isRefused;
    }

    /** The leader has answered the request for a sender's name. The session must not be open. */
    void onSenderOpened(final SenderOpenedDecoder opened, final long nowNs)
    {
        if (null == name || name.isLost() || isGone() || isGivenUp())
        {
            return;
        }
        final boolean isOpened =
            SenderCode.OK.value() == opened.codeRaw() && opened.sessionId() > 0 && opened.window() > 0;
        if (NONE != id && (isOpened ? opened.sessionId() != id : opened.index() >= id) ||
            SenderCode.SESSION_ENDED.value() == opened.codeRaw())
        {
            // The next session's request shows who has the name.
            state = State.ENDED;
        }
        else if (isOpened)
        {
            onNameTaken(opened);
        }
        else
        {
            openDueNs = name.onRefused(opened) ? nowNs : openDueNs;
            endIfNameLost();
        }
    }

    private void onNameTaken(final SenderOpenedDecoder opened)
    {
        if (!name.wasTaken())
        {
            window.startAt(opened.lastSequence() + 1);
            window.holdFrom(opened.firstKept());
            isHoldingInherited = true;
            baseId = -opened.lastSequence();
            sentTo = window.next();
        }
        final boolean isNew = NONE == id;
        if (isNew)
        {
            stats.sessions++;
            window.moveTo(opened.sessionId());
        }
        name.onTaken(opened);
        open(opened.sessionId(), opened.timeoutNs(), opened.window(),
            name.isInheriting() ? State.IN_DOUBT : isNew ? State.OPEN : State.CONFIRMED);
    }

    private void open(final long sessionId, final long sessionTimeoutNs, final int limit, final State newState)
    {
        state = newState;
        id = sessionId;
        ownedId = shutOuts.isShutOut() ? NONE : id;
        timeoutNs = sessionTimeoutNs > 0 ? sessionTimeoutNs : TIMEOUT_DEFAULT_NS;
        windowLimit = Math.min(maxOutstanding, limit);
    }

    /**
     * A member has answered a command.
     *
     * @param leaderId the leader that it names.
     * @return false if the session is lost.
     */
    boolean onReply(
        final ReplyRecordDecoder reply,
        final int leaderId,
        final int aeronSessionId,
        final DirectBuffer buffer,
        final int offset,
        final int length)
    {
        final long sequence = reply.sequence();
        final ReplyCode code = CODES[reply.codeRaw()];
        switch (code)
        {
            case COMMITTED, REPEATED -> onEnded(reply, code, 0, buffer, offset, length);
            case COMMITTED_WITH_NUMBER ->
            {
                if (length >= Long.BYTES)
                {
                    onEnded(reply, ReplyCode.COMMITTED, buffer.getLong(offset, LITTLE_ENDIAN),
                        buffer, offset + Long.BYTES, length - Long.BYTES);
                }
            }
            case FAILED -> onEnded(
                reply, code, length < Long.BYTES ? 0 : buffer.getLong(offset, LITTLE_ENDIAN), buffer, offset, 0);
            case REJECTED_KEY_REUSED, REJECTED_KEY_BARRED, REJECTED_KEY_FORGOTTEN, REJECTED_KEYS_FULL,
                REJECTED_NUMBER_USED -> onEnded(reply, code, 0, buffer, offset, length);
            case SESSION_LOST ->
            {
                return onSessionLost(reply, aeronSessionId);
            }
            // The reply code comes from a later version, or a new leader takes only shorter commands. An earlier leader
            // may have taken this one all the same, and it blocks those after it.
            case NULL_VAL, REJECTED_TOO_LARGE ->
            {
                if (window.contains(sequence))
                {
                    obstacle = code;
                    resendDueNs = clock.nanoTime() + RESEND_NS;
                    giveUpAll();
                }
            }
            default ->
            {
                if (leader.isFrom(aeronSessionId) && window.contains(sequence))
                {
                    final long nowNs = clock.nanoTime();
                    if (ReplyCode.REJECTED_OUT_OF_ORDER == code && sequence == window.firstUnanswered())
                    {
                        onAnsweredCommandMissing(sequence, nowNs);
                    }
                    onNotTaken(code, leaderId, nowNs);
                }
            }
        }
        return true;
    }

    /**
     * The session in the cluster has ended a command, and keeps this reply.
     *
     * @param number that came with the reply; 0 if none did. The client knows the numbers of its own commands.
     */
    private void onEnded(
        final ReplyRecordDecoder reply,
        final ReplyCode code,
        final long number,
        final DirectBuffer buffer,
        final int offset,
        final int length)
    {
        if (window.remove(reply.sequence()))
        {
            isAwaitingReply = false;
            obstacle = null;
            shutOuts.onCommitted();
            confirmations.onReply(length);
            if (null != name && (ReplyCode.COMMITTED == code || ReplyCode.FAILED == code))
            {
                name.onApplied(reply.sequence());
            }
            final Outcome outcome =
                ReplyCode.COMMITTED == code || ReplyCode.REPEATED == code ? Outcome.COMMITTED : Outcome.REJECTED;
            listeners.onReply(
                baseId + reply.sequence(), outcome, code, reply.index(), reply.token(), buffer, offset, length);
        }
        else if (null != name && name.isInheriting())
        {
            name.onInherited(reply, number, buffer, offset, length);
            state = State.IN_DOUBT == state && !name.isInheriting() ? State.OPEN : state;
        }
        else
        {
            stats.late++;
        }
    }

    /** A reply says {@code SESSION_LOST}. Returns whether the client keeps its session for now. */
    private boolean onSessionLost(final ReplyRecordDecoder reply, final int aeronSessionId)
    {
        if (0 == reply.sequence() && (NONE == id || !leader.isFromLast(aeronSessionId)))
        {
            // The notice names no session, so it may concern an earlier one whose SessionOpened never arrived.
            return true;
        }
        if (reply.index() > 0)
        {
            disown();
            shutOuts.onNotice(reply.index(), reply.token(), clock.nanoTime());
            return true;
        }
        return false;
    }

    /**
     * The leader lacks a command that was answered. A former leader may say that for a moment. If it lasts, an operator
     * has continued the cluster without that command, and a sender would wait for ever.
     */
    private void onAnsweredCommandMissing(final long sequence, final long nowNs)
    {
        if (null != name && !isGivenUp() && !isGone() && name.onGapBefore(sequence, nowNs, timeoutNs))
        {
            giveUpSession(nowNs);
        }
    }

    /**
     * The command stays in the window and will be sent again. Some codes mean that the node does not lead. A former
     * leader may refuse a command that the next leader already has.
     */
    private void onNotTaken(final ReplyCode code, final int leaderId, final long nowNs)
    {
        obstacle = ReplyCode.REJECTED_STORAGE == code ? code : obstacle;
        switch (code)
        {
            case REJECTED_NOT_LEADER -> leader.search(members.withId(leaderId), nowNs);
            case REJECTED_RECOVERING -> leader.search(null, nowNs);
            case REJECTED_NO_SESSION -> leader.search(leader.member(), nowNs);
            default -> sendAgainLater(nowNs);
        }
    }

    /** A leader refuses a command for now. It refuses those after it too, which need no back-off of their own. */
    private void sendAgainLater(final long nowNs)
    {
        if (nowNs - resendDueNs >= 0)
        {
            resendDueNs = nowNs + backoffMinNs;
            window.rewind();
        }
    }

    /** The session has ended, and the client goes on. Returns the number of commands that have ended with it. */
    int onSessionEnd()
    {
        if (null != name && shutOuts.isShutOut())
        {
            name.onShutOut();
        }
        else if (null != name && isGivenUp())
        {
            name.onReadOnly();
        }
        if (null == name || name.isLost())
        {
            return lose();
        }
        id = NONE;
        state = State.NONE;
        return 0;
    }

    /** The session has ended. Ends all unanswered commands as unknown; returns their number. */
    int lose()
    {
        shutOuts.onSessionEnd(stats.sessions, baseId, baseId + window.next() - 1, clock.nanoTime());
        id = NONE;
        state = State.NONE;
        int ended = 0;
        for (long sequence = window.firstUnanswered(); sequence < window.next(); sequence++)
        {
            if (window.remove(sequence))
            {
                listeners.onUnknown(baseId + sequence);
                ended++;
            }
        }
        baseId += window.next() - 1;
        window.clear();
        gatheredLength = 0;
        sentTo = 1;
        return ended;
    }
}
