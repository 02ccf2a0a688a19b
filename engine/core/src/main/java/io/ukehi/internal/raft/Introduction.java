package io.ukehi.internal.raft;

import org.agrona.concurrent.UnsafeBuffer;

/**
 * A node's message about itself. It goes to each peer when that one can be reached, once a second, and in reply to an
 * outdated introduction. Reused: a receiver reads it during the call.
 * <p>
 * A <b>run</b> lasts from one start of a node on its data directory until it stops. It has a random <b>run id</b>, and
 * a number that counts the runs. Peers remember the latest run, and so recognize an older copy of the directory.
 */
public final class Introduction
{
    /** Identity of the sender's cluster; 0 if it knows of none. */
    public long identity;
    /** The sender's current run id, not 0. */
    public long runId;
    /** Number of runs on the sender's directory. */
    public long runNumber;
    /** The latest run id of the receiver that the sender knows; 0 for none. */
    public long knownRunId;
    /** The number of that run. */
    public long knownRunNumber;
    /**
     * A run id of the sender that the receiver may know. It was on the sender's directory, or the sender is in doubt
     * about everything after it.
     */
    public long settledRunId;
    /** Number of introductions that the sender has sent to the receiver in this run. */
    public long count;
    /** The highest count that the sender has received from the receiver's known run. */
    public long heardCount;
    /** Id of the sender's log, chosen at random when its data directory was made. Not 0. */
    public long logId;
    /** The sender's wall clock, nanoseconds since the epoch. */
    public long epochNs;
    /** The sender's monotonic clock. */
    public long sentNs;
    /** The last {@link #sentNs} of the receiver, plus the time since the sender got it; 0 if there is none. */
    public long echoNs;
    /** The time that the sender would write into an entry; 0 if it knows none. */
    public long clusterTimeNs;
    /** Term of the leader whose time the sender uses; 0 if it only counts on from an old entry. */
    public long clusterTimeTerm;
    /** Digest of the member ids in the sender's settings; 0 if its log names the members. */
    public long membersDigest;
    /** Bytes of state for which the sender has memory. */
    public long stateCapacity = Configuration.NO_STATE_LIMIT;
    /** Pending timers for which the sender has memory, 1 or more. */
    public int timerCapacity = Configuration.NO_TIMER_LIMIT;
    /** Bytes of kept replies for which the sender has memory, 1 or more. */
    public long replyCapacity = Configuration.NO_REPLY_LIMIT;
    /** The sender's terms for request keys. */
    public long keyCapacity;
    public long keyRetentionNs;
    /** What sets each of the four capacities, in two bits. */
    public int limitCauses;
    /** Longest command that the sender accepts, in bytes; 0 if it does not say. */
    public int maxCommandLength;
    /** Highest state machine version that the sender supports. */
    public int rulesVersion;
    /** Lowest state machine version that the sender runs. */
    public int lowestRulesVersion;
    /** The sender's priority as a leader, 0 or more. */
    public int priority;
    /** The sender's port for clients; 0 if it does not say. */
    public int clientPort;
    /** Whether the sender's data directory is new and its log empty. */
    public boolean isNew;
    /** Whether the sender's disk has no room for more entries. */
    public boolean isDiskFull;
    /** Whether the sender's disk has been slow for so long that it should not lead. */
    public boolean isDiskSlow;
    /** Whether the sender writes a long snapshot or catches up, so that the others should write none. */
    public boolean isOccupied;
    /** The sender's term, and the last entry of its log. */
    public long term;
    public long lastIndex;
    public long lastTerm;
    /** Whether the sender may have lost entries. */
    public boolean isDoubtful;
    /** Whether the sender's directory is known to be a copy, and its term may still be an old one. */
    public boolean isCopy;
    /** Whether {@link #knownRunId} began without committed entries that the run before had acknowledged. */
    public boolean isLogShort;
    /** Whether two nodes use the receiver's member id. Then the address is that of the other one. */
    public boolean isClaimed;
    /** Whether nobody waits for this introduction. Only the sender's transport acts on that. */
    public boolean isRoutine;
    /** The sender's address: {@code HOST:PORT} in ASCII, not checked. */
    public final UnsafeBuffer address = new UnsafeBuffer(0, 0);

    /** Whether {@link #address} is this text. */
    public boolean isAt(final String text)
    {
        boolean isSame = text.length() == address.capacity();
        for (int i = 0; isSame && i < text.length(); i++)
        {
            isSame = text.charAt(i) == address.getByte(i);
        }
        return isSame;
    }

    /** {@link #address} as text. */
    public String addressText()
    {
        return address.getStringWithoutLengthAscii(0, address.capacity());
    }
}
