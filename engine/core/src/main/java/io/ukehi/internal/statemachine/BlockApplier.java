package io.ukehi.internal.statemachine;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.ukehi.internal.bounded.Memory;
import io.ukehi.internal.bounded.RecordRing;
import io.ukehi.internal.protocol.Block;
import io.ukehi.internal.raft.EntryCursor;
import io.ukehi.internal.raft.EntryType;
import java.util.function.BooleanSupplier;

/**
 * The one loop that applies commands, of whatever kind. The commands of a block share sender, term and time, so no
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
        final int type = cursor.type();
        final RecordRing replies = null == session ? unkept : session.replies.ring;
        final long first = replies.next();
        final int maxCount = maxCount(session);
        long room = null == session ?
            Block.MAX_LENGTH : Math.min(sessions.memory().openRoomWith(session), session.replyRoom());
        if (EntryType.BARE_COMMAND == type)
        {
            // Its sender is unknown, and waits for no reply.
            state.header.from(0, 0, null);
        }
        else
        {
            state.header.from(cursor.senderId(), cursor.sequence(), session);
        }

        state.services.prepare();
        final boolean isEachTold = null == session || listener.wantsEachCommand();
        final boolean isEachWatched = state.watcher.wantsEachEntry() || !lookahead.isIdle();

        int count = 0;
        int commandBytes = 0;
        int longestReply = 0;
        boolean isApplied;
        while (true)
        {
            isApplied = applyEntry(session, type);
            if (!isApplied)
            {
                break;
            }
            final int replyLength = state.reply.length();
            state.onEntryDone();
            if (isEachTold)
            {
                listener.onApplied(state.header, state.reply.content, 0, replyLength);
            }
            commandBytes += cursor.bodyLength();
            longestReply = Math.max(longestReply, replyLength);
            room -= replyLength + SessionState.MAX_REPLY_OVERHEAD;
            if (++count == maxCount || room <= 0 || isInterrupted(count))
            {
                break;
            }
            step(isEachWatched);
        }
        if (count > 0)
        {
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

    private int maxCount(final SessionState session)
    {
        // If a command confirms a reply that does not exist yet, each further command of its block would release one.
        if (isTermNew || null != session && cursor.firstUnanswered() > session.firstUnanswered())
        {
            return 1;
        }
        final long count = Math.min(1 + cursor.restOfFrame(), state.toIndex - state.index);
        return (int)(null == session ? count : Math.min(count, session.freeReplyCount()));
    }

    /** Whether the run ends after so many commands, although none has failed. */
    private boolean isInterrupted(final int count)
    {
        // Only a command that uses the services can close a session, or send a message that a reader waits for. Before
        // the first command, so can the end of a session that has expired.
        return state.slice.isOver() || (1 == count || state.services.hasActed || state.isFrozen) &&
            (!state.services.closing.isEmpty() || mustPause.getAsBoolean());
    }

    /** Leaves an applied command for the next one of its block. */
    private void step(final boolean isWatched)
    {
        if (isWatched)
        {
            lookahead.afterEntry();
            state.watcher.onEntry(state.index);
        }
        cursor.next();
        state.header.next();
        state.commandToken = cursor.token();
        if (isWatched)
        {
            lookahead.beforeEntry();
        }
    }

    /** Returns whether the state machine has applied a command. */
    private boolean applyEntry(final SessionState session, final int type)
    {
        final int prefixLength =
            CommandLayout.prefixLength(type, cursor.buffer(), cursor.bodyOffset(), cursor.bodyLength());
        if (CommandLayout.MALFORMED == prefixLength || !mayApply(session, type, prefixLength))
        {
            return false;
        }
        final boolean isApplied =
            state.applyCommand(cursor.bodyOffset() + prefixLength, cursor.bodyLength() - prefixLength);
        if (EntryType.KEYED_COMMAND == type)
        {
            keyApplier.onEnded(isApplied);
        }
        final boolean isNumbered = EntryType.NUMBERED_COMMAND == type || EntryType.NEXT_NUMBER_COMMAND == type;
        keep(session, isApplied, isNumbered ? session.sender.lastNumber : 0);
        return isApplied;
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

    /** @param number that a named sender has given the command; 0 for none. */
    private void keep(final SessionState session, final boolean isApplied, final long number)
    {
        final int length = state.reply.length();
        if (isApplied && null == session)
        {
            final int at = unkept.add(length);
            Memory.read(state.reply.content, 0, unkept.array(), at, length);
        }
        else if (isApplied)
        {
            final int at = session.keep(Verdict.APPLIED, cursor.index(), cursor.token(), number, length);
            Memory.read(state.reply.content, 0, session.replies.ring.array(), at, length);
        }
        else if (null != session)
        {
            session.keep(Verdict.FAILED, cursor.index(), 0, number, 0);
            session.isLastUndecided = true;
        }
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
