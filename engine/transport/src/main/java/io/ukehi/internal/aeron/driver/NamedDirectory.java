package io.ukehi.internal.aeron.driver;

import io.aeron.Aeron;
import io.aeron.CommonContext;
import io.ukehi.internal.os.FileErrors;
import io.ukehi.internal.os.FileOwners;
import io.ukehi.internal.shm.DriverDirectory;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongConsumer;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

/** Decides whether a driver may start in a directory that somebody has named, and whether a client may use one. */
public final class NamedDirectory
{
    /** Together longer than the second between two heartbeats of a driver. */
    private static final int PAUSES = 30;
    private static final long PAUSE_NS = 50_000_000;
    /** Longer than a driver takes to start. */
    private static final long START_MS = 5000;

    private NamedDirectory()
    {
    }

    /**
     * Takes the directory for a new driver. A directory that is refused stays as it is.
     *
     * @throws IOException          that says why no driver may start there.
     * @throws UncheckedIOException if the directory cannot be created or emptied.
     */
    public static DriverDirectory take(final String name) throws IOException
    {
        FileOwners.refuseIfPlanted(Path.of(name));
        // The commands "demo" and "chaos" give their members such names, and kill them.
        final boolean isLocked = isAmongUkehisOwn(name);
        if (isLocked)
        {
            DriverDirectory.removeIfDead(name);
        }
        final String obstacle = obstacle(name, LockSupport::parkNanos);
        if (null != obstacle)
        {
            throw new IOException(obstacle);
        }
        try
        {
            return DriverDirectory.adopt(name, isLocked);
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(FileErrors.explain(ex), ex);
        }
    }

    /**
     * Why no driver may start in a directory; null if one may.
     *
     * @param pause lets the thread sleep for so many nanoseconds.
     */
    static String obstacle(final String name, final LongConsumer pause)
    {
        if (isRunning(name, pause))
        {
            return "a media driver runs in " + name + " already";
        }
        final Path foreign = DriverDirectory.findForeign(name);
        return null == foreign ? null : "a media driver would delete the files in " + name + ", such as " + foreign;
    }

    private static boolean isAmongUkehisOwn(final String name)
    {
        return new File(name).getName().startsWith(
            DriverDirectory.nameOf(new File(CommonContext.getAeronDirectoryName()).getName(), ""));
    }

    /**
     * Whether another user has created a directory whose name says that it is this user's: Aeron's default directory,
     * or one that Ukehi derives from it. A client finds these by itself, so nobody has chosen to trust their owner.
     */
    public static boolean isPlanted(final String name)
    {
        final Path path = Path.of(name);
        return mustBeOwn(name) && Files.exists(path, NOFOLLOW_LINKS) && !FileOwners.isOwn(path);
    }

    private static boolean mustBeOwn(final String name)
    {
        return !isChosen(name) || isAmongUkehisOwn(name);
    }

    /**
     * Throws unless a client may trust the driver to which it has just connected. While Aeron waited for a driver,
     * another user may have started one, and may even have moved its directory away since.
     */
    public static void checkConnected(final Aeron aeron)
    {
        final String name = aeron.context().aeronDirectoryName();
        if (mustBeOwn(name) && !FileOwners.isOwn(Path.of(name)))
        {
            throw new IllegalStateException(Objects.requireNonNullElse(whyNoDriver(name), name + " was replaced"));
        }
    }

    /** Whether the user has chosen a directory, and not just left Aeron's default. */
    public static boolean isChosen(final String name)
    {
        return null != System.getProperty(CommonContext.AERON_DIR_PROP_NAME) ||
            !CommonContext.AERON_DIR_PROP_DEFAULT.equals(name);
    }

    /** Whether a driver has lately shown that it runs in a directory. */
    public static boolean isActive(final String name)
    {
        return null == whyNoDriver(name);
    }

    /** Why this process can use no driver in a directory; null if one has lately shown that it runs there. */
    public static String whyNoDriver(final String name)
    {
        if (isPlanted(name))
        {
            return name + " has this user's name, but belongs to another user. To use a media driver of another " +
                "user, give it another directory, and name that";
        }
        if (isDenied(name))
        {
            return "the file permissions deny this user the media driver in " + name + ". Set ukehi.ipc.group of " +
                "the member to a group of this user, or start an external driver with such a group and umask 007";
        }
        return isRecent(DriverFiles.read(name, DriverFiles::heartbeatMs)) ? null : "no media driver runs in " + name;
    }

    /** Whether a driver with this {@link DriverFiles#heartbeatMs()} has lately shown that it runs. */
    public static boolean isRecent(final long heartbeatMs)
    {
        return System.currentTimeMillis() - heartbeatMs <= CommonContext.DEFAULT_DRIVER_TIMEOUT_MS;
    }

    /** As {@link #isDenied}, but false for a member that is starting, and may still give its files to a group. */
    public static boolean isDeniedForGood(final String name)
    {
        return isDenied(name) && Math.abs(System.currentTimeMillis() - new File(name).lastModified()) > START_MS;
    }

    /** Whether this user may not write to a driver's files, as each of its clients has to. */
    public static boolean isDenied(final String name)
    {
        final File counters = CommonContext.newCncFile(name);
        File directory = counters.getAbsoluteFile().getParentFile();
        // What lies in a closed directory does not seem to exist.
        while (!directory.exists() && null != directory.getParentFile())
        {
            directory = directory.getParentFile();
        }
        // The second look excludes a file that was removed in between.
        return directory.isDirectory() && !directory.canExecute() && directory.exists() ||
            counters.exists() && !counters.canWrite() && counters.exists();
    }

    /**
     * The heartbeat of a killed driver looks fresh for some seconds, and that of a paused one old. The id of its
     * process may be reused, and means nothing in another container.
     */
    private static boolean isRunning(final String name, final LongConsumer pause)
    {
        try (DriverFiles files = DriverFiles.map(name))
        {
            if (null == files)
            {
                return false;
            }
            final long heartbeatMs = files.heartbeatMs();
            if (heartbeatMs > 0 && null != files.process())
            {
                return true;
            }
            for (int i = 0; i < PAUSES && heartbeatMs == files.heartbeatMs() && isActive(name); i++)
            {
                pause.accept(PAUSE_NS);
            }
            return files.heartbeatMs() > heartbeatMs;
        }
    }
}
