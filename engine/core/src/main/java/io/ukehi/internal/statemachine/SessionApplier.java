package io.ukehi.internal.statemachine;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.ukehi.codecs.entry.SessionCloseEntryDecoder;
import io.ukehi.codecs.entry.SessionCommandEntryDecoder;
import io.ukehi.codecs.entry.SessionKeepAliveEntryDecoder;
import io.ukehi.codecs.entry.SessionOpenEntryDecoder;
import io.ukehi.internal.assertion.CoverageMark;
import io.ukehi.internal.raft.EntryCursor;
import io.ukehi.statemachine.SessionEnd;
import org.agrona.DirectBuffer;

/**
 * Applies the entries of sessions (Raft thesis, section 6.3). A command's entry is handled as follows:
 * <pre>
 *   session            sequence          room for a reply
 *   gone               any               -                   nothing: the client has been told, or will be
 *   closed             above the last    -                   nothing: the state machine has shut the client out
 *   there              lastSequence + 1  yes                 applied, and the reply is kept
 *   there              lastSequence + 1  no                  not taken: to be sent again
 *   there              above             -                   not taken: what comes before it is missing
 *   there              at or below       -                   the reply that was kept; none, if the client has it
 * </pre>
 * There is room while the session keeps fewer bytes of replies than its limit, and all sessions fewer than the members
 * have agreed on. An entry that repeats a sequence without a command only releases replies.
 * <p>
 * {@link CommandApplier} has skipped the entries that are too short for their type.
 */
final class SessionApplier
{
    private static final int SESSION_ID_OFFSET = SessionCommandEntryDecoder.sessionIdEncodingOffset();
    private static final int SEQUENCE_OFFSET = SessionCommandEntryDecoder.sequenceEncodingOffset();
    private static final int FIRST_UNANSWERED_OFFSET = SessionCommandEntryDecoder.firstUnansweredEncodingOffset();

    private final Sessions sessions;
    private final Pushes pushes;
    private final EntryCursor cursor;
    private final AppliedState state;
    private final AppliedListener listener;
    private final SessionOpenEntryDecoder open = new SessionOpenEntryDecoder();
    private final SessionCloseEntryDecoder close = new SessionCloseEntryDecoder();
    private final SessionKeepAliveEntryDecoder keepAlive = new SessionKeepAliveEntryDecoder();

    SessionApplier(
        final Sessions sessions,
        final Pushes pushes,
        final EntryCursor cursor,
        final AppliedState state,
        final AppliedListener listener)
    {
        this.sessions = sessions;
        this.pushes = pushes;
        this.cursor = cursor;
        this.state = state;
        this.listener = listener;
    }

    /** Called before an entry is applied. Advances session time and ends expired sessions. */
    void onTime()
    {
        sessions.onEntry(cursor.term(), cursor.clusterTimeNs());
        for (SessionState expired = sessions.pollExpired(); null != expired; expired = sessions.pollExpired())
        {
            onRemoved(expired, SessionEnd.EXPIRED);
            listener.onSessionClosed(expired, true);
        }
    }

    /** Called after an entry was applied. Ends the sessions that the state machine has closed meanwhile. */
    void onEntryEnd()
    {
        while (!state.services.closing.isEmpty())
        {
            final SessionState session = state.services.closing.remove();
            tell(session, SessionEnd.CLOSED_BY_STATE_MACHINE);
            listener.onShutOut(session);
        }
    }

    private void onRemoved(final SessionState session, final SessionEnd reason)
    {
        if (!session.isClosed)
        {
            tell(session, reason);
        }
        pushes.closeSession(session.id());
    }

    private void tell(final SessionState session, final SessionEnd reason)
    {
        state.change(
            "onSessionClosed", () -> state.stateMachine.onSessionClosed(session.id(), cursor.clusterTimeNs(), reason));
    }

