package io.ukehi.benchmarks.cluster;

import io.ukehi.client.Outcome;
import io.ukehi.client.ReplyListener;
import io.ukehi.client.UkehiClient;
import io.ukehi.codecs.client.ReplyCode;
import org.agrona.DirectBuffer;

/** A closed loop through one client. */
abstract class ClientLoop extends ClosedLoop implements ReplyListener
{
    final UkehiClient client;

    ClientLoop(final UkehiClient client)
    {
        this.client = client;
    }

    /** Throws if a reply is wrong. The default accepts every reply. */
    void check(final DirectBuffer reply, final int offset, final int length)
    {
    }

    @Override
    protected void poll()
    {
        client.idleStrategy().idle(client.poll(this));
    }

    @Override
    public void onReply(
        final long correlationId,
        final Outcome outcome,
        final ReplyCode code,
        final long index,
        final long token,
        final DirectBuffer buffer,
        final int offset,
        final int length)
    {
        if (ReplyCode.COMMITTED != code)
        {
            throw new IllegalStateException("a command has ended as " + outcome + " with " + code);
        }
        check(buffer, offset, length);
        endedCount++;
    }
}
