package io.ukehi.internal.aeron.socket;

import io.aeron.driver.MediaDriver;
import io.aeron.driver.NetworkPublication;
import io.aeron.driver.status.SystemCounterDescriptor;
import io.ukehi.internal.aeron.offload.UdpOffload;
import io.ukehi.internal.aeron.stream.StreamKey;
import io.ukehi.internal.aeron.version.StreamDuties;
import java.util.ArrayDeque;
import org.agrona.collections.Long2ObjectHashMap;

/**
 * Lets the publications that probably have more data send them between two cycles of the driver's sender. A cycle
 * visits every publication and sends only one datagram of each, so idle streams would make each datagram expensive.
 * <p>
 * A stream is busy after it has sent a long datagram or got a status message, and until it sends nothing. Busy streams
 * take turns. The sender's cycles still serve all streams, so a stream that this class overlooks is only slower.
 * <p>
 * Owned by the thread of the driver's sender.
 */
final class BusyStreams
{
    /** The bytes of one turn, which fill one system call. */
    static final int TURN_LENGTH = UdpOffload.MAX_LENGTH;

    /** The bytes of all turns between two calls of {@link #renewBudget}, so that the duty cycle stays short. */
    static final int BUDGET_LENGTH = 1024 * 1024;

    private static final class Stream
    {
        private final NetworkPublication publication;
        private boolean isBusy;

        Stream(final NetworkPublication publication)
        {
            this.publication = publication;
        }
    }

    private final boolean canSend;
    /** By {@link StreamKey#of}. */
    private final Long2ObjectHashMap<Stream> streams = new Long2ObjectHashMap<>();
    private final ArrayDeque<Stream> line = new ArrayDeque<>();
    private MediaDriver.Context context;
    private int budgetLength;
    private boolean isInTurn;

    /** @param canSend as {@link StreamDuties#canSend()}. If not, no stream is ever busy. */
    BusyStreams(final boolean canSend)
    {
        this.canSend = canSend;
    }

    /** Takes the driver's context, which has its clock and counters only after the launch. */
    void belongTo(final MediaDriver.Context driverContext)
    {
        context = driverContext;
    }

    void add(final NetworkPublication publication)
    {
        if (canSend)
        {
            streams.put(StreamKey.of(publication.sessionId(), publication.streamId()), new Stream(publication));
        }
    }

    void remove(final NetworkPublication publication)
    {
        streams.remove(StreamKey.of(publication.sessionId(), publication.streamId()));
        // The map may have had another one, because a user can give two channels the same ids.
        line.removeIf(stream -> publication == stream.publication);
    }

    /** Whether a stream has its turn. Its datagrams need not be reported. */
    boolean isInTurn()
    {
        return isInTurn;
    }

    void onBusy(final int sessionId, final int streamId)
    {
        final Stream stream = streams.get(StreamKey.of(sessionId, streamId));
        if (null != stream && !stream.isBusy)
        {
            stream.isBusy = true;
            line.addLast(stream);
        }
    }

    void renewBudget()
    {
        budgetLength = BUDGET_LENGTH;
    }

    /**
     * Gives each busy stream one turn. Those for which the budget is too short are the first next time. The driver must
     * not be closed. Returns the bytes sent.
     */
    int takeTurns()
    {
        final int budgetBefore = budgetLength;
        for (int i = line.size(); i > 0 && budgetLength > 0; i--)
        {
            final Stream stream = line.removeFirst();
            budgetLength -= takeTurn(stream);
            if (stream.isBusy)
            {
                line.addLast(stream);
            }
        }
        return budgetBefore - budgetLength;
    }

    private int takeTurn(final Stream stream)
    {
        final long nowNs = context.senderCachedNanoClock().nanoTime();
        int length = 0;
        stream.isBusy = false;
        isInTurn = true;
        try
        {
            int sent;
            do
            {
                sent = StreamDuties.send(stream.publication, nowNs);
                length += sent;
            }
            while (sent > 0 && length + sent <= TURN_LENGTH);
            stream.isBusy = sent > 0;
        }
        catch (final Exception ex)
        {
            context.countedErrorHandler().onError(ex);
        }
        finally
        {
            isInTurn = false;
        }
        context.systemCounters().get(SystemCounterDescriptor.BYTES_SENT).getAndAddRelease(length);
        return length;
    }
}
