package io.ukehi.internal.security;

import io.ukehi.internal.tcp.TcpPort;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.security.GeneralSecurityException;
import javax.net.ssl.SSLSocket;

/**
 * A member's {@link TcpPort}, at which others ask for keys. If the member answers HTTP at the same port, the port
 * passes on the connections that do not begin with TLS, and takes {@link HttpsRelay HTTPS} too.
 */
public final class KeyPort implements AutoCloseable
{
    final TcpPort port;
    private final Keyring keyring;
    private volatile boolean hasHttp;

    /** Opens the port, and answers from then on. */
    public KeyPort(final Keyring keyring, final InetSocketAddress address) throws IOException
    {
        this.keyring = keyring;
        port = new TcpPort(address, keyring.workers.getThreadFactory(), this::answer, null);
    }

    public InetSocketAddress address()
    {
        return port.address();
    }

    /** Passes connections without TLS to a server, if they came to an address. That may be the wildcard. */
    public void passOn(final InetAddress address, final InetSocketAddress httpServer)
    {
        port.passOn(address, httpServer);
        hasHttp = true;
    }

    private void answer(final Socket socket, final byte[] firstBytes)
    {
        // The first connection may come before the constructor has ended.
        final InetSocketAddress httpServer = hasHttp ? port.httpServerFor(socket) : null;
        try
        {
            final SSLSocket tls = KeyExchange.shakeHands(
                keyring.credentials.sockets.createSocket(socket, new ByteArrayInputStream(firstBytes), true),
                null == httpServer ? new String[]{KeyExchange.PROTOCOL} :
                new String[]{KeyExchange.PROTOCOL, HttpsRelay.PROTOCOL});
            if (null == httpServer || KeyExchange.PROTOCOL.equals(tls.getApplicationProtocol()))
            {
                KeyExchange.answer(keyring, tls);
            }
            else
            {
                new HttpsRelay(socket, tls, keyring).run(port, httpServer);
            }
        }
        catch (final IOException | GeneralSecurityException ex)
        {
            // A process may end at any moment. One that still needs keys reports a break itself.
            if (!TlsFailures.isBreak(ex))
            {
                final String ownFault = TlsFailures.isRefusal(ex) ? keyring.credentials.ownFault() : null;
                keyring.warn("no keys for " + socket.getInetAddress().getHostAddress() + ": " +
                    (null != ownFault ? ownFault : TlsFailures.reasonOf(ex)));
            }
        }
    }

    /** Closes all connections. The port is free when this returns. */
    @Override
    public void close()
    {
        port.close();
    }
}
