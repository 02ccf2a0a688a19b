package io.ukehi.sim.world;

import io.ukehi.client.ClientContext;
import io.ukehi.client.SenderException;
import io.ukehi.client.UkehiClient;
import io.ukehi.codecs.client.ReplyCode;
import io.ukehi.sim.SimRandom;
import java.time.Duration;
import java.util.TreeMap;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A gateway that sends a numbered series of orders under a name, and stores nothing: each process continues after the
 * number that the cluster tells it. Another such program may have the same name, so they overtake each other. Some of
 * its processes are an operator's, which list and remove names. {@link SenderNames} checks what they learn.
 */
final class NamedProgram extends MortalProgram
{
    private final SenderNames names;
    private final SenderNames.Name name;

    private SenderNames.Holder holder;
    /** The highest number that the present process has offered, or has found applied. */
    private long lastNumber;
    private int committedCount;

    NamedProgram(final SimWorld world, final int number, final SenderNames.Name name, final SimRandom random)
    {
        super(world, number, random);
        this.names = world.names();
        this.name = name;
    }

    @Override
    void work()
    {
        if (null == client && happens(4))
        {
            operate();
        }
        else if (null == client)
        {
            takeName();
        }
        for (int left = nextBurst(); left > 0 && null != client; left--)
        {
            offer();
        }
        while (null != client && commands.size() < settings.sessionWindow && happens(2))
        {
            if (happens(6))
            {
                offerWithKey(random.nextBoolean() ? null : world.keys().anyRequest(random));
                mayLoseSession();
            }
            else
            {
                offer();
            }
        }
    }

    /** The last command does not reach the cluster before the session has expired. */
    private void mayLoseSession()
    {
        if (!commands.isEmpty() && happens(10))
        {
            final long lengthNs = settings.sessionLimits.timeoutNs() * 2;
            host.cut(-1, lengthNs);
            sleep(lengthNs);
        }
    }

    /** Starts a process, which ends again if it does not get the name. */
    private void takeName()
    {
        final ClientContext context = nextProcess().sender(name.text);
        namedCalls = new TreeMap<>();
        holder = names.newHolder(name, host.processName);
        client = UkehiClient.open(context);
        final Throwable thrown = timed(context.connectTimeoutNs(), () ->
        {
            lastNumber = client.sender().lastApplied();
            say("has " + name.text + " after number " + lastNumber);
            names.onReady(this, holder, lastNumber, client.sender().newestReplies());
        });
        if (null != thrown)
        {
            onLoss(thrown);
        }
    }

    private void offer()
    {
        if (UkehiClient.NAME_LOST == offerNext() && commands.isEmpty())
        {
            final Throwable thrown = timed(0, client::sender);
            check(thrown instanceof SenderException, "a client that has lost its name says why");
            onLoss(thrown);
        }
    }

    private long offerNext()
    {
        final Call call = newCall();
        call.holder = holder;
        call.isStale = lastNumber > 0 && happens(10);
        call.number = call.isStale ? Math.max(1, lastNumber - random.nextInt(4)) : SenderNames.after(lastNumber);
        final long id = client.offer(call.number, new UnsafeBuffer(call.command), 0, call.command.length);
        if (onOffered(call, id))
        {
            lastNumber = Math.max(lastNumber, call.number);
        }
        return id;
    }

    private void onLoss(final Throwable thrown)
    {
        if (thrown instanceof SenderException loss)
        {
            names.onLoss(this, holder, loss.successor(), client.stats().sessionsShutOut() > 0);
        }
        end(happens(2));
    }

    @Override
    void onEnded(final Call call, final ReplyCode code, final long index, final long token, final byte[] reply)
    {
        if (null != call.request)
        {
            world.keys().onAnswer(this, call, code, index, token, reply);
            return;
        }
        check((call.isStale ? ReplyCode.REJECTED_NUMBER_USED : ReplyCode.COMMITTED) == code,
            "a command is refused if and only if its number is not above the last one");
        committedCount += call.isStale ? 0 : 1;
        if (happens(4))
        {
            // The listener sends the next order before it has handled this reply.
            offerNext();
            client.flush();
        }
    }

    /** An operator's process removes the name, or lists the names. */
    private void operate()
    {
        client = UkehiClient.openForQueries(nextProcess());
        if (random.nextBoolean())
        {
            if (list() && happens(2))
            {
                // The client still has its leader, so the next request gets lost.
                host.cut(-1, 8 * tickNs);
                list();
            }
        }
        else
        {
            name.removals++;
            final long sessionId = name.holdingSessionId();
            request(() ->
            {
                final boolean isRemoved = client.removeSender(name.text).isSuccess();
                name.removals -= isRemoved ? 0 : 1;
                check(!isRemoved || 0 == sessionId || sessionId != name.holdingSessionId(),
                    "a name is not removed while its holder has a session");
            });
        }
        end(happens(2));
    }

    /** Returns whether a leader has answered. */
    private boolean list()
    {
        return null == timed(messageTimeoutNs,
            () -> names.onListed(this, name, client.senders(Duration.ofNanos(messageTimeoutNs))));
    }

    /** The programs of a name take turns. The last process may die, and then its session ends but its name stays. */
    @Override
    void finish()
    {
        while (name.isFinishing)
        {
            sleep(4 * tickNs);
        }
        name.isFinishing = true;
        boolean isPauseDue = 0 == random.nextInt(8);
        for (committedCount = 0; committedCount < 2;)
        {
            if (null == client)
            {
                sleep(tickNs);
                takeName();
                continue;
            }
            offer();
            if (isPauseDue && !commands.isEmpty())
            {
                // The session expires with a command in flight, and nobody else wants the name.
                isPauseDue = false;
                sleep(settings.sessionLimits.timeoutNs() * random.between(4, 9) / 4);
            }
            if (null != client)
            {
                poll();
                awaitReplies();
            }
        }
        end(world.users().isRestingAtLast());
        while (world.users().isRestingAtLast() && name.hasSession())
        {
            sleep(4 * tickNs);
        }

        client = UkehiClient.openForQueries(nextProcess());
        while (!list())
        {
            sleep(tickNs);
        }
        end(false);
        name.isFinishing = false;
    }
}
