package io.ukehi.once;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.UUID;
import org.agrona.MutableDirectBuffer;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * Names a request, so that the cluster applies it once however often and by whichever process it is sent. A key has 1
 * to {@value #MAX_LENGTH} bytes, such as those of an HTTP header {@code Idempotency-Key}. If customers choose the keys,
 * put the customer's id before each key, so that no customer gets another's reply. Immutable.
 * <p>
 * <b>Retention.</b> The cluster keeps a key for {@code ukehi.keys.retention}, by the leader's clock. The time between
 * one leader's last entry and the next leader's first does not count. So no key expires because all members were down,
 * or because a clock leaps at the restart. A new retention also applies to the keys that are there already. A client
 * stops sending a command with a key when its session ends, or when the command has timed out and no reply has come for
 * a session timeout.
 * <p>
 * <b>Owners.</b> With security, keys belong to the name in the client's certificate, so one client can neither read nor
 * bar another's, even with the role {@code admin}. The clients of {@code node.client()} on all members share one name.
 * A client without a certificate shares its keys with all clients, so keys are private only once the members refuse
 * such clients. With several groups, each group has its own keys, and its own names of senders.
 * <p>
 * <b>Cost.</b> A key costs its own bytes in each command, and on every member a hash, a lookup in a large table, a copy
 * of the reply, and larger snapshots. Log subscribers get only the first command of a key.
 * <p>
 * <b>A new cluster</b> takes its first keys only after all its members have run at the same time, because they must
 * agree on the memory for keys. A new state machine version waits for that moment too, so an earlier key could keep the
 * refusal of a command that needs that version.
 */
public final class RequestKey
{
    /** Greatest length of a key in bytes. */
    public static final int MAX_LENGTH = 255;

    private final byte[] bytes;

    private RequestKey(final byte[] bytes)
    {
        checkLength(bytes.length);
        this.bytes = bytes;
    }

    /**
     * The key with the UTF-8 bytes of a text.
     *
     * @throws IllegalArgumentException if the text is empty or too long, or has half a surrogate pair.
     */
    public static RequestKey of(final String text)
    {
        final byte[] bytes = text.getBytes(UTF_8);
        // The encoder writes a question mark for half a pair, so two different texts would be one key.
        if (hasSurrogate(text) && !text.equals(new String(bytes, UTF_8)))
        {
            throw new IllegalArgumentException("a request key must be valid Unicode, and this one has half a " +
                "surrogate pair: do not cut a text between two such characters");
        }
        return new RequestKey(bytes);
    }

    private static boolean hasSurrogate(final String text)
    {
        for (int i = 0; i < text.length(); i++)
        {
            if (Character.isSurrogate(text.charAt(i)))
            {
                return true;
            }
        }
        return false;
    }

    /**
     * The key with a copy of these bytes.
     *
     * @throws IllegalArgumentException if there are none, or too many.
     */
    public static RequestKey of(final byte[] bytes)
    {
        return new RequestKey(bytes.clone());
    }

    /** The key with the 16 bytes of a UUID, the most significant first. It differs from that of the UUID's text. */
    public static RequestKey of(final UUID id)
    {
        return new RequestKey(ByteBuffer.allocate(2 * Long.BYTES)
            .putLong(id.getMostSignificantBits()).putLong(id.getLeastSignificantBits()).array());
    }

    /** @throws IllegalArgumentException if no key can have so many bytes. */
    public static void checkLength(final int length)
    {
        if (length < 1 || length > MAX_LENGTH)
        {
            throw new IllegalArgumentException("a request key has 1 to " + MAX_LENGTH + " bytes, not " + length +
                (length > 0 ? ": use a hash of it, such as SHA-256" : ""));
        }
    }

    /** Length in bytes. */
    public int length()
    {
        return bytes.length;
    }

    /** Copies the key's bytes into a buffer. */
    public void putInto(final MutableDirectBuffer buffer, final int offset)
    {
        buffer.putBytes(offset, bytes);
    }

    @Override
    public boolean equals(final Object other)
    {
        return other instanceof RequestKey that && Arrays.equals(bytes, that.bytes);
    }

    @Override
    public int hashCode()
    {
        return Arrays.hashCode(bytes);
    }

    /** The key's text, or its bytes in hexadecimal if they are no printable text. */
    @Override
    public String toString()
    {
        final String text = new String(bytes, UTF_8);
        return text.chars().anyMatch(c -> Character.isISOControl(c) || 0xFFFD == c) ?
            "0x" + HexFormat.of().formatHex(bytes) : text;
    }
}
