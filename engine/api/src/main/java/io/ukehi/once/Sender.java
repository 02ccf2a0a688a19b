package io.ukehi.once;

import java.util.List;

/**
 * What a client knows about the name that it holds. Any thread may call these methods.
 * <p>
 * The name's earlier holder keeps its locks until their leases end. A command's number takes no bytes if it follows the
 * one before, and 8 bytes after a gap.
 */
public interface Sender
{
    /** Greatest length of a name in characters. */
    int MAX_NAME_LENGTH = 64;

    /** What a name may consist of, for messages. */
    String NAME_RULE = "1 to " + MAX_NAME_LENGTH + " ASCII letters, digits or characters of . _ - : / @";

    /** Whether a text may be a sender's name. */
    static boolean isName(final String text)
    {
        return !text.isEmpty() && text.length() <= MAX_NAME_LENGTH &&
            text.chars().allMatch(c -> c < 128 && Character.isLetterOrDigit(c) || "._-:/@".indexOf(c) >= 0);
    }

    /** The name. */
    String name();

    /**
     * The highest number that is known to be applied for this name; 0 if there is none. Before this client's first
     * numbered command the value is final, because no command of an earlier holder can be applied any more. Afterwards
     * it rises with the replies. A command that has failed counts too, because it has used up its number.
     */
    long lastApplied();

    /**
     * The newest replies to the numbered commands of earlier holders, oldest first. They include every reply that no
     * holder has received and handled, and may include others. The cluster keeps them until this client's first
     * command, so handle them before you send that. They also include the reply to a command whose outcome was
     * reported as unknown, unless that holder has gone on with the same client for a second or more.
     * <p>
     * A reply counts as handled when the listener or the future's callbacks have returned, or when the program calls
     * the client again after {@code request}. A program that only hands replies on calls
     * {@code UkehiClient.keepRepliesFrom}, and so decides itself when they are handled.
     */
    List<NumberedReply> newestReplies();

    /**
     * The numbers of the newest commands of earlier holders that have failed and changed nothing, oldest first. These
     * commands have no reply. The cluster keeps their numbers for as long as it keeps {@link #newestReplies()}.
     */
    default List<Long> newestFailures()
    {
        return List.of();
    }
}
