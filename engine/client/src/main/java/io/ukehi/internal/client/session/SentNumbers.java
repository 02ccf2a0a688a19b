package io.ukehi.internal.client.session;

import org.agrona.BitUtil;

/**
 * The numbers that a named sender has given its commands in flight. Because the client remembers them, a reply need not
 * carry its number, and a command need not either if its number is the next one.
 * <p>
 * The cluster takes a name's commands in order and without a gap, and applies each number that is above the last. So
 * when it takes a command, its last number is the highest one that the client had accepted before that command. A
 * client that cannot be sure of this has lost the name, and accepts nothing more.
 */
final class SentNumbers
{
    private final long[] bySequence;
    private long highest;

    /** @param maxOutstanding most commands from the first unanswered one on. */
    SentNumbers(final int maxOutstanding)
    {
        bySequence = new long[BitUtil.findNextPositivePowerOfTwo(maxOutstanding)];
    }

    /** The client has taken the name, whose last applied number is final. */
    void continueAfter(final long lastApplied)
    {
        highest = lastApplied;
    }

    /** The shortest head that means the same, if its command is the next one to be accepted. */
    CommandHead shorten(final CommandHead head)
    {
        return head.number() - 1 == highest ? CommandHead.NEXT_NUMBER : head;
    }

    /** @param number of the command; 0 if it has none. */
    void onAccepted(final long sequence, final long number)
    {
        bySequence[slot(sequence)] = number;
        highest = Math.max(highest, number);
    }

    /** The number of a command in flight; 0 if it has none. */
    long of(final long sequence)
    {
        return bySequence[slot(sequence)];
    }

    private int slot(final long sequence)
    {
        return (int)sequence & bySequence.length - 1;
    }
}
