package io.ukehi.sim.scenario.overloads;

import io.ukehi.client.SteppedClient;
import io.ukehi.sim.environment.ChargedMachine;
import io.ukehi.sim.environment.SimClock;
import io.ukehi.sim.environment.WorkCosts;
import io.ukehi.statemachine.CommandHeader;
import io.ukehi.statemachine.Reply;
import io.ukehi.statemachine.Services;
import io.ukehi.statemachine.StateMachine;
import org.agrona.DirectBuffer;

/**
 * A client sends commands as fast as the cluster takes them, and each sets timers. These are many and cheap, or take
 * longer than their command. The majority may be far away. A due timer must fire within a bound, and the client must
 * still get its replies.
 */
public final class TimerFloods extends BusyCluster
{
    private static final int IN_FLIGHT = 128;
    private static final int LOAD_STEPS = 8 * SECOND_STEPS;
    private static final long COMMAND_NS = STEP_NS;
    private static final byte[] COMMAND = OverloadMachine.bytesOf(0);

    private final int timersOfCommand = random.between(1, 48);
    /** The timers of a command take from an eighth of its time to eight times as much. */
    private final int eighths = 1 << random.nextInt(7);
    private final long timerNs = COMMAND_NS * eighths / 8 / timersOfCommand;
    private final long boundNs;
    private SteppedClient writer;
    private int inFlight;
    private long answeredNs;

    public TimerFloods(final long seed)
    {
        super(seed, 31);
        delaySteps = random.nextBoolean() ? 0 : random.between(1, 20);
        // The leader learns what the timers cost only when it has accepted the commands of some windows.
        final long windowNs = 60 * SimClock.MS + 4 * delaySteps * STEP_NS;
        boundNs = (8 + eighths) * windowNs;
    }

    @Override
    protected String settings()
    {
        return size + " members " + delaySteps * STEP_NS / SimClock.MS + " ms apart, " + timersOfCommand +
            " timers of " + timerNs + " ns for each command";
    }

    @Override
    StateMachine newMachine(final OverloadMember member)
    {
        return new ChargedMachine(new Alarms(), new WorkCosts(COMMAND_NS, 0, timerNs, 0), member::charge);
    }

    @Override
    protected void play()
    {
        startMembers();
        await(() -> null != leader(), 10 * SECOND_STEPS, "a member leads");
        writer = connect();
        answeredNs = timeNs();
        pass(LOAD_STEPS);
    }

    @Override
    protected void afterStep()
    {
        for (; null != writer && inFlight < IN_FLIGHT; inFlight++)
        {
            writer.client.submit(COMMAND).thenRun(() ->
            {
                inFlight--;
                answeredNs = timeNs();
            });
        }
        super.afterStep();
        check(null == writer || timeNs() - answeredNs < boundNs, "timers starve no client", members);
    }

    /** The id of a timer is its deadline. */
    private final class Alarms implements StateMachine
    {
        private Services services;
        private long deadlineNs;

        @Override
        public void onStart(final Services newServices)
        {
            services = newServices;
        }

        @Override
        public void onCommand(
            final CommandHeader header, final DirectBuffer buffer, final int offset, final int length,
            final Reply reply)
        {
            for (int i = 0; i < timersOfCommand; i++)
            {
                deadlineNs = Math.max(deadlineNs + 1, header.clusterTimeNs() + 10 * STEP_NS);
                services.schedule(deadlineNs, deadlineNs);
            }
        }

        @Override
        public void onTimer(final CommandHeader header, final long timerId)
        {
            if (header.clusterTimeNs() - timerId > boundNs)
            {
                check(false, "a due timer fires within a bound", members);
            }
        }
    }
}
