package io.ukehi.typed;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.statemachine.ForwardingStateMachine;
import io.ukehi.statemachine.Services;
import io.ukehi.statemachine.StateMachine;
import io.ukehi.testkit.StateMachineTester;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The instances that the test kit creates, and what it says about state in their fields. */
class TesterInstancesTest
{
    private int runningCount;

    private static final class Orders extends TypedMachine<String, String, Long>
    {
        private final Table<Long, String> orders = table(1, Long.class, String.class);
        private final boolean countsInField;
        private long next;

        Orders(final boolean countsInField)
        {
            this.countsInField = countsInField;
        }

        /** The test kit then also runs instances at the older version. */
        @Override
        protected int logicVersion()
        {
            return 1;
        }

        @Override
        protected Long apply(final String order, final Context context)
        {
            orders.put(countsInField ? ++next : orders.size(), order);
            return orders.size();
        }
    }

    private final class Counted extends ForwardingStateMachine
    {
        Counted(final StateMachine machine)
        {
            super(machine);
        }

        @Override
        public void onStart(final Services services)
        {
            runningCount++;
            super.onStart(services);
        }

        @Override
        public void onStop()
        {
            runningCount--;
            super.onStop();
        }
    }

    private static void applyAndRestart(final StateMachineTester<?> tester)
    {
        final Codecs<String, String, Long> codecs = new Orders(false).codecs();
        List.of("a", "b", "c").forEach(order -> tester.apply(codecs.commands().encode(order)));
        tester.restart();
    }

    @Test
    void shouldStopEachInstanceWhenATestEnds()
    {
        try (StateMachineTester<?> tester = new StateMachineTester<>(() -> new Counted(new Orders(false))))
        {
            applyAndRestart(tester);
            applyAndRestart(tester);
            assertEquals(2, runningCount);
        }
        assertEquals(0, runningCount);
    }

    @Test
    void shouldAdviseATableAndStopEachInstanceWhenStateIsInAField()
    {
        try (StateMachineTester<?> tester = new StateMachineTester<>(() -> new Counted(new Orders(true))))
        {
            final String advice = assertThrows(AssertionError.class, () -> applyAndRestart(tester)).getMessage();
            assertTrue(advice.contains("Keep it in a table"), advice);
            assertFalse(advice.contains("onLoadSnapshot"), advice);
        }
        assertEquals(0, runningCount);
    }

    @Test
    void shouldRefuseAFactoryWhenItWrapsOneMachineAgain()
    {
        final Orders orders = new Orders(false);
        final Throwable thrown =
            assertThrows(IllegalArgumentException.class, () -> new StateMachineTester<>(() -> new Counted(orders)));
        assertTrue(thrown.getMessage().contains("at each call of a test's factory"), thrown::getMessage);
        assertEquals(0, runningCount);
    }
}
