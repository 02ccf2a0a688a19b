package io.ukehi.sim.world;

import io.ukehi.client.ClientContext;
import io.ukehi.client.CommandReply;
import io.ukehi.client.OutcomeUnknownException;
import io.ukehi.client.SenderException;
import io.ukehi.sim.SimRandom;
import java.time.Duration;
import java.util.TreeMap;

/**
 * A gateway like {@link NamedProgram}, with futures. It submits its orders ahead, also after one has failed, and later
 * submits the failed ones again. After an unknown outcome it connects again, or goes on.
 */
final class NumberedProgram extends AsyncUser
{
    private final SenderNames names;
    private final SenderNames.Name name;

    private SenderNames.Holder holder;
    private int processCount;
    private boolean isReady;
    /** The highest number that the present process has submitted, and the highest that is known to be sent. */
    private long lastNumber;
    private long lastSent;
    private int lastCommands = 2;
    private boolean hasLastTurn;

    NumberedProgram(final SimWorld world, final int number, final SenderNames.Name name, final SimRandom random)
    {
        super(world, number, random);
        this.names = world.names();
        this.name = name;
    }

    /** The programs of a name take turns for their last calls, each with a new client. */
    @Override
    boolean mayGoOn()
    {
        return false;
    }

    @Override
    void start()
    {
        if (Phase.HEALTHY == phase && !name.isFinishing)
        {
            name.isFinishing = true;
            hasLastTurn = true;
        }
        if (!hasLastTurn && !happens(4))
        {
            return;
        }
        host.processName = "process " + ++processCount + " of user " + number;
        final ClientContext context = anyContext().sender(name.text);
        namedCalls = new TreeMap<>();
        holder = names.newHolder(name, host.processName);
        isReady = false;
        open(context);
        follow(stepped.client.sender(), null, (sender, failure) ->
        {
            if (null != failure)
            {
                onLoss(failure);
                return;
            }
            isReady = true;
            lastNumber = sender.lastApplied();
            lastSent = lastNumber;
            names.onReady(this, holder, lastNumber, sender.newestReplies());
        });
    }

    @Override
    void work()
    {
        for (int left = isReady ? nextBurst() : 0; left > 0 && openCount() < settings.burstLength(); left--)
        {
            submit();
        }
        while (isReady && openCount() < 2 * settings.sessionWindow && happens(2))
        {
            submit();
        }
    }

    @Override
    boolean finish()
    {
        name.isFinishing = lastCommands > 0;
        if (lastCommands > 0)
        {
            submit();
        }
        return lastCommands > 0;
    }

    private void submit()
    {
        final Call call = new Call(Call.NO_OP, OnceMachine.command(random, random.nextInt(100)));
        lastNumber = SenderNames.after(0 == openCount() ? lastSent : lastNumber);
        call.holder = holder;
        call.number = lastNumber;
        call.isQueued = true;
        unsent.add(call);
        final Duration timeout = anyTimeout();
        follow(
            null == timeout ? stepped.client.submit(call.number, call.command) :
            stepped.client.submit(call.number, call.command, timeout),
            timeout, (reply, failure) -> onEnded(call, reply, failure));
    }

    private void onEnded(final Call call, final CommandReply reply, final Throwable failure)
    {
        if (null == failure)
        {
            check(call.hasResult(reply.index(), reply.fencingToken(), reply.reply()),
                "a call's result belongs to that call");
            call.isHandled = true;
            lastSent = Math.max(lastSent, call.number);
            lastCommands -= hasLastTurn ? 1 : 0;
        }
        else if (failure instanceof OutcomeUnknownException)
        {
            onUnknown(call, isClosing || 0 == stepped.sessionId());
            lastSent = Math.max(lastSent, call.number);
            isClosing |= happens(2);
        }
        else
        {
            onNotApplied(call);
            if (failure instanceof SenderException)
            {
                onLoss(failure);
            }
        }
    }

    private void onLoss(final Throwable failure)
    {
        if (failure instanceof SenderException loss)
        {
            names.onLoss(this, holder, loss.successor(), stepped.stats().sessionsShutOut() > 0);
        }
        isClosing = true;
    }
}
