package io.ukehi.internal.client.calls;

import io.ukehi.internal.client.session.HeldName;

/** Waits until the client has its sender's name, and the replies of earlier holders. */
final class NameCall extends ClientCall
{
    @Override
    boolean advance(final long nowNs)
    {
        final HeldName name = core.name();
        if (name.isReady() || name.isLost())
        {
            return end(name.isLost() ? explain.nameLost() : null);
        }
        core.wantSession();
        return failIfAny(explain.writeRefusal()) || isOverdue(nowNs) && end(explain.notConnected(timeoutNs));
    }
}
