package io.ukehi.testkit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.statemachine.CommandHeader;
import io.ukehi.statemachine.Reply;
import io.ukehi.statemachine.SnapshotTask;
import io.ukehi.statemachine.StateMachine;
import io.ukehi.statemachine.StateMachineException;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/** A failure of the state machine names the entry that was being applied, and a wrong use says what is wrong. */
class FailingCallbackTest
{
    private static final class Failing implements StateMachine
    {
        private final String callback;
        private long lastIndex;

        Failing(final String callback)
        {
            this.callback = callback;
        }

        private void enter(final String name)
        {
            if (callback.equals(name))
            {
                throw new IllegalStateException(name);
            }
        }

        @Override
        public void onCommand(
            final CommandHeader header, final DirectBuffer in, final int offset, final int length, final Reply reply)
        {
            lastIndex = header.index();
        }

        @Override
        public void onNewTerm(final CommandHeader header)
        {
            lastIndex = header.index();
        }

        @Override
        public void onSessionOpened(final long sessionId, final long clusterTimeNs)
        {
            enter("onSessionOpened");
        }

        @Override
        public void onSessionClosed(final long sessionId, final long clusterTimeNs)
        {
            enter("onSessionClosed");
        }

        @Override
        public int rulesVersion()
        {
            return 3;
        }

        @Override
        public void onRulesVersion(final int version)
        {
            enter(3 == version ? "onRulesVersion" : "");
        }

        @Override
        public SnapshotTask onTakeSnapshot()
        {
            return writer -> writer.write(new UnsafeBuffer(new byte[5 << 20]), 0, 5 << 20);
        }
    }

    @Test
    void shouldGiveNoAdviceForOperators()
    {
        final StateMachineTester<Failing> tester = new StateMachineTester<>(() -> new Failing("onSessionOpened"));
        final String message = assertThrows(StateMachineException.class, () -> tester.apply(new byte[1])).getMessage();
        assertTrue(message.contains("from onSessionOpened at") && message.endsWith("alone in a cluster"), message);
    }

    @Test
    void shouldNameTheEntryOfTheSessionWhenOnSessionOpenedThrows()
    {
        final StateMachineTester<Failing> healthy = new StateMachineTester<>(() -> new Failing("none"));
        healthy.apply(new byte[1]);
        final StateMachineTester<Failing> tester = new StateMachineTester<>(() -> new Failing("onSessionOpened"));
        assertEquals(healthy.machine().lastIndex - 1,
            assertThrows(StateMachineException.class, () -> tester.apply(new byte[1])).index());
    }

    @Test
    void shouldNameTheEntryThatClosesWhenOnSessionClosedThrows()
    {
        final StateMachineTester<Failing> tester = new StateMachineTester<>(() -> new Failing("onSessionClosed"));
        tester.apply(new byte[1]);
        assertEquals(
            tester.machine().lastIndex + 1, assertThrows(StateMachineException.class, tester::closeSession).index());
    }

    @Test
    void shouldNameTheConfigurationWhenOnRulesVersionThrows()
    {
        assertEquals(1, assertThrows(
            StateMachineException.class, () -> new StateMachineTester<>(() -> new Failing("onRulesVersion"))).index());
    }

    @Test
    void shouldSayWhatToDoWhenARecordOfASnapshotIsTooLong()
    {
        final StateMachineTester<Failing> tester = new StateMachineTester<>(() -> new Failing("none"));
        final Throwable cause = assertThrows(StateMachineException.class, tester::restart).getCause();
        assertTrue(cause.getMessage().contains("write several"), cause.toString());
    }
}
