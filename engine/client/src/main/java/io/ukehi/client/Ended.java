package io.ukehi.client;

import io.ukehi.codecs.client.AdminCode;
import io.ukehi.codecs.client.ReplyCode;
import io.ukehi.codecs.client.SenderCode;
import io.ukehi.once.KeyedReply;
import io.ukehi.once.Settlement;

/**
 * How the cluster has ended a command, and what that means to the caller. The methods throw if it was rejected.
 *
 * @param code  one that a session keeps.
 * @param reply the state machine's bytes.
 */
record Ended(ReplyCode code, long index, long token, byte[] reply)
{
    static final AdminAnswer NOT_ADMIN = new AdminAnswer(AdminCode.INVALID, "to remove a sender needs the role admin");

    CommandReply command()
    {
        checkApplied();
        return new CommandReply(index, token, reply);
    }

    KeyedReply keyed()
    {
        checkApplied();
        return new KeyedReply(index, token, reply, ReplyCode.REPEATED == code);
    }

    Settlement settlement()
    {
        return switch (code)
        {
            case REPEATED -> new Settlement.Applied(index, token, reply);
            case REJECTED_KEY_BARRED -> new Settlement.NeverApplied();
            case REJECTED_KEY_FORGOTTEN -> new Settlement.Forgotten();
            default -> throw Explanations.rejected(code, index);
        };
    }

    AdminAnswer removal(final String name)
    {
        return switch (SenderCode.get(reply[0]))
        {
            case OK -> new AdminAnswer(AdminCode.DONE, "");
            case NO_SUCH_NAME -> new AdminAnswer(AdminCode.NO_SUCH_MEMBER, "there is no sender '" + name + "'");
            case HELD -> new AdminAnswer(AdminCode.BUSY,
                "the holder of '" + name + "' still has a session: stop that process, and wait for the session's end");
            default -> NOT_ADMIN;
        };
    }

    private void checkApplied()
    {
        if (ReplyCode.COMMITTED != code && ReplyCode.REPEATED != code)
        {
            throw Explanations.rejected(code, index);
        }
    }
}
