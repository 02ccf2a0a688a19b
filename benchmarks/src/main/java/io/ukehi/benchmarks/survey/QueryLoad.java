package io.ukehi.benchmarks.survey;

import io.ukehi.client.QueryListener;
import io.ukehi.client.UkehiClient;
import io.ukehi.codecs.client.QueryCode;
import io.ukehi.raft.ReadConsistency;
import org.agrona.DirectBuffer;
import org.agrona.collections.Long2LongHashMap;

/** Queries to an echo through {@link UkehiClient#offerQuery}. Their answers may come in any order. */
final class QueryLoad extends ClientLoad implements QueryListener
{
    private final Long2LongHashMap numbers = new Long2LongHashMap(-1);
    private final ReadConsistency consistency;

    QueryLoad(final Inputs inputs, final UkehiClient client, final ReadConsistency consistency)
    {
        super(inputs, client);
        this.consistency = consistency;
    }

    @Override
    protected long offer()
    {
        final long id = client.offerQuery(consistency, UkehiClient.ANY_MEMBER, inputs.text, offset(), length);
        if (id > 0)
        {
            numbers.put(id, sentCount);
        }
        return id;
    }

    @Override
    void receive()
    {
        client.idleStrategy().idle(client.poll(this, this));
    }

    @Override
    public void onQuery(
        final long correlationId,
        final QueryCode code,
        final int memberId,
        final long index,
        final DirectBuffer buffer,
        final int offset,
        final int answerLength)
    {
        expect(QueryCode.ANSWERED, code);
        check(numbers.remove(correlationId), buffer, offset, answerLength);
        endedCount++;
    }
}
