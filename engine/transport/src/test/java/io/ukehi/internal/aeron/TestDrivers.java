package io.ukehi.internal.aeron;

import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;

/** Media drivers for tests: with one thread, and a directory that is deleted at the start and at the end. */
public final class TestDrivers
{
    private TestDrivers()
    {
    }

    public static MediaDriver.Context context(final String directory)
    {
        return new MediaDriver.Context().aeronDirectoryName(directory).threadingMode(ThreadingMode.SHARED)
            .dirDeleteOnStart(true).dirDeleteOnShutdown(true);
    }

    public static MediaDriver launch(final String directory)
    {
        return MediaDriver.launch(context(directory));
    }
}
