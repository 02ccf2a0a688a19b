package io.ukehi.sim.world;

import io.ukehi.check.History;
import io.ukehi.client.Outcome;
import io.ukehi.client.OutcomeUnknownException;
import io.ukehi.client.QueryRejectedException;
import io.ukehi.client.UkehiClient;
import io.ukehi.client.UkehiClientException;
import io.ukehi.codecs.client.QueryCode;
import io.ukehi.codecs.client.ReplyCode;
import io.ukehi.kv.KvClient;
import io.ukehi.kv.KvCodec;
import io.ukehi.kv.LeaderLease;
import io.ukehi.raft.QueryOutcome;
import io.ukehi.raft.ReadConsistency;
import io.ukehi.sim.FaultKind;
import io.ukehi.sim.SimRandom;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A user that makes the calls that wait: those of {@link KvClient} and {@link LeaderLease}, or {@code request} and
 * {@code read} for a state machine of your own. The simulated world advances while such a call idles. The program is
 * interrupted, reads after an unknown outcome as the manual advises, and has a watch whose listener misbehaves.
 */
final class Program extends WaitingUser
{
    private static final ReadConsistency[] CONSISTENCIES =
        {ReadConsistency.LINEARIZABLE, ReadConsistency.LEASE, ReadConsistency.FOLLOWER, ReadConsistency.ANY_AGE};

    private final Subscriber watcher;
    /** Null if the program wants no lock. */
    private final LockHolder holder;
    /** Queries of {@code offerQuery}, whose answers may come during a call that waits. */
    private final Map<Long, Read> reads = new HashMap<>();
    /** Null between two clients. */
    private UkehiClient client;
    private KvClient store;
    private boolean isClosing;
    /** Whether the healthy cluster has committed a command of the present client. */
    private boolean isProven;

    Program(final SimWorld world, final int number, final boolean wantsLock, final SimRandom random)
    {
        super(world, number, random);
        watcher = world.dialect().isKeyValue() && random.nextInt(4) > 0 ?
            Subscriber.ofWatch(this, WatchedTransaction.PREFIX + (random.nextBoolean() ? "" : "1")) : null;
        holder = wantsLock ? world.users().newHolder(this) : null;
    }

    @Override
    void run()
    {
        while (Phase.HEALTHY != phase)
        {
            open();
            if (Phase.FAULTS == phase && world.timeNs() >= world.lullEndNs())
            {
                doSomething();
            }
            if (Phase.FAULTS == phase && random.chance(settings.absenceRate / 4))
            {
                sleep(longRestNs());
            }
            else if (happens(4))
            {
                // Messages for its listener wait for its next call.
                sleep(random.nextLong(4 * tickNs));
            }
            else
            {
                pollFor(random.nextLong(2 * tickNs));
            }
            isClosing |= happens(200) && (null == holder || !holder.isWorking());
        }
        finish();
    }

    private void open()
    {
        if (isClosing && null != client)
        {
            close();
        }
        if (null == client)
        {
            client = random.nextBoolean() ? UkehiClient.open(context()) : UkehiClient.openForQueries(context());
            store = new KvClient(client);
            isClosing = false;
            isProven = false;
        }
    }

    long sessionId()
    {
        return client.sessionId();
    }

    private void close()
    {
        if (null != holder)
        {
            holder.onClosing();
        }
        client.close();
        if (null != holder)
        {
            holder.onClosed();
        }
        poll();
        check(reads.isEmpty(), "a closed client ends all calls with its next poll");
        if (null != watcher)
        {
            watcher.onClientClosed();
        }
        client = null;
    }

    private void pollFor(final long lengthNs)
    {
        final long endNs = world.timeNs() + lengthNs;
        do
        {
            idle(poll());
        }
        while (world.timeNs() <= endNs);
    }

    private int poll()
    {
        try
        {
            return client.poll(this::onUnwantedReply, this::onQuery);
        }
        catch (final Throwable thrown)
        {
            rethrowUnplanned(thrown);
            return 1;
        }
    }

    private void onUnwantedReply(
        final long correlationId,
        final Outcome outcome,
        final ReplyCode code,
        final long index,
        final long token,
        final DirectBuffer buffer,
        final int offset,
        final int length)
    {
        check(false, "a call that waits ends once");
    }

    private void onQuery(
        final long correlationId,
        final QueryCode code,
        final int memberId,
        final long index,
        final DirectBuffer buffer,
        final int offset,
        final int length)
    {
        final Read read = reads.remove(correlationId);
        check(null != read, "a query ends once");
        if (QueryCode.ANSWERED == code)
        {
            onAnswer(read, index, decode(Calls.bytes(buffer, offset, length)));
        }
    }

