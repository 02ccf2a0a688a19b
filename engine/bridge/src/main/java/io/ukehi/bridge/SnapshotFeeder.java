package io.ukehi.bridge;

import io.aeron.ExclusivePublication;
import io.aeron.Image;
import io.aeron.Publication;
import io.aeron.cluster.client.ClusterException;
import io.ukehi.statemachine.SnapshotLoader;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.LangUtil;

/**
 * Loads a snapshot into the bridge and a new service. The service starts on the node's thread when the pipe has all of
 * its messages. If the pipe is full before that, it starts on its own thread, and the node's thread waits for room.
 */
final class SnapshotFeeder implements SnapshotLoader, AutoCloseable
{
    private final ServiceHost host;
    private final BridgeState state;
    private ExpandableArrayBuffer message = new ExpandableArrayBuffer();
    private int messageLength;
    private SnapshotPipe pipe;
    private ServiceThread thread;

    SnapshotFeeder(final ServiceHost host, final BridgeState state)
    {
        this.host = host;
        this.state = state;
        host.isLent = true;
    }

    @Override
    public void onRecord(final DirectBuffer buffer, final int offset, final int length)
    {
        if (ServiceRecords.isOne(buffer, offset, length))
        {
            ServiceRecords.read(buffer, offset, length, this::onFragment);
        }
        else
        {
            state.load(host, buffer, offset, length);
        }
    }

    private SnapshotPipe pipe()
    {
        pipe = null == pipe ? new SnapshotPipe(host, true) : pipe;
        return pipe;
    }

    private void onFragment(final DirectBuffer buffer, final int offset, final int length, final boolean isEnd)
    {
        message.putBytes(messageLength, buffer, offset, length);
        messageLength += length;
        if (isEnd)
        {
            offer(pipe().publication);
            messageLength = 0;
        }
    }

    private void offer(final ExclusivePublication publication)
    {
        if (messageLength > publication.maxMessageLength())
        {
            throw new ClusterException("the snapshot has a message of " + messageLength + " bytes: give the " +
                "snapshotChannel of the bridge's context a term-length of at least eight times as much");
        }
        // A service may return before it has read everything.
        while (!hasServiceReturned())
        {
            final long result = publication.offer(message, 0, messageLength);
            if (result > 0)
            {
                return;
            }
            if (Publication.BACK_PRESSURED == result)
            {
                final Image image = pipe.image;
                thread = null == thread ? new ServiceThread(() -> host.start(image)) : thread;
                SnapshotPipe.pause();
            }
            else if (Publication.ADMIN_ACTION != result)
            {
                throw new ClusterException("the service's media driver is gone: " + Publication.errorString(result));
            }
        }
    }

    private boolean hasServiceReturned()
    {
        final boolean hasEnded = null != thread && thread.hasEnded();
        if (hasEnded && null != thread.failure)
        {
            LangUtil.rethrowUnchecked(thread.failure);
        }
        return hasEnded;
    }

    @Override
    public void onEnd()
    {
        pipe().end();
        if (null == thread)
        {
            host.start(pipe.image);
        }
        while (null != thread && !hasServiceReturned())
        {
            SnapshotPipe.pause();
        }
        // A service takes a closed image for the end of its snapshot.
        if (pipe.aeron.isClosed())
        {
            throw new ClusterException("the service's media driver has ended while the snapshot was loaded");
        }
        close();
    }

    @Override
    public void close()
    {
        if (null != thread)
        {
            // Some services wait for more without their idle strategy.
            pipe.publication.close();
            thread.stop();
            thread = null;
        }
        CloseHelper.close(pipe);
        pipe = null;
        message = null;
        host.isLent = false;
    }
}
