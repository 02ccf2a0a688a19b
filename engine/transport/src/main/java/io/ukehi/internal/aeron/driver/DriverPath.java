package io.ukehi.internal.aeron.driver;

import io.aeron.Aeron;
import io.aeron.exceptions.AeronException;
import io.aeron.exceptions.RegistrationException;
import io.ukehi.internal.aeron.NetworkException;
import io.ukehi.internal.aeron.stream.GroupStreams;

import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.concurrent.ThreadLocalRandom;

/**
 * A media driver names the file of each stream by its own absolute path. So a process that has mounted the driver's
 * directory at another path can connect to the driver, but can open no stream.
 */
public final class DriverPath
{
    private DriverPath()
    {
    }

    /**
     * Explains an error of an Aeron client if the paths differ.
     *
     * @param directoryName the driver's directory, as this process sees it.
     * @return the cause and the remedy; null for any other error.
     */
    public static String explain(final Throwable error, final String directoryName)
    {
        if (!(error.getCause() instanceof final NoSuchFileException missing) || null == missing.getFile())
        {
            return null;
        }
        final Path named = Path.of(missing.getFile());
        final int count = named.getNameCount();
        if (count < 2 || !Files.exists(Path.of(directoryName).resolve(named.subpath(count - 2, count))))
        {
            return null;
        }
        return "the media driver in " + directoryName + " has its directory at " + named.getParent().getParent() +
            ", and names its files by that path. Mount its volume at the same path in both containers";
    }

    /**
     * Opens a stream that nobody reads, and waits for the driver to do so.
     *
     * @param setting names the directory.
     * @throws NetworkException if the paths differ.
     */
    public static void check(final Aeron aeron, final String setting)
    {
        try
        {
            aeron.addExclusivePublication("aeron:ipc?sparse=true|term-length=64k|mtu=1408",
                GroupStreams.chooseForClient(ThreadLocalRandom.current())).close();
        }
        catch (final RegistrationException ignore)
        {
            // The driver may have no room now. The caller tries its own streams again, and reports why they fail.
        }
        catch (final AeronException ex)
        {
            final String problem = explain(ex, aeron.context().aeronDirectoryName());
            throw null == problem ? ex : new NetworkException(problem + " (" + setting + ")", ex);
        }
    }
}
