package io.ukehi.internal.client.link;

import io.aeron.Aeron;
import io.aeron.Counter;
import io.ukehi.internal.aeron.driver.DriverFiles;
import io.ukehi.internal.aeron.stream.AsyncPublication;
import io.ukehi.internal.connection.FragmentReceiver;
import io.ukehi.internal.connection.Outlet;
import io.ukehi.internal.shm.Bell;
import io.ukehi.internal.shm.Doorbell;
import io.ukehi.internal.thread.Sleeper;
import org.agrona.CloseHelper;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.UnsafeBuffer;

import java.io.UncheckedIOException;
import java.util.Objects;

import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static java.nio.charset.StandardCharsets.US_ASCII;

/**
 * A client's connection to the media driver of one member on this machine. It ends when the member leaves that driver.
 * An {@link IpcWatcher} opens it on its own thread, and then hands it to the thread that uses the client.
 */
final class IpcLink implements AutoCloseable
{
    final String directoryName;
    /** A mapping of this link's own, because Aeron unmaps its one as soon as the driver has stopped. */
    final DriverFiles files;
    private final AeronLink link;
    private final ReplyStream replies;
    private final int fragmentLimit;
    private final AsyncPublication.Observer observer = this::onOffer;
    private final long bellRegistrationId;
    /** Null until the driver has answered. */
    private Counter bellCounter;
    /** The watcher sets it, and does not touch the link afterwards. */
    private volatile boolean hasEnded;

    /** Null if the machine has no port for it. This field and those below belong to the client's thread. */
    private Bell bell;
    private boolean hasBellRung;
    private boolean hasOffered;
    /** Whether the member was given something since it was last woken. */
    private boolean hasWork;
    /** Whether a stream had no room since the thread last waited. */
    private boolean wasFull;

    /** Connects to a driver, and asks it for a bell without waiting for the answer. */
    IpcLink(final LinkSettings settings, final String directoryName, final FragmentReceiver receiver)
    {
        this.directoryName = directoryName;
        fragmentLimit = settings.fragmentLimit();
        final ErrorHandler errors = ClientErrors.ofLink(settings);
        // If another driver starts between the two steps, these files count as replaced.
        files = Objects.requireNonNull(DriverFiles.map(directoryName), "the media driver has just ended");
        AeronLink connected = null;
        try
        {
            connected = new AeronLink(settings.asGuestOf(directoryName, error ->
            {
                if (!ClientErrors.isEndOfDriver(error))
                {
                    errors.onError(error);
                }
            }), null, null);
            link = connected;
            replies = ReplyStream.overIpc(link.aeron(), receiver);
            final UnsafeBuffer key = new UnsafeBuffer(new byte[Integer.BYTES]);
            key.putInt(0, replies.streamId, LITTLE_ENDIAN);
            final UnsafeBuffer label =
                new UnsafeBuffer("ukehi bell - port, below 0 while asleep - client".getBytes(US_ASCII));
            bellRegistrationId = link.aeron().asyncAddCounter(
                Doorbell.CLIENT_TYPE_ID, key, 0, key.capacity(), label, 0, label.capacity());
        }
        catch (final Throwable ex)
        {
            CloseHelper.quietCloseAll(connected, files);
            throw ex;
        }
    }

    boolean hasAeronEnded()
    {
        return link.hasAeronEnded();
    }

    Aeron aeron()
    {
        return link.aeron();
    }

    /** As {@link AeronLink#pathProblem()}. */
    String pathProblem()
    {
        return link.pathProblem();
    }

    /** Watcher's thread: goes on to open the link, and wakes the member for that. Returns whether it is open. */
    boolean tryOpen()
    {
        bellCounter = null == bellCounter ? aeron().getCounter(bellRegistrationId) : bellCounter;
        final boolean isOpen = replies.tryOpen() && null != bellCounter;
        link.openRinger();
        link.onWork();
        return isOpen;
    }

    void end()
    {
        hasEnded = true;
    }

    boolean hasEnded()
    {
        return hasEnded;
    }

    /** The client's thread takes the link over. The member's replies end its sleep from now on. */
    void adopt(final Sleeper sleeper)
    {
        // The driver may have given the counter to another client.
        if (bellCounter.isClosed())
        {
            return;
        }
        try
        {
            bell = new Bell(sleeper, clientId -> hasBellRung = true, files.counters(), bellCounter.id());
        }
        catch (final UncheckedIOException ignore)
        {
            // Without a bell the client keeps looking for replies.
        }
    }

    Outlet open(final ClientEndpoint member, final int termLength)
    {
        hasWork = true;
        return new AsyncPublication(
            link.aeron(), member.channelWith(termLength).toString(), member.streamId(), observer);
    }

    private void onOffer(final int result)
    {
        hasOffered = true;
        hasWork = true;
        wasFull |= Outlet.LATER == result;
    }

    /** Wakes the member if it has been given something since the last call, and returns whether that is so. */
    boolean ring()
    {
        if (!hasWork)
        {
            return false;
        }
        hasWork = false;
        link.onWork();
        return true;
    }

    ReplyStream replies()
    {
        return replies;
    }

    int poll()
    {
        final int count = replies.poll(fragmentLimit);
        if (count > 0)
        {
            link.onRead(count);
        }
        return count;
    }

    /**
     * Whether the client's thread must keep looking: it waits for room, for which nobody rings, or for a member that
     * has never rung.
     */
    boolean hasToLook()
    {
        if (hasOffered && !hasBellRung && null != bell)
        {
            bell.read();
        }
        final boolean hasToLook = wasFull || hasOffered && !hasBellRung;
        wasFull = false;
        return hasToLook;
    }

    /** As {@link Bell#onSleep()}. */
    boolean onSleep()
    {
        return null != bell && bell.onSleep();
    }

    /** As {@link Bell#onWork()}. */
    void onAwake()
    {
        if (null != bell)
        {
            bell.onWork();
        }
    }

    /** Closes all but the {@link #files}. */
    void disconnect()
    {
        CloseHelper.quietCloseAll(bell, link);
    }

    @Override
    public void close()
    {
        CloseHelper.quietCloseAll(this::disconnect, files);
    }
}
