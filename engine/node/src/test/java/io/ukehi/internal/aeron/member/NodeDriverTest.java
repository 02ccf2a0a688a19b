package io.ukehi.internal.aeron.member;

import static io.ukehi.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.aeron.driver.MediaDriver;
import io.ukehi.internal.aeron.DriverSettings;
import io.ukehi.internal.aeron.NetworkException;
import io.ukehi.internal.aeron.TestDrivers;
import io.ukehi.internal.aeron.driver.WaitForWork;
import io.ukehi.internal.report.ErrorLog;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.agrona.CloseHelper;
import org.agrona.IoUtil;
import org.agrona.concurrent.BusySpinIdleStrategy;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.SystemNanoClock;
import org.agrona.concurrent.YieldingIdleStrategy;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A node that has lost its driver. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class NodeDriverTest
{
    private static final long WAIT_S = 60;
    private static final long HOUR_NS = 3_600_000_000_000L;

    @TempDir
    private Path directory;
    private final List<Throwable> errors = new CopyOnWriteArrayList<>();
    private volatile boolean isFailing;
    private SharedDriver shared;
    private long nowNs;
    private MediaDriver driver;
    private NodeDriver aeron;

    private MediaDriver launchDriver()
    {
        return TestDrivers.launch(directory.resolve("driver").toString());
    }

    private void open(final boolean isExternal)
    {
        open(new DriverSettings(1, 0, false, 128, isExternal, !isExternal,
            directory.resolve("driver").toString(), false, BusySpinIdleStrategy::new, null, null));
    }

    private void open(final DriverSettings settings)
    {
        aeron = new NodeDriver(settings, 0, shared, 0, null, new ErrorLog(errors::add), SystemNanoClock.INSTANCE);
        aeron.open(client -> {}, null);
        assertEquals(0, errors.size());
    }

    private void lose()
    {
        driver = launchDriver();
        open(true);
        driver.close();
        await(WAIT_S, () ->
        {
            aeron.doWork(nowNs);
            return !aeron.isOpen();
        });
        assertEquals(1, errors.size());
        assertTrue(errors.get(0).getMessage().startsWith("the media driver is gone"), errors.get(0)::toString);
    }

    @AfterEach
    void close()
    {
        aeron.close();
        CloseHelper.closeAll(driver, shared);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldStopWhenAnErrorEndsTheThreadOfTheDriver(final boolean isShared)
    {
        final Error fault = new InternalError("a fault occurred in an unsafe memory access");
        final IdleStrategy failing = new WaitForWork(null, 1, () ->
        {
            if (isFailing)
            {
                throw fault;
            }
            return WaitForWork.LOOK;
        }, YieldingIdleStrategy.INSTANCE);
        final DriverSettings settings = new DriverSettings(
            1, 0, false, 128, false, false, directory.resolve("driver").toString(), false, () -> failing, null, null);
        shared = isShared ?
            new SharedDriver(settings, 2, 0, false, null, null, new ErrorLog(errors::add), SystemNanoClock.INSTANCE) :
            null;
        open(settings);
        isFailing = true;
        final NetworkException thrown = assertThrows(
            NetworkException.class, () -> await(WAIT_S, () -> aeron.doWork(nowNs) < 0));
        assertEquals(fault, thrown.getCause());
    }

    /** The first driver runs on, so its heartbeat stays fresh, as that of a killed one does for ten seconds. */
    @Test
    void shouldMoveAtOnceToAnExternalDriverThatHasReplacedItsOwn() throws Exception
    {
        final String name = directory.resolve("driver").toString();
        try (MediaDriver first = launchDriver())
        {
            open(true);
            Files.move(first.context().aeronDirectory().toPath(), directory.resolve("killed"));
            driver = launchDriver();
            aeron.doWork(nowNs + TimeUnit.SECONDS.toNanos(1));

            assertTrue(aeron.isOpen());
            assertEquals(1, errors.size());
            assertTrue(errors.get(0).getMessage().endsWith("another driver has started in " + name), errors::toString);
            aeron.close();
        }
    }

    @Test
    void shouldNoticeThatTheFilesOfAnExternalDriverAreGone()
    {
        driver = launchDriver();
        open(true);
        IoUtil.delete(directory.resolve("driver").toFile(), false);
        aeron.doWork(System.nanoTime() + HOUR_NS);
        assertFalse(aeron.isOpen());
        assertTrue(errors.get(0).getMessage().endsWith("Start the driver again"), errors::toString);
    }

    @Test
    void shouldGiveUpWhenThereIsNoDriverForAMinute()
    {
        lose();
        for (int i = 2; i < NodeDriver.MAX_ATTEMPTS; i++)
        {
            nowNs += NodeDriver.ATTEMPT_INTERVAL_NS;
            assertEquals(0, aeron.doWork(nowNs));
        }
        nowNs += NodeDriver.ATTEMPT_INTERVAL_NS;
        final NetworkException thrown = assertThrows(NetworkException.class, () -> aeron.doWork(nowNs));
        assertEquals("no media driver runs in " + directory.resolve("driver") +
            ". Start the member again, and first its driver if that is external", thrown.getMessage());
    }

    @Tag("long")
    @Test
    void shouldGoOnWaitingWhenTheProcessStoodStillMeanwhile()
    {
        lose();
        nowNs += HOUR_NS;
        assertEquals(0, aeron.doWork(nowNs));
        assertFalse(aeron.isOpen());
        driver = launchDriver();
        await(WAIT_S, () ->
        {
            nowNs += NodeDriver.ATTEMPT_INTERVAL_NS / 1_000;
            aeron.doWork(nowNs);
            return aeron.isOpen();
        });
        assertEquals(1, errors.size());
    }

    @Tag("long")
    @Test
    void shouldLaunchItsDriverAgainWhenSomebodyHasRemovedTheFiles()
    {
        open(false);
        aeron.doWork(System.nanoTime());
        final File files = directory.resolve("driver").toFile();
        IoUtil.delete(files, false);
        await(WAIT_S, () ->
        {
            aeron.doWork(System.nanoTime());
            return files.exists();
        });
        aeron.doWork(System.nanoTime());
        assertTrue(aeron.isOpen());
        assertEquals(1, errors.size(), errors::toString);
        assertTrue(errors.get(0).getMessage().contains("somebody has removed its files"), errors.get(0)::toString);
    }
}
