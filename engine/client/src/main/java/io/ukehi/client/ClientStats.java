package io.ukehi.client;

import io.ukehi.internal.client.LinkCounts;

/**
 * Counts since the client was opened. The thread that uses the client writes them; other threads may read old values.
 */
public final class ClientStats
{
    final LinkCounts dropped = new LinkCounts();
    long late;
    long searches;
    long connects;
    long sessions;
    long sessionsLost;
    long sessionsShutOut;
    long accepted;
    long timeouts;
    long resent;
    long driversLost;

    ClientStats()
    {
    }

    /** Messages that were too short, of another schema or not for a client. Dropped. */
    public long malformed()
    {
        return dropped.malformed;
    }

    /** Messages whose checksum is not that of their bytes. Dropped. */
    public long badChecksum()
    {
        return dropped.badChecksum;
    }

    /** Messages of another cluster, group or session, or from a node that is not among the endpoints. Dropped. */
    public long foreign()
    {
        return dropped.foreign;
    }

    /** Replies to commands that had ended already, most of them as {@link Outcome#UNKNOWN}. Dropped. */
    public long late()
    {
        return late;
    }

    /** Searches for a leader, the first one included. */
    public long searches()
    {
        return searches;
    }

    /** Searches that found a leader. */
    public long connects()
    {
        return connects;
    }

    /** Sessions opened in the cluster. */
    public long sessions()
    {
        return sessions;
    }

    /** Sessions lost: expired or closed in the cluster, or closed by the client when no replies came. */
    public long sessionsLost()
    {
        return sessionsLost;
    }

    /** Those of {@link #sessionsLost()} that the state machine has closed. */
    public long sessionsShutOut()
    {
        return sessionsShutOut;
    }

    /** Number of commands that the client has accepted. It includes those that failed later. */
    public long accepted()
    {
        return accepted;
    }

    /** Commands that had no reply within the message timeout. Their session may have gone on. */
    public long timeouts()
    {
        return timeouts;
    }

    /** Commands sent again, after a leader was lost or refused them. */
    public long resent()
    {
        return resent;
    }

    /** How often the media driver was lost and replaced. */
    public long driversLost()
    {
        return driversLost;
    }

    /** Messages dropped because they were damaged or not for this client. */
    public long dropped()
    {
        return dropped.malformed + dropped.badChecksum + dropped.foreign;
    }
}
