package io.ukehi.internal.transport;

import io.ukehi.codecs.client.ReplyCode;

/**
 * Chooses how one client hears that its command has failed. Clients before protocol 7 do not know
 * {@link ReplyCode#FAILED}, and expect a rejection only for a command with a key or a number.
 * <pre>
 *   an older client's command     gets                   and the client
 *   with a key or a number        REJECTED_KEY_BARRED    reports that it is never applied, and goes on
 *   of a name's earlier holder    REJECTED_KEY_BARRED    passes over the reply
 *   any other, without a name     FAILED                 reports an unknown outcome, and replaces its session
 *   any other, with a name        SESSION_LOST           reports an unknown outcome, and gives up the name
 * </pre>
 * {@code REJECTED_NUMBER_USED} would suggest that an earlier copy was applied. A client with a name would repeat its
 * command for ever after a code that it does not know.
 * <p>
 * A session does not keep the kind of a command, so this class remembers the latest unbroken run of commands that may
 * be rejected. A command outside that run gets the unknown outcome, which is never wrong. Duty-cycle thread only.
 */
final class FailureCodes
{
    /** The generated enumerations do not say since which version they have a value. */
    private static final int FAILED_VERSION = 7;

    private boolean isOlder;
    private long firstRejectable = 1;
    private long lastRejectable;

    void onConnect(final int version)
    {
        isOlder = version < FAILED_VERSION;
    }

    /** The client understands a rejection of the commands with these sequence numbers. */
    void onRejectable(final long first, final long last)
    {
        final boolean isSameRun = first >= firstRejectable && first <= lastRejectable + 1;
        firstRejectable = isSameRun ? firstRejectable : first;
        lastRejectable = isSameRun ? Math.max(lastRejectable, last) : last;
    }

    ReplyCode of(final long sequence, final boolean hasName)
    {
        if (isOlder && sequence >= firstRejectable && sequence <= lastRejectable)
        {
            return ReplyCode.REJECTED_KEY_BARRED;
        }
        return isOlder && hasName ? ReplyCode.SESSION_LOST : ReplyCode.FAILED;
    }

    /**
     * The index that goes with a code in place of {@code FAILED}. That of {@code SESSION_LOST} lets the client fetch
     * the earlier replies. It is never 1, which would say that no command of the session was applied.
     */
    static long indexOf(final ReplyCode code, final long sequence)
    {
        return ReplyCode.SESSION_LOST == code ? Math.max(2, sequence) : 0;
    }
}
