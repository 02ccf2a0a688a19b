package io.ukehi.internal.replica;

import io.ukehi.internal.statemachine.EntryHeader;
import org.agrona.DirectBuffer;

/** A listener that ignores all events. */
public class IgnoringListener implements ReplicaListener
{
    @Override
    public void onCommitted(
        final EntryHeader header, final DirectBuffer reply, final int offset, final int length,
        final boolean isProposedHere)
    {
    }

    @Override
    public void onRefused(final int fromId, final String reason)
    {
    }
}
