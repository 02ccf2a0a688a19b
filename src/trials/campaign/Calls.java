package campaign;

import io.ukehi.client.AsyncClient;
import io.ukehi.client.ClientContext;
import io.ukehi.client.KeyBarredException;
import io.ukehi.client.KeyReusedException;
import io.ukehi.once.RequestKey;
import io.ukehi.raft.ReadConsistency;
import io.ukehi.typed.Codecs;
import io.ukehi.typed.Refused;
import io.ukehi.typed.TypedAnswer;
import io.ukehi.typed.TypedClient;
import io.ukehi.typed.TypedReply;
import io.ukehi.typed.TypedSettlement;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The connections of the clients. Each call notes its answer in the {@link Journal}. Any thread may call. */
final class Calls implements AutoCloseable
{
    /** Clients 0 and 1 use request keys, and share them. */
    static final int SESSION_CLIENT = 2;
    static final int NAMED_CLIENT = 3;
    static final Duration TIMEOUT = Duration.ofSeconds(3);
    static final Duration STALE_AGE = Duration.ofMillis(500);
    static final Codecs<Bank.Command, Bank.Query, Bank.Answer> CODECS =
        Codecs.of(Bank.Command.class, Bank.Query.class, Bank.Answer.class);

    /** A kind of read, with its word in the journal. */
    enum Read
    {
        LINEARIZABLE(ReadConsistency.LINEARIZABLE),
        FOLLOWER(ReadConsistency.FOLLOWER),
        LEASE(ReadConsistency.LEASE),
        STALE(ReadConsistency.stale(STALE_AGE));

        private final ReadConsistency consistency;

        Read(final ReadConsistency consistency)
        {
            this.consistency = consistency;
        }
    }

    private final List<AsyncClient> connections = new ArrayList<>();
    private final List<TypedClient<Bank.Command, Bank.Query, Bank.Answer>> clients = new ArrayList<>();
    private final AtomicLongArray progress = new AtomicLongArray(NAMED_CLIENT + 1);
    private final Journal journal;
    private final IntFunction<ClientContext> contexts;

    Calls(final Journal journal, final IntFunction<ClientContext> contexts)
    {
        this.journal = journal;
        this.contexts = contexts;
        for (int client = 0; client < NAMED_CLIENT; client++)
        {
            connections.add(AsyncClient.open(settings(client)));
            clients.add(new TypedClient<>(connections.getLast(), CODECS));
        }
    }

    ClientContext settings(final int client)
    {
        return contexts.apply(client).errorHandler(error ->
        {
            say(client, "ERROR " + error);
            error.printStackTrace(System.out);
        });
    }

    TypedClient<Bank.Command, Bank.Query, Bank.Answer> client(final int client)
    {
        return clients.get(client);
    }

    /** For each client, when its latest acknowledged command began. */
    String progress()
    {
        return IntStream.range(0, progress.length()).mapToObj(it -> Long.toString(progress.get(it)))
            .collect(Collectors.joining(" "));
    }

    void say(final int client, final Object what)
    {
        System.out.println(Instant.ofEpochMilli(journal.nowUs() / 1000) + " client " + client + " " + what);
    }

    void done(final int client, final Sent sent, final Bank.Answer answer, final long index, final long token)
    {
        final Bank.View view = (Bank.View)answer;
        journal.note("done", sent.op(), journal.nowUs(), view.step(), view.account().balance(),
            view.account().length(), view.account().hash(), index, token, client);
        progress.accumulateAndGet(client, sent.beginUs(), Math::max);
    }

    /** Returns null if the command was applied or refused, and otherwise why there is no such answer. */
    RuntimeException attempt(final int client, final Sent sent, final RequestKey key)
    {
        try
        {
            final TypedReply<Bank.Answer> reply = await(client, null == key ?
                client(client).submit(sent.command(), TIMEOUT) : client(client).submit(key, sent.command(), TIMEOUT));
            done(client, sent, reply.value(), reply.index(), reply.fencingToken());
            return null;
        }
        catch (final Refused refused)
        {
            journal.note("refused", sent.op(), journal.nowUs(), refused.getMessage());
            return null;
        }
        catch (final RuntimeException ex)
        {
            say(client, ex);
            if (ex instanceof KeyReusedException || ex instanceof KeyBarredException)
            {
                journal.note("wrong", "operation", sent.op(), ex);
            }
            return ex;
        }
    }

    /** Returns whether the cluster has answered. */
    boolean settle(final int client, final Sent sent)
    {
        final Instant firstSent = Instant.ofEpochMilli(sent.beginUs() / 1000);
        try
        {
            switch (await(client, client(client).settle(sent.requestKey(), firstSent, TIMEOUT)))
            {
                case TypedSettlement.Applied<Bank.Answer> it ->
                    done(client, sent, it.value(), it.index(), it.fencingToken());
                case TypedSettlement.Declined<Bank.Answer> it ->
                    journal.note("refused", sent.op(), journal.nowUs(), it.refusal().getMessage());
                case TypedSettlement.NeverApplied<Bank.Answer> it -> journal.note("never", sent.op(), "settled");
                case TypedSettlement.Forgotten<Bank.Answer> it ->
                    journal.note("wrong", "a young key is forgotten:", sent.op());
            }
            return true;
        }
        catch (final RuntimeException ex)
        {
            say(client, ex);
            return false;
        }
    }

    /** Returns the step that the read saw, or -1. */
    long look(final int client, final Read kind, final int key)
    {
        final long beginUs = journal.nowUs();
        try
        {
            final TypedAnswer<Bank.Answer> answer =
                await(client, client(client).query(kind.consistency, new Bank.Look(key), TIMEOUT));
            final Bank.View view = (Bank.View)answer.value();
            journal.note("read", kind, beginUs, journal.nowUs(), key, view.step(), view.account().balance(),
                view.account().length(), view.account().hash(), view.total(), answer.memberId(), client);
            return view.step();
        }
        catch (final RuntimeException ex)
        {
            say(client, ex);
            return -1;
        }
    }

    private <T> T await(final int client, final CompletableFuture<T> future)
    {
        try
        {
            return future.get(40, TimeUnit.SECONDS);
        }
        catch (final ExecutionException ex)
        {
            throw ex.getCause() instanceof final RuntimeException cause ? cause : new IllegalStateException(ex);
        }
        catch (final TimeoutException | InterruptedException ex)
        {
            journal.note("wrong", "a future of client", client, "has not completed 37 s after its timeout");
            throw new IllegalStateException(ex);
        }
    }

    @Override
    public void close()
    {
        connections.forEach(AsyncClient::close);
    }
}
