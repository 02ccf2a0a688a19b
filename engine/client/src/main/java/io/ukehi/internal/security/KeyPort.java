package io.ukehi.internal.security;

import io.ukehi.internal.tcp.TcpPort;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.security.GeneralSecurityException;

/**
 * A member's {@link TcpPort}, at which others ask for keys. If the member answers HTTP at the same port, the port
 * passes on the connections that do not begin with TLS.
 */
public final class KeyPort implements AutoCloseable
{
    final TcpPort port;
    private final Keyring keyring;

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
    }

    private void answer(final Socket socket, final byte[] firstBytes)
    {
        try
        {
            KeyExchange.answer(keyring, socket, firstBytes);
        }
        catch (final IOException | GeneralSecurityException ex)
        {
            // A process may end at any moment. One that still needs keys reports a break itself.
            if (!KeyExchange.isBreak(ex))
            {
                keyring.warn(
                    "no keys for " + socket.getInetAddress().getHostAddress() + ": " + KeyExchange.reasonOf(ex));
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
