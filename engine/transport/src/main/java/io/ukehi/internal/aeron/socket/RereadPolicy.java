package io.ukehi.internal.aeron.socket;

/**
 * Decides whether to read a socket again right after a datagram was found. Under load the second read usually finds the
 * next one. With one message in flight at a time it finds nothing, and costs as much as the first. After each empty
 * second read this class skips the second read for more datagrams, up to eight.
 * <p>
 * Owned by one thread.
 */
final class RereadPolicy
{
    private static final int MAX_PASSED_OVER = 8;

    private int passOver;
    private int passedOver;

    /** Whether to read again. Called after a datagram was found. */
    boolean isWorthIt()
    {
        if (passedOver < passOver)
        {
            passedOver++;
            return false;
        }
        passedOver = 0;
        return true;
    }

    void onLook(final boolean isFound)
    {
        passOver = isFound ? 0 : Math.min(2 * passOver + 1, MAX_PASSED_OVER);
    }
}
