package io.ukehi.internal.security;

import io.ukehi.internal.tcp.TcpPort;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ProtocolException;
import java.net.Proxy;
import java.net.Socket;
import java.nio.channels.ClosedChannelException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.time.Instant;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLSocket;
import org.agrona.CloseHelper;

/**
 * Passes one HTTP request from a connection of TLS to the member's HTTP server, and the answer back. So a backup and
 * its token travel encrypted, to a caller that has a certificate. No request of ours has a body, so one thread does
 * both.
 * <p>
 * Backups use HTTPS and not the encrypted streams of Aeron, so that one implementation sends all backups, away from the
 * duty cycle. The route for plain HTTP stays for released scripts.
 */
final class HttpsRelay
{
    static final String PROTOCOL = "http/1.1";

    private static final int PIECE_LENGTH = 16 * 1024;
    /** For the request, and for each piece of the answer. The HTTP server itself gives up after 5 s. */
    private static final long STALL_S = 15;
    private static final int END_OF_HEAD = '\r' << 24 | '\n' << 16 | '\r' << 8 | '\n';

    private final Socket connection;
    private final SSLSocket tls;
    private final Keyring keyring;
    private final byte[] piece = new byte[PIECE_LENGTH];

    HttpsRelay(final Socket connection, final SSLSocket tls, final Keyring keyring)
    {
        this.connection = connection;
        this.tls = tls;
        this.keyring = keyring;
    }

    /** The caller closes the connection. */
    void run(final TcpPort port, final InetSocketAddress httpServer) throws IOException
    {
        final int headLength = readHead();
        try
        {
            keyring.credentials.admit(KeyExchange.chainOf(tls), Instant.now());
        }
        catch (final GeneralSecurityException ex)
        {
            refuse("403 Forbidden", ex.getMessage());
            return;
        }
        if (port.keep(connection))
        {
            relay(headLength, httpServer);
        }
        else
        {
            refuse("503 Service Unavailable", "too many requests over HTTPS at a time: try again later");
        }
    }

    private void refuse(final String status, final String reason) throws IOException
    {
        tls.getOutputStream().write(
            ("HTTP/1.1 " + status + "\r\nConnection: close\r\n\r\n" + reason + "\n").getBytes(StandardCharsets.UTF_8));
        tls.shutdownOutput();
    }

    /** Within the port's time for a handshake. */
    private int readHead() throws IOException
    {
        final DataInputStream in = new DataInputStream(tls.getInputStream());
        int length = 0;
        for (int last = 0; END_OF_HEAD != last; length++)
        {
            if (piece.length == length)
            {
                throw new ProtocolException("its request is no HTTP, or longer than " + piece.length + " bytes");
            }
            piece[length] = in.readByte();
            last = last << Byte.SIZE | piece[length] & 0xFF;
        }
        return length;
    }

    private void relay(final int headLength, final InetSocketAddress httpServer) throws IOException
    {
        try (Socket server = new Socket(Proxy.NO_PROXY))
        {
            server.connect(httpServer, (int)TimeUnit.SECONDS.toMillis(STALL_S));
            server.setSoTimeout((int)TimeUnit.SECONDS.toMillis(STALL_S));
            server.getOutputStream().write(piece, 0, headLength);
            // The server then closes the connection after its answer.
            server.shutdownOutput();
            int count;
            do
            {
                count = server.getInputStream().read(piece);
                send(count);
            }
            while (count >= 0);
        }
    }

    /** Sends a piece, or the end if the count is negative. A write has no timeout of its own. */
    private void send(final int count) throws IOException
    {
        final Future<?> deadline;
        try
        {
            deadline = keyring.timer.schedule(() -> CloseHelper.quietClose(connection), STALL_S, TimeUnit.SECONDS);
        }
        catch (final RejectedExecutionException ignore) // The member is closing.
        {
            throw new ClosedChannelException();
        }
        try
        {
            if (count < 0)
            {
                tls.shutdownOutput();
            }
            else
            {
                tls.getOutputStream().write(piece, 0, count);
            }
        }
        finally
        {
            deadline.cancel(false);
        }
    }
}
