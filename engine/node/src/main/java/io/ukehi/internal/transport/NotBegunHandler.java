package io.ukehi.internal.transport;

import io.ukehi.codecs.client.AdminCode;
import io.ukehi.codecs.client.ConnectCode;
import io.ukehi.codecs.client.Consistency;
import io.ukehi.codecs.client.QueryCode;
import io.ukehi.codecs.client.ReplyCode;
import io.ukehi.codecs.client.StatusReplyEncoder;
import io.ukehi.statemachine.ClientIdentity;
import org.agrona.DirectBuffer;

/**
 * Refuses the requests of a client whose settings name more members than would begin a cluster here. Such a client
 * should wait. If it still sends requests, they must not create log entries, and an empty state must not answer
 * its queries.
 */
record NotBegunHandler(ClientFrontend frontend) implements ClientHandler
{
    @Override
    public ReplyCode onCommand(final ClientRequest command)
    {
        return ReplyCode.REJECTED_NOT_LEADER;
    }

    @Override
    public QueryCode onQuery(final ClientRequest query)
    {
        return QueryCode.REJECTED_NO_LEADER;
    }

    @Override
    public void onRoomForAnswer(
        final long clientId, final long correlationId, final Consistency consistency, final DirectBuffer query)
    {
        throw new IllegalStateException("only the node itself holds queries");
    }

    @Override
    public KeptReply keptReply(final long clientId, final long sequence)
    {
        return null;
    }

    @Override
    public void onAdmin(final ClientRequest request)
    {
        frontend.adminReply(
            request.clientId, request.correlationId, AdminCode.NOT_LEADER, "no cluster has begun here");
    }

    @Override
    public ConnectCode onOpenSession(final long clientId, final ClientIdentity identity)
    {
        return ConnectCode.NOT_BEGUN;
    }

    @Override
    public void onStatus(final StatusReplyEncoder status)
    {
        throw new IllegalStateException("only the node itself answers status requests");
    }
}
