package io.ukehi.internal.aeron.driver;

import io.aeron.CncFileDescriptor;
import io.aeron.CommonContext;
import java.io.File;
import java.io.IOException;
import java.nio.MappedByteBuffer;
import java.nio.file.Files;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.agrona.BufferUtil;
import org.agrona.IoUtil;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.broadcast.BroadcastBufferDescriptor;
import org.agrona.concurrent.ringbuffer.ManyToOneRingBuffer;
import org.agrona.concurrent.status.CountersReader;

/**
 * Reads the files of a media driver. This object maps them itself, so the mapping stays valid after the driver and the
 * Aeron client have closed.
 */
public final class DriverFiles implements AutoCloseable
{
    /** Result of {@link #read} without a driver. */
    public static final long NONE = 0;

    private static final long INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long REPLACED_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(100);

    private final String directoryName;
    private final File directory;
    private final MappedByteBuffer file;
    private final UnsafeBuffer metaData;
    private final ManyToOneRingBuffer commands;
    private final UnsafeBuffer news;
    private final File[] needed;
    /** Tells the directory from a later one of the same name. */
    private final Object directoryKey;
    private long lookedNs;
    private long comparedNs;
    /** When the directory was changed last before it was found to hold these files. */
    private long comparedTimeMs;

    private DriverFiles(final String directoryName, final MappedByteBuffer file)
    {
        this.directoryName = directoryName;
        this.file = file;
        directory = new File(directoryName);
        metaData = CncFileDescriptor.createMetaDataBuffer(file);
        commands = new ManyToOneRingBuffer(CncFileDescriptor.createToDriverBuffer(file, metaData));
        news = CncFileDescriptor.createToClientsBuffer(file, metaData);
        needed = Stream.of(CncFileDescriptor.CNC_FILE, "publications", "images")
            .map(name -> new File(directoryName, name)).filter(File::exists).toArray(File[]::new);
        directoryKey = keyOfDirectory();
    }

    private Object keyOfDirectory()
    {
        try
        {
            return Files.readAttributes(directory.toPath(), BasicFileAttributes.class).fileKey();
        }
        catch (final IOException ignore)
        {
            return null;
        }
    }

    /** Returns null if no driver has started in the directory. */
    public static DriverFiles map(final String directoryName)
    {
        final File path = CommonContext.newCncFile(directoryName);
        if (path.length() <= CncFileDescriptor.META_DATA_LENGTH)
        {
            return null;
        }
        final MappedByteBuffer file = IoUtil.mapExistingFile(path, CncFileDescriptor.CNC_FILE);
        if (0 == CncFileDescriptor.createMetaDataBuffer(file).getIntVolatile(CncFileDescriptor.cncVersionOffset(0)))
        {
            BufferUtil.free(file);
            return null;
        }
        return new DriverFiles(directoryName, file);
    }

    /** Reads one value of the driver that is in a directory now; 0 if there is none. */
    public static long read(final String directoryName, final ToLongFunction<DriverFiles> value)
    {
        try (DriverFiles files = map(directoryName))
        {
            return null == files ? NONE : value.applyAsLong(files);
        }
        catch (final Exception ignore)
        {
            // The file was removed at this moment.
            return NONE;
        }
    }

    /** In milliseconds since the epoch. */
    public long startMs()
    {
        return CncFileDescriptor.startTimestampMs(metaData);
    }

    /** Changes once a second while the driver runs, and is negative after it has shut down cleanly. */
    public long heartbeatMs()
    {
        return commands.consumerHeartbeatTime();
    }

    /** The driver's process; null if it has ended, or if this process cannot see it, as in another container. */
    public ProcessHandle process()
    {
        return ProcessHandle.of(CncFileDescriptor.pid(metaData)).filter(process -> process.info().startInstant()
            .filter(start -> start.toEpochMilli() <= startMs()).isPresent()).orElse(null);
    }

    /** Up to where the driver has read its clients' commands. */
    public long commandPosition()
    {
        return commands.consumerPosition();
    }

    /** Whether clients have sent commands that the driver has not read. */
    boolean hasCommands()
    {
        return commands.producerPosition() != commands.consumerPosition();
    }

    /** Up to where the driver has told its clients of new publications and images. */
    public long newsPosition()
    {
        return news.getLongVolatile(
            news.capacity() - BroadcastBufferDescriptor.TRAILER_LENGTH + BroadcastBufferDescriptor.TAIL_COUNTER_OFFSET);
    }

    /** Valid until this object is closed. */
    public CountersReader counters()
    {
        return new CountersReader(
            CncFileDescriptor.createCountersMetaDataBuffer(file, metaData),
            CncFileDescriptor.createCountersValuesBuffer(file, metaData));
    }

    /** Whether another driver has started in the directory. It allocates only if the directory has changed. */
    public boolean isReplaced()
    {
        final long timeMs = directory.lastModified();
        if (timeMs == comparedTimeMs)
        {
            return false;
        }
        final long presentStartMs = read(directoryName, DriverFiles::startMs);
        comparedTimeMs = startMs() == presentStartMs ? timeMs : comparedTimeMs;
        return NONE != presentStartMs && startMs() != presentStartMs;
    }

    /** As {@link #isReplaced()}, for a duty cycle: it looks ten times a second. */
    public boolean isReplaced(final long nowNs)
    {
        if (Math.abs(nowNs - comparedNs) < REPLACED_INTERVAL_NS)
        {
            return false;
        }
        comparedNs = nowNs;
        return isReplaced();
    }

    /**
     * Looks once a second whether somebody has removed a file. The driver's links stay, but it cannot open others, so
     * new clients would not reach the node. systemd removes a user's shared memory when the last session of that user
     * ends, while the processes go on.
     *
     * @return why the driver must be launched again; null if it need not.
     */
    public Exception loss(final long nowNs)
    {
        if (Math.abs(nowNs - lookedNs) < INTERVAL_NS)
        {
            return null;
        }
        lookedNs = nowNs;
        return areThere() ? null : new IllegalStateException("somebody has removed its files in " + directoryName +
            ". If a session of this user has just ended, set RemoveIPC=no in /etc/systemd/logind.conf");
    }

    /** Whether the driver still has the files that it needs for new streams. */
    boolean areThere()
    {
        // Another user may have taken the name meanwhile, and would get the files of all new streams.
        boolean isThere = Objects.equals(directoryKey, keyOfDirectory());
        for (final File each : needed)
        {
            isThere &= each.exists();
        }
        return isThere;
    }

    @Override
    public void close()
    {
        BufferUtil.free(file);
    }
}
