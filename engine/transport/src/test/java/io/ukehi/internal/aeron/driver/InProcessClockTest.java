package io.ukehi.internal.aeron.driver;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.aeron.Aeron;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.ukehi.internal.aeron.TestDrivers;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.agrona.concurrent.CachedEpochClock;
import org.agrona.concurrent.CachedNanoClock;
import org.agrona.concurrent.NoOpLock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A media driver and a client of the same process, on clocks that the test sets. */
class InProcessClockTest
{
    private static final long SECOND_MS = 1_000;
    private static final long HOUR_MS = 3_600 * SECOND_MS;
    private static final long TICK_MS = 100;

    @TempDir
    private Path directory;
    private final CachedEpochClock wallClock = new CachedEpochClock();
    private final CachedNanoClock nanoClock = new CachedNanoClock();
    private final List<Throwable> errors = new ArrayList<>();
    private MediaDriver driver;
    private Aeron aeron;

    @BeforeEach
    void open()
    {
        wallClock.update(500_000 * HOUR_MS);
        driver = MediaDriver.launch(TestDrivers.context(directory.resolve("driver").toString())
            .threadingMode(ThreadingMode.INVOKER).epochClock(wallClock).nanoClock(nanoClock));
        aeron = Aeron.connect(new Aeron.Context()
            .aeronDirectoryName(driver.aeronDirectoryName())
            .driverAgentInvoker(driver.sharedAgentInvoker()).useConductorAgentInvoker(true)
            .clientLock(NoOpLock.INSTANCE).nanoClock(nanoClock).errorHandler(errors::add)
            .epochClock(new InProcessClock(wallClock)).driverTimeoutMs(InProcessClock.DRIVER_TIMEOUT_MS));
        aeron.addCounter(1_001, "any");
    }

    @AfterEach
    void close()
    {
        aeron.close();
        driver.close();
    }

    private void pass(final long durationMs)
    {
        for (long ms = 0; ms < durationMs; ms += TICK_MS)
        {
            wallClock.advance(TICK_MS);
            nanoClock.advance(TICK_MS * 1_000_000);
            driver.sharedAgentInvoker().invoke();
            aeron.conductorAgentInvoker().invoke();
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {70 * SECOND_MS, HOUR_MS, 24 * HOUR_MS, -HOUR_MS})
    void shouldKeepDriverAndClientTogetherWhenTheWallClockIsSet(final long stepMs)
    {
        pass(5 * SECOND_MS);
        wallClock.advance(stepMs);
        pass(30 * SECOND_MS);
        assertEquals(List.of(), errors);
        assertFalse(aeron.isClosed());
    }

    @Test
    void shouldTellThatTheDriverIsGoneWhenItHasClosed()
    {
        pass(SECOND_MS);
        driver.close();
        nanoClock.advance(SECOND_MS * 1_000_000);
        aeron.conductorAgentInvoker().invoke();
        assertTrue(errors.get(0).getMessage().contains("has been shutdown"), errors::toString);
    }
}
