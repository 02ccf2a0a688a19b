package io.ukehi.internal.mirror;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ukehi.statemachine.ClientIdentity;
import org.agrona.DirectBuffer;

/**
 * The names in the headers of a session's commands. Mirrors and the notes of snapshots get them as three lines of
 * UTF-8: the sender's name, the client's role, and the client's name. A line is empty if there is no such name.
 *
 * @param sender null if the session holds no name.
 * @param client null for a client without a certificate.
 */
public record SessionNames(String sender, ClientIdentity client)
{
    public static final SessionNames NONE = new SessionNames(null, null);

    public byte[] encode()
    {
        return ((null == sender ? "" : sender) + '\n' +
            (null == client ? "\n" : client.role().name() + '\n' + client.name())).getBytes(UTF_8);
    }

    public static SessionNames decode(final DirectBuffer buffer, final int offset, final int length)
    {
        final String[] lines = buffer.getStringWithoutLengthUtf8(offset, length).split("\n", 3);
        return new SessionNames(lines[0].isEmpty() ? null : lines[0],
            lines[1].isEmpty() ? null : new ClientIdentity(lines[2], ClientIdentity.Role.valueOf(lines[1])));
    }
}