    private void doSomething()
    {
        final int choice = random.nextInt(10);
        if (null != watcher && watcher.isToBeOpened())
        {
            watch();
        }
        else if (null != holder && choice < 6)
        {
            holder.act(store);
        }
        else if (world.dialect().isKeyValue() && 0 == random.nextInt(4))
        {
            final Call call = newTransaction();
            command(call, () -> checkVersion(call, store.commit(call.transaction.transaction).version()));
        }
        else if (world.dialect().isKeyValue() && 0 == random.nextInt(20))
        {
            askFaultyQuery();
        }
        else if (world.dialect().hasQueries() && 0 == random.nextInt(3))
        {
            read(CONSISTENCIES[random.nextInt(CONSISTENCIES.length)]);
        }
        else if (!write() && world.dialect().hasQueries() && !isClosing && Phase.FAULTS == phase)
        {
            read(CONSISTENCIES[random.nextInt(CONSISTENCIES.length - 1)]);
        }
    }

    private void watch()
    {
        commands(1, 0, () -> watcher.watch(store));
    }

    private void checkVersion(final Call call, final long version)
    {
        check(version <= world.invariants().committedIndex() &&
            (0 == call.index || KvCodec.NO_VERSION == version || call.index == version),
            "a call's result belongs to that call");
    }

    /** Returns whether the command was committed. */
    private boolean write()
    {
        if (!world.dialect().isKeyValue())
        {
            final Call call = newCommand(0);
            return command(call, () ->
            {
                final byte[] reply = client.request(call.command);
                onCommitted(call, call.index, reply);
            });
        }
        final Call call = newCommand(new int[]{History.PUT, History.DELETE, History.CAS}[random.nextInt(3)]);
        return command(call, () ->
        {
            final boolean isDone = callStore(call);
            if (0 != call.index)
            {
                check(isDone == (History.OK == (decode(call.reply) & 0xFF)), "a call's result belongs to that call");
                onCommitted(call, call.index, call.reply);
            }
        });
    }

    /** Returns whether the store has done what the call says. */
    private boolean callStore(final Call call)
    {
        final History history = world.workload().history();
        final KvDialect dialect = (KvDialect)world.dialect();
        final byte[] key = KvDialect.key(history.key(call.op));
        final byte[] value = dialect.value(history.value(call.op));
        if (History.PUT == history.kind(call.op))
        {
            checkVersion(call, store.put(key, value));
            return true;
        }
        final long expected = history.expected(call.op);
        return History.DELETE == history.kind(call.op) ? store.delete(key) :
            store.cas(key, 0 == expected ? null : dialect.value(expected), value);
    }

    private boolean command(final Call call, final Runnable body)
    {
        return commands(List.of(call), 0, body);
    }

    /** Makes a call that sends at most so many commands and reads of the library's. Returns whether it returned. */
    boolean commands(final int count, final int readCount, final Runnable body)
    {
        return commands(Stream.generate(() -> new Call(Call.NO_OP, null)).limit(count).toList(), readCount, body);
    }

    /** Makes a call, and checks how it ends. Only the last command that the client has accepted can be unknown. */
    private boolean commands(final List<Call> calls, final int readCount, final Runnable body)
    {
        final Call call = calls.getFirst();
        final long shutOutBefore = client.stats().sessionsShutOut();
        final long acceptedBefore = client.stats().accepted();
        final boolean isHealthy = isProven;
        unsent.addAll(calls);
        final Throwable thrown = timed(messageTimeoutNs * (2L * calls.size() + readCount), body);
        final long shutOut = client.stats().sessionsShutOut() - shutOutBefore;
        final int accepted = (int)(client.stats().accepted() - acceptedBefore);
        // The first may be a session from before the call.
        check(shutOut <= 2, "one command opens one session, if the state machine closes each");
        check(accepted <= calls.size(), "a call sends no more commands than its own");
        check(accepted > 0 || !(thrown instanceof OutcomeUnknownException), "only an accepted command is unknown");
        unsent.removeAll(calls.subList(accepted, calls.size()));
        if (accepted > 0 && (thrown instanceof OutcomeUnknownException || thrown instanceof Planned))
        {
            final Call last = calls.get(accepted - 1);
            last.isHealthy = isHealthy && !(thrown instanceof Planned);
            last.sessionId = 0 == client.sessionId() ? -1 : client.sessionId();
            onUnknown(last, shutOut > 0);
            return false;
        }
        if ((thrown instanceof UkehiClientException || thrown instanceof Planned) && 1 == calls.size())
        {
            onNotApplied(call);
        }
        check(null != thrown || null == call.command || call.isSent, "a call's result belongs to that call");
        unsent.removeAll(calls);
        return null == thrown;
    }

