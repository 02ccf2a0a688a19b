package io.ukehi.internal.statemachine;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.ukehi.internal.bounded.Memory;
import io.ukehi.internal.bounded.RecordRing;
import io.ukehi.internal.protocol.Block;
import io.ukehi.internal.protocol.EntryType;
import io.ukehi.internal.raft.EntryCursor;
import io.ukehi.internal.timing.TimeSlice;
import java.util.function.BooleanSupplier;
import org.agrona.DirectBuffer;

/**
 * Applies commands of every kind in a single loop. The commands of a block share sender, term and time, so no
 * session can expire between two of them, and no term can begin. The callers look for these events, and check the
 * session, only at the first command of a <b>run</b>. Replies are summed, counted and sent once for the run.
 * <p>
 * A run ends with its block, or earlier if a command closes a session, fails, fills a limit, uses up the time, or makes
 * the applier wait. Members divide the same block into different runs. So a step within a run must leave exactly the
 * state that the end of one run and the beginning of the next would leave.
 */
final class BlockApplier
{
    private final EntryCursor cursor;
    private final AppliedState state;
    private final Sessions sessions;
    private final KeyApplier keyApplier;
    private final EntryLookahead lookahead;
    private final AppliedListener listener;
    private final BooleanSupplier mustPause;
    /** No session keeps the replies to a program that embeds a node. They wait here until they are summed. */
    private final RecordRing unkept;
    /** Whether the present entry is the first of its term, of which the state machine hears after that entry. */
    boolean isTermNew;
    /** Of the applied commands of the present run. */
    private int commandBytes;
    private int longestReply;

    /** @param mustPause whether no entry may follow the one that was just applied. */
    BlockApplier(
        final EntryCursor cursor,
        final AppliedState state,
        final Sessions sessions,
        final KeyApplier keyApplier,
        final EntryLookahead lookahead,
        final AppliedListener listener,
        final BooleanSupplier mustPause)
    {
        this.cursor = cursor;
        this.state = state;
        this.sessions = sessions;
        this.keyApplier = keyApplier;
        this.lookahead = lookahead;
        this.listener = listener;
        this.mustPause = mustPause;
        this.unkept = new RecordRing(Block.MAX_COUNT, Block.roomOf(Block.MAX_LENGTH + state.reply.content.capacity()));
    }

    /**
     * Applies the run that begins with the present entry. Returns false if it ends with an entry that the state machine
     * has not applied. The cursor then stands on that entry, and the session keeps its verdict, unless it is malformed.
     *
     * @param session that takes the entry as its next one; null for a program that embeds a node.
     */
    boolean apply(final SessionState session)
    {
        if (EntryType.BARE_COMMAND == cursor.type())
        {
            // Its sender is unknown, and waits for no reply.
            state.header.from(0, 0, null);
        }
        else
        {
            state.header.from(cursor.senderId(), cursor.sequence(), session);
        }
        state.services.prepare();
        final RecordRing replies = null == session ? unkept : session.replies.ring;
        final long first = replies.next();
        final long firstIndex = cursor.index();

        final boolean isApplied = applyRun(session, replies);

        state.commandToken = cursor.token();
        final int count = (int)(state.index + 1 - firstIndex);
        if (count > 0)
        {
            state.calls.onUnasked(state.index);
            state.watcher.onReplies(replies, first, count);
            unkept.releaseBelow(unkept.next());
        }
        if (count > 0 && null != session)
        {
            session.proposals.onApplied(cursor.term(), count, commandBytes, longestReply);
            listener.onReplies(session, first, count);
        }
        return isApplied;
    }

    /** What stays the same is in local variables, because the JIT must load all fields again after each callback. */
    private boolean applyRun(final SessionState session, final RecordRing replies)
    {
        final EntryCursor entry = cursor;
        final AppliedState applied = state;
        final ReplyBuffer reply = applied.reply;
        final EngineServices services = applied.services;
        final TimeSlice slice = applied.slice;
        final DirectBuffer buffer = entry.buffer();
        final int type = entry.type();
        final boolean isPlain = EntryType.SESSION_COMMAND == type || null == session;
        final int numberLength = null == session || null == session.sender ? 0 : SessionState.NUMBER_LENGTH;
        final boolean isTold = null == session || listener.wantsEachCommand();
        final boolean isWatched = applied.watcher.wantsEachEntry() || !lookahead.isIdle();
        long room = null == session ?
            Block.MAX_LENGTH : Math.min(sessions.memory().openRoomWith(session), session.replyRoom());
        commandBytes = 0;
        longestReply = 0;
        // The number of commands that may follow the present one is negative at the first.
        for (int left = -1; ; left--)
        {
            final int prefixLength = isPlain ? 0 : admit(session, type);
            if (prefixLength < 0)
            {
                return false;
            }
            final int bodyLength = entry.bodyLength();
            final int offset = entry.bodyOffset() + prefixLength;
            if (!(left < 0 ? applied.applyCommand(offset, bodyLength - prefixLength) :
                applied.applyUnskipped(buffer, offset, bodyLength - prefixLength)))
            {
                onFailed(session, type);
                return false;
            }
            final int replyLength = reply.length();
            onApplied(session, left < 0);
            final int at = replies.add(numberLength + replyLength);
            Memory.read(reply.content, 0, replies.array(), at + numberLength, replyLength);
            if (numberLength > 0)
            {
                Memory.putWord(replies.array(), at, numberOf(session, type));
            }
            if (EntryType.KEYED_COMMAND == type)
            {
                keyApplier.onEnded(true);
            }
            if (isTold)
            {
                listener.onApplied(applied.header, reply.content, 0, replyLength);
            }
            commandBytes += bodyLength;
            longestReply = Math.max(longestReply, replyLength);
            room -= replyLength + SessionState.MAX_REPLY_OVERHEAD;
            left = left < 0 ? countFollowing(session) : left;
            // Only a command that uses the services can close a session, or send a message that a reader waits for.
            if (0 == left || room <= 0 || slice.isOver() || (services.hasActed || applied.isFrozen) && mustEnd())
            {
                return true;
            }
            if (isWatched)
            {
                lookahead.afterEntry();
                applied.watcher.onEntry(applied.index);
            }
            entry.next();
            if (isWatched)
            {
                lookahead.beforeEntry();
            }
        }
    }

