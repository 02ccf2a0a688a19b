package io.ukehi.internal.replica;

import io.ukehi.codecs.client.QueryCode;
import io.ukehi.internal.statemachine.EntryHeader;
import io.ukehi.raft.Role;
import org.agrona.DirectBuffer;

/** A listener that ignores all events. */
public class IgnoringListener implements ReplicaListener
{
    @Override
    public void onRecovered()
    {
    }

    @Override
    public void onCommitted(
        final EntryHeader header, final DirectBuffer reply, final int offset, final int length,
        final boolean isProposedHere)
    {
    }

    @Override
    public void onSuperseded(final long sessionId, final long correlationId)
    {
    }

    @Override
    public void onQuery(
        final long clientId,
        final long correlationId,
        final QueryCode code,
        final long index,
        final DirectBuffer reply,
        final int offset,
        final int length)
    {
    }

    @Override
    public void onAbandoned(final long sessionId, final long correlationId)
    {
    }

    @Override
    public void onMalformed(final long index, final long term, final int payloadLength)
    {
    }

    @Override
    public void onRoleChange(final Role role, final long term, final int leaderId)
    {
    }

    @Override
    public void onRefused(final int fromId, final String reason)
    {
    }
}
