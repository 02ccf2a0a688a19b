package io.ukehi.internal.relay;

import io.ukehi.codecs.relay.DetachReason;
import io.ukehi.internal.client.calls.ProxyCalls;
import java.util.concurrent.TimeUnit;

/**
 * Ties the client's session to one attachment: the program is detached when the session has ended, and when it has been
 * silent for as long as the cluster would bear a Java client's silence.
 * <p>
 * A Java client's program knows of a close before the cluster does. A program in another process does not, and trusts
 * its session for a session timeout after its command. So the client closes the session only if the program has sent no
 * command, and abandons it if the program has been silent for that long. Otherwise the session is left to expire.
 */
final class ProgramSession
{
    /** Time for the client to learn whether its name has a successor, which the program must be told instead. */
    private static final long CAUSE_NS = TimeUnit.SECONDS.toNanos(1);
    /** A longer cycle is a pause of the relay, and perhaps of the whole machine, which is not the program's fault. */
    private static final long MAX_CYCLE_NS = TimeUnit.MILLISECONDS.toNanos(250);

    private final Program program;
    private final ProxyCalls client;
    private final long id;
    private final long timeoutNs;
    private long checkedNs = System.nanoTime();
    private long silenceNs;
    private long lostNs;
    private boolean isTrusted;

    ProgramSession(final Program program, final ProxyCalls client, final long sessionTimeoutNs)
    {
        this.program = program;
        this.client = client;
        id = client.sessionId();
        timeoutNs = sessionTimeoutNs;
    }

    void onSignOfLife()
    {
        silenceNs = 0;
    }

    void onCommand()
    {
        onSignOfLife();
        if (!isTrusted)
        {
            trust(true);
        }
    }

    /** Whether the program may rely on a lock, so that the session outlives the client. */
    boolean isTrusted()
    {
        return isTrusted;
    }

    private void trust(final boolean isSo)
    {
        isTrusted = isSo;
        client.letSessionsExpire(isSo);
    }

    /** To be called before the program's requests are read, so that none of them goes to a later session. */
    void check(final long nowNs)
    {
        final long cycleNs = Math.min(nowNs - checkedNs, MAX_CYCLE_NS);
        checkedNs = nowNs;
        silenceNs += cycleNs;
        if (silenceNs >= timeoutNs)
        {
            trust(false);
            end("this program has sent no Confirm for ukehi.session.timeout");
        }
        else if (id != client.sessionId())
        {
            lostNs += cycleNs;
            if (0 != client.sessionId() || lostNs >= CAUSE_NS)
            {
                end("the cluster has not renewed it, as when the relay was paused or cut off");
            }
        }
    }

    private void end(final String cause)
    {
        if (!program.isDetached())
        {
            program.detach(DetachReason.CLUSTER_LOST, 0,
                "the session has ended, because " + cause + ": attach again");
        }
    }
}
