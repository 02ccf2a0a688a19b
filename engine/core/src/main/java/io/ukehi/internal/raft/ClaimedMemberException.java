package io.ukehi.internal.raft;

/** Another node runs with the same member id and started earlier, so this one stops. */
public final class ClaimedMemberException extends RuntimeException
{
    private static final long serialVersionUID = 1L;

    public ClaimedMemberException(final int memberId, final int fromId, final String address)
    {
        super("member " + fromId + " is connected to another node that runs as member " + memberId + ", at " + address +
            ", and was started first. This node stops, because two nodes with one id would vote twice. To replace " +
            "the other node, stop it first. Otherwise give this node its own id and data directory");
    }
}