    /** Returns whether the read was answered, or the state machine answers none. */
    private boolean read(final ReadConsistency consistency)
    {
        final Read read = beginRead(ReadConsistency.ANY_AGE == consistency);
        if (happens(8))
        {
            final Read beside = beginRead(true);
            final long id = client.offerQuery(ReadConsistency.ANY_AGE, UkehiClient.ANY_MEMBER,
                new UnsafeBuffer(beside.query()), 0, beside.query().length);
            check(id < 0 || null == reads.put(id, beside), "a correlation id is given once");
        }
        final Throwable thrown = timed(messageTimeoutNs, () ->
        {
            final long answer = world.dialect() instanceof KvDialect dialect ?
                dialect.answerOf(store.consistency(consistency).get(KvDialect.key(read.key()))) :
                decode(client.read(consistency, read.query()));
            onAnswer(read, client.readIndex(), answer);
        });
        return null == thrown ||
            thrown instanceof QueryRejectedException rejected && QueryOutcome.UNSUPPORTED == rejected.outcome();
    }

    /** Returns whether the caller has learned that the query fails. */
    private boolean askFaultyQuery()
    {
        final long beganNs = world.timeNs();
        final Throwable thrown = timed(messageTimeoutNs, () ->
            client.read(CONSISTENCIES[random.nextInt(CONSISTENCIES.length)], CheckedStore.FAULTY_QUERY));
        check(null != thrown, "a query that throws has no answer");
        if (thrown instanceof QueryRejectedException rejected && QueryOutcome.FAILED == rejected.outcome())
        {
            world.hit(FaultKind.QUERY_THROWS);
            check(rejected.getMessage().contains(Planned.MESSAGE), "a caller learns why its query has failed");
            return world.timeNs() - beganNs < messageTimeoutNs;
        }
        return false;
    }

    @Override
    void misbehave()
    {
        if (happens(4))
        {
            checkRefused(switch (random.nextInt(3))
            {
                case 0 -> () -> store.put("heard", "true");
                case 1 -> () -> store.get("heard");
                default -> () -> client.read(ReadConsistency.LINEARIZABLE, new byte[1]);
            });
        }
        if (happens(200) && null == holder)
        {
            world.hit(FaultKind.LISTENER_CLOSES);
            isClosing = true;
            client.close();
        }
        mayThrow(20);
    }

    /** In the healthy cluster: some commands, also after a rest, and the rest of the watch. */
    private void finish()
    {
        isClosing |= !isFitForLastCalls();
        for (int left = random.between(2, 4); left > 0;)
        {
            open();
            final long shutOutBefore = client.stats().sessionsShutOut();
            isProven = write();
            // A state machine of your own may close every session.
            final boolean isShutOut = !world.dialect().isKeyValue() && client.stats().sessionsShutOut() > shutOutBefore;
            left -= isProven || isShutOut ? 1 : 0;
            sleep(isProven && world.users().isRestingAtLast() && random.nextBoolean() ? longRestNs() : tickNs);
        }
        while (world.dialect().hasQueries() && !read(CONSISTENCIES[random.nextInt(CONSISTENCIES.length)]) ||
            world.dialect().isKeyValue() && !askFaultyQuery())
        {
            sleep(tickNs);
        }
        if (null != holder && world.users().isRestingAtLast())
        {
            compete();
        }
        while (null != watcher && !watcher.hasAll() || !reads.isEmpty())
        {
            if (null != watcher && watcher.isToBeOpened())
            {
                watch();
            }
            pollFor(0);
        }
        close();
        phase = Phase.DONE;
    }

    /** For longer than a session lives, each holder tries for the lock, and does not poll while it has it. */
    private void compete()
    {
        final long endNs = world.timeNs() + settings.sessionLimits.timeoutNs() * 3 / 2;
        while (world.timeNs() < endNs)
        {
            if (holder.act(store))
            {
                sleep(longRestNs());
            }
            pollFor(2 * tickNs);
        }
    }

    @Override
    boolean isQuiet()
    {
        return !isInCall;
    }

    @Override
    public String toString()
    {
        return super.toString() + (null == client ? "" : ", " + client.state() + ", leader " + client.leaderId() +
            ", session " + client.sessionId()) + (isInCall ? ", in a call" : "") + ", " + reads.size() +
            " queries" + (null == watcher ? "" : ", " + watcher) + ", last problem: " + lastProblem;
    }
}
