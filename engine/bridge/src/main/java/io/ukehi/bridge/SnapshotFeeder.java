package io.ukehi.bridge;

import io.aeron.ExclusivePublication;
import io.aeron.Publication;
import io.aeron.cluster.client.ClusterException;
import io.aeron.protocol.DataHeaderFlyweight;
import io.ukehi.statemachine.SnapshotLoader;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;

/**
 * Loads a snapshot into the bridge and a new service. The service starts on the node's thread after the last record,
 * while another thread fills its pipe.
 */
final class SnapshotFeeder implements SnapshotLoader, AutoCloseable
{
    private final ServiceHost host;
    private final BridgeState state;
    private final Spool spool;
    private ExpandableArrayBuffer message = new ExpandableArrayBuffer();
    private int messageLength;
    private int longestLength;
    /** About the bytes that the messages take in the pipe. */
    private long framedLength;
    private SnapshotPipe pipe;
    private volatile boolean isPipeFull;
    private volatile boolean hasServiceReturned;

    SnapshotFeeder(final ServiceHost host, final BridgeState state)
    {
        this.host = host;
        this.state = state;
        spool = new Spool(host.scratchDirectoryName, Long.MAX_VALUE);
        host.isLent = true;
    }

    @Override
    public void onRecord(final DirectBuffer buffer, final int offset, final int length)
    {
        if (ServiceRecords.isOne(buffer, offset, length))
        {
            ServiceRecords.read(buffer, offset, length, this::measure);
            spool.write(buffer, offset, length);
        }
        else
        {
            state.load(host, buffer, offset, length);
        }
    }

    private void measure(final DirectBuffer buffer, final int offset, final int length, final boolean isEnd)
    {
        framedLength += length + 2 * DataHeaderFlyweight.HEADER_LENGTH;
        longestLength = Math.max(longestLength, messageLength + length);
        messageLength = isEnd ? 0 : messageLength + length;
    }

    @Override
    public void onEnd()
    {
        pipe = SnapshotPipe.forLoading(host, framedLength, longestLength);
        final HelperThread thread = new HelperThread(this::feed);
        try
        {
            // Services expect the end of the stream right after their last message, and some stop at an empty poll.
            while (!isPipeFull && !thread.hasEnded())
            {
                SnapshotPipe.pause();
            }
            thread.rethrow();
            host.start(pipe.image);
        }
        finally
        {
            hasServiceReturned = true;
            thread.join();
            // This explains a service that has found its snapshot too short.
            thread.rethrow();
        }
        // A service takes a closed image for the end of its snapshot.
        if (pipe.aeron.isClosed())
        {
            throw new ClusterException("the service's media driver has ended while the snapshot was loaded");
        }
        close();
    }

    private void feed()
    {
        try
        {
            messageLength = 0;
            for (DirectBuffer record = spool.poll(); null != record && !hasServiceReturned; record = spool.poll())
            {
                ServiceRecords.read(record, 0, record.capacity(), this::onFragment);
            }
        }
        finally
        {
            pipe.end();
        }
    }

    private void onFragment(final DirectBuffer buffer, final int offset, final int length, final boolean isEnd)
    {
        message.putBytes(messageLength, buffer, offset, length);
        messageLength += length;
        if (isEnd)
        {
            offer(pipe.publication);
            messageLength = 0;
        }
    }

    private void offer(final ExclusivePublication publication)
    {
        // A service may return before it has read everything.
        while (!hasServiceReturned)
        {
            final long result = publication.offer(message, 0, messageLength);
            if (result > 0)
            {
                return;
            }
            if (Publication.BACK_PRESSURED == result)
            {
                isPipeFull = true;
                SnapshotPipe.pause();
            }
            else if (Publication.ADMIN_ACTION != result)
            {
                throw new ClusterException("the service's media driver is gone: " + Publication.errorString(result));
            }
        }
    }

    @Override
    public void close()
    {
        CloseHelper.closeAll(pipe, spool);
        pipe = null;
        message = null;
        host.isLent = false;
    }
}
