package io.ukehi.internal.consensus;

import io.ukehi.internal.raft.Configuration;
import io.ukehi.internal.raft.Introduction;

/** What is known of the node that uses a member id. */
final class Peer
{
    final int id;
    /** The accepted run id, 0 if there is none yet, and the number of that run. */
    long runId;
    long number;
    /** Whether this directory knew that run before this node's start. */
    boolean hasKeptRunning = true;
    /** Highest committed entry that this run has acknowledged to this node as its leader. */
    long acknowledgedIndex;
    /** Whether this run began without entries that the one before had acknowledged. */
    boolean isLogShort;
    /** Whether and when this node has heard it since its own start. */
    boolean isHeard;
    long heardNs;
    /** Introductions sent to this member id, and the highest count heard of the run that is known. */
    long sentCount;
    long heardCount;
    /** The {@link #sentCount} when the present configuration came into force. */
    long membersSentCount;
    /**
     * Another run id with the same member id, 0 if there is none, and the number of introductions sent before it
     * appeared.
     */
    long otherRunId;
    long otherNumber;
    long otherHeardNs;
    /** Whether its directory has had the known run, or it is in doubt about that run's entries. */
    boolean isOtherSettled;
    long otherSentCount;
    String otherAddress = "";
    /** Whether each of the two has answered a message that was sent after the other one appeared. */
    boolean isFirstAlive;
    boolean isOtherAlive;
    /** Whether both have answered, and so run at the same time. */
    boolean isClaimed;
    /** The content of its last introduction in the present run. */
    boolean isIntroduced;
    boolean isNew;
    long logId;
    /** Whether it was sent under the present configuration. An earlier one may be from a removed node with this id. */
    boolean isSaidAsMember;
    long membersDigest;
    long stateCapacity = Configuration.NO_STATE_LIMIT;
    int timerCapacity;
    long replyCapacity;
    long keyCapacity;
    int limitCauses;
    /** The number of the limit for which this member was last reported as too small; -1 if it fits all. */
    int toldExcess = -1;
    long keyRetentionNs;
    int maxCommandLength;
    int rulesVersion;
    int lowestRulesVersion;
    /** The peer's priority as a leader; less than any priority until it is known. */
    int priority = -1;
    boolean isDiskFull;
    boolean isDiskSlow;
    boolean isOccupied;
    String address = "";
    /** Identity of another cluster under this id, which was reported. */
    long foreignIdentity;
    /** Whether it was heard from another cluster, and has not introduced itself as a member of this one since. */
    boolean isForeign;
    boolean isClockOff;
    long epochDifferenceNs;
    boolean isTold;
    long toldNs;
    /** The run id of this node that the peer knows, and that is settled; see {@link Introduction}. */
    long settledRunId;

    Peer(final int id)
    {
        this.id = id;
    }

    /** Whether another run has appeared, and the accepted one has not answered since. */
    boolean isRestarting()
    {
        return 0 != otherRunId && !isFirstAlive;
    }
}
