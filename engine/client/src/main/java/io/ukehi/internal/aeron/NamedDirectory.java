package io.ukehi.internal.aeron;

import io.aeron.CncFileDescriptor;
import io.aeron.CommonContext;
import java.io.File;
import java.util.Set;
import java.util.function.LongConsumer;
import java.util.stream.Stream;

/** A directory that the user has named for a media driver. A driver deletes all that is in it when it starts. */
public final class NamedDirectory
{
    private static final Set<String> EXPECTED_FILES = Set.of(
        CncFileDescriptor.CNC_FILE, "publications", "images", "loss-report.dat", "blank.template", "lost+found");

    /** Together longer than the second between two heartbeats of a driver. */
    private static final int PAUSES = 30;
    private static final long PAUSE_NS = 50_000_000;

    private NamedDirectory()
    {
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
        final String foreign = Stream.concat(
            list(new File(name)).filter(file -> !EXPECTED_FILES.contains(file)),
            EXPECTED_FILES.stream().flatMap(part -> list(new File(name, part))
                .filter(file -> !file.endsWith(".logbuffer")).map(file -> part + File.separator + file)))
            .findAny().orElse(null);
        return null == foreign ? null : "a media driver would delete the files in " + name + ", such as " + foreign;
    }

    private static Stream<String> list(final File directory)
    {
        return Stream.ofNullable(directory.list()).flatMap(Stream::of);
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
        return CommonContext.isDriverActive(new File(name), CommonContext.DEFAULT_DRIVER_TIMEOUT_MS, message -> {});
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
            if (heartbeatMs > 0 && ProcessHandle.of(files.pid()).flatMap(process -> process.info().startInstant())
                .filter(start -> start.toEpochMilli() <= files.startMs()).isPresent())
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
