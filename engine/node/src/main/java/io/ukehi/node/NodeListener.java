package io.ukehi.node;

/**
 * Learns what happens to a node: see {@link NodeContext#listener(NodeListener)}.
 * <p>
 * Each listener has a thread of its own, which calls it in the order of the events. So a listener may block, and may
 * call or close the node, but the node may have moved on by the time of a call. The node reports an error if a listener
 * throws or takes longer than a second, and continues. If 1,024 events wait, the node drops older ones and reports
 * that. It never drops the newest event of a kind. {@link UkehiNode#close()} and {@link UkehiGroups#close()} wait two
 * seconds for the last calls, unless a listener has called them.
 */
public interface NodeListener
{
    /**
     * The member's role, term or leader has changed. The first call comes when the member has replayed its log, and the
     * last one has the role {@link io.ukehi.raft.MemberState#STOPPED}.
     */
    default void onRoleChange(final RoleChange change)
    {
    }

    /** The member has learned the members of its cluster at its start, or they have changed. */
    default void onMembers(final Membership members)
    {
    }

    /**
     * The member has a newer durable snapshot: it has taken or received one, or found one at its start.
     *
     * @param index of the last entry that the snapshot contains.
     */
    default void onSnapshot(final long index)
    {
    }

    /**
     * An error has stopped the node. This is the last call. The program still has to close the node.
     *
     * @param failure the same as {@link UkehiNode#failure()}.
     */
    default void onFailure(final Throwable failure)
    {
    }
}
