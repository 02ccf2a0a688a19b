package io.ukehi.benchmarks.survey;

import static io.ukehi.benchmarks.survey.Floor.Step.COMMIT;
import static io.ukehi.benchmarks.survey.Floor.Step.CONFIRM;
import static io.ukehi.benchmarks.survey.Floor.Step.IN;
import static io.ukehi.benchmarks.survey.Floor.Step.OUT;
import static io.ukehi.raft.ReadConsistency.LINEARIZABLE;

import io.ukehi.client.AsyncClient;
import io.ukehi.client.ClientContext;
import io.ukehi.client.CommandReply;
import io.ukehi.client.QueryAnswer;
import io.ukehi.client.UkehiClient;
import io.ukehi.internal.cli.load.EchoStateMachine;
import io.ukehi.node.CommandOutcome;
import io.ukehi.node.CommandResult;
import io.ukehi.node.QueryResult;
import io.ukehi.once.RequestKey;
import io.ukehi.raft.QueryOutcome;
import io.ukehi.raft.ReadConsistency;
import io.ukehi.tap.LogListener;
import io.ukehi.tap.LogSubscriber;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/** The commands, reads and messages of an echo. Shared memory needs no hop, so its floors have none. */
final class EchoRows
{
    static final Floor REMOTE_COMMAND = Floor.of(IN, COMMIT, OUT);
    static final Floor REMOTE_READ = Floor.of(IN, CONFIRM, OUT);

    private static final Floor LOCAL_COMMAND = Floor.of(COMMIT);
    private static final Floor LOCAL_READ = Floor.of(CONFIRM);
    private static final Duration SECOND = Duration.ofSeconds(1);

    private EchoRows()
    {
    }

    static void commands(final Rows rows) throws IOException
    {
        final Inputs inputs = rows.inputs;
        try (Members members = new Members(rows, id -> new EchoStateMachine(false)))
        {
            rows.load("command/udp", REMOTE_COMMAND, Shape.COMMANDS,
                () -> new ClientLoad(inputs, UkehiClient.connect(members.udp())));
            rows.load("command/ipc", LOCAL_COMMAND, Shape.COMMANDS,
                () -> new ClientLoad(inputs, UkehiClient.connect(members.ipc())));
            rows.load("command/async", REMOTE_COMMAND, Shape.COMMANDS,
                () -> commands(inputs, AsyncClient.connect(members.udp())));
            rows.load("command/node.client", LOCAL_COMMAND, Shape.COMMANDS,
                () -> commands(inputs, members.leader.client(new ClientContext())));
            rows.load("command/node.offer", LOCAL_COMMAND, Shape.COMMANDS, () -> new Offers(inputs, members));
            rows.load("command/node.submit", LOCAL_COMMAND, Shape.COMMANDS,
                () -> new FutureLoad<>(inputs, members.leader::submit, EchoRows::replyOf));
            rows.load("command/relay", LOCAL_COMMAND, Shape.COMMANDS,
                () -> new RelayLoad(rows, members, RelayLoad.Kind.COMMANDS));
            rows.load("named-command/udp", REMOTE_COMMAND, Shape.COMMANDS,
                () -> numbered(inputs, UkehiClient.connect(members.udp().sender("survey"))));
            // The cluster keeps each key and its reply for an hour, so a higher rate would reach its limit.
            rows.load("keyed-command/udp", REMOTE_COMMAND, List.of(Shape.ONE),
                () -> keyed(inputs, UkehiClient.connect(members.udp())));
        }
    }

    static void reads(final Rows rows) throws IOException
    {
        final Inputs inputs = rows.inputs;
        try (Members members = new Members(rows, id -> new EchoStateMachine(false)))
        {
            rows.load("read/udp", REMOTE_READ, Shape.READS,
                () -> new QueryLoad(inputs, UkehiClient.connect(members.udp()), LINEARIZABLE));
            rows.load("read/ipc", LOCAL_READ, Shape.READS,
                () -> new QueryLoad(inputs, UkehiClient.connect(members.ipc()), LINEARIZABLE));
            rows.load("read/async", REMOTE_READ, Shape.READS,
                () -> reads(inputs, AsyncClient.connect(members.udp())));
            rows.load("read/node.client", LOCAL_READ, Shape.READS,
                () -> reads(inputs, members.leader.client(new ClientContext())));
            rows.load("read/node.query", LOCAL_READ, Shape.READS,
                () -> new FutureLoad<>(inputs, members.leader::query, EchoRows::answerOf));
            rows.load("read/relay", LOCAL_READ, Shape.READS, () -> new RelayLoad(rows, members, RelayLoad.Kind.READS));
            rows.load("follower-read/udp", REMOTE_READ, Shape.READS,
                () -> new QueryLoad(inputs, UkehiClient.connect(members.udp()), ReadConsistency.FOLLOWER));
            rows.load("stale-read/udp", Floor.of(IN, OUT), Shape.READS,
                () -> new QueryLoad(inputs, UkehiClient.connect(members.udp()), ReadConsistency.stale(SECOND)));
        }
    }