    private void onApplied(final SessionState session, final boolean isFirst)
    {
        if (!isFirst)
        {
            state.onNextEntryDone();
            return;
        }
        state.onEntryDone();
        if (null != session)
        {
            session.replies.beginRun(ReplyCache.indexAndVerdict(state.index, Verdict.APPLIED), state.token);
        }
    }

    /** The commands that may follow a run's first one, because none of them is skipped, or beyond a limit. */
    private int countFollowing(final SessionState session)
    {
        // If a command confirms a reply that does not exist yet, each further command of its block would release one.
        if (0 == cursor.restOfFrame() || isTermNew || mustEnd() ||
            null != session && cursor.firstUnanswered() > session.firstUnanswered())
        {
            return 0;
        }
        final long count =
            Math.min(cursor.restOfFrame(), Math.min(state.toIndex - state.index, state.calls.unskippedCount()));
        return (int)(null == session ? count : Math.min(count, session.freeReplyCount()));
    }

    private boolean mustEnd()
    {
        return !state.services.closing.isEmpty() || mustPause.getAsBoolean();
    }

    /** Returns the length of what comes before the command; a negative number if the state machine gets none. */
    private int admit(final SessionState session, final int type)
    {
        final int prefixLength = CommandLayout.prefixLength(cursor);
        return CommandLayout.MALFORMED != prefixLength && mayApply(session, type, prefixLength) ? prefixLength : -1;
    }

    /** Whether the entry has a command for the state machine. Otherwise the engine answers it here. */
    private boolean mayApply(final SessionState session, final int type, final int prefixLength)
    {
        return switch (type)
        {
            case EntryType.KEYED_COMMAND -> keyApplier.admit(session, prefixLength);
            case EntryType.NUMBERED_COMMAND ->
                takeNumber(session, cursor.buffer().getLong(cursor.bodyOffset(), LITTLE_ENDIAN));
            case EntryType.NEXT_NUMBER_COMMAND ->
                takeNumber(session, null == session.sender ? 0 : session.sender.lastNumber + 1);
            case EntryType.SETTLE, EntryType.REMOVE_SENDER ->
            {
                answer(session, type);
                yield false;
            }
            default -> true;
        };
    }

    private void onFailed(final SessionState session, final int type)
    {
        if (EntryType.KEYED_COMMAND == type)
        {
            keyApplier.onEnded(false);
        }
        if (null != session)
        {
            session.keep(Verdict.FAILED, cursor.index(), 0, numberOf(session, type), 0);
            session.isLastUndecided = true;
        }
    }

    /** The number that a named sender has given the present command; 0 for none. */
    private static long numberOf(final SessionState session, final int type)
    {
        return EntryType.NUMBERED_COMMAND == type || EntryType.NEXT_NUMBER_COMMAND == type ?
            session.sender.lastNumber : 0;
    }

    private static boolean takeNumber(final SessionState session, final long number)
    {
        if (null == session.sender || number <= session.sender.lastNumber)
        {
            session.keepRefusal(Verdict.NUMBER_USED, number);
            return false;
        }
        session.sender.lastNumber = number;
        return true;
    }

    /** Carries out a request to the engine. */
    private void answer(final SessionState session, final int type)
    {
        if (EntryType.SETTLE == type)
        {
            keyApplier.settle(session);
            return;
        }
        final String name = cursor.buffer().getStringWithoutLengthAscii(cursor.bodyOffset(), cursor.bodyLength());
        final ClaimResult result = sessions.senders().remove(name, session.owner);
        final int offset = session.keep(Verdict.APPLIED, cursor.index(), cursor.token(), 0, Byte.BYTES);
        session.replies.ring.buffer().putByte(offset, (byte)result.code);
    }
}
