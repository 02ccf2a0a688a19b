package io.ukehi.sim.world;

import io.ukehi.client.Outcome;
import io.ukehi.client.QueryListener;
import io.ukehi.client.ReplyListener;
import io.ukehi.client.UkehiClient;
import io.ukehi.codecs.client.QueryCode;
import io.ukehi.codecs.client.ReplyCode;
import io.ukehi.internal.bounded.SendPace;
import io.ukehi.internal.connection.MessageSender;
import io.ukehi.raft.ReadConsistency;
import io.ukehi.raft.ReadConsistency.Level;
import io.ukehi.sim.FaultKind;
import io.ukehi.sim.SimRandom;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A user that never waits: it keeps several commands and queries in flight with {@code offer} and {@code poll}, and
 * receives messages. Its listeners call the client, throw, and close it. It rests, at times for longer than its session
 * lives.
 */
final class Sender extends User implements ReplyListener, QueryListener
{
    private static final Level[] LEVELS = {Level.LINEARIZABLE, Level.LEASE, Level.FOLLOWER, Level.STALE};

    private final Map<Long, Call> commands = new LinkedHashMap<>();
    private final Map<Long, Read> reads = new HashMap<>();
    private final List<Subscriber> subscribers = new ArrayList<>();
    /** Null between two clients. */
    private UkehiClient client;
    private boolean isClosing;
    private long thinkEndNs;
    /** Commands that must still be committed in the healthy cluster; negative before that. */
    private int lastCount = -1;
    /** Whether the healthy cluster has committed a command of the present client. */
    private boolean isProven;
    private boolean isRestDue;
    /** Whether it polls after each command of a burst, and leaves the sending to its polls. */
    private boolean isTrickling;
    /** The last command that it has offered while no other was in flight. */
    private long loneId;

    Sender(final SimWorld world, final int number, final SimRandom random)
    {
        super(world, number, random);
        if (world.dialect().isKeyValue())
        {
            subscribers.add(Subscriber.ofSession(this));
            IntStream.range(0, Subscribers.TOPICS).filter(topic -> random.nextBoolean())
                .forEach(topic -> subscribers.add(Subscriber.ofTopic(this, topic)));
        }
    }

    @Override
    void act()
    {
        if (Phase.HEALTHY == phase && lastCount < 0)
        {
            lastCount = random.between(2, 5);
            isClosing |= !isFitForLastCalls();
        }
        if (null == client)
        {
            client = random.nextBoolean() ? UkehiClient.open(context()) : UkehiClient.openForQueries(context());
            isClosing = false;
            isTrickling = random.nextBoolean();
            loneId = 0;
        }
        if (poll())
        {
            checkHeld();
        }
        if (isClosing || happens(1_000))
        {
            close();
            rest(Phase.FAULTS == phase ? random.nextLong(settings.electionMaxNs) : 1);
            return;
        }
        subscribers.forEach(subscriber -> subscriber.lookAfter(client));
        if (Phase.HEALTHY == phase)
        {
            finish();
        }
        else if (Phase.FAULTS == phase && world.timeNs() >= Math.max(thinkEndNs, world.lullEndNs()))
        {
            for (int left = nextBurst(); left > 0 && offer(happens(16) ? anyCommand() : newCommandOfBurst()); )
            {
                left--;
                if (isTrickling)
                {
                    poll();
                }
            }
            while (commands.size() + reads.size() < settings.sessionWindow && random.nextInt(3) > 0 && begin())
            {
                thinkEndNs = world.timeNs() + random.nextLong(1 + settings.thinkNs);
            }
        }
        if (null != client)
        {
            send();
            wakeAt(thinkEndNs > world.timeNs() ? thinkEndNs : world.timeNs() + tickNs);
            if (Phase.FAULTS == phase && random.chance(settings.absenceRate / 16))
            {
                restFor(longRestNs());
            }
        }
    }

    private void send()
    {
        if (!isTrickling)
        {
            client.flush();
        }
        else if (poll())
        {
            checkHeld();
        }
    }

    /** After a poll without work. A flush then finds only commands that the client may hold, or had no room for. */
    private void checkHeld()
    {
        final boolean isLone = 1 == commands.size() && commands.containsKey(loneId);
        final boolean isDue = isLone || world.timeNs() - host.wire.commandsSentNs >= SendPace.MAX_GAP_NS;
        if (isDue && host.wire.pushedBackNs != world.timeNs())
        {
            check(0 == client.flush(), "a poll holds no lone command, and no other one for longer than a gap");
        }
    }

    private void restFor(final long lengthNs)
    {
        commands.values().forEach(call -> call.dueNs += lengthNs);
        rest(lengthNs);
    }

    /** Returns whether the last poll has found no work. */
    private boolean poll()
    {
        int workCount = 1;
        for (int count = 0; workCount > 0 && count < 16; count++)
        {
            try
            {
                workCount = client.poll(this, this);
            }
            catch (final Throwable thrown)
            {
                rethrowUnplanned(thrown);
            }
        }
        check(commands.isEmpty() || world.timeNs() <= commands.values().iterator().next().dueNs,
            "every command ends within its timeout");
        check(client.outstandingCount() == commands.size(), "a client counts the commands that have not ended");
        return 0 == workCount;
    }

    private void close()
    {
        client.close();
        poll();
        check(commands.isEmpty() && reads.isEmpty(), "a closed client ends all calls with its next poll");
        subscribers.forEach(Subscriber::onClientClosed);
        client = null;
        isProven = false;
    }

