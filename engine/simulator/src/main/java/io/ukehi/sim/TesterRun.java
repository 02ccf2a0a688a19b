package io.ukehi.sim;

import io.ukehi.codecs.client.QueryCode;
import io.ukehi.statemachine.QueryFailedException;
import io.ukehi.statemachine.StateMachine;
import io.ukehi.statemachine.StateMachineException;
import io.ukehi.testkit.StateMachineTester;
import java.time.Duration;
import java.util.Arrays;
import java.util.SplittableRandom;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Runs a user's state machine in the {@link StateMachineTester}. The simulator sees only the effect of a mistake in a
 * snapshot, which can look like damaged storage. The tester injects no faults, so it can name the cause.
 */
final class TesterRun
{
    private static final int RESTARTS = 3;
    private static final int COMMANDS = 32;

    private TesterRun()
    {
    }

    /** Returns the mistake that the tester finds with random commands, or null. */
    static Throwable mistakeOf(final SimApplication application, final long seed)
    {
        final Throwable mistake = run(application, seed, true);
        // A state machine may answer no queries, although the simulated clients send some.
        final boolean isUnsupported =
            null != mistake && String.valueOf(mistake.getMessage()).endsWith(QueryCode.REJECTED_UNSUPPORTED.name());
        return isUnsupported ? run(application, seed, false) : mistake;
    }

    private static Throwable run(final SimApplication application, final long seed, final boolean hasQueries)
    {
        final SplittableRandom random = new SplittableRandom(seed);
        final UnsafeBuffer buffer = new UnsafeBuffer(new byte[SimApplication.MAX_LENGTH]);
        try (StateMachineTester<StateMachine> tester = new StateMachineTester<>(application::newStateMachine))
        {
            // Random commands may be refused, and a node goes on after a report.
            tester.allowReports("");
            for (int i = 1; i <= RESTARTS * COMMANDS; i++)
            {
                tester.apply(Arrays.copyOf(buffer.byteArray(), application.encodeCommand(random, buffer, 0)));
                final int length = application.encodeQuery(random, buffer, 0);
                if (hasQueries && SimApplication.NO_QUERIES != length)
                {
                    tester.query(Arrays.copyOf(buffer.byteArray(), length));
                }
                if (0 == i % COMMANDS)
                {
                    tester.advance(Duration.ofMillis(100));
                    tester.restart();
                }
            }
            return null;
        }
        catch (final AssertionError | StateMachineException | QueryFailedException mistake)
        {
            return mistake;
        }
    }
}
