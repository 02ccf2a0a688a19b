package campaign;

import static campaign.Calls.NAMED_CLIENT;
import static campaign.Calls.SESSION_CLIENT;
import static campaign.Lines.FIRST_NUMBERED_OP;

import io.ukehi.client.ClientTimeoutException;
import io.ukehi.client.CommandRejectedException;
import io.ukehi.client.CommandReply;
import io.ukehi.client.OutcomeUnknownException;
import io.ukehi.client.UkehiClient;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/** The threads of the clients: what they send, and how each kind of client learns the outcome of a command. */
final class Workload
{
    /** Half of the keys' retention. */
    private static final long REPEAT_US = 60_000_000;
    private static final long OLD_REQUEST_US = 15_000_000;
    private static final int WRITERS_OF_A_CLIENT = 4;

    private final List<Thread> threads = new ArrayList<>();
    private final Journal journal;
    private final Calls calls;
    private final Random seeds;
    private final AtomicLong ops;
    private final long pauseNs;
    private volatile boolean isStopping;

    Workload(final Journal journal, final Calls calls, final long seed, final int rate)
    {
        this.journal = journal;
        this.calls = calls;
        ops = new AtomicLong(journal.earlier().all("op").stream().mapToLong(it -> it.at(1))
            .filter(op -> op < FIRST_NUMBERED_OP).max().orElse(0));
        seeds = new Random(seed + ops.get());
        pauseNs = 1_000_000_000L * (NAMED_CLIENT * WRITERS_OF_A_CLIENT + 1) / rate;
    }

    void start()
    {
        journal.earlier().openOps().forEach(this::inherit);
        for (int i = 0; i < NAMED_CLIENT; i++)
        {
            final int client = i;
            for (int writer = 0; writer < WRITERS_OF_A_CLIENT; writer++)
            {
                spawn(SESSION_CLIENT == client ? this::workWithSession : random -> workWithKeys(client, random));
            }
            spawn(random -> read(client, random, Calls.Read.LINEARIZABLE));
            spawn(random -> read(client, random, Calls.Read.FOLLOWER));
            spawn(random -> read(client, random, Calls.Read.LEASE, Calls.Read.STALE));
        }
        spawn(this::workWithName);
    }

    /** Returns when each thread knows what became of its last command. */
    void stop() throws InterruptedException
    {
        isStopping = true;
        for (final Thread thread : threads)
        {
            thread.join();
        }
    }

    private void spawn(final Consumer<Random> task)
    {
        final Random random = new Random(seeds.nextLong());
        threads.add(Thread.ofPlatform().daemon().start(() -> task.accept(random)));
    }

    private void pause(final Random random)
    {
        LockSupport.parkNanos(random.nextLong(2 * pauseNs));
    }

    /** Takes over a command of a killed process. The named sender learns its outcome when it connects. */
    private void inherit(final Line op)
    {
        final int client = (int)op.at(7);
        journal.note("inherited", op.at(1));
        if (SESSION_CLIENT == client)
        {
            journal.note("unknown", op.at(1), "its session was killed");
        }
        else if (NAMED_CLIENT != client)
        {
            spawn(random -> resolve(client, Sent.of(op), random));
        }
    }

    private Sent invent(final int client, final Random random, final Sent lastHold)
    {
        final long op = ops.incrementAndGet();
        final int key = random.nextInt(Bank.KEYS);
        final int dice = random.nextInt(100);
        final long amount = 1 + random.nextInt(300);
        return Sent.declare(journal, client, op,
            dice < 45 ? new Bank.Transfer(op, key, (key + 1 + random.nextInt(Bank.KEYS - 1)) % Bank.KEYS, amount) :
            dice < 55 ? new Bank.Hold(op, key, random.nextInt(4000), 1 + amount / 10) :
            dice < 60 && null != lastHold ? new Bank.Release(op, ((Bank.Hold)lastHold.command()).key(), lastHold.op()) :
            new Bank.Append(op, key, "x".repeat(random.nextInt(dice < 62 ? 12_000 : 100))));
    }

