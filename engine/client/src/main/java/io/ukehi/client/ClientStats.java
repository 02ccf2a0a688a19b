package io.ukehi.client;

import io.ukehi.internal.client.ClientCounts;

/**
 * A client's counters since it was opened. The thread that uses the client writes them, so other threads may read
 * outdated values.
 */
public final class ClientStats
{
    private final ClientCounts counts;

    ClientStats(final ClientCounts counts)
    {
        this.counts = counts;
    }

    /** Counts messages that were dropped because they were too short, of another schema or not meant for a client. */
    public long malformed()
    {
        return counts.malformed;
    }

    /** Counts messages that were dropped because their checksum was wrong. */
    public long badChecksum()
    {
        return counts.badChecksum;
    }

    /**
     * Counts messages that were dropped because they belonged to another cluster, group or session, or came from a node
     * that is not among the endpoints.
     */
    public long foreign()
    {
        return counts.foreign;
    }

    /** Counts replies that were dropped because their commands had already ended, most as {@link Outcome#UNKNOWN}. */
    public long late()
    {
        return counts.late;
    }

    /** Counts searches for a leader, the first one included. */
    public long searches()
    {
        return counts.searches;
    }

    /** Counts searches that found a leader. */
    public long connects()
    {
        return counts.connects;
    }

    /** Counts the sessions that the client has opened in the cluster. */
    public long sessions()
    {
        return counts.sessions;
    }

    /**
     * Counts lost sessions: those that expired or were closed in the cluster, and those that the client closed because
     * no replies came.
     */
    public long sessionsLost()
    {
        return counts.sessionsLost;
    }

    /** Counts those of {@link #sessionsLost()} that the state machine has closed. */
    public long sessionsShutOut()
    {
        return counts.sessionsShutOut;
    }

    /** Counts the commands that the client has accepted. It includes those that failed later. */
    public long accepted()
    {
        return counts.accepted;
    }

    /** Counts commands that had no reply within the message timeout. Their session may have continued. */
    public long timeouts()
    {
        return counts.timeouts;
    }

    /** Counts commands that were sent again, because a leader was lost or had refused them. */
    public long resent()
    {
        return counts.resent;
    }

    /** Counts how often the media driver was lost and replaced. */
    public long driversLost()
    {
        return counts.driversLost;
    }

    /** Counts all messages that were dropped because they were damaged or not meant for this client. */
    public long dropped()
    {
        return counts.malformed + counts.badChecksum + counts.foreign;
    }
}
