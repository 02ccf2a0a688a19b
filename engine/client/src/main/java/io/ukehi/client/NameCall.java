package io.ukehi.client;

/** Waits until the client has its sender's name, and the replies of earlier holders. */
final class NameCall extends ClientCall
{
    @Override
    boolean advance(final long nowNs)
    {
        final HeldName name = core.session.name;
        if (name.isReady() || name.isLost())
        {
            return end(name.isLost() ? name.exception() : null);
        }
        core.wantSession();
        return failIfAny(core.writeRefusal()) || isOverdue(nowNs) && end(Explanations.notConnected(core, timeoutNs));
    }
}
