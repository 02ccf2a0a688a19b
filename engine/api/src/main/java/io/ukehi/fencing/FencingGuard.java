package io.ukehi.fencing;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Protects a resource from late writes of a deposed leader, or of a lock holder whose lease has ended. It remembers the
 * highest token that it has seen and refuses every lower one.
 * <p>
 * It has two checks, which may be mixed:
 * <ul>
 *   <li>{@link #tryAccept(long)} accepts a token that is not older than the highest one. Use it for a lock holder,
 *   which writes many times under the token of its acquisition.</li>
 *   <li>{@link #tryAcceptOnce(long)} accepts only a newer token. Use it for writes that each have their own token, such
 *   as the external effect of a command. It refuses a repeated write.</li>
 * </ul>
 * {@link FencingToken#NONE} is never accepted.
 * <p>
 * <b>The guard decides the order of tokens; it does not stop a writer.</b> A thread that was accepted and then paused
 * may write after a thread that was accepted later. So check and write in the same step, under the resource's only
 * thread, lock or transaction. {@link FileFencingGuard} is a guard that survives its process. For several processes,
 * use a column of the protected table (see "Fencing tokens" in the manual).
 * <p>
 * The guard is lock-free: any thread may call any method, and no method blocks or allocates. Tokens are accepted in
 * ascending order. A call repeats its attempt only if another one has raised the highest token meanwhile.
 */
public final class FencingGuard
{
    private final AtomicLong highest;

    /** Creates a guard that has seen no token. Use it for a resource that lives no longer than this object. */
    public FencingGuard()
    {
        this(FencingToken.NONE);
    }

    /**
     * Creates a guard that continues from the highest token that the resource has stored.
     *
     * @param highest the highest token that the resource has ever accepted, {@link FencingToken#NONE} if it has
     *                accepted none.
     */
    public FencingGuard(final long highest)
    {
        this.highest = new AtomicLong(highest);
    }

    /**
     * Accepts a write if its token is not older than any seen before, and remembers the token.
     *
     * @param token the token of the write, unsigned.
     * @return false if the token is stale or {@link FencingToken#NONE}. Then nothing has changed.
     */
    public boolean tryAccept(final long token)
    {
        return tryAcceptOnce(token) || FencingToken.NONE != token && highest.get() == token;
    }

    /**
     * Accepts a write that has its own token, if the token is newer than all seen before, and remembers it. At most one
     * call returns true for each token.
     *
     * @param token the token of the write, unsigned.
     * @return false if the token is stale, was seen before, or is {@link FencingToken#NONE}. Then nothing has changed.
     */
    public boolean tryAcceptOnce(final long token)
    {
        long seen = highest.get();
        while (FencingToken.isBefore(seen, token))
        {
            final long witness = highest.compareAndExchange(seen, token);
            if (witness == seen)
            {
                return true;
            }
            seen = witness;
        }
        return false;
    }

    /** The highest token accepted so far, {@link FencingToken#NONE} if there was none. */
    public long highest()
    {
        return highest.get();
    }
}
