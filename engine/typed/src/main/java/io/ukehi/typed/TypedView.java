package io.ukehi.typed;

import io.ukehi.internal.observe.StateView;
import io.ukehi.records.Codec;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.BiConsumer;
import org.agrona.concurrent.UnsafeBuffer;

/** Decodes a typed machine's commands, replies, messages and rows for a replay. */
record TypedView(TypedMachine<?, ?, ?> machine, StateView rows) implements StateView
{
    @Override
    public boolean visit(final int table, final BiConsumer<byte[], byte[]> visitor)
    {
        return rows.visit(table, visitor);
    }

    @Override
    public Object command(final byte[] bytes)
    {
        return decode(machine.codecs().commands(), bytes);
    }

    @Override
    public Object reply(final byte[] bytes)
    {
        try
        {
            return Envelope.open(bytes, machine.codecs().replies());
        }
        catch (final Refused refused)
        {
            return new Refusal(refused.getMessage());
        }
        catch (final RuntimeException ignore)
        {
            return bytes;
        }
    }

    /** A message without a number tells its type only if the machine has no other such type. */
    @Override
    public Object message(final byte[] bytes)
    {
        final OptionalInt number = NumberedCodec.numberOf(new UnsafeBuffer(bytes), 0, bytes.length);
        if (number.isPresent() && machine.hasNumbered(number.getAsInt()))
        {
            return decode(new NumberedCodec<>(
                number.getAsInt(), machine.codecOf(TypedMachine.NUMBERED_MESSAGES + number.getAsInt())), bytes);
        }
        final List<Codec<?>> plain = machine.codecsOfPlainMessages();

        return decode(1 == plain.size() ? plain.getFirst() : null, bytes);
    }

    @Override
    public Object key(final int table, final byte[] bytes)
    {
        return decode(machine.codecOf(TypedMachine.KEYS + table), bytes);
    }

    @Override
    public Object value(final int table, final byte[] bytes)
    {
        return decode(machine.codecOf(TypedMachine.VALUES + table), bytes);
    }

    private Object decode(final Codec<?> codec, final byte[] bytes)
    {
        try
        {
            return null == codec ? bytes : codec.decode(bytes, machine.encoder.version);
        }
        catch (final RuntimeException ignore)
        {
            // A client can send any bytes, and a codec for another format can throw anything.
            return bytes;
        }
    }
}
