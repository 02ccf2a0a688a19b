package io.ukehi.internal.aeron;

import io.aeron.CncFileDescriptor;
import io.aeron.CommonContext;
import java.io.File;
import java.nio.MappedByteBuffer;
import java.util.Set;
import java.util.function.LongConsumer;
import java.util.stream.Stream;
import org.agrona.IoUtil;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.ringbuffer.ManyToOneRingBuffer;
import org.agrona.concurrent.ringbuffer.RingBuffer;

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
    public static String obstacle(final String name, final LongConsumer pause)
    {
        if (CommonContext.newCncFile(name).length() > CncFileDescriptor.META_DATA_LENGTH && isRunning(name, pause))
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
        final MappedByteBuffer file =
            IoUtil.mapExistingFile(CommonContext.newCncFile(name), CncFileDescriptor.CNC_FILE);
        try
        {
            final UnsafeBuffer metaData = CncFileDescriptor.createMetaDataBuffer(file);
            if (0 == metaData.getIntVolatile(CncFileDescriptor.cncVersionOffset(0)))
            {
                return false;
            }
            final RingBuffer commands = new ManyToOneRingBuffer(CncFileDescriptor.createToDriverBuffer(file, metaData));
            final long heartbeatMs = commands.consumerHeartbeatTime();
            if (heartbeatMs > 0 && ProcessHandle.of(CncFileDescriptor.pid(metaData))
                .flatMap(process -> process.info().startInstant())
                .filter(start -> start.toEpochMilli() <= CncFileDescriptor.startTimestampMs(metaData)).isPresent())
            {
                return true;
            }
            for (int i = 0; i < PAUSES && heartbeatMs == commands.consumerHeartbeatTime() && isActive(name); i++)
            {
                pause.accept(PAUSE_NS);
            }
            return commands.consumerHeartbeatTime() > heartbeatMs;
        }
        finally
        {
            IoUtil.unmap(file);
        }
    }
}
