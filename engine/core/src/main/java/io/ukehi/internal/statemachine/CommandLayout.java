package io.ukehi.internal.statemachine;

import io.ukehi.codecs.entry.KeyedCommandEntryDecoder;
import io.ukehi.codecs.entry.NumberedCommandEntryDecoder;
import io.ukehi.codecs.entry.SettleEntryDecoder;
import io.ukehi.internal.protocol.EntryType;
import io.ukehi.internal.raft.EntryCursor;
import io.ukehi.once.RequestKey;
import io.ukehi.once.Sender;
import org.agrona.DirectBuffer;

/**
 * The bodies of the entries that have a command, or that a session numbers. What comes before the command is the
 * <b>prefix</b>.
 * <pre>
 *   COMMAND, BARE_COMMAND, SESSION_COMMAND, NEXT_NUMBER_COMMAND   | command                    |
 *   KEYED_COMMAND                                                 | key length | key | command |
 *   NUMBERED_COMMAND                                              | number | command           |
 *   SETTLE                                                        | first sent | age | key     |
 *   REMOVE_SENDER                                                 | name                       |
 * </pre>
 */
public final class CommandLayout
{
    /** Result of {@link #prefixLength}: no correct client sends this body. */
    public static final int MALFORMED = -1;

    static final int KEY_OFFSET = KeyedCommandEntryDecoder.BLOCK_LENGTH;
    static final int SETTLED_KEY_OFFSET = SettleEntryDecoder.BLOCK_LENGTH;

    private CommandLayout()
    {
    }

    /** Whether entries of a type that a session numbers have a command for the state machine. */
    public static boolean hasCommand(final int type)
    {
        return EntryType.SESSION_COMMAND == type || EntryType.KEYED_COMMAND == type ||
            EntryType.NUMBERED_COMMAND == type || EntryType.NEXT_NUMBER_COMMAND == type;
    }

    /** Bytes of a body before the command, all of them if it has no command; or {@link #MALFORMED}. */
    public static int prefixLength(final int type, final DirectBuffer buffer, final int offset, final int length)
    {
        final int prefixLength = switch (type)
        {
            case EntryType.COMMAND, EntryType.BARE_COMMAND, EntryType.SESSION_COMMAND,
                EntryType.NEXT_NUMBER_COMMAND -> 0;
            case EntryType.NUMBERED_COMMAND -> NumberedCommandEntryDecoder.BLOCK_LENGTH;
            case EntryType.KEYED_COMMAND -> length < KEY_OFFSET || 0 == buffer.getByte(offset) ?
                MALFORMED : KEY_OFFSET + (buffer.getByte(offset) & 0xFF);
            case EntryType.SETTLE -> endOfText(SETTLED_KEY_OFFSET, length, RequestKey.MAX_LENGTH);
            case EntryType.REMOVE_SENDER -> endOfText(0, length, Sender.MAX_NAME_LENGTH);
            default -> MALFORMED;
        };
        return prefixLength <= length ? prefixLength : MALFORMED;
    }

    /** As {@link #prefixLength(int, DirectBuffer, int, int)}, for the entry at a cursor. */
    public static int prefixLength(final EntryCursor entry)
    {
        return prefixLength(entry.type(), entry.buffer(), entry.bodyOffset(), entry.bodyLength());
    }

    /** Bytes of the body of an entry of any type before the user's; {@link #MALFORMED} if it has no command. */
    static int commandOffset(final EntryCursor entry)
    {
        return EntryType.isCommand(entry.type()) ? prefixLength(entry) : MALFORMED;
    }

    /** A copy of the user's bytes in an entry of any type; null if it has no command. */
    public static byte[] commandOf(final EntryCursor entry)
    {
        final int prefixLength = commandOffset(entry);
        if (MALFORMED == prefixLength)
        {
            return null;
        }
        final byte[] command = new byte[entry.bodyLength() - prefixLength];
        entry.buffer().getBytes(entry.bodyOffset() + prefixLength, command);

        return command;
    }

    private static int endOfText(final int textOffset, final int length, final int maxTextLength)
    {
        return length > textOffset && length - textOffset <= maxTextLength ? length : MALFORMED;
    }
}
