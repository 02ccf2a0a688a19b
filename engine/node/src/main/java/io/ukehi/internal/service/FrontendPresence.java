package io.ukehi.internal.service;

import io.ukehi.internal.replica.ClientPresence;
import io.ukehi.internal.transport.ClientFrontend;
import java.util.function.Supplier;

/** Asks the frontend, which is opened after the replica, about its clients. */
record FrontendPresence(Supplier<ClientFrontend> frontend) implements ClientPresence
{
    @Override
    public boolean isPresent(final long clientId)
    {
        return frontend.get().isPresent(clientId);
    }

    @Override
    public boolean isWaitingForOthers(final long clientId)
    {
        return frontend.get().isWaitingForOthers(clientId);
    }
}
