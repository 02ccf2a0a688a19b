package io.ukehi.internal.security;

import io.ukehi.internal.tcp.TcpPort;
import io.ukehi.statemachine.ClientIdentity.Role;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.ProtocolException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.List;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;

/**
 * One key exchange: a connection of TLS 1.3 with certificates on both sides and the ALPN name {@code ukehi/1}.
 * <pre>
 *   asker                    member
 *   offer         --&gt;        opens with its own key from now on
 *                 &lt;--        role of the asker (1 byte: its ordinal + 1; 0 refuses and ends), offer
 *   done (1 byte) --&gt;        seals with the asker's key from now on
 *
 *   offer: process (8 bytes) | key id (4) | key (32), big-endian
 * </pre>
 * Each side offers the key with which the other one seals. So a side never opens with a key that it has not just
 * generated.
 * <p>
 * A process exchanges keys over TCP with the same address to which it sends its datagrams. So the exchange needs no
 * member ids, no list of members and no message schema. The price is that each member listens on two TCP ports, and
 * that only the certificate authority separates one cluster from another.
 */
final class KeyExchange
{
    /** For the whole connection, however slowly its bytes come. */
    static final long TIMEOUT_MS = TcpPort.TIMEOUT_MS;
    static final String PROTOCOL = "ukehi/1";

    private static final int REFUSED = 0;
    private static final int DONE = 1;

    /** The member knows this process's certificate, and does not admit it. */
    static final class Refusal extends GeneralSecurityException
    {
        private static final long serialVersionUID = 1L;

        Refusal()
        {
            super("it grants this process's certificate no role: see the member's file " + Credentials.ROLES_FILE);
        }
    }

    private final Keyring keyring;
    private final SSLSocket socket;
    private final DataInputStream in;
    private final List<X509Certificate> chain;
    private final int keyId;
    private final byte[] secret = new byte[DatagramKey.SECRET_LENGTH];
    private long otherProcess;
    private DatagramKey.Sealing sealingKey;

    /** @param socket whose handshake is done. */
    private KeyExchange(final Keyring keyring, final SSLSocket socket) throws IOException
    {
        this.keyring = keyring;
        this.socket = socket;
        if (!PROTOCOL.equals(socket.getApplicationProtocol()))
        {
            throw new ProtocolException("it does not speak " + PROTOCOL);
        }
        chain = chainOf(socket);
        in = new DataInputStream(socket.getInputStream());
        keyId = keyring.chooseKeyId();
        keyring.random.nextBytes(secret);
    }

    /** Asks a member on a connection, which the caller closes. */
    static Partner ask(final Keyring keyring, final Socket connection) throws IOException, GeneralSecurityException
    {
        return new KeyExchange(keyring, shakeHands(keyring.credentials.sockets.createSocket(
            connection, connection.getInetAddress().getHostAddress(), connection.getPort(), true), PROTOCOL)).ask();
    }

    /** Answers on a connection that {@link #shakeHands} has returned, and which the caller closes. */
    static void answer(final Keyring keyring, final SSLSocket socket) throws IOException, GeneralSecurityException
    {
        new KeyExchange(keyring, socket).answer();
    }

    /** Runs the handshake of TLS 1.3 with certificates on both sides, and offers these ALPN names. */
    static SSLSocket shakeHands(final Socket tls, final String... protocols) throws IOException
    {
        final SSLSocket socket = (SSLSocket)tls;
        final SSLParameters parameters = socket.getSSLParameters();
        parameters.setProtocols(new String[]{"TLSv1.3"});
        parameters.setApplicationProtocols(protocols);
        parameters.setNeedClientAuth(true);
        socket.setSSLParameters(parameters);
        socket.setTcpNoDelay(true);
        socket.startHandshake();
        // No session is resumed, so none is kept.
        socket.getSession().invalidate();
        return socket;
    }

    static List<X509Certificate> chainOf(final SSLSocket socket) throws IOException
    {
        return Arrays.stream(socket.getSession().getPeerCertificates()).map(X509Certificate.class::cast).toList();
    }

    /** The byte with which a member grants a role. It is never {@link #REFUSED}. */
    private static byte code(final Role role)
    {
        return switch (role)
        {
            case READ -> 1;
            case WRITE -> 2;
            case ADMIN -> 3;
            case MEMBER -> 4;
        };
    }

    private Partner ask() throws IOException, GeneralSecurityException
    {
        keyring.credentials.admitMember(chain);
        sendOffer();
        final int code = in.readUnsignedByte();
        final Role role =
            Arrays.stream(Role.values()).filter(each -> code == code(each)).findAny().orElseThrow(Refusal::new);
        readOffer();
        final Partner partner = keyring.admit(chain, otherProcess, keyId, secret).partner();
        keyring.sealWith(partner, sealingKey);
        partner.grantedRole = role;
        socket.getOutputStream().write(DONE);
        // To close with unread bytes would reset the connection, and the member might miss the last one.
        in.read();
        return partner;
    }

    private void answer() throws IOException, GeneralSecurityException
    {
        readOffer();
        final Keyring.Admission admission;
        try
        {
            admission = keyring.admit(chain, otherProcess, keyId, secret);
        }
        catch (final GeneralSecurityException ex)
        {
            socket.getOutputStream().write(REFUSED);
            throw ex;
        }
        final Partner partner = admission.partner();
        if (null == partner.sealingKey)
        {
            // Its first datagram may come before its last byte here.
            keyring.sealWith(partner, sealingKey);
        }
        sendOffer(code(admission.role()));
        if (DONE == in.read())
        {
            keyring.sealWith(partner, sealingKey);
        }
        socket.shutdownOutput();
    }

    private void sendOffer(final byte... head) throws IOException
    {
        socket.getOutputStream().write(ByteBuffer.allocate(head.length + Long.BYTES + Integer.BYTES + secret.length)
            .put(head).putLong(keyring.process).putInt(keyId).put(secret).array());
    }

    private void readOffer() throws IOException, GeneralSecurityException
    {
        otherProcess = in.readLong();
        final int otherKeyId = in.readInt();
        final byte[] otherSecret = new byte[secret.length];
        in.readFully(otherSecret);
        if (otherKeyId >= 0)
        {
            throw new GeneralSecurityException("its key has an invalid id");
        }
        sealingKey = new DatagramKey.Sealing(otherKeyId, otherSecret);
        sealingKey.chain = chain;
    }
}
