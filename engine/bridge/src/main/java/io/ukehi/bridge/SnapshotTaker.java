package io.ukehi.bridge;

import io.aeron.cluster.client.ClusterException;
import io.aeron.cluster.service.ClusteredService;
import io.aeron.logbuffer.ControlledFragmentHandler;
import io.aeron.logbuffer.ControlledFragmentHandler.Action;
import io.aeron.logbuffer.FrameDescriptor;
import io.aeron.logbuffer.Header;
import io.ukehi.statemachine.SnapshotTask;
import io.ukehi.statemachine.SnapshotWriter;
import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;

/**
 * Takes a snapshot of the bridge and its service. The service writes all of it in one call, so that call has its own
 * thread. The node applies nothing meanwhile, but goes on with its heartbeats and its log.
 */
final class SnapshotTaker implements SnapshotTask
{
    /** How long one cycle waits for the service. A short snapshot then takes the same cycles on each run. */
    private static final long CYCLE_WAIT_NS = TimeUnit.MILLISECONDS.toNanos(10);

    private static final int FRAGMENT_LIMIT = 4096;

    private final ServiceHost host;
    private final BridgeState state;
    private final ServiceRecords records = new ServiceRecords();
    private final ControlledFragmentHandler collector = this::onFragment;
    /** Null before the first cycle. The node also makes a task only to learn whether there are snapshots. */
    private ArrayDeque<DirectBuffer> ownRecords;
    private ServiceThread thread;
    private volatile SnapshotPipe pipe;
    private boolean hasReservedValue;
    private boolean hasFailed;

    SnapshotTaker(final ServiceHost host, final BridgeState state)
    {
        this.host = host;
        this.state = state;
    }

    @Override
    public boolean doWork(final SnapshotWriter writer)
    {
        if (null == ownRecords)
        {
            ownRecords = new ArrayDeque<>(state.records());
            final ClusteredService service = host.service();
            host.isLent = true;
            thread = new ServiceThread(() ->
            {
                pipe = new SnapshotPipe(host, false);
                service.onTakeSnapshot(pipe.publication);
            });
        }
        for (; !ownRecords.isEmpty(); ownRecords.remove())
        {
            if (!writer.write(ownRecords.element(), 0, ownRecords.element().capacity()))
            {
                return false;
            }
        }
        final long startNs = System.nanoTime();
        while (System.nanoTime() - startNs < CYCLE_WAIT_NS && (!records.isFull() || records.flush(writer)))
        {
            final boolean hasEnded = thread.hasEnded();
            if (!poll(collector))
            {
                if (hasEnded)
                {
                    return isWhole() && records.flush(writer);
                }
                SnapshotPipe.pause();
            }
        }
        return false;
    }

    /** Returns whether the image has moved, which it also does over padding. */
    private boolean poll(final ControlledFragmentHandler handler)
    {
        final SnapshotPipe open = pipe;
        if (null == open)
        {
            return false;
        }
        final long before = open.image.position();
        open.image.controlledPoll(handler, FRAGMENT_LIMIT);
        return open.image.position() != before;
    }

    private Action onFragment(final DirectBuffer buffer, final int offset, final int length, final Header header)
    {
        hasReservedValue |= 0 != header.reservedValue();
        records.add(buffer, offset, length, 0 != (header.flags() & FrameDescriptor.END_FRAG_FLAG));
        return records.isFull() ? Action.BREAK : Action.CONTINUE;
    }

    /** The node removes its log after a snapshot, so it must not keep one that may lack something. */
    private boolean isWhole()
    {
        Throwable problem = thread.failure;
        if (null == problem && pipe.publication.position() != pipe.image.position())
        {
            problem = new ClusterException("the snapshot is given up, because its publication was closed or a claim " +
                "was not committed");
        }
        if (null == problem && 0 == pipe.image.position())
        {
            problem = new ClusterException("the service has written nothing into its snapshot, so the node keeps its " +
                "log. Write at least one message, or use ServiceBridge.withoutSnapshots()");
        }
        if (null == problem && hasReservedValue)
        {
            problem = new ClusterException(ServiceRecords.NO_RESERVED_VALUE);
        }
        hasFailed = null != problem;
        if (hasFailed)
        {
            host.onError(problem);
        }
        return !hasFailed;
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
        if (null == thread)
        {
            return;
        }
        try
        {
            while (!thread.hasEnded())
            {
                SnapshotPipe.await(() -> poll((buffer, offset, length, header) -> Action.CONTINUE) || thread.hasEnded(),
                    "the service does not return from onTakeSnapshot");
            }
        }
        finally
        {
            thread.stop();
            CloseHelper.close(pipe);
            host.isLent = false;
        }
    }
}
