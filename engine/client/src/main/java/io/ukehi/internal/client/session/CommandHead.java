package io.ukehi.internal.client.session;

import io.ukehi.codecs.client.CommandKind;
import io.ukehi.codecs.entry.KeyedCommandEntryEncoder;
import io.ukehi.codecs.entry.NumberedCommandEntryEncoder;
import io.ukehi.codecs.entry.SettleEntryEncoder;
import io.ukehi.internal.client.link.ClientPort;
import io.ukehi.once.RequestKey;
import io.ukehi.once.Sender;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.TimeUnit;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

/** The kind of a command, and the bytes that come before the user's bytes in its record. May be reused. */
public final class CommandHead
{
    /** Of a command with neither key nor number. It must not be changed. */
    public static final CommandHead PLAIN = new CommandHead(0);

    /** Of a command whose number is one above its sender's highest. It must not be changed. */
    public static final CommandHead NEXT_NUMBER = new CommandHead(0).as(CommandKind.NEXT_NUMBER, 0);

    private static final int KEY_OFFSET = KeyedCommandEntryEncoder.BLOCK_LENGTH;
    private static final int FIRST_SENT_OFFSET = SettleEntryEncoder.firstSentNsEncodingOffset();

    final UnsafeBuffer bytes;
    CommandKind kind = CommandKind.PLAIN;
    int length;

    private CommandHead(final int capacity)
    {
        bytes = new UnsafeBuffer(new byte[capacity]);
    }

    /** A head with room for any key or number. */
    public static CommandHead reusable()
    {
        return new CommandHead(KEY_OFFSET + RequestKey.MAX_LENGTH);
    }

    public static CommandHead of(final RequestKey key)
    {
        return new CommandHead(KEY_OFFSET + key.length()).key(key);
    }

    public static CommandHead of(final long number)
    {
        return new CommandHead(NumberedCommandEntryEncoder.BLOCK_LENGTH).number(number);
    }

    /** @param firstSent null if it is only known to be within the retention. */
    public static CommandHead settling(final RequestKey key, final Instant firstSent)
    {
        final CommandHead head = new CommandHead(SettleEntryEncoder.BLOCK_LENGTH + key.length());
        final long firstSentNs = null == firstSent ? 0 :
            Math.max(1, TimeUnit.NANOSECONDS.convert(Duration.between(Instant.EPOCH, firstSent)));
        head.bytes.putLong(FIRST_SENT_OFFSET, firstSentNs, LITTLE_ENDIAN);
        key.putInto(head.bytes, SettleEntryEncoder.BLOCK_LENGTH);
        return head.as(CommandKind.SETTLE, head.bytes.capacity());
    }

    /** @throws IllegalArgumentException if no sender can have that name. */
    public static CommandHead removing(final String name)
    {
        if (!Sender.isName(name))
        {
            throw new IllegalArgumentException("a sender's name has " + Sender.NAME_RULE + ": \"" + name + "\"");
        }
        final CommandHead head = new CommandHead(name.length());
        return head.as(CommandKind.REMOVE_SENDER, head.bytes.putStringWithoutLengthAscii(0, name));
    }

    public CommandHead key(final RequestKey key)
    {
        key.putInto(bytes, KEY_OFFSET);
        return keyed(key.length());
    }

    /** @throws IllegalArgumentException if no key has that length. */
    public CommandHead key(final DirectBuffer buffer, final int offset, final int keyLength)
    {
        RequestKey.checkLength(keyLength);
        bytes.putBytes(KEY_OFFSET, buffer, offset, keyLength);
        return keyed(keyLength);
    }

    private CommandHead keyed(final int keyLength)
    {
        bytes.putByte(0, (byte)keyLength);
        return as(CommandKind.KEYED, KEY_OFFSET + keyLength);
    }

    /** @throws IllegalArgumentException if the number is below 1. */
    public CommandHead number(final long number)
    {
        if (number < 1)
        {
            throw new IllegalArgumentException("a sender's numbers are 1 or greater, not " + number);
        }
        bytes.putLong(0, number, LITTLE_ENDIAN);
        return as(CommandKind.NUMBERED, NumberedCommandEntryEncoder.BLOCK_LENGTH);
    }

    private CommandHead as(final CommandKind newKind, final int newLength)
    {
        kind = newKind;
        length = newLength;
        return this;
    }

    /** The sender's number; 0 if there is none. */
    public long number()
    {
        return CommandKind.NUMBERED == kind ? bytes.getLong(0, LITTLE_ENDIAN) : 0;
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
            final long ageNs = Math.max(0, port.epochNs() - bytes.getLong(FIRST_SENT_OFFSET, LITTLE_ENDIAN));
            bytes.putLong(SettleEntryEncoder.ageNsEncodingOffset(), ageNs, LITTLE_ENDIAN);
        }
    }
}
