package io.ukehi.internal.client.session;

import io.ukehi.codecs.client.CommandKind;
import io.ukehi.codecs.entry.KeyedCommandEntryEncoder;
import io.ukehi.codecs.entry.NumberedCommandEntryEncoder;
import io.ukehi.codecs.entry.SettleEntryEncoder;
import io.ukehi.internal.bounded.Memory;
import io.ukehi.internal.client.link.ClientPort;
import io.ukehi.once.RequestKey;
import io.ukehi.once.Sender;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.TimeUnit;

import static java.nio.charset.StandardCharsets.US_ASCII;

/** The kind of a command, and the bytes that come before the user's bytes in its body. May be reused. */
public final class CommandHead
{
    /** Of a command with neither key nor number. It must not be changed. */
    public static final CommandHead PLAIN = new CommandHead(null);

    /** Of a command whose number is one above its sender's highest. It must not be changed. */
    public static final CommandHead NEXT_NUMBER = new CommandHead(null).as(CommandKind.NEXT_NUMBER, 0);

    private static final int KEY_OFFSET = KeyedCommandEntryEncoder.BLOCK_LENGTH;
    private static final int FIRST_SENT_OFFSET = SettleEntryEncoder.firstSentNsEncodingOffset();

    CommandKind kind = CommandKind.PLAIN;
    int length;

    /** The encoded head, unless one of the next two fields stands for it. Null if one always does. */
    private final byte[] bytes;
    /** Of a keyed command; null if the key was given as bytes. */
    private RequestKey key;
    private long number;

    private CommandHead(final byte[] bytes)
    {
        this.bytes = bytes;
    }

    /** A head with room for any key or number. */
    public static CommandHead reusable()
    {
        return new CommandHead(new byte[KEY_OFFSET + RequestKey.MAX_LENGTH]);
    }

    public static CommandHead of(final RequestKey key)
    {
        return new CommandHead(null).key(key);
    }

    public static CommandHead of(final long number)
    {
        return new CommandHead(null).number(number);
    }

    /** @param firstSent null if it is only known to be within the retention. */
    public static CommandHead settling(final RequestKey key, final Instant firstSent)
    {
        final CommandHead head = new CommandHead(new byte[SettleEntryEncoder.BLOCK_LENGTH + key.length()]);
        final long firstSentNs = null == firstSent ? 0 :
            Math.max(1, TimeUnit.NANOSECONDS.convert(Duration.between(Instant.EPOCH, firstSent)));
        Memory.putWord(head.bytes, FIRST_SENT_OFFSET, firstSentNs);
        key.putInto(new UnsafeBuffer(head.bytes), SettleEntryEncoder.BLOCK_LENGTH);
        return head.as(CommandKind.SETTLE, head.bytes.length);
    }

    /** @throws IllegalArgumentException if no sender can have that name. */
    public static CommandHead removing(final String name)
    {
        if (!Sender.isName(name))
        {
            throw new IllegalArgumentException("a sender's name has " + Sender.NAME_RULE + ": \"" + name + "\"");
        }
        return new CommandHead(name.getBytes(US_ASCII)).as(CommandKind.REMOVE_SENDER, name.length());
    }

    public CommandHead key(final RequestKey newKey)
    {
        key = newKey;
        return as(CommandKind.KEYED, KEY_OFFSET + newKey.length());
    }

    /** @throws IllegalArgumentException if no key has that length. */
    public CommandHead key(final DirectBuffer buffer, final int offset, final int keyLength)
    {
        RequestKey.checkLength(keyLength);
        Memory.read(buffer, offset, bytes, KEY_OFFSET, keyLength);
        bytes[0] = (byte)keyLength;
        key = null;
        return as(CommandKind.KEYED, KEY_OFFSET + keyLength);
    }

    /** @throws IllegalArgumentException if the number is below 1. */
    public CommandHead number(final long number)
    {
        if (number < 1)
        {
            throw new IllegalArgumentException("a sender's numbers are 1 or greater, not " + number);
        }
        this.number = number;
        return as(CommandKind.NUMBERED, NumberedCommandEntryEncoder.BLOCK_LENGTH);
    }

    private CommandHead as(final CommandKind newKind, final int newLength)
    {
        kind = newKind;
        length = newLength;
        return this;
    }

    /** Writes a head that is not empty into a buffer that wraps a whole array. */
    void putInto(final MutableDirectBuffer records, final int offset)
    {
        final byte[] array = records.byteArray();
        if (CommandKind.NUMBERED == kind)
        {
            Memory.putWord(array, offset, number);
        }
        else if (null != key)
        {
            array[offset] = (byte)key.length();
            key.putInto(records, offset + KEY_OFFSET);
        }
        else
        {
            System.arraycopy(bytes, 0, array, offset, length);
        }
    }

    /** The sender's number; 0 if there is none. */
    public long number()
    {
        return CommandKind.NUMBERED == kind ? number : 0;
    }

    public boolean hasKey()
    {
        return CommandKind.KEYED == kind || CommandKind.SETTLE == kind;
    }

    public boolean isPlain()
    {
        return CommandKind.PLAIN == kind;
    }

    /** Length in bytes. */
    public int length()
    {
        return length;
    }

    /** Just before a request to settle is sent, notes how long ago its key was first sent. */
    public void stamp(final ClientPort port)
    {
        if (CommandKind.SETTLE == kind)
        {
            final long ageNs = Math.max(0, port.epochNs() - Memory.getWord(bytes, FIRST_SENT_OFFSET));
            Memory.putWord(bytes, SettleEntryEncoder.ageNsEncodingOffset(), ageNs);
        }
    }
}
