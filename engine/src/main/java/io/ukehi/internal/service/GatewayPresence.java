package io.ukehi.internal.service;

import io.ukehi.internal.replica.ClientPresence;
import io.ukehi.internal.transport.ClientGateway;
import java.util.function.Supplier;

/** Asks the gateway, which is opened after the replica, about its clients. */
record GatewayPresence(Supplier<ClientGateway> gateway) implements ClientPresence
{
    @Override
    public boolean isPresent(final long clientId)
    {
        return gateway.get().isPresent(clientId);
    }

    @Override
    public boolean isWaitingForOthers(final long clientId)
    {
        return gateway.get().isWaitingForOthers(clientId);
    }
}
