package io.ukehi.internal.aeron.socket;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.internal.aeron.driver.SteadyInvoker;
import io.ukehi.internal.aeron.offload.UdpOffload;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.AgentInvoker;
import org.junit.jupiter.api.Test;

class InvokedDriverTest
{
    private static final int MTU = 1408;
    private static final int SHORT_LENGTH = 200;

    private final DriverSockets sockets = new DriverSockets();
    private final Driver driver = new Driver();
    private final AgentInvoker invoker = new AgentInvoker(Throwable::printStackTrace, null, driver);
    private final DriverSockets invoked = sockets.invokedBy(invoker);

    InvokedDriverTest()
    {
        invoker.start();
    }

    @Test
    void shouldRunOnceWhenThereIsNothing()
    {
        assertEquals(0, invoked.invoke());
        assertEquals(1, driver.cycles);
    }

    /** Nothing comes after a short datagram: what waits for it should not wait for another cycle. */
    @Test
    void shouldRunOnceForAShortMessage()
    {
        driver.left = SHORT_LENGTH;
        assertEquals(SHORT_LENGTH, invoked.invoke());
        assertEquals(1, driver.cycles);
    }

    @Test
    void shouldSendAllThereIs()
    {
        driver.left = 10 * MTU + SHORT_LENGTH;
        assertEquals(10 * MTU + SHORT_LENGTH, invoked.invoke());
        assertEquals(12, driver.cycles);
    }

    @Test
    void shouldReturnWhenThereIsNoEnd()
    {
        driver.left = Integer.MAX_VALUE;
        assertTrue(invoked.invoke() > 10 * MTU);
        assertTrue(driver.cycles <= UdpOffload.MAX_DATAGRAMS, () -> "cycles " + driver.cycles);
    }

    @Test
    void shouldReadSocketsInTheFirstCycleAlone()
    {
        driver.left = 3 * MTU;
        invoked.invoke();
        assertEquals(1, driver.readingCycles);
        invoked.flush();
        assertEquals(1, driver.readingCycles);
        assertTrue(sockets.isReading);
    }

    @Test
    void shouldRunOnlyTheSenderBetweenTheFirstAndTheLastCycle()
    {
        final Driver sender = new Driver();
        sockets.invokedBy(invoker, new SteadyInvoker(invoker, Throwable::printStackTrace, () -> {}).only(sender));
        driver.left = MTU;
        sender.left = 5 * MTU + SHORT_LENGTH;

        assertEquals(6 * MTU + SHORT_LENGTH, invoked.invoke());
        assertEquals(2, driver.cycles);
        assertEquals(6, sender.cycles);

        driver.left = MTU;
        sender.left = SHORT_LENGTH;
        assertEquals(MTU + SHORT_LENGTH, invoked.flush());
        assertEquals(4, driver.cycles);
        assertEquals(7, sender.cycles);
    }

    @Test
    void shouldNotRunTheSenderOfAClosedDriver()
    {
        final Driver sender = new Driver();
        final AgentInvoker part = new SteadyInvoker(invoker, Throwable::printStackTrace, () -> {}).only(sender);
        invoker.close();
        assertEquals(0, part.invoke());
        assertEquals(0, sender.cycles);
    }

    /** Sends a datagram in each cycle. */
    private final class Driver implements Agent
    {
        private int left;
        private int cycles;
        private int readingCycles;

        @Override
        public int doWork()
        {
            cycles++;
            readingCycles += sockets.isReading ? 1 : 0;
            final int length = Math.min(left, MTU);
            left -= length;
            return length;
        }

        @Override
        public String roleName()
        {
            return "driver";
        }
    }
}
