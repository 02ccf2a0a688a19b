package io.ukehi.sim;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.statemachine.CommandHeader;
import io.ukehi.statemachine.Reply;
import io.ukehi.statemachine.StateMachine;
import java.util.random.RandomGenerator;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * State machines that are not the simulator's own: a correct one passes, each way to be wrong is found and reported.
 */
@Tag("compute")
class SimApplicationTest
{
    private static final long SEED = Long.getLong("ukehi.sim.seed", 1);
    private static final int SEEDS = 40;
    private static final int EVENTS = 10_000;

    /** A sum of all commands, without snapshots and queries. */
    private static class Sum implements StateMachine, SimApplication
    {
        protected long sum;

        @Override
        public StateMachine newStateMachine()
        {
            return new Sum();
        }

        @Override
        public int encodeCommand(final RandomGenerator random, final MutableDirectBuffer buffer, final int offset)
        {
            buffer.putLong(offset, random.nextLong());
            return Long.BYTES;
        }

        @Override
        public void onCommand(
            final CommandHeader header,
            final DirectBuffer buffer,
            final int offset,
            final int length,
            final Reply reply)
        {
            sum = 31 * sum + buffer.getLong(offset);
            reply.buffer(Long.BYTES).putLong(0, answer());
            reply.length(Long.BYTES);
        }

        protected long answer()
        {
            return sum;
        }

        @Override
        public long stateDigest()
        {
            return sum;
        }
    }

    /** Its replies depend on the replica. */
    private static final class Talkative extends Sum
    {
        @Override
        public StateMachine newStateMachine()
        {
            return new Talkative();
        }

        @Override
        protected long answer()
        {
            return System.identityHashCode(this);
        }
    }

    /** Its state depends on the replica, its replies do not. */
    private static final class Silent extends Sum
    {
        @Override
        public StateMachine newStateMachine()
        {
            return new Silent();
        }

        @Override
        protected long answer()
        {
            return 0;
        }

        @Override
        public long stateDigest()
        {
            return sum + System.identityHashCode(this);
        }
    }

    /** It checks its own state, and finds it wrong. */
    private static final class Doubting extends Sum
    {
        @Override
        public StateMachine newStateMachine()
        {
            return new Doubting();
        }

        @Override
        protected long answer()
        {
            throw new IllegalStateException("the books do not balance");
        }
    }

    /** Its commands are too long. */
    private static final class Verbose extends Sum
    {
        @Override
        public int encodeCommand(final RandomGenerator random, final MutableDirectBuffer buffer, final int offset)
        {
            return MAX_LENGTH + 1;
        }
    }

    private static void assertReported(final SimApplication application, final String rule)
    {
        final String report = assertThrows(
            Violation.class, () -> Simulate.check(application, SEED, SEEDS, EVENTS)).getMessage();
        assertTrue(report.startsWith("VIOLATION: ") && report.lines().findFirst().orElseThrow().contains(rule), report);
        assertTrue(report.contains("\nlast events:\n"), report);
        assertTrue(report.contains("\nreplay: new World("), report);
    }

    @Tag("long")
    @Tag("slow")
    @Test
    void shouldPassWhenTheStateMachineIsDeterministic()
    {
        System.out.println("ukehi.sim.seed=" + SEED);
        Simulate.check(new Sum(), SEED, SEEDS, EVENTS);
    }

    @Test
    void shouldReportRepliesThatDifferBetweenReplicas()
    {
        assertReported(new Talkative(), "every node applies the same and answers the same");
    }

    @Test
    void shouldReportStatesThatDifferBetweenReplicas()
    {
        assertReported(new Silent(), "replicas that have applied the same have the same state");
    }

    @Test
    void shouldReportWhatTheStateMachineThrows()
    {
        assertReported(new Doubting(), "the books do not balance");
    }

    @Test
    void shouldReportCommandsThatAreTooLong()
    {
        assertReported(new Verbose(), "the application wrote 1025 bytes: 0 to 1024 are possible");
    }
}
