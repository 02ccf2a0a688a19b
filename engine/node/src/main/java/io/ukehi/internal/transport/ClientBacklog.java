package io.ukehi.internal.transport;

import io.ukehi.codecs.client.Consistency;
import io.ukehi.codecs.client.QueryCode;
import io.ukehi.codecs.client.ReplyCode;
import io.ukehi.internal.assertion.CoverageMark;
import java.util.ArrayDeque;
import java.util.function.ToIntFunction;
import org.agrona.DirectBuffer;

/**
 * Records what a member owes a client whose connection was full. It does not hold the bytes of replies or answers.
 * Replies stay in their session, and a query is answered only when there is room, so a slow client costs the member
 * little.
 */
final class ClientBacklog
{
    /** A query that has been held for so long is refused. */
    static final long HOLD_TIMEOUT_NS = 10_000_000_000L;
    /** Each client may have one query of this length held, however much of the shared room others have taken. */
    private static final int OWN_QUERY_LENGTH = 512;

    /**
     * A query that may be answered, or one that is refused.
     * @param query null if it is refused with the code.
     */
    record Query(long correlationId, Consistency consistency, byte[] query, QueryCode code, long sinceNs)
    {
    }

    /** A command that was not taken, or the end of the session. */
    record Refusal(long sequence, ReplyCode code, long index, long token)
    {
    }

    /** Bytes of held queries of all clients, and the time of the present cycle. */
    static final class QueryRoom
    {
        long nowNs;
        private long left;

        QueryRoom(final long length)
        {
            left = length;
        }
    }

    /** The numbers of the commands whose replies are owed; none if the first is above the last. */
    long firstReply = 1;
    long lastReply;

    /** One refusal is enough, because the client then sends all unanswered commands again. Null for none. */
    Refusal refusal;

    /** The latest answers to OpenSession and to an AdminRequest, which a client repeats if it misses them. */
    ToIntFunction<ClientMessageEncoder> sessionOpened;
    ToIntFunction<ClientMessageEncoder> adminReply;

    private final ArrayDeque<Query> queries = new ArrayDeque<>(0);
    private final QueryRoom room;
    private int queriesLength;
    /** The id of the query that was removed last, and since when it was held. */
    private long removedId = -1;
    private long removedSinceNs;

    ClientBacklog(final QueryRoom room)
    {
        this.room = room;
    }

    boolean owesReplies()
    {
        return firstReply <= lastReply;
    }

    boolean isEmpty()
    {
        return hasOnlyQueries() && queries.isEmpty();
    }

    boolean hasOnlyQueries()
    {
        return !owesReplies() && null == refusal && null == sessionOpened && null == adminReply;
    }

    void owe(final long sequence)
    {
        CoverageMark.REPLY_OWED.hit();
        final boolean isFirst = !owesReplies();
        firstReply = isFirst ? sequence : Math.min(firstReply, sequence);
        lastReply = isFirst ? sequence : Math.max(lastReply, sequence);
    }

    /** Keeps the refusal that tells the client most. */
    void refuse(final long sequence, final ReplyCode code, final long index, final long token)
    {
        if (null == refusal || ReplyCode.SESSION_LOST == code ||
            ReplyCode.SESSION_LOST != refusal.code && ReplyCode.REJECTED_OUT_OF_ORDER != code)
        {
            refusal = new Refusal(sequence, code, index, token);
        }
    }

    /**
     * Drops what waits to be said about the client's session. The notice of an end names no session, so after later
     * news or under a later leader the client could take it for the end of its next one.
     */
    void forgetSessionNews()
    {
        sessionOpened = null;
        refusal = null != refusal && 0 == refusal.sequence ? null : refusal;
    }

    /** Keeps a query. If there is no memory even for that, the client is told to ask again. */
    void hold(
        final long correlationId,
        final Consistency consistency,
        final DirectBuffer buffer,
        final int offset,
        final int length)
    {
        final boolean isOwn = 0 == queriesLength && length <= OWN_QUERY_LENGTH;
        if (!isOwn && length > room.left || length > ClientFrontendConfig.HELD_QUERIES_LENGTH_OF_CLIENT - queriesLength)
        {
            refuse(correlationId, QueryCode.REJECTED_BACK_PRESSURED);
            return;
        }
        CoverageMark.QUERY_HELD.hit();
        final byte[] query = new byte[length];
        buffer.getBytes(offset, query);
        room.left -= length;
        queriesLength += length;
        if (correlationId == removedId)
        {
            // Its answer was too long for the room that there was. The buffer that comes next is meant for it.
            queries.addFirst(new Query(correlationId, consistency, query, null, removedSinceNs));
        }
        else
        {
            queries.add(new Query(correlationId, consistency, query, null, room.nowNs));
        }
    }

    void refuse(final long correlationId, final QueryCode code)
    {
        queries.add(new Query(correlationId, null, null, code, room.nowNs));
    }

    int queryCount()
    {
        return queries.size();
    }

    /** Removes the oldest query. There must be one. */
    Query nextQuery()
    {
        final Query next = queries.remove();
        final int length = null == next.query ? 0 : next.query.length;
        room.left += length;
        queriesLength -= length;
        removedId = next.correlationId;
        removedSinceNs = next.sinceNs;
        // Otherwise a client that asks for more than it can read would get only answers that it has given up.
        return null == next.query || room.nowNs - next.sinceNs < HOLD_TIMEOUT_NS ?
            next : new Query(next.correlationId, null, null, QueryCode.REJECTED_BACK_PRESSURED, next.sinceNs);
    }

    /** The connection has ended. */
    void close()
    {
        room.left += queriesLength;
        queriesLength = 0;
        queries.clear();
    }
}
