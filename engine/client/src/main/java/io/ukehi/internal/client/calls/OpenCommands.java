package io.ukehi.internal.client.calls;

import io.ukehi.internal.assertion.Invariant;
import io.ukehi.internal.client.calls.AsyncCall.Command;
import org.agrona.BitUtil;

import java.util.List;

/**
 * The commands that the client's thread has taken and not ended. They are sent in their order, and may end in any.
 * <pre>
 *   oldest ... sent ... | firstUnsent ... newest
 * </pre>
 * Adding, finding and removing take constant time, and allocate nothing. Methods return null for no command.
 */
final class OpenCommands
{
    private final OpenCalls calls = new OpenCalls();
    /** By correlation id. All sent commands lie in the session's window, so no two of them share a slot. */
    private final Command<?>[] sent;
    private Command<?> firstUnsent;

    /** @param maxOutstanding most commands from the first unanswered one on. */
    OpenCommands(final int maxOutstanding)
    {
        sent = new Command<?>[BitUtil.findNextPositivePowerOfTwo(maxOutstanding)];
    }

    boolean isEmpty()
    {
        return null == calls.oldest();
    }

    void add(final Command<?> command)
    {
        calls.add(command);
        if (null == firstUnsent)
        {
            firstUnsent = command;
        }
    }

    Command<?> firstUnsent()
    {
        return firstUnsent;
    }

    /** The session has accepted the first unsent command, and given it its id. */
    void onSent()
    {
        final long id = firstUnsent.call.id;
        Invariant.check(null == sent[slot(id)], "the sent commands lie in the session's window", id);
        sent[slot(id)] = firstUnsent;
        firstUnsent = (Command<?>)firstUnsent.newer;
    }

    Command<?> firstSent()
    {
        return calls.oldest() == firstUnsent ? null : (Command<?>)calls.oldest();
    }

    Command<?> withId(final long correlationId)
    {
        final Command<?> command = sent[slot(correlationId)];
        return null != command && correlationId == command.call.id ? command : null;
    }

    /** The last unsent command that was taken before one that has ended, or else the last sent one. */
    Command<?> lastBefore(final Command<?> ended)
    {
        if (null != firstUnsent && firstUnsent.serial > ended.serial)
        {
            return (Command<?>)firstUnsent.older;
        }
        AsyncCall<?> last = calls.newest();
        while (null != firstUnsent && last.serial > ended.serial)
        {
            last = last.older;
        }
        return (Command<?>)last;
    }

    void remove(final Command<?> command)
    {
        if (command == firstUnsent)
        {
            firstUnsent = (Command<?>)command.newer;
        }
        else if (command.call.isSent())
        {
            sent[slot(command.call.id)] = null;
        }
        calls.remove(command);
    }

    /** A copy, with the oldest command first. */
    List<AsyncCall<?>> list()
    {
        return calls.list();
    }

    private int slot(final long correlationId)
    {
        return (int)correlationId & sent.length - 1;
    }
}
