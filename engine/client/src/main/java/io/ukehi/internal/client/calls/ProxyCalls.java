package io.ukehi.internal.client.calls;

import io.ukehi.codecs.client.Consistency;
import io.ukehi.codecs.client.QueryCode;
import io.ukehi.internal.client.cycle.ClientCore;
import io.ukehi.internal.client.link.Members;
import io.ukehi.internal.client.reads.PushSubscriptions;
import org.agrona.DirectBuffer;

/**
 * What a relay needs of a {@code UkehiClient} beyond the API, because it acts for another process and must never wait.
 * Owned by the thread that uses the client.
 */
public final class ProxyCalls
{
    private final ClientCore core;
    private final Explanations explanations;

    public ProxyCalls(final ClientCore core, final Explanations explanations)
    {
        this.core = core;
        this.explanations = explanations;
    }

    /** Before the first poll: this client also tries the members that an earlier one has learned. */
    public void inheritMembers(final ProxyCalls earlier)
    {
        core.members().inheritReport(earlier.core.members(), core.settings().nanoClock().nanoTime());
        core.leader().onMembers();
    }

    /** As {@link ClientCore#letSessionsExpire}. */
    public void letSessionsExpire(final boolean isSo)
    {
        core.letSessionsExpire(isSo);
    }

    /** The session, until its last replies and messages have arrived; 0 while there is none. */
    public long sessionId()
    {
        return core.session().lifecycle().id();
    }

    /** Whether the state machine has closed the session, whose last messages may still be on their way. */
    public boolean isShutOut()
    {
        return core.session().isShutOut();
    }

    /** Whether the members refuse commands. After a pause between calls, it may say no for a second while it asks. */
    public boolean isReadOnly()
    {
        return core.isReadOnly();
    }

    /** What a call would be told that has waited so long for a leader and a session. */
    public String whyNotConnected(final long waitedNs)
    {
        final String lostRights = explanations.lostRights();
        return null != lostRights ? lostRights :
            core.isSplit() ? core.describeSplit() : explanations.notConnected(waitedNs).getMessage();
    }

    /** Unlike the API, it returns subscriptions that can be paused. */
    public PushSubscriptions pushes()
    {
        return core.pushes();
    }

    public Read newRead()
    {
        return new Read();
    }

    /** A {@link ReadCall} that the caller advances between its polls. It can be used again after {@link #drop()}. */
    public final class Read
    {
        private final ReadCall call = new ReadCall();

        /** @param query must not change until {@link #drop()}. */
        public void begin(
            final Consistency consistency, final long maxLagNs, final DirectBuffer query, final int length,
            final long nowNs, final long timeoutNs)
        {
            call.wrap(consistency, maxLagNs, Members.ANY, query, 0, length).begin(nowNs, timeoutNs);
            call.start(core, explanations);
        }

        /** Sends the query, or follows it up. Returns why the call has failed; null while it goes on. */
        public RuntimeException advance(final long nowNs)
        {
            return call.advance(nowNs) ? call.failure() : null;
        }

        /** The id with which the poll's listener gets the answer; 0 while no member has the query. */
        public long correlationId()
        {
            return call.id;
        }

        /** The poll's listener has got no answer, but one may still come. */
        public void onRefusal(final QueryCode code, final DirectBuffer buffer, final int offset, final int length)
        {
            call.onAnswer(code, buffer, offset, length);
        }

        public void drop()
        {
            call.drop();
        }
    }
}
