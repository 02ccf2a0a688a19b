package io.ukehi.internal.transport;

import io.aeron.Aeron;
import io.aeron.exceptions.AeronException;
import io.ukehi.internal.aeron.stream.AsyncPublication;
import io.ukehi.internal.connection.Outlet;
import io.ukehi.internal.connection.TermLengths;
import io.ukehi.internal.protocol.CommandLength;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;

/**
 * One stream to one peer: a publication, which is replaced when it is lost, at most once a second. Owned by the
 * duty-cycle thread; only opening and replacing allocate.
 * <p>
 * The publication to a silent peer stays: Aeron keeps sending setup messages, and it is connected as soon as the peer
 * answers. If a message is too long for the term buffers, the publication is replaced by one with longer ones: the log
 * may hold entries of a leader with other settings.
 */
final class OutboundStream implements AutoCloseable
{
    private final Aeron aeron;
    private String channel;
    private final int streamId;
    private final int memberId;
    private final PeerLinkListener listener;

    /** Null until the next attempt. */
    private AsyncPublication publication;
    private long nextAttemptNs;
    private long nextReportNs;
    private long nowNs;
    private boolean isTooLongReported;

    OutboundStream(
        final Aeron aeron,
        final String channel,
        final int streamId,
        final int memberId,
        final PeerLinkListener listener,
        final long nowNs)
    {
        this.aeron = aeron;
        this.channel = channel;
        this.streamId = streamId;
        this.memberId = memberId;
        this.listener = listener;
        this.nowNs = nowNs;
        this.nextAttemptNs = nowNs;
        this.nextReportNs = nowNs;
    }

    boolean isConnected()
    {
        return null != publication && publication.isConnected();
    }

    boolean hasRoom()
    {
        return null != publication && publication.hasRoom();
    }

    /** Bytes of shared memory that it takes. */
    long length()
    {
        return null == publication || !publication.isReady() ? 0 : TermLengths.streamLength(publication.termLength());
    }

    /** See {@link PeerLink#offer}. */
    boolean offer(
        final DirectBuffer header,
        final int headerOffset,
        final int headerLength,
        final DirectBuffer body,
        final int bodyOffset,
        final int bodyLength,
        final boolean isRoutine)
    {
        if (null == publication || !publication.isReady())
        {
            return false;
        }
        if (bodyLength > publication.maxMessageLength() - headerLength)
        {
            onTooLong(headerLength + bodyLength);
            return false;
        }
        return Outlet.SENT == publication.offer(
            header, headerOffset, headerLength, body, bodyOffset, bodyLength, isRoutine);
    }

    private void onTooLong(final int length)
    {
        if (length <= CommandLength.MAX_MESSAGE)
        {
            channel = AeronPeersContext.withTermsFor(channel, length);
            close();
        }
        else if (!isTooLongReported)
        {
            isTooLongReported = true;
            nextReportNs = nowNs + AeronPeers.RETRY_INTERVAL_NS;
            listener.onMessageTooLong(memberId, streamId, length, publication.maxMessageLength());
        }
    }

    /** Opens the publication, or replaces a lost one. Never blocks. */
    int doWork(final long timeNs)
    {
        nowNs = timeNs;
        isTooLongReported &= nowNs - nextReportNs < 0;
        if (null != publication)
        {
            return check();
        }
        if (aeron.isClosed() || nowNs - nextAttemptNs < 0)
        {
            return 0;
        }
        nextAttemptNs = nowNs + AeronPeers.RETRY_INTERVAL_NS;
        try
        {
            publication = new AsyncPublication(aeron, channel, streamId);
        }
        catch (final RuntimeException ex)
        {
            listener.onChannelError(memberId, streamId, ex);
        }
        return 1;
    }

    private int check()
    {
        final boolean isInError = publication.isInError();
        if (publication.isConnected() || !isInError && !publication.isLost())
        {
            return 0;
        }
        final RuntimeException refusal = publication.refusal();
        close();
        listener.onChannelError(memberId, streamId, null != refusal ? refusal : new AeronException(
            "a publication to a peer was lost: " + (isInError ? "channel in error " : "closed ") + channel));
        return 1;
    }

    @Override
    public void close()
    {
        CloseHelper.close(publication);
        publication = null;
    }
}
