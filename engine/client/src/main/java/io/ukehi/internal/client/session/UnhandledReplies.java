package io.ukehi.internal.client.session;

import java.util.concurrent.TimeUnit;

/**
 * Knows from which command on a named sender must not confirm replies, because its program has not handled them. The
 * members drop a confirmed reply, so the name's next holder would never get it. Commands are given by their sequence
 * numbers. Owned by the thread that uses the client.
 */
public final class UnhandledReplies
{
    /** Instead of a command. */
    public static final long NONE = Long.MAX_VALUE;

    /**
     * A program gives up the reply to a command with an unknown outcome if it goes on with the client this much later:
     * it makes a request, or its commands wait for the room that the reply takes. An earlier request may come from a
     * thread that has not heard of that outcome yet.
     */
    static final long GRACE_NS = TimeUnit.SECONDS.toNanos(1);

    /** Of the name's earlier holders, until this client's first command. */
    private long inherited = NONE;
    /** Its listener is running. */
    private long inListener = NONE;
    /** A call returns it, or its listener has thrown; until the program's next call. */
    private long returned = NONE;
    /** The callbacks of its future have not returned. */
    private long inCallbacks = NONE;
    /** The program has handed it on, and says itself when it is handled. */
    private long handedOn = NONE;
    /** Its outcome was reported as unknown, so the client drops its reply. */
    private long unknown = NONE;
    private long unknownNs;
    private boolean isClosing;

    /** The first command whose reply the members must keep; {@link #NONE} if the client may confirm all that it has. */
    long first()
    {
        final long ofProgram = Math.min(Math.min(inListener, returned), Math.min(inCallbacks, handedOn));
        return Math.min(ofProgram, Math.min(inherited, unknown));
    }

    void inherited(final long from)
    {
        inherited = from;
    }

    public void inCallbacks(final long from)
    {
        inCallbacks = from;
    }

    void handedOn(final long from)
    {
        handedOn = from;
    }

    /** Whether the program says itself when replies are handled, and so may hold back commands for any time. */
    boolean isHandingOn()
    {
        return NONE != handedOn;
    }

    void beforeListener(final long sequence)
    {
        inListener = sequence;
    }

    /** The program has not handled the present reply, although the listener ends. */
    public void keepUntilNextCall()
    {
        returned = Math.min(returned, inListener);
    }

    void afterListener()
    {
        inListener = NONE;
    }

    /** The program calls the client again, and not from a listener. */
    public void onCall()
    {
        returned = NONE;
    }

    /** The program has just learned that the outcome of a command is unknown. */
    public void onUnknown(final long sequence, final long nowNs)
    {
        unknown = Math.min(unknown, sequence);
        unknownNs = nowNs;
    }

    /** Whether {@link #onRequest} can change anything. */
    public boolean hasUnknown()
    {
        return NONE != unknown;
    }

    /** The program is closing the client, perhaps to get these replies with the next one. */
    public void onClosing()
    {
        isClosing = true;
    }

    /** The program has made a command or a read that is not stale, or one of its commands finds no room. */
    public void onRequest(final long madeNs)
    {
        unknown = hasUnknown() && !isClosing && madeNs - unknownNs >= GRACE_NS ? NONE : unknown;
    }
}