    static void messages(final Rows rows) throws IOException
    {
        final Inputs inputs = rows.inputs;
        try (Members members = new Members(rows, id -> new EchoStateMachine(true)))
        {
            rows.load("message/udp", REMOTE_COMMAND, Shape.COMMANDS,
                () -> ClientLoad.ofMessages(inputs, UkehiClient.connect(members.udp())));
            rows.load("message/ipc", LOCAL_COMMAND, Shape.COMMANDS,
                () -> ClientLoad.ofMessages(inputs, UkehiClient.connect(members.ipc())));
            rows.load("message/async", REMOTE_COMMAND, Shape.COMMANDS,
                () -> messages(inputs, AsyncClient.connect(members.udp())));
            rows.load("message/node.client", LOCAL_COMMAND, Shape.COMMANDS,
                () -> messages(inputs, members.leader.client(new ClientContext())));
            rows.load("message/relay", LOCAL_COMMAND, Shape.COMMANDS,
                () -> new RelayLoad(rows, members, RelayLoad.Kind.MESSAGES));
            rows.load("log/subscriber", Floor.of(COMMIT, OUT), Shape.COMMANDS, () -> new Subscriber(inputs, members));
        }
    }

    private static FutureLoad<CommandReply> commands(final Inputs inputs, final AsyncClient client)
    {
        return new FutureLoad<>(inputs, client::submit, CommandReply::reply).closing(client);
    }

    private static Load reads(final Inputs inputs, final AsyncClient client)
    {
        return new FutureLoad<>(inputs, query -> client.query(LINEARIZABLE, query), QueryAnswer::reply).closing(client);
    }

    private static Load messages(final Inputs inputs, final AsyncClient client)
    {
        final FutureLoad<CommandReply> load = commands(inputs, client).withMessages();
        client.receive((message, index, next) -> load.onMessage(message));
        return load;
    }

    private static Load numbered(final Inputs inputs, final UkehiClient sender)
    {
        final long first = sender.sender().lastApplied() + 1;
        return new ClientLoad(inputs, sender)
        {
            @Override
            protected long offer()
            {
                return client.offer(first + sentCount, inputs.text, offset(), length);
            }
        };
    }

    private static Load keyed(final Inputs inputs, final UkehiClient sender)
    {
        return new ClientLoad(inputs, sender)
        {
            @Override
            protected long offer()
            {
                return client.offer(RequestKey.of(inputs.key(sentCount)), inputs.text, offset(), length);
            }
        };
    }

    private static byte[] replyOf(final CommandResult result)
    {
        Load.expect(CommandOutcome.COMMITTED, result.outcome());
        return result.reply();
    }

    private static byte[] answerOf(final QueryResult result)
    {
        Load.expect(QueryOutcome.ANSWERED, result.outcome());
        return result.reply();
    }

    /** The leader's program calls {@code offer}, and the node's thread passes it the outcomes. */
    private static class Offers extends Load
    {
        final Members members;
        final Arrivals replies = new Arrivals();

        Offers(final Inputs inputs, final Members members)
        {
            super(inputs);
            this.members = members;
            members.listener = (id, outcome, index, token, reply, offset, replyLength) ->
            {
                try
                {
                    expect(CommandOutcome.COMMITTED, outcome);
                    check(replies.count(), reply, offset, replyLength);
                    replies.add();
                }
                catch (final IllegalStateException ex)
                {
                    replies.fail(ex);
                }
            };
        }

        @Override
        protected long offer()
        {
            return members.leader.offer(inputs.text, offset(), length);
        }

        @Override
        void receive()
        {
            endedCount = replies.await(endedCount);
        }
    }

    /** An offered command ends when a {@link LogSubscriber} has got it over UDP. */
    private static final class Subscriber extends Offers
    {
        private final LogSubscriber subscriber;
        private final LogListener listener =
            (header, buffer, offset, size) -> check(this.deliveredCount++, buffer, offset, size);
        private long deliveredCount;

        Subscriber(final Inputs inputs, final Members members)
        {
            super(inputs, members);
            subscriber = LogSubscriber.from(members.udp(), members.leader.submit(new byte[1]).join().index() + 1);
        }

        @Override
        void receive()
        {
            if (deliveredCount == endedCount)
            {
                subscriber.poll(listener, SECOND);
            }
            endedCount = Math.min(deliveredCount, replies.await(endedCount));
        }

        @Override
        public void close()
        {
            subscriber.close();
        }
    }
}
