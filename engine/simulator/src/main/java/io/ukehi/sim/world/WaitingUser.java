package io.ukehi.sim.world;

import io.ukehi.client.UkehiClientException;
import io.ukehi.sim.FaultKind;
import io.ukehi.sim.SimRandom;
import io.ukehi.sim.environment.SimClock;
import io.ukehi.sim.environment.Turns;

/** A user with a thread of its own, so that it can make calls that wait. The world advances while such a call idles. */
abstract class WaitingUser extends User
{
    /** Polls that find work without a pause, after which time must pass. */
    private static final int MAX_BUSY_POLLS = 16;

    boolean isInCall;
    String lastProblem = "";

    private final Turns turns;
    /** One of so many waits in a call ends with an interrupt. */
    private final int interruptRarity;
    private int busyPolls;

    WaitingUser(final SimWorld world, final int number, final SimRandom random)
    {
        super(world, number, random);
        interruptRarity = 4 << random.nextInt(10);
        turns = new Turns("simulated-user-" + number, this::run);
    }

    /** All that the user does, up to {@link Phase#DONE}. */
    abstract void run();

    @Override
    final void act()
    {
        turns.give();
    }

    @Override
    final void stop()
    {
        turns.stop();
    }

    @Override
    public final void idle(final int workCount)
    {
        if (workCount > 0 && ++busyPolls < MAX_BUSY_POLLS)
        {
            return;
        }
        busyPolls = 0;
        wakeAt(world.timeNs() + (workCount > 0 ? SimClock.MS : tickNs));
        turns.await();
        if (isInCall && happens(interruptRarity))
        {
            world.hit(FaultKind.INTERRUPT);
            Thread.currentThread().interrupt();
        }
    }

    final void sleep(final long lengthNs)
    {
        rest(lengthNs);
        turns.await();
    }

    /** Returns what a call has thrown, or null. */
    final Throwable timed(final long timeoutNs, final Runnable body)
    {
        final long beganNs = world.timeNs();
        Throwable thrown = null;
        isInCall = true;
        try
        {
            body.run();
        }
        catch (final UkehiClientException ex)
        {
            thrown = ex;
            lastProblem = ex.getMessage();
            say("gets " + ex.getClass().getSimpleName() + ": " + ex.getMessage().replace('\n', ' '));
            check(!lastProblem.contains("not from a key-value store"), "a client reads only from its own cluster");
        }
        catch (final Throwable ex)
        {
            rethrowUnplanned(ex);
            thrown = ex;
        }
        isInCall = false;
        Thread.interrupted();
        check(world.timeNs() - beganNs <= timeoutNs + 4 * tickNs, "every call ends within its timeouts");
        return thrown;
    }
}
