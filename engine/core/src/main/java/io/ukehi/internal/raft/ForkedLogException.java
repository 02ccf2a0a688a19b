package io.ukehi.internal.raft;

/** An entry that is committed here differs from the leader's, so there are two histories. The node stops. */
public final class ForkedLogException extends RuntimeException
{
    private static final long serialVersionUID = 1L;

    public ForkedLogException(final int memberId, final int leaderId, final long index)
    {
        super("the log of member " + memberId + " differs from that of its leader, member " + leaderId +
            ", since entry " + index + " or earlier, though this entry was committed here. Two histories have begun, " +
            "for example with a copied data directory. Keep a copy of this one, then replace the member: see " +
            "\"ukehi members replace\"");
    }
}
