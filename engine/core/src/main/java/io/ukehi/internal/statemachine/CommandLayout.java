package io.ukehi.internal.statemachine;

import io.ukehi.codecs.entry.CommandEntryDecoder;
import io.ukehi.codecs.entry.KeyedCommandEntryDecoder;
import io.ukehi.codecs.entry.NumberedCommandEntryDecoder;
import io.ukehi.codecs.entry.SessionCommandEntryDecoder;
import io.ukehi.codecs.entry.SettleEntryDecoder;
import io.ukehi.internal.raft.EntryCursor;
import io.ukehi.internal.raft.EntryType;
import io.ukehi.once.RequestKey;
import io.ukehi.once.Sender;
import org.agrona.DirectBuffer;

/**
 * The payloads of the entries that a session numbers. Each begins with a SessionCommandEntry:
 * <pre>
 *   SESSION_COMMAND     | session, sequence, first unanswered | command                    |
 *   KEYED_COMMAND       | session, sequence, first unanswered | key length | key | command |
 *   NUMBERED_COMMAND    | session, sequence, first unanswered | number | command           |
 *   NEXT_NUMBER_COMMAND | session, sequence, first unanswered | command                    |
 *   SETTLE              | session, sequence, first unanswered | first sent | age | key     |
 *   REMOVE_SENDER       | session, sequence, first unanswered | name                       |
 * </pre>
 */
public final class CommandLayout
{
    /** Result of {@link #headLength}: no correct client sends this payload. */
    public static final int MALFORMED = -1;

    static final int BLOCK_LENGTH = SessionCommandEntryDecoder.BLOCK_LENGTH;
    static final int KEY_OFFSET = BLOCK_LENGTH + KeyedCommandEntryDecoder.BLOCK_LENGTH;
    static final int SETTLED_KEY_OFFSET = BLOCK_LENGTH + SettleEntryDecoder.BLOCK_LENGTH;

    private CommandLayout()
    {
    }

    /** Whether entries of a type that a session numbers have a command for the state machine. */
    public static boolean hasCommand(final int type)
    {
        return EntryType.SESSION_COMMAND == type || EntryType.KEYED_COMMAND == type ||
            EntryType.NUMBERED_COMMAND == type || EntryType.NEXT_NUMBER_COMMAND == type;
    }

    /** Bytes of a payload before the command, all of them if it has no command; or {@link #MALFORMED}. */
    public static int headLength(final int type, final DirectBuffer buffer, final int offset, final int length)
    {
        final int headLength = switch (type)
        {
            case EntryType.SESSION_COMMAND, EntryType.NEXT_NUMBER_COMMAND -> BLOCK_LENGTH;
            case EntryType.NUMBERED_COMMAND -> BLOCK_LENGTH + NumberedCommandEntryDecoder.BLOCK_LENGTH;
            case EntryType.KEYED_COMMAND -> length < KEY_OFFSET || 0 == buffer.getByte(offset + BLOCK_LENGTH) ?
                MALFORMED : KEY_OFFSET + (buffer.getByte(offset + BLOCK_LENGTH) & 0xFF);
            case EntryType.SETTLE -> endOfText(SETTLED_KEY_OFFSET, length, RequestKey.MAX_LENGTH);
            case EntryType.REMOVE_SENDER -> endOfText(BLOCK_LENGTH, length, Sender.MAX_NAME_LENGTH);
            default -> MALFORMED;
        };
        return headLength <= length ? headLength : MALFORMED;
    }

    /** Bytes of the payload of an entry of any type before the user's; {@link #MALFORMED} if it has no command. */
    static int commandOffset(final EntryCursor entry)
    {
        final int type = entry.type();
        final int head = EntryType.BARE_COMMAND == type ? 0 :
            EntryType.COMMAND == type ? CommandEntryDecoder.BLOCK_LENGTH :
            hasCommand(type) ? headLength(type, entry.buffer(), entry.payloadOffset(), entry.payloadLength()) :
            MALFORMED;
        return head <= entry.payloadLength() ? head : MALFORMED;
    }

    /** A copy of the user's bytes in an entry of any type; null if it has no command. */
    public static byte[] commandOf(final EntryCursor entry)
    {
        final int head = commandOffset(entry);
        if (MALFORMED == head)
        {
            return null;
        }
        final byte[] command = new byte[entry.payloadLength() - head];
        entry.buffer().getBytes(entry.payloadOffset() + head, command);

        return command;
    }

    private static int endOfText(final int textOffset, final int length, final int maxTextLength)
    {
        return length > textOffset && length - textOffset <= maxTextLength ? length : MALFORMED;
    }
}
