package io.ukehi.internal.aeron.offload;

import java.io.IOException;
import java.net.PortUnreachableException;
import java.nio.ByteBuffer;
import java.util.function.Consumer;

/**
 * Sends the datagrams of a long message with one {@link UdpOffload system call}. Aeron's driver splits the message into
 * datagrams of one length, and only the last one is shorter. They lie one after the other in a term buffer of the
 * publication, which keeps them for much longer than they wait here.
 * <p>
 * Datagrams wait only for room in the socket. Those that it refuses are lost, and the receiver asks for them again.
 * Otherwise they would hold up all streams of the socket.
 * <p>
 * Owned by one thread.
 */
public final class GatheringSocket
{
    /** A shorter datagram is seldom followed by another one of its length, so it is sent at once. */
    public static final int MIN_LENGTH = 1024;

    /** After a refusal so many long datagrams are sent one by one. Then the path may be another one. */
    static final int PAUSE_COUNT = 10_000;

    private static final int REFUSED = -1;

    /** A connected socket. */
    public interface Socket
    {
        /** Returns the length, or 0 if the socket is full. */
        int write(ByteBuffer bytes) throws IOException;

        /** As {@link UdpOffload#split}. */
        boolean split(int length);

        /** Reports why a datagram could not be sent. */
        void onRefused(IOException reason);

        /**
         * Tells the outcome of a write while the kernel was to split long ones.
         *
         * @param length  of each datagram, with the {@link #overhead()}.
         * @param refusal null if the kernel has taken the write.
         */
        default void onLongWrite(final int length, final IOException refusal)
        {
        }

        /** The most bytes that it adds to each datagram. */
        default int overhead()
        {
            return 0;
        }
    }

    private final Socket socket;
    private final Consumer<GatheringSocket> onWaiting;

    /** Has the datagrams that wait; null if there are none. */
    private ByteBuffer termBuffer;
    private int begin;
    private int end;
    /** Where the next datagram must end at the latest. */
    private int limit;
    private int datagramLength;
    /** The kernel splits every longer write into datagrams of this length, also a single datagram; 0 for none. */
    private int splitLength;
    private int pauseCount;
    /** Whether a socket that seals was full. Each attempt seals anew, so the rest of what waits goes one by one. */
    private boolean wasFull;

    /** @param onWaiting is called when a datagram begins to wait, and must soon {@link #flush()}. */
    public GatheringSocket(final Socket socket, final Consumer<GatheringSocket> onWaiting)
    {
        this.socket = socket;
        this.onWaiting = onWaiting;
    }

    /** Returns the length of the datagram if it was sent or waits here, and 0 if it must be sent again. */
    public int send(final ByteBuffer datagram)
    {
        final int position = datagram.position();
        final int length = datagram.remaining();
        if (null != termBuffer && !isNext(datagram))
        {
            final boolean isSent = flush();
            // What was sent may lie in the same buffer.
            datagram.limit(position + length).position(position);
            if (!isSent)
            {
                return 0;
            }
        }
        if (null == termBuffer)
        {
            if (length < MIN_LENGTH || pauseCount > 0 && --pauseCount > 0)
            {
                return Math.max(0, sendAlone(datagram));
            }
            termBuffer = datagram;
            wasFull = false;
            begin = position;
            limit = position + length *
                Math.clamp(UdpOffload.MAX_LENGTH / (length + socket.overhead()), 1, UdpOffload.MAX_DATAGRAMS);
            datagramLength = length;
            onWaiting.accept(this);
        }
        end = position + length;
        if (length < datagramLength || end + length > limit)
        {
            limit = end;
            flush();
        }
        return length;
    }

    /** Whether datagrams wait, whose bytes must stay as they are. */
    public boolean isWaiting()
    {
        return null != termBuffer;
    }

    private boolean isNext(final ByteBuffer datagram)
    {
        return termBuffer == datagram && end == datagram.position() && datagram.remaining() <= datagramLength &&
            datagram.limit() <= limit;
    }

    /** Sends what waits. Returns false if some of it waits on, because the socket takes nothing more now. */
    public boolean flush()
    {
        while (null != termBuffer)
        {
            final boolean isTogether = 0 == pauseCount && !wasFull && end - begin > datagramLength;
            final int length = isTogether ? end - begin : Math.min(datagramLength, end - begin);
            termBuffer.limit(begin + length).position(begin);
            final int sent = isTogether ? sendTogether() : sendAlone(termBuffer);
            wasFull |= 0 == sent && socket.overhead() > 0;
            if (0 == sent)
            {
                return false;
            }
            if (REFUSED != sent || !isTogether)
            {
                begin += length;
                termBuffer = begin == end ? null : termBuffer;
            }
        }
        return true;
    }

    /** Before a term buffer is unmapped: sends what waits, and loses what the socket does not take now. */
    public void flushOrLose()
    {
        flush();
        termBuffer = null;
    }

    private int sendTogether()
    {
        try
        {
            if (split(datagramLength))
            {
                final int sent = write(termBuffer);
                if (sent > 0)
                {
                    socket.onLongWrite(datagramLength + socket.overhead(), null);
                }
                return sent;
            }
        }
        catch (final IOException ex)
        {
            // The path takes only shorter datagrams, or its device cannot split. Any other reason concerns each
            // datagram, and is reported then.
            socket.onLongWrite(datagramLength + socket.overhead(), ex);
        }
        pauseCount = PAUSE_COUNT;
        split(0);
        return REFUSED;
    }

    private int sendAlone(final ByteBuffer datagram)
    {
        if (datagram.remaining() > splitLength)
        {
            split(0);
        }
        try
        {
            return write(datagram);
        }
        catch (final IOException ex)
        {
            pauseCount = PAUSE_COUNT;
            // While the option is set, the kernel makes no IP fragments for a narrow path.
            final int length = splitLength;
            if (0 != length && split(0))
            {
                socket.onLongWrite(length + socket.overhead(), ex);
                return sendAlone(datagram);
            }
            socket.onRefused(ex);
            return REFUSED;
        }
    }

    private int write(final ByteBuffer bytes) throws IOException
    {
        try
        {
            return socket.write(bytes);
        }
        catch (final PortUnreachableException ignore)
        {
            // It is about an earlier datagram.
            return 0;
        }
    }

    private boolean split(final int length)
    {
        if (splitLength != length && socket.split(length))
        {
            splitLength = length;
        }
        return splitLength == length;
    }
}
