package io.ukehi.internal.statemachine;

import io.ukehi.statemachine.ClientIdentity;

/** A sender's name in the replicated state. Duty-cycle thread. */
public final class SenderState
{
    /** With which the present holder has taken the name. */
    SenderClaim claim;
    /** The holder's latest session, which has the sequence and the kept replies. It stays here after its end. */
    SessionState session;
    boolean isSessionOpen;
    /** The latest holder that had a certificate; null if none had. */
    ClientIdentity owner;
    long lastNumber;
    /** Cluster time at which the last session began or ended. */
    long changedNs;

    public String name()
    {
        return claim.name();
    }

    public long holderId()
    {
        return claim.holderId();
    }

    /** The holder's latest session. */
    public SessionState session()
    {
        return session;
    }

    /** Describes the present holder for people. */
    public String holder()
    {
        return claim.process() +
            (null == session.owner ? "" : " with the certificate of '" + session.owner.name() + "'");
    }

    /** The highest number that was applied; 0 before the first. */
    public long lastNumber()
    {
        return lastNumber;
    }

    /** Whether the holder has a session. */
    public boolean isInUse()
    {
        return isSessionOpen;
    }

    /** Cluster time since the holder's session has ended; 0 while it has one. */
    public long idleNs(final long nowNs)
    {
        return isSessionOpen ? 0 : Math.max(0, nowNs - changedNs);
    }

    /** Bytes of its kept replies with their headers. */
    public long keptBytes()
    {
        return session.keptBytesFrom(0);
    }
}
