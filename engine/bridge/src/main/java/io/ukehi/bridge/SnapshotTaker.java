package io.ukehi.bridge;

import io.aeron.cluster.client.ClusterException;
import io.aeron.cluster.service.ClusteredService;
import io.aeron.logbuffer.ControlledFragmentHandler;
import io.aeron.logbuffer.ControlledFragmentHandler.Action;
import io.aeron.logbuffer.FrameDescriptor;
import io.aeron.logbuffer.Header;
import io.ukehi.internal.statemachine.DelegatedTask;
import io.ukehi.statemachine.SnapshotWriter;
import java.util.concurrent.TimeUnit;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;

/**
 * Takes a snapshot of the bridge and its service. The service writes all of it in one call, while another thread
 * empties its pipe into a {@link Spool}. The node takes the records from there, and applies nothing until it has all.
 */
final class SnapshotTaker implements DelegatedTask
{
    /** How long one cycle waits for the service. A short snapshot then takes the same cycles on each run. */
    private static final long CYCLE_WAIT_NS = TimeUnit.MILLISECONDS.toNanos(10);

    private static final int FRAGMENT_LIMIT = 4096;

    private final ServiceHost host;
    private final BridgeState state;
    private final boolean hasOwnThread;
    private final ServiceRecords records = new ServiceRecords();
    /** Null before the first cycle. The node also makes a task only to learn whether there are snapshots. */
    private Spool spool;
    /** The record for which the node has had no room. */
    private DirectBuffer next;
    /** Runs the service's call if the node's thread does not. */
    private HelperThread thread;
    private volatile SnapshotPipe pipe;
    private volatile boolean hasServiceReturned;
    private Throwable problem;
    private boolean hasReservedValue;
    private boolean hasFailed;

    SnapshotTaker(final ServiceHost host, final BridgeState state, final boolean hasOwnThread)
    {
        this.host = host;
        this.state = state;
        this.hasOwnThread = hasOwnThread;
    }

    @Override
    public boolean doWork(final SnapshotWriter writer)
    {
        if (null == spool)
        {
            begin();
        }
        final long startNs = System.nanoTime();
        while (null != thread && !thread.hasEnded())
        {
            if (System.nanoTime() - startNs >= CYCLE_WAIT_NS)
            {
                return false;
            }
            SnapshotPipe.pause();
        }
        // The node removes its log after a snapshot, so it must not keep one that may lack something.
        hasFailed = null != problem;
        if (hasFailed)
        {
            host.onError(problem);
            return false;
        }
        for (next = null == next ? spool.poll() : next; null != next; next = spool.poll())
        {
            if (!writer.write(next, 0, next.capacity()))
            {
                return false;
            }
        }
        host.onSnapshot();
        return true;
    }

    private void begin()
    {
        final ClusteredService service = host.service();
        spool = new Spool(host.scratchDirectoryName,
            null == host.scratchDirectoryName ? Long.MAX_VALUE : Runtime.getRuntime().maxMemory() / 4);
        state.records().forEach(record -> spool.write(record, 0, record.capacity()));
        host.isLent = true;
        if (hasOwnThread)
        {
            thread = new HelperThread(() -> capture(service));
        }
        else
        {
            capture(service);
        }
    }

    private void capture(final ClusteredService service)
    {
        try
        {
            pipe = SnapshotPipe.forTaking(host);
            final HelperThread drain = new HelperThread(this::drain);
            try
            {
                service.onTakeSnapshot(pipe.publication);
            }
            finally
            {
                hasServiceReturned = true;
                drain.join();
            }
            drain.rethrow();
            checkWhole();
        }
        catch (final Throwable thrown)
        {
            problem = thrown;
        }
    }

    private void drain()
    {
        try
        {
            pollToEnd(this::onFragment);
            records.flush(spool);
        }
        finally
        {
            // After a failure here, the service would otherwise wait for room for ever.
            pollToEnd((buffer, offset, length, header) -> Action.CONTINUE);
        }
    }

    private void pollToEnd(final ControlledFragmentHandler handler)
    {
        while (true)
        {
            final boolean isLast = hasServiceReturned;
            // The image also moves over padding, for which the handler is not called.
            final long before = pipe.image.position();
            pipe.image.controlledPoll(handler, FRAGMENT_LIMIT);
            if (pipe.image.position() == before)
            {
                if (isLast)
                {
                    return;
                }
                SnapshotPipe.pause();
            }
        }
    }

    private Action onFragment(final DirectBuffer buffer, final int offset, final int length, final Header header)
    {
        hasReservedValue |= 0 != header.reservedValue();
        records.add(buffer, offset, length, 0 != (header.flags() & FrameDescriptor.END_FRAG_FLAG));
        if (records.isFull())
        {
            records.flush(spool);
        }
        return Action.CONTINUE;
    }

    private void checkWhole()
    {
        if (pipe.publication.position() != pipe.image.position())
        {
            throw new ClusterException("the snapshot is given up, because its publication was closed or a claim " +
                "was not committed");
        }
        if (0 == pipe.image.position())
        {
            throw new ClusterException("the service has written nothing into its snapshot, so the node keeps its " +
                "log. Write at least one message, or use ServiceBridge.withoutSnapshots()");
        }
        if (hasReservedValue)
        {
            throw new ClusterException(ServiceRecords.NO_RESERVED_VALUE);
        }
    }

    @Override
    public String place()
    {
        return "the service's onTakeSnapshot " + (null == thread ? "has returned" : thread.place());
    }

    @Override
    public boolean hasFailed()
    {
        return hasFailed;
    }

    /** If the node gives the snapshot up, the service still finishes its call, because the next message may follow. */
    @Override
    public void close()
    {
        if (null == spool)
        {
            return;
        }
        try
        {
            while (null != thread && !thread.hasEnded())
            {
                final long before = progress();
                SnapshotPipe.await(() -> progress() != before || thread.hasEnded(),
                    "the service does not return from onTakeSnapshot");
            }
        }
        finally
        {
            if (null != thread)
            {
                thread.stop();
            }
            hasServiceReturned = true;
            CloseHelper.closeAll(pipe, spool);
            host.isLent = false;
        }
    }

    @Override
    public long progress()
    {
        return null == pipe ? 0 : pipe.image.position();
    }
}
