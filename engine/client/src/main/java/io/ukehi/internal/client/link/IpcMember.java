package io.ukehi.internal.client.link;

import io.ukehi.internal.connection.FragmentReceiver;
import io.ukehi.internal.connection.Outlet;
import io.ukehi.internal.thread.Sleeper;
import org.agrona.CloseHelper;
import org.agrona.ErrorHandler;

import java.util.concurrent.TimeUnit;

/**
 * A member that a client reaches by IPC, with the link to its present media driver. Owned by the thread that uses the
 * client.
 */
final class IpcMember implements AutoCloseable
{
    /** A member that has just started may be reached over UDP a moment earlier than over IPC. */
    private static final long WARNING_NS = TimeUnit.SECONDS.toNanos(5);

    final int id;
    final IpcWatcher watcher;
    /** Null while the member cannot be reached by IPC. */
    IpcLink link;
    private final ErrorHandler errors;
    /** Whether the listener knows of the present link, or of its absence. */
    private boolean isAnnounced;
    /** The latest stream to the member's UDP address; null if there is none. */
    private Outlet detour;
    private boolean hasWarned;
    private long detourBeganNs;

    IpcMember(final LinkSettings settings, final ClientEndpoint endpoint, final FragmentReceiver receiver)
    {
        id = endpoint.memberId();
        errors = ClientErrors.ofLink(settings);
        watcher = new IpcWatcher(settings, endpoint, receiver);
    }

    /** Waits until the member was reached, or has turned out to be absent. */
    void awaitFirstLook()
    {
        watcher.awaitFirstLook();
        if (watcher.isDenied())
        {
            throw new IllegalStateException("cannot reach member " + id + " by IPC: " + watcher.problem());
        }
    }

    /** Drops a link that has ended, takes the next one, and tells the listener. */
    void doWork(final Sleeper sleeper, final ClientPort.Listener listener, final long nowNs)
    {
        if (null != link && link.hasEnded())
        {
            final IpcLink ended = link;
            link = null;
            ended.replies().reportAllLost();
            ended.close();
            isAnnounced = false;
        }
        if (null == link)
        {
            link = watcher.take();
            isAnnounced &= null == link;
        }
        if (!isAnnounced)
        {
            isAnnounced = true;
            detour = null;
            hasWarned = false;
            if (null != link)
            {
                link.adopt(sleeper);
            }
            listener.onIpc(id, null != link, nowNs);
        }
        if (null == link)
        {
            warnOfDetour(nowNs);
        }
        else
        {
            link.replies().reportLost();
        }
    }

    /** The client has opened a stream to the member's UDP address. */
    void onDetour(final Outlet outlet)
    {
        detour = outlet;
    }

    private void warnOfDetour(final long nowNs)
    {
        if (hasWarned || null == detour || !detour.isConnected())
        {
            detourBeganNs = nowNs;
        }
        else if (nowNs - detourBeganNs >= WARNING_NS)
        {
            hasWarned = true;
            try
            {
                errors.onError(new IllegalStateException(
                    "the client reaches member " + id + " by UDP instead of IPC, because " + watcher.problem()));
            }
            catch (final RuntimeException ignore)
            {
                // A handler that throws must not end a client that works.
            }
        }
    }

    @Override
    public void close()
    {
        watcher.close();
        // A watcher that the machine has held up still reads the link's files. Then they must stay mapped.
        CloseHelper.quietClose(null == link ? null : link.hasEnded() ? link : link::disconnect);
        link = null;
    }
}
