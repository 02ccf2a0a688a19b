package io.ukehi.sim.world;

import io.ukehi.check.History;
import io.ukehi.client.CommandReply;
import io.ukehi.client.OutcomeUnknownException;
import io.ukehi.client.QueryAnswer;
import io.ukehi.raft.ReadConsistency;
import io.ukehi.sim.SimRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;

/**
 * A thread of a service that submits commands without waiting for them, cancels some, reads what it has written, and
 * follows a topic.
 */
final class FutureProgram extends AsyncUser
{
    private static final ReadConsistency[] CONSISTENCIES =
        {ReadConsistency.LINEARIZABLE, ReadConsistency.LEASE, ReadConsistency.FOLLOWER, ReadConsistency.ANY_AGE};

    /** The commands of the present client whose fate no read has shown yet. */
    private final List<Call> submitted = new ArrayList<>();
    private final Subscriber subscriber;
    private int lastCommands = 3;
    private boolean hasLastAnswer;

    FutureProgram(final SimWorld world, final int number, final SimRandom random)
    {
        super(world, number, random);
        subscriber = Subscriber.ofTopic(this, random.nextInt(Subscribers.TOPICS));
    }

    @Override
    void start()
    {
        open(anyContext().errorHandler(error -> {}));
    }

    @Override
    void onClosed()
    {
        submitted.clear();
        subscriber.onClientClosed();
    }

    @Override
    void work()
    {
        subscriber.lookAfter(stepped.client);
        for (int left = nextBurst(); left > 0 && openCount() < settings.burstLength(); left--)
        {
            submit(newCommandOfBurst());
        }
        while (openCount() < 2 * settings.sessionWindow && random.nextInt(3) > 0 && happens(2))
        {
            if (0 == random.nextInt(3))
            {
                query();
            }
            else
            {
                submit();
            }
        }
    }

    @Override
    boolean finish()
    {
        subscriber.lookAfter(stepped.client);
        if (lastCommands > 0)
        {
            submit();
        }
        else if (!hasLastAnswer)
        {
            query();
        }
        return lastCommands > 0 || !hasLastAnswer || !subscriber.hasAll();
    }

    private void submit()
    {
        // These have a value that no other command has, by which the simulator knows them on the wire.
        submit(newCommand(random.nextBoolean() ? History.PUT : History.CAS));
    }

    private void submit(final Call call)
    {
        final Duration timeout = anyTimeout();
        call.isQueued = true;
        call.isHealthy = lastCommands < 3;
        unsent.add(call);
        submitted.add(call);
        final CompletableFuture<CommandReply> future =
            null == timeout ? stepped.client.submit(call.command) : stepped.client.submit(call.command, timeout);
        follow(future, timeout, (reply, failure) -> onEnded(call, reply, failure));
        if (happens(20))
        {
            stepped.doWork();
        }
        if (happens(20))
        {
            future.cancel(false);
        }
    }

    private void onEnded(final Call call, final CommandReply reply, final Throwable failure)
    {
        if (null == failure)
        {
            onCommitted(call, reply.index(), reply.reply());
            lastCommands -= Phase.HEALTHY == phase ? 1 : 0;
        }
        else if (failure instanceof OutcomeUnknownException)
        {
            onUnknown(call, isClosing);
        }
        else if (!(failure instanceof CancellationException))
        {
            onNotApplied(call);
        }
    }

    /** A query that is not stale shows for good what has become of each command that its thread has submitted. */
    private void query()
    {
        final ReadConsistency consistency = CONSISTENCIES[random.nextInt(CONSISTENCIES.length)];
        final boolean isStale = ReadConsistency.ANY_AGE == consistency;
        final Read begun = beginRead(isStale);
        final Read read = new Read(
            begun.key(), begun.query(), begun.op(), begun.leastIndex(), isStale ? List.of() : List.copyOf(submitted));
        final Duration timeout = anyTimeout();
        final CompletableFuture<QueryAnswer> future = null == timeout ?
            stepped.client.query(consistency, read.query()) : stepped.client.query(consistency, read.query(), timeout);
        follow(future, timeout, (answer, failure) ->
        {
            if (null == failure)
            {
                onAnswer(read, answer.index(), decode(answer.reply()));
                submitted.removeAll(read.settled());
                hasLastAnswer = lastCommands <= 0;
            }
        });
    }

    @Override
    public String toString()
    {
        return super.toString() + ", " + subscriber;
    }
}