    void applyOpen()
    {
        open.wrap(cursor.buffer(), cursor.payloadOffset(), SessionOpenEntryDecoder.BLOCK_LENGTH,
            SessionOpenEntryDecoder.SCHEMA_VERSION);
        if (cursor.payloadLength() >= SessionOpenEntryDecoder.BLOCK_LENGTH)
        {
            pushes.limit(open.pushRetention());
        }
        final long clientId = open.clientId();
        final SessionState session = sessions.open(
            cursor.index(), clientId, open.timeoutNs(), open.sessionLimit(), open.replyLimit(),
            open.replyBytesLimit());
        if (null != session && session.id() == cursor.index())
        {
            session.owner = SessionOwner.read(
                cursor.buffer(), cursor.payloadOffset() + SessionOpenEntryDecoder.BLOCK_LENGTH,
                cursor.payloadLength() - SessionOpenEntryDecoder.BLOCK_LENGTH);
            state.change(
                "onSessionOpened", () -> state.stateMachine.onSessionOpened(session.id(), cursor.clusterTimeNs()));
        }
        state.onEntryDone();
        listener.onSessionOpened(clientId, session);
    }

    void applyClose()
    {
        close.wrap(cursor.buffer(), cursor.payloadOffset(), SessionCloseEntryDecoder.BLOCK_LENGTH,
            SessionCloseEntryDecoder.SCHEMA_VERSION);
        final SessionState session = sessions.close(close.sessionId());
        if (null != session)
        {
            onRemoved(session, SessionEnd.CLOSED_BY_CLIENT);
        }
        state.onEntryDone();
        if (null != session)
        {
            listener.onSessionClosed(session, false);
        }
    }

    void applyKeepAlive()
    {
        final int blockLength = SessionKeepAliveEntryDecoder.BLOCK_LENGTH;
        final int end = cursor.payloadOffset() + cursor.payloadLength();
        for (int offset = cursor.payloadOffset(); offset + blockLength <= end; offset += blockLength)
        {
            keepAlive.wrap(cursor.buffer(), offset, blockLength, SessionKeepAliveEntryDecoder.SCHEMA_VERSION);
            sessions.touch(keepAlive.sessionId());
        }
        state.onEntryDone();
    }

    void applyCommand()
    {
        final int blockLength = SessionCommandEntryDecoder.BLOCK_LENGTH;
        final DirectBuffer buffer = cursor.buffer();
        final int offset = cursor.payloadOffset();
        final long sessionId = buffer.getLong(offset + SESSION_ID_OFFSET, LITTLE_ENDIAN);
        final long sequence = buffer.getLong(offset + SEQUENCE_OFFSET, LITTLE_ENDIAN);
        final SessionState session = sessions.touch(sessionId);
        if (null == session)
        {
            CoverageMark.COMMAND_OF_NO_SESSION.hit();
            state.onCommandSkipped();
            listener.onUnknownSession(sessionId, sequence);
            return;
        }
        session.acknowledge(buffer.getLong(offset + FIRST_UNANSWERED_OFFSET, LITTLE_ENDIAN));
        final int length = cursor.payloadLength() - blockLength;
        final boolean isNext = sequence == session.lastSequence() + 1;
        final boolean hasMemory = sessions.memory().hasRoomAfter(session);
        if (sequence <= session.lastSequence() && Sessions.isRelease(cursor) && sessions.memory().isAgreed())
        {
            // There may be many, and only older versions need the list of skipped commands to tell them from commands.
            state.onEntryDone();
        }
        else if (sequence <= session.lastSequence())
        {
            onRepeated(session, sequence);
        }
        else if (session.isClosed)
        {
            session.proposals.onNotTaken(cursor.term(), length);
            state.onCommandSkipped();
        }
        else if (isNext && hasMemory && session.hasRoomFor(sequence, session.firstUnanswered(), 0))
        {
            state.applyCommand(sessionId, sequence, session, offset + blockLength, length);
            final ReplyBuffer reply = state.reply;
            session.onApplied(sequence, cursor.index(), cursor.token(), reply.content, 0, reply.length());
            session.proposals.onApplied(cursor.term(), length, reply.length());
            state.onEntryDone();
            listener.onApplied(state.header, reply.content, 0, reply.length());
        }
        else
        {
            CoverageMark.COMMAND_OUT_OF_ORDER.hit();
            session.proposals.onNotTaken(cursor.term(), length);
            if (isNext && !hasMemory)
            {
                session.proposals.onMemoryFull();
            }
            state.onCommandSkipped();
            listener.onNotTaken(session, sequence);
        }
        sessions.memory().onChanged(session);
    }

    private void onRepeated(final SessionState session, final long sequence)
    {
        CoverageMark.COMMAND_COMMITTED_TWICE.hit();
        state.onCommandSkipped();
        if (session.hasReply(sequence))
        {
            listener.onRepeated(session, sequence);
        }
    }
}
