package io.ukehi.internal.statemachine;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ukehi.statemachine.ClientIdentity;
import java.util.Arrays;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * Who has opened a session, in entries and snapshots: the code of the role (1 byte), the length of the name (1), and
 * the name in UTF-8. A client without a certificate takes no bytes.
 * <p>
 * The name and the role stand only in the entry that opens the session, so that security makes no command longer.
 */
public final class SessionOwner
{
    /** Greatest length in bytes. */
    public static final int MAX_LENGTH = 2 + ClientIdentity.MAX_NAME_LENGTH;

    private SessionOwner()
    {
    }

    /** Logs, snapshots and digests contain these codes, so they never change. */
    static int code(final ClientIdentity.Role role)
    {
        return switch (role)
        {
            case READ -> 0;
            case WRITE -> 1;
            case ADMIN -> 2;
            case MEMBER -> 3;
        };
    }

    private static ClientIdentity.Role role(final int code)
    {
        return Arrays.stream(ClientIdentity.Role.values()).filter(role -> code == code(role)).findAny().orElse(null);
    }

    /** Returns the end of what was written. The owner may be null. */
    public static int write(final ClientIdentity owner, final MutableDirectBuffer buffer, final int offset)
    {
        if (null == owner)
        {
            return offset;
        }
        final byte[] name = owner.name().getBytes(UTF_8);
        buffer.putByte(offset, (byte)code(owner.role()));
        buffer.putByte(offset + 1, (byte)name.length);
        buffer.putBytes(offset + 2, name);
        return offset + 2 + name.length;
    }

    static ClientIdentity read(final SessionReader in)
    {
        final int offset = in.skip(2);
        final int nameLength = in.buffer().getByte(offset + 1) & 0xFF;
        in.skip(nameLength);
        final ClientIdentity owner = read(in.buffer(), offset, 2 + nameLength);
        in.check(null != owner, "owner with length", nameLength);
        return owner;
    }

    /** Null if the bytes begin with no owner, on every replica alike. The length may be negative. */
    static ClientIdentity read(final DirectBuffer buffer, final int offset, final int length)
    {
        if (length < 2)
        {
            return null;
        }
        final ClientIdentity.Role role = role(buffer.getByte(offset));
        final int nameLength = buffer.getByte(offset + 1) & 0xFF;
        return null == role || 2 + nameLength > Math.min(length, MAX_LENGTH) ? null :
            new ClientIdentity(buffer.getStringWithoutLengthUtf8(offset + 2, nameLength), role);
    }
}
