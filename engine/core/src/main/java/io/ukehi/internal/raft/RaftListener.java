package io.ukehi.internal.raft;

import io.ukehi.raft.Role;

/**
 * Receives the events that the user of the consensus algorithm must act on. The algorithm calls it on the duty-cycle
 * thread, so it must be quick.
 */
public interface RaftListener
{
    /** No leader is known. Member ids begin at 1. */
    int NO_LEADER = -1;

    /**
     * Role, term or known leader have changed; state is already the new one.
     *
     * @param role     now.
     * @param term     now.
     * @param leaderId now, or {@link #NO_LEADER}.
     */
    void onRoleChange(Role role, long term, int leaderId);

    /**
     * Requests for a read index are answered. A state with this index includes everything that was
     * committed before them.
     *
     * @param ticket  the newest of them; those before it that were not answered or lost yet are answered as well.
     * @param index   not below that of any answer before in the same term.
     * @param sinceNs monotonic time of this node, not before the questions: the state also contains all that was
     *                committed before this time.
     */
    default void onReadIndex(final long ticket, final long index, final long sinceNs)
    {
    }

    /**
     * Requests will not be answered, because leadership has moved. They may be repeated.
     *
     * @param ticket the newest of them; those before it that were not answered are lost as well.
     */
    default void onReadIndexLost(final long ticket)
    {
    }

    /** While readers wait for messages that only this leader may have, a transfer waits for half of its time. */
    default boolean areReadersWaiting()
    {
        return false;
    }
}
