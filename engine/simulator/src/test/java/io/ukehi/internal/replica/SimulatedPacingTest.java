package io.ukehi.internal.replica;

import io.ukehi.internal.statemachine.EngineServices;
import io.ukehi.sim.Violation;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/**
 * Simulates one member and a reader that holds entries back, as a gateway does. The seed chooses the bursts of commands
 * and the reader's pauses. In the end the reader closes its connection or falls silent.
 */
class SimulatedPacingTest extends PushStreamHarness
{
    private final List<String> sent = new ArrayList<>(List.of("1hello"));
    private long seed;
    private SplittableRandom random;

    /** Runs one seed, also with planted faults. */
    static void simulate(final long seed)
    {
        final SimulatedPacingTest simulation = new SimulatedPacingTest();
        simulation.begin(seed);
        simulation.readSlowly();
        simulation.leave();
    }

    @Test
    void shouldWaitForASlowReaderButNotForOneThatIsGone()
    {
        LongStream.rangeClosed(1, 20).forEach(SimulatedPacingTest::simulate);
    }

    private void begin(final long newSeed)
    {
        seed = newSeed;
        random = new SplittableRandom(seed);
        retention = random.nextInt(2000, 4000);
        start();
        ((EngineServices)echo.services).decideBy(PACED);
        open();
        reconnect();
        client.toSession(listener);
        exchange();
    }

    private void readSlowly()
    {
        for (int burst = 0; burst < 8; burst++)
        {
            proposeBurst(random.nextInt(3 * retention));
            for (int turn = 0; turn < 100 && heard.size() < sent.size(); turn++)
            {
                pause(random.nextLong(4 * SECOND));
                exchange();
            }
            check(sent.equals(heard), "a reader that holds entries back gets every message");
        }
    }

    private void leave()
    {
        final boolean isClosing = random.nextBoolean();
        if (isClosing)
        {
            streams.onClosed(ALICE);
        }
        proposeBurst(2 * retention);
        pause(isClosing ? SECOND : 7 * SECOND);
        check(replica.appliedIndex() == replica.log().lastIndex(), "a reader that is gone holds nothing back");
    }

    /** The state machine sends each command twice, and the messages of one entry may take half of the retention. */
    private void proposeBurst(final int length)
    {
        for (int left = length; left > 0; left -= 2 * sent.getLast().length())
        {
            final String text = "x".repeat(random.nextInt(retention / 5));
            propose(text);
            sent.add(sent.size() + 1 + text);
        }
    }

    private void pause(final long lengthNs)
    {
        for (final long endNs = nowNs + lengthNs; nowNs < endNs; nowNs += SECOND / 50)
        {
            cycle();
        }
    }

    private void check(final boolean holds, final String rule)
    {
        if (!holds)
        {
            throw new Violation(rule + ": seed " + seed);
        }
    }
}
