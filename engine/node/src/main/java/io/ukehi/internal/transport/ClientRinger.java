package io.ukehi.internal.transport;

import io.aeron.Aeron;
import io.aeron.CommonContext;
import io.ukehi.internal.aeron.stream.AsyncPublication;
import io.ukehi.internal.connection.Outlet;
import io.ukehi.internal.shm.Doorbell;
import io.ukehi.internal.shm.DriverCounters;
import io.ukehi.internal.shm.Ringer;

/** Wakes a client for which a member has written to shared memory. Owned by the duty cycle. */
public final class ClientRinger implements AsyncPublication.Observer
{
    private final Ringer ringer;

    private ClientRinger(final Ringer ringer)
    {
        this.ringer = ringer;
    }

    /** The observer for a stream of replies. It does nothing over UDP, and for a client without a {@link Doorbell}. */
    public static AsyncPublication.Observer of(final Aeron aeron, final String channel, final int streamId)
    {
        final int bell = channel.startsWith(CommonContext.IPC_CHANNEL) ?
            DriverCounters.findClientBell(aeron.countersReader(), streamId) : DriverCounters.NONE;
        return DriverCounters.NONE == bell ?
            NONE : new ClientRinger(new Ringer(aeron.countersReader(), bell, aeron.clientId()));
    }

    @Override
    public void onOffer(final int result)
    {
        if (Outlet.SENT == result)
        {
            ringer.onWork();
        }
    }

    @Override
    public void close()
    {
        ringer.close();
    }
}
