package io.ukehi.benchmarks.cluster;

import io.ukehi.benchmarks.book.MatchingEngine;
import io.ukehi.client.Outcome;
import io.ukehi.client.ReplyListener;
import io.ukehi.client.UkehiClient;
import io.ukehi.codecs.client.ReplyCode;
import io.ukehi.internal.cli.load.EchoClient;
import io.ukehi.internal.cli.load.EchoListener;
import io.ukehi.internal.cli.load.LoadClient;
import io.ukehi.node.UkehiNode;
import io.ukehi.push.PushListener;
import org.agrona.DirectBuffer;

/** The {@link MatchingEngine} on Ukehi, with the settings of the system {@code ukehi}. */
final class BookSystem implements EchoSystem
{
    static final String TITLE = "ukehi-book";

    @Override
    public String title()
    {
        return TITLE;
    }

    @Override
    public Member launchMember(final ClusterSettings settings, final int memberId)
    {
        return UkehiNode.launch(new UkehiSystem(TITLE, threading()).memberContext(settings, memberId)
            .stateMachine(new MatchingEngine()))::close;
    }

    @Override
    public EchoClient connect(final ClusterSettings settings)
    {
        return new Trader(
            trader -> new Client(UkehiClient.open(LoadClient.configure(UkehiSystem.clientContext(settings))), trader));
    }

    private static final class Client extends ForwardingClient implements ReplyListener
    {
        private final UkehiClient client;
        private final Trader trader;
        private EchoListener listener;

        Client(final UkehiClient client, final Trader trader)
        {
            this.client = client;
            this.trader = trader;
            line = new LoadClient(client, null);
            final PushListener executions =
                (number, index, buffer, offset, length) -> trader.onMessage(buffer, offset, length);
            client.receive(executions);
            client.subscribe(MatchingEngine.MARKET, 1, executions);
        }

        @Override
        public boolean offer(final DirectBuffer buffer, final int offset, final int length)
        {
            return client.offer(buffer, offset, length) > 0;
        }

        @Override
        public int poll(final EchoListener echoListener)
        {
            listener = echoListener;
            return client.poll(this);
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
            if (Outcome.COMMITTED == outcome)
            {
                trader.onMessage(buffer, offset, length);
            }
            else
            {
                listener.onLost();
            }
        }

        @Override
        public void close()
        {
            client.close();
        }
    }
}
