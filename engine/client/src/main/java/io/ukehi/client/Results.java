package io.ukehi.client;

import io.ukehi.codecs.client.ReplyCode;
import io.ukehi.codecs.client.SenderCode;
import io.ukehi.internal.client.calls.Ended;
import io.ukehi.once.KeyedReply;
import io.ukehi.once.Settlement;
import io.ukehi.raft.AdminOutcome;

/** What the end of a command means to the caller. The methods throw if the command was rejected. */
final class Results
{
    static final AdminAnswer NOT_ADMIN =
        new AdminAnswer(AdminOutcome.INVALID, "to remove a sender needs the role admin");

    private Results()
    {
    }

    static CommandReply command(final Ended ended)
    {
        checkApplied(ended);
        return new CommandReply(ended.index(), ended.token(), ended.reply());
    }

    static KeyedReply keyed(final Ended ended)
    {
        checkApplied(ended);
        return new KeyedReply(ended.index(), ended.token(), ended.reply(), ReplyCode.REPEATED == ended.code());
    }

    static Settlement settlement(final Ended ended)
    {
        return switch (ended.code())
        {
            case REPEATED -> new Settlement.Applied(ended.index(), ended.token(), ended.reply());
            case REJECTED_KEY_BARRED -> new Settlement.NeverApplied();
            case REJECTED_KEY_FORGOTTEN -> new Settlement.Forgotten();
            default -> throw ClientExceptions.INSTANCE.rejected(ended.code(), ended.index(), ended.causes());
        };
    }

    static AdminAnswer removal(final Ended ended, final String name)
    {
        return switch (SenderCode.get(ended.reply()[0]))
        {
            case OK -> new AdminAnswer(AdminOutcome.DONE, "");
            case NO_SUCH_NAME -> new AdminAnswer(AdminOutcome.NO_SUCH_MEMBER, "there is no sender '" + name + "'");
            case HELD -> new AdminAnswer(AdminOutcome.BUSY,
                "the holder of '" + name + "' still has a session: stop that process, and wait for the session's end");
            default -> NOT_ADMIN;
        };
    }

    private static void checkApplied(final Ended ended)
    {
        if (ReplyCode.COMMITTED != ended.code() && ReplyCode.REPEATED != ended.code())
        {
            throw ClientExceptions.INSTANCE.rejected(ended.code(), ended.index(), ended.causes());
        }
    }
}
