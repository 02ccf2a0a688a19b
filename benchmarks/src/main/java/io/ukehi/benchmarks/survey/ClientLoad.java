package io.ukehi.benchmarks.survey;

import io.ukehi.client.Outcome;
import io.ukehi.client.ReplyListener;
import io.ukehi.client.UkehiClient;
import io.ukehi.codecs.client.ReplyCode;
import org.agrona.DirectBuffer;

/** A load through {@link UkehiClient#offer} and {@code poll}. By itself, it sends commands to an echo. */
class ClientLoad extends Load implements ReplyListener
{
    final UkehiClient client;

    /** The load closes the client. */
    ClientLoad(final Inputs inputs, final UkehiClient client)
    {
        super(inputs);
        this.client = client;
    }

    /** An operation ends when the state machine's message for the command has come. */
    static Load ofMessages(final Inputs inputs, final UkehiClient client)
    {
        return new ClientLoad(inputs, client)
        {
            private long messageCount;

            {
                client.receive((number, index, buffer, offset, size) -> check(messageCount++, buffer, offset, size));
            }

            /** The messages of a command come before its reply. */
            @Override
            void onCommitted(final DirectBuffer buffer, final int offset, final int replyLength)
            {
                require(messageCount > endedCount++, "a message is missing");
            }
        };
    }

    @Override
    protected long offer()
    {
        return client.offer(inputs.text, offset(), length);
    }

    @Override
    void receive()
    {
        client.idleStrategy().idle(client.poll(this));
    }

    void onCommitted(final DirectBuffer buffer, final int offset, final int replyLength)
    {
        check(endedCount++, buffer, offset, replyLength);
    }

    @Override
    public final void onReply(
        final long correlationId,
        final Outcome outcome,
        final ReplyCode code,
        final long index,
        final long token,
        final DirectBuffer buffer,
        final int offset,
        final int replyLength)
    {
        expect(ReplyCode.COMMITTED, code);
        onCommitted(buffer, offset, replyLength);
    }

    @Override
    public void close()
    {
        client.close();
    }
}
