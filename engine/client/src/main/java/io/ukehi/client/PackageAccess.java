package io.ukehi.client;

import io.ukehi.internal.client.link.ClientAccess;
import io.ukehi.internal.client.link.ClientPort;
import io.ukehi.internal.client.link.LinkSettings;
import io.ukehi.internal.settings.LimitCauses;

import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/** Passes the calls of other packages to the methods of this one. */
final class PackageAccess extends ClientAccess<ClientContext, AsyncClient>
{
    PackageAccess()
    {
        super(ClientContext.class, AsyncClient.class);
    }

    @Override
    public LinkSettings linkSettings(final ClientContext context)
    {
        return context.linkSettings();
    }

    @Override
    public void ports(final ClientContext context, final ClientPort.Factory ports)
    {
        context.ports = ports;
    }

    @Override
    public boolean hasIdleStrategy(final ClientContext context)
    {
        return context.hasIdleStrategy();
    }

    @Override
    public ClientContext copy(final ClientContext context)
    {
        return context.copy();
    }

    @Override
    public void joinMember(final ClientContext context, final String endpoints)
    {
        context.joinMember(endpoints);
    }

    @Override
    public void bindToMember(final ClientContext context, final LongSupplier identity)
    {
        context.memberIdentity = identity;
    }

    @Override
    public void abort(final AsyncClient client, final Throwable cause)
    {
        client.submitter.abort(cause);
    }

    @Override
    public BooleanSupplier beginClose(final AsyncClient client)
    {
        return client.submitter.beginClose();
    }

    @Override
    public LimitCauses limitCauses(final AutoCloseable client)
    {
        return client instanceof AsyncClient async ?
            async.submitter.limitCauses() : ((UkehiClient)client).core.limitCauses();
    }

    @Override
    public long lastSessionId(final AutoCloseable client)
    {
        return ((UkehiClient)client).lastSessionId();
    }

    @Override
    public long heldNs(final AutoCloseable client)
    {
        return ((UkehiClient)client).core.session().heldNs();
    }

    @Override
    public <P> P proxyCalls(final AutoCloseable client, final Class<P> proxyClass)
    {
        return proxyClass.cast(((UkehiClient)client).proxyCalls());
    }
}
