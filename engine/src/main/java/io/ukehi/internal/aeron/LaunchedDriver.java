package io.ukehi.internal.aeron;

import io.aeron.Aeron;
import io.aeron.CncFileDescriptor;
import io.aeron.CommonContext;
import io.aeron.driver.MediaDriver;
import io.ukehi.internal.DriverDirectory;
import io.ukehi.internal.ErrorLog;
import io.ukehi.internal.LinkErrors;
import java.nio.MappedByteBuffer;
import org.agrona.BufferUtil;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.IoUtil;
import org.agrona.concurrent.AtomicBuffer;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.broadcast.BroadcastBufferDescriptor;
import org.agrona.concurrent.ringbuffer.ManyToOneRingBuffer;

/** A media driver that a {@link SharedDriver} has launched, and what its thread reads in the driver's file. */
final class LaunchedDriver implements AutoCloseable
{
    final DriverFiles files;
    final String directoryName;
    private final DriverDirectory directory;
    private final MediaDriver driver;
    private final InvokedDriver invoked;
    private final DriverGuests guests;
    /** The driver's file, for the ring of commands. */
    private final MappedByteBuffer file;
    private final ManyToOneRingBuffer commands;
    /** Where the driver tells its clients of new publications and images. */
    private final AtomicBuffer news;
    private final int newsIndex;

    /**
     * @param settings     for all groups.
     * @param neededLength greatest length of the streams to and from a peer.
     * @param executorIdle of the thread on which the driver resolves names and opens channels.
     * @throws NetworkException if there cannot be a driver in the directory of the settings.
     */
    LaunchedDriver(
        final DriverSettings settings,
        final long neededLength,
        final DriverSockets sockets,
        final DriverThreads threads,
        final IdleStrategy executorIdle,
        final ErrorLog errors,
        final NanoClock clock)
    {
        final LinkErrors linkErrors = new LinkErrors(errors, clock);
        directory = SharedMemory.take(settings, settings.directoryName(), neededLength, errors);
        directoryName = null == directory ? settings.directoryName() : directory.name();
        try
        {
            driver = NodeDriver.open(
                settings, directoryName, threads.applyTo(sockets.applyTo(new MediaDriver.Context())),
                FileDescriptors.of(settings, clock), executorIdle, linkErrors, clock);
        }
        catch (final NetworkException ex)
        {
            CloseHelper.quietClose(directory);
            throw ex;
        }
        files = new DriverFiles(directoryName, clock.nanoTime());
        invoked = new InvokedDriver(new SteadyInvoker(driver.sharedAgentInvoker(), linkErrors), sockets);
        guests = new DriverGuests(driver.context().countersManager(), Aeron.NULL_VALUE, clock.nanoTime());
        file = IoUtil.mapExistingFile(CommonContext.newCncFile(directoryName), CncFileDescriptor.CNC_FILE);
        final DirectBuffer metaData = CncFileDescriptor.createMetaDataBuffer(file);
        commands = new ManyToOneRingBuffer(CncFileDescriptor.createToDriverBuffer(file, metaData));
        news = CncFileDescriptor.createToClientsBuffer(file, metaData);
        newsIndex = news.capacity() - BroadcastBufferDescriptor.TRAILER_LENGTH +
            BroadcastBufferDescriptor.TAIL_COUNTER_OFFSET;
    }

    int invoke()
    {
        return invoked.invoke();
    }

    DriverGuests guests()
    {
        return guests;
    }

    /** Up to where the driver has read its clients' commands. */
    long commandPosition()
    {
        return commands.consumerPosition();
    }

    /** Up to where the driver has told its clients of new publications and images. */
    long newsPosition()
    {
        return news.getLongVolatile(newsIndex);
    }

    @Override
    public void close()
    {
        CloseHelper.quietCloseAll(driver, directory);
        BufferUtil.free(file);
    }
}