    /** One command at a time, some after a rest. */
    private void finish()
    {
        if (isRestDue)
        {
            isRestDue = false;
            restFor(longRestNs());
        }
        else if (commands.isEmpty() && lastCount > 0)
        {
            offerCommand();
        }
        else if (isQuiet() && subscribers.stream().allMatch(Subscriber::hasAll))
        {
            final int leaderId = isProven ? client.leaderId() : -1;
            check(leaderId < 0 || client.maxCommandLength() == world.node(leaderId).raft().maxCommandLength(),
                "a client knows the longest command that its leader takes");
            close();
            phase = Phase.DONE;
        }
    }

    private boolean begin()
    {
        return world.dialect().hasQueries() && 0 == random.nextInt(5) ? offerQuery() : offerCommand();
    }

    private boolean offerCommand()
    {
        return offer(anyCommand());
    }

    private Call anyCommand()
    {
        return wantsLongReply() ? new Call(Call.NO_OP, LongReplies.request(random, 0)) :
            world.dialect().isKeyValue() && happens(4) ? newTransaction() : newCommand(random.nextInt(4));
    }

    private boolean offer(final Call call)
    {
        final long id = client.offer(new UnsafeBuffer(call.command), 0, call.command.length);
        if (id < 0)
        {
            onNotApplied(call);
            lastCount -= lastCount > 0 && client.stats().sessionsShutOut() > 0 && !world.dialect().isKeyValue() ? 1 : 0;
            return false;
        }
        call.sessionId = client.sessionId();
        call.dueNs = world.timeNs() + messageTimeoutNs + 2 * tickNs;
        call.isHealthy = isProven;
        loneId = commands.isEmpty() ? id : loneId;
        check(null == commands.put(id, call), "a correlation id is given once");
        unsent.add(call);
        return true;
    }

    private boolean wantsLongReply()
    {
        return world.hasLongReplies() && 0 == random.nextInt(8);
    }

    private boolean offerQuery()
    {
        final Level level = LEVELS[random.nextInt(LEVELS.length)];
        final Read read = !wantsLongReply() ? beginRead(Level.STALE == level) : new Read(
            0, LongReplies.request(random, happens(4) ? random.nextInt(LongReplies.MAX_LENGTH) : 0), Call.NO_OP, 0,
            List.of());
        final UnsafeBuffer query = new UnsafeBuffer(read.query());
        final long id = client.offerQuery(
            new ReadConsistency(level, Long.MAX_VALUE), UkehiClient.ANY_MEMBER, query, 0, query.capacity());
        check(id < 0 || null == reads.put(id, read), "a correlation id is given once");
        return id > 0;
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
        final Call call = commands.remove(correlationId);
        check(null != call, "a command ends once");
        if (Outcome.COMMITTED == outcome)
        {
            subscribers.forEach(subscriber -> subscriber.onReply(index));
            isLongReply(call.command, buffer, offset, length);
            onCommitted(call, index, Calls.bytes(buffer, offset, length));
            isProven = Phase.HEALTHY == phase && lastCount > 0;
            lastCount -= isProven ? 1 : 0;
            if (isProven && lastCount > 0 && world.users().isRestingAtLast() && random.nextBoolean())
            {
                isRestDue = true;
            }
        }
        else if (Outcome.REJECTED == outcome)
        {
            check(ReplyCode.FAILED == code && (call.isDoomed || !world.dialect().isKeyValue()),
                "only a command that throws is called failed");
            onNotApplied(call);
        }
        else
        {
            onUnknown(call, !world.dialect().isKeyValue() && client.stats().sessionsShutOut() > 0);
            if (!isClosing && world.dialect().hasQueries() && happens(2))
            {
                offerQuery();
            }
        }
        misbehave();
    }

    @Override
    public void onQuery(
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
        if (QueryCode.ANSWERED == code && !isLongReply(read.query(), buffer, offset, length))
        {
            onAnswer(read, index, decode(Calls.bytes(buffer, offset, length)));
        }
        misbehave();
    }

    /** Whether a request has asked for a long reply. If so, this method checks the reply. */
    private boolean isLongReply(final byte[] request, final DirectBuffer buffer, final int offset, final int length)
    {
        final byte[] expected =
            world.hasLongReplies() ? LongReplies.replyTo(new UnsafeBuffer(request), 0, request.length) : null;
        if (null != expected)
        {
            check(Arrays.equals(expected, Calls.bytes(buffer, offset, length)), "a long reply arrives whole");
        }
        if (length > MessageSender.SHORT_LENGTH)
        {
            world.hit(FaultKind.LONG_REPLY);
        }
        return null != expected;
    }

    @Override
    void misbehave()
    {
        if (happens(10) && commands.size() + reads.size() < settings.sessionWindow)
        {
            begin();
        }
        if (happens(50))
        {
            checkRefused(random.nextBoolean() ? () -> client.poll(this) : () -> client.request(new byte[1]));
        }
        if (happens(500))
        {
            world.hit(FaultKind.LISTENER_CLOSES);
            isClosing = true;
            client.close();
        }
        mayThrow(30);
    }

    @Override
    boolean isQuiet()
    {
        return commands.isEmpty() && reads.isEmpty();
    }

    @Override
    public String toString()
    {
        return super.toString() + (null == client ? "" : ", " + client.state() + ", leader " + client.leaderId() +
            ", session " + client.sessionId()) + ", " + commands.size() + " commands, " + reads.size() + " queries, " +
            subscribers;
    }
}
