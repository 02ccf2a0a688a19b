package io.ukehi.sim.world;

/**
 * Whether a node may use its wall clock for the cluster time of the next entry: as long as it has known no other leader
 * in its run, so that nobody may have told it the time.
 */
final class OwnTime
{
    private final SimNode node;
    /** The time of the world as the present cycle began. */
    private long cycleWorldNs;
    /** Whether another leader was known before the present cycle. */
    private boolean hasKnownLeader;
    /**
     * Whether the node led before it knew a leader, and its log had no room for the entry. Its wall clock has counted
     * then, and it may lead again before it has an entry of another leader.
     */
    private boolean hasCounted;

    OwnTime(final SimNode node)
    {
        this.node = node;
    }

    /** A run begins. */
    void begin()
    {
        hasKnownLeader = false;
        hasCounted = false;
    }

    void onCycle(final long worldNs, final boolean isFollowing)
    {
        cycleWorldNs = worldNs;
        hasKnownLeader |= isFollowing;
    }

    /** The node leads, and has appended an entry. */
    void onStamped(final long beforeDigest, final long stepNs, final long digest)
    {
        node.world().elapsedTime().onStamped(
            node.id(), !hasKnownLeader || hasCounted, beforeDigest, stepNs, digest, cycleWorldNs);
        hasKnownLeader = true;
        hasCounted = false;
    }

    /** The node leads, and its log has not taken an entry. */
    void onRefused()
    {
        hasCounted |= !hasKnownLeader;
    }

    /** The log has entries of another leader. */
    void onReceived()
    {
        hasCounted = false;
    }
}
