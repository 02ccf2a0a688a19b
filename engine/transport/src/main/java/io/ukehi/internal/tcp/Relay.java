package io.ukehi.internal.tcp;

import static java.nio.channels.SelectionKey.OP_CONNECT;
import static java.nio.channels.SelectionKey.OP_READ;
import static java.nio.channels.SelectionKey.OP_WRITE;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import org.agrona.CloseHelper;

/** Copies bytes between a caller and the HTTP server without blocking. The server limits the time of a request. */
final class Relay
{
    private static final int REQUEST_LENGTH = 2 * 1024;
    private static final int ANSWER_LENGTH = 16 * 1024;
    /** After so many parts of a long answer, the other connections have their turn. */
    private static final int MAX_PARTS = 16;

    /** How many bytes the caller has taken. */
    long answeredLength;
    /** When the answer has last moved. */
    long movedNs;
    private final SocketChannel caller;
    private final SelectionKey callerKey;
    private final SocketChannel server;
    private final SelectionKey serverKey;
    /** Both have the bytes that are still to be written between their position and their limit. */
    private final ByteBuffer request = ByteBuffer.allocate(REQUEST_LENGTH);
    private final ByteBuffer answer = ByteBuffer.allocate(ANSWER_LENGTH).flip();
    private boolean isRequestOver;

    Relay(final SelectionKey callerKey, final byte[] firstBytes, final InetSocketAddress address) throws IOException
    {
        this.callerKey = callerKey;
        caller = (SocketChannel)callerKey.channel();
        request.put(firstBytes).flip();
        server = SocketChannel.open();
        try
        {
            caller.setOption(StandardSocketOptions.TCP_NODELAY, true);
            server.setOption(StandardSocketOptions.TCP_NODELAY, true).configureBlocking(false);
            server.connect(address);
            serverKey = server.register(callerKey.selector(), OP_CONNECT, this);
        }
        catch (final IOException | RuntimeException ex)
        {
            server.close();
            throw ex;
        }
        callerKey.interestOps(0).attach(this);
    }

    /** Copies what can be copied now. Returns false when the connection has ended. */
    boolean copy(final long nowNs)
    {
        try
        {
            if (!server.finishConnect())
            {
                return true;
            }
            copyRequest();
            if (!copyAnswer(nowNs))
            {
                return false;
            }
        }
        catch (final IOException ignore)
        {
            // One side has gone.
            return false;
        }
        callerKey.interestOps((request.hasRemaining() || isRequestOver ? 0 : OP_READ) | (isWriting() ? OP_WRITE : 0));
        serverKey.interestOps((request.hasRemaining() ? OP_WRITE : 0) | (isWriting() ? 0 : OP_READ));
        return true;
    }

    private void copyRequest() throws IOException
    {
        if (isRequestOver)
        {
            return;
        }
        final boolean hasEnded = caller.read(request.compact()) < 0;
        request.flip();
        try
        {
            server.write(request);
            if (hasEnded && !request.hasRemaining())
            {
                isRequestOver = true;
                server.shutdownOutput();
            }
        }
        catch (final IOException ignore)
        {
            // The server takes no more, but its answer may still be on the way.
            isRequestOver = true;
            request.limit(0);
        }
    }

    private boolean copyAnswer(final long nowNs) throws IOException
    {
        for (int i = 0; i < MAX_PARTS; i++)
        {
            if (!isWriting())
            {
                final int length = server.read(answer.clear());
                answer.flip();
                if (length <= 0)
                {
                    return 0 == length;
                }
                movedNs = nowNs;
            }
            final int written = caller.write(answer);
            if (0 == written)
            {
                break;
            }
            answeredLength += written;
            movedNs = nowNs;
        }
        return true;
    }

    /** Whether a part of the answer waits for the caller to read. */
    boolean isWriting()
    {
        return answer.hasRemaining();
    }

    void close()
    {
        CloseHelper.quietCloseAll(caller, server);
    }
}
