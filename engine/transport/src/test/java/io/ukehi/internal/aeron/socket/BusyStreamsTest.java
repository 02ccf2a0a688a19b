package io.ukehi.internal.aeron.socket;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.aeron.Aeron;
import io.aeron.CommonContext;
import io.aeron.ExclusivePublication;
import io.aeron.Subscription;
import io.aeron.driver.DutyCycleTracker;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.aeron.driver.status.SenderPos;
import io.aeron.driver.status.SystemCounterDescriptor;
import io.ukehi.internal.aeron.TestDrivers;
import io.ukehi.internal.os.FreePorts;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.agrona.CloseHelper;
import org.agrona.concurrent.AgentTerminationException;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.status.CountersReader;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A driver that sends to itself, and whose time passes only while a test waits. */
@Timeout(30)
class BusyStreamsTest
{
    private static final int MTU = 1408;
    /** So many full datagrams fit into the receiver's window. */
    private static final int WINDOW_DATAGRAMS = 128 * 1024 / MTU;

    private final List<ExclusivePublication> publications = new ArrayList<>();
    private final List<Throwable> errors = new ArrayList<>();
    private final UnsafeBuffer message = new UnsafeBuffer(new byte[MTU - 32]);
    private volatile long nowNs = 1;
    private int senderCycles;
    private int fatalCycle = -1;
    private DriverSockets sockets;
    private MediaDriver driver;
    private Aeron aeron;
    private Subscription subscription;

    private void connect(final int count, final boolean canSend)
    {
        sockets = new DriverSockets(null, false, canSend);
        driver = MediaDriver.launch(sockets.applyTo(TestDrivers.context(CommonContext.generateRandomDirName())
            .nanoClock(() -> nowNs).threadingMode(ThreadingMode.INVOKER).errorHandler(errors::add)
            .senderDutyCycleTracker(new DutyCycleTracker()
            {
                @Override
                public void reportMeasurement(final long durationNs)
                {
                    if (++senderCycles == fatalCycle)
                    {
                        throw new AgentTerminationException("the test ends the driver");
                    }
                }
            })));
        sockets.invokedBy(driver.sharedAgentInvoker());
        aeron = Aeron.connect(new Aeron.Context().aeronDirectoryName(driver.aeronDirectoryName())
            .nanoClock(() -> nowNs).errorHandler(errors::add)
            .driverAgentInvoker(driver.sharedAgentInvoker()).useConductorAgentInvoker(true));
        final String channel = "aeron:udp?term-length=512k|linger=0|endpoint=127.0.0.1:" + FreePorts.pick(1)[0];
        subscription = aeron.addSubscription(channel, 1);
        for (int i = 0; i < count; i++)
        {
            publications.add(aeron.addExclusivePublication(channel, 1));
        }
        await(() -> count == subscription.imageCount() &&
            publications.stream().allMatch(publication -> publication.availableWindow() > 0));
        // The first status messages have made the streams busy.
        sockets.busyStreams.renewBudget();
        sockets.busyStreams.takeTurns();
        senderCycles = 0;
    }

    /** Gives no stream a turn. */
    private void await(final BooleanSupplier condition)
    {
        while (!condition.getAsBoolean())
        {
            nowNs += 100_000;
            driver.sharedAgentInvoker().invoke();
            aeron.conductorAgentInvoker().invoke();
            assertEquals(List.of(), errors);
            assertFalse(Thread.interrupted(), "the test has timed out");
            Thread.yield();
        }
    }

    @AfterEach
    void close()
    {
        CloseHelper.closeAll(aeron, driver);
        assertEquals(List.of(), errors);
    }

    private void offerToEach(final int datagrams)
    {
        for (int i = 0; i < datagrams; i++)
        {
            publications.forEach(publication -> assertTrue(publication.offer(message) > 0));
        }
    }

    private int senderPositionId(final ExclusivePublication publication)
    {
        return aeron.countersReader()
            .findByTypeIdAndRegistrationId(SenderPos.SENDER_POSITION_TYPE_ID, publication.registrationId());
    }

    private long sentLength(final ExclusivePublication publication)
    {
        return aeron.countersReader().getCounterValue(senderPositionId(publication));
    }

    private long countedLength()
    {
        return driver.context().systemCounters().get(SystemCounterDescriptor.BYTES_SENT).get();
    }

    @ParameterizedTest
    @CsvSource({"true,3", "false,42"})
    void shouldNeedACycleForEachDatagramOnlyWhenAeronLacksTheMethod(final boolean hasMethod, final int cycles)
    {
        connect(1, hasMethod);
        final long countedBefore = countedLength();
        offerToEach(40);
        sockets.flush();

        assertEquals(cycles, senderCycles);
        assertEquals(40 * MTU, sentLength(publications.getFirst()));
        assertEquals(40 * MTU, countedLength() - countedBefore);
    }

    @Test
    void shouldStopAtTheWindowAndGoOnAfterAStatusMessage()
    {
        connect(1, true);
        offerToEach(WINDOW_DATAGRAMS + 10);
        sockets.flush();
        assertEquals(WINDOW_DATAGRAMS * MTU, sentLength(publications.getFirst()));

        await(() ->
        {
            subscription.poll((buffer, offset, length, header) -> {}, WINDOW_DATAGRAMS);
            return sockets.busyStreams.takeTurns() == 10 * MTU;
        });
    }

    @Test
    void shouldBeginWithTheStreamsForWhichTheBudgetWasTooShort()
    {
        connect(20, true);
        offerToEach(WINDOW_DATAGRAMS);
        driver.sharedAgentInvoker().invoke();

        assertEquals(BusyStreams.BUDGET_LENGTH, sockets.busyStreams.takeTurns(), BusyStreams.TURN_LENGTH);
        assertEquals(0, sockets.busyStreams.takeTurns());
        sockets.busyStreams.renewBudget();
        sockets.busyStreams.takeTurns();
        publications.forEach(publication -> assertTrue(sentLength(publication) > BusyStreams.TURN_LENGTH));
    }

    @Test
    void shouldGiveNoTurnToAClosedPublication()
    {
        connect(2, true);
        offerToEach(1);
        publications.getFirst().close();
        await(() -> CountersReader.NULL_COUNTER_ID == senderPositionId(publications.getFirst()));
        // The closed publication would now send a heartbeat, or read unmapped memory.
        final long endNs = nowNs + 200_000_000;
        await(() -> nowNs >= endNs);

        assertEquals(0, sockets.busyStreams.takeTurns());
    }

    @Test
    void shouldGiveNoTurnWhenAnErrorHasClosedTheDriver()
    {
        connect(1, true);
        offerToEach(WINDOW_DATAGRAMS);
        fatalCycle = 2;

        assertEquals(BusyStreams.TURN_LENGTH, sockets.flush(), 2 * MTU);
        assertTrue(driver.sharedAgentInvoker().isClosed());
        errors.removeIf(AgentTerminationException.class::isInstance);
    }
}
