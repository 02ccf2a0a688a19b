package io.ukehi.internal.transport;

import io.ukehi.codecs.client.Consistency;
import io.ukehi.codecs.client.QueryCode;
import io.ukehi.codecs.client.ReplyCode;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Keeps the replies that it has given, as a session does, and answers a held query with its own bytes. */
public abstract class KeepingHandler implements ClientHandler
{
    public ClientFrontend frontend;
    private final Map<List<Long>, KeptReply> replies = new HashMap<>();

    /** Replies to a command that is committed. Returns false if there is no such client. */
    public final boolean commit(
        final long clientId, final long sequence, final long index, final long token, final byte[] reply)
    {
        final KeptReply kept = new KeptReply();
        kept.index = index;
        kept.token = token;
        kept.buffer = new UnsafeBuffer(reply);
        kept.length = reply.length;
        replies.put(List.of(clientId, sequence), kept);
        return frontend.reply(clientId, sequence, ReplyCode.COMMITTED, index, token, kept.buffer, 0, reply.length);
    }

    @Override
    public final KeptReply keptReply(final long clientId, final long sequence)
    {
        return replies.get(List.of(clientId, sequence));
    }

    @Override
    public final void onRoomForAnswer(
        final long clientId, final long correlationId, final Consistency consistency, final DirectBuffer query)
    {
        frontend.queryReply(clientId, correlationId, QueryCode.ANSWERED, 1, query, 0, query.capacity());
    }
}
