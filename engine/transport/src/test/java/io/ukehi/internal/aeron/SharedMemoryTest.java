package io.ukehi.internal.aeron;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.aeron.driver.Configuration;
import io.aeron.driver.MediaDriver;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.agrona.concurrent.BusySpinIdleStrategy;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node knows what it needs of shared memory before it needs it. */
class SharedMemoryTest
{
    private static final long PETABYTE = 1L << 50;
    private static final DriverSettings SETTINGS =
        new DriverSettings(1, 1, false, 128, false, true, "", false, BusySpinIdleStrategy::new, null, null);

    @TempDir
    private Path directory;
    private final List<Throwable> errors = new ArrayList<>();

    @Test
    void shouldTakeCountersForItsClientsAndNoMore()
    {
        // The build sets it, so that the drivers of tests start quickly.
        final String length = System.clearProperty(Configuration.COUNTERS_VALUES_BUFFER_LENGTH_PROP_NAME);
        try
        {
            assertEquals(2 << 20, SharedMemory.limit(new MediaDriver.Context(), 128).counterValuesBufferLength());
            assertEquals(4 << 20, SharedMemory.limit(new MediaDriver.Context(), 500).counterValuesBufferLength());
            assertEquals(8 << 20, SharedMemory.limit(new MediaDriver.Context(), 65_536).counterValuesBufferLength());
        }
        finally
        {
            if (null != length)
            {
                System.setProperty(Configuration.COUNTERS_VALUES_BUFFER_LENGTH_PROP_NAME, length);
            }
        }
    }

    @Test
    void shouldSayNothingWhereThereIsRoom()
    {
        final String name = directory.resolve("driver").toString();
        SharedMemory.warnIfShort(SETTINGS, name, name, 1, errors::add);
        assertEquals(List.of(), errors);
    }

    @Test
    void shouldNameTheRemedyWhereThereIsTooLittle()
    {
        final String name = directory.resolve("driver").toString();
        SharedMemory.warnIfShort(SETTINGS, name, name, PETABYTE, errors::add);
        final String text = errors.get(0).getMessage();
        assertTrue(text.startsWith("member 1 may come to need 1073741") && text.contains("--shm-size"), text);
    }
}