    private long ageUs(final Sent sent)
    {
        return journal.nowUs() - sent.beginUs();
    }

    /** Repeats or settles a request at both clients in turn, for as long as the cluster must remember its key. */
    private void resolve(final int client, final Sent sent, final Random random)
    {
        for (int turn = 1; ageUs(sent) < REPEAT_US; turn++)
        {
            pause(random);
            final int other = (client + turn) % 2;
            // The number decides, so that no successor repeats a request whose key a killed process has barred.
            if (0 == sent.op() % 3 ? calls.settle(other, sent) : null == calls.attempt(other, sent, sent.requestKey()))
            {
                return;
            }
        }
        journal.note("unknown", sent.op(), "its key is too old");
    }

    /** Also repeats some old requests at the other client, which must get the first reply. */
    private void workWithKeys(final int client, final Random random)
    {
        final Deque<Sent> old = new ArrayDeque<>();
        Sent hold = null;
        while (!isStopping)
        {
            final Sent sent = invent(client, random, hold);
            hold = sent.command() instanceof Bank.Hold ? sent : hold;
            if (null != calls.attempt(client, sent, sent.requestKey()))
            {
                resolve(client, sent, random);
            }
            else if (0 == random.nextInt(10))
            {
                old.add(sent);
            }
            old.removeIf(it -> ageUs(it) > REPEAT_US);
            if (!old.isEmpty() && ageUs(old.peek()) > OLD_REQUEST_US)
            {
                final Sent again = old.remove();
                calls.attempt(1 - client, again, again.requestKey());
            }
            pause(random);
        }
    }

    /** After an unknown outcome, the same client's next read is final. */
    private void workWithSession(final Random random)
    {
        while (!isStopping)
        {
            final Sent sent = invent(SESSION_CLIENT, random, null);
            final RuntimeException failure = calls.attempt(SESSION_CLIENT, sent, null);
            if (failure instanceof ClientTimeoutException || failure instanceof CommandRejectedException)
            {
                journal.note("never", sent.op(), failure.getClass().getSimpleName());
            }
            else if (failure instanceof OutcomeUnknownException)
            {
                long step = -1;
                for (; step < 0; pause(random))
                {
                    final Calls.Read kind = random.nextBoolean() ? Calls.Read.LINEARIZABLE : Calls.Read.FOLLOWER;
                    step = calls.look(SESSION_CLIENT, kind, 0);
                }
                journal.note("final", sent.op(), step);
            }
            else if (null != failure)
            {
                journal.note("unknown", sent.op(), failure);
            }
            pause(random);
        }
    }

    /** Continues where the cluster says that the name has stopped. Each number must be applied once, without gaps. */
    private void workWithName(final Random random)
    {
        Sent sent = null;
        while (true)
        {
            try (UkehiClient named =
                UkehiClient.connect(calls.settings(NAMED_CLIENT).sender("gateway").messageTimeout(Calls.TIMEOUT)))
            {
                long number = named.sender().lastApplied();
                journal.note("resumed", FIRST_NUMBERED_OP + number, journal.nowUs());
                // Even a stopping client sends once more, because the next number may be open.
                do
                {
                    final long op = FIRST_NUMBERED_OP + ++number;
                    sent = null != sent && op == sent.op() ? sent :
                        Sent.declare(journal, NAMED_CLIENT, op, new Bank.Append(op, (int)(number % Bank.KEYS), ""));
                    final CommandReply reply = named.request(number, Calls.CODECS.commands().encode(sent.command()));
                    calls.done(
                        NAMED_CLIENT, sent, calls.client(0).decode(reply.reply()), reply.index(), reply.fencingToken());
                    pause(random);
                }
                while (!isStopping);
                return;
            }
            catch (final RuntimeException ex)
            {
                calls.say(NAMED_CLIENT, ex);
                pause(random);
            }
        }
    }

    private void read(final int client, final Random random, final Calls.Read... kinds)
    {
        while (!isStopping)
        {
            calls.look(client, kinds[random.nextInt(kinds.length)], random.nextInt(Bank.KEYS));
            pause(random);
            pause(random);
        }
    }
}
