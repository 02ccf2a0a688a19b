package io.ukehi.internal.records;

import java.util.Arrays;
import java.util.Objects;
import java.util.function.ObjIntConsumer;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.MutableDirectBuffer;

/** Encodes and decodes one type, as a value or as a key. It is immutable. */
public final class Format
{
    final Shape shape;
    final boolean isKey;
    private final String name;
    private final Coder coder;
    private final int highestVersion;

    private Format(final Class<?> type, final Marks marks, final boolean isKey)
    {
        this.isKey = isKey;
        name = type.getSimpleName();
        shape = Derivation.shapeOf(type, marks);
        coder = isKey ? KeyFormat.coderOf(shape, name) : ValueFormat.coderOf(shape);
        highestVersion = shape.declarations().stream().mapToInt(Shape.Declared::highestVersion).max().orElse(0);
    }

    public static Format ofValues(final Class<?> type, final Marks marks)
    {
        return new Format(type, marks, false);
    }

    public static Format ofKeys(final Class<?> type, final Marks marks)
    {
        return new Format(type, marks, true);
    }

    public int highestVersion()
    {
        return highestVersion;
    }

    /** Returns the length. Throws an {@link IllegalArgumentException} if the value has no encoding. */
    public int encode(
        final Object value, final MutableDirectBuffer buffer, final int offset, final int version,
        final ObjIntConsumer<String> onOmitted)
    {
        checked(version);
        // Each access to a table encodes a key. For the commonest ones, an Output costs more than the access.
        if (isKey && Plain.LONG == shape && value instanceof final Long number)
        {
            return KeyFormat.putLong(number, buffer, offset);
        }
        if (isKey && Plain.STRING == shape && value instanceof final String text && KeyFormat.isPlain(text))
        {
            return KeyFormat.putPlain(text, buffer, offset);
        }
        return encodeThroughOutput(value, buffer, offset, version, onOmitted);
    }

    private int encodeThroughOutput(
        final Object value, final MutableDirectBuffer buffer, final int offset, final int version,
        final ObjIntConsumer<String> onOmitted)
    {
        final Output out = Output.open(version);
        if (version < highestVersion)
        {
            out.onOmitted = onOmitted;
        }
        try
        {
            coder.write(out, Output.notNull(value));
            return out.copyTo(buffer, offset);
        }
        catch (final Fault fault)
        {
            throw cannotEncode(fault);
        }
        finally
        {
            out.close();
        }
    }

    /** Encodes the first components of a key. */
    public byte[] prefix(final Object[] components)
    {
        if (!(coder instanceof final RecordCoder record))
        {
            throw cannotEncode(new Fault("only a record has a prefix. Encode whole keys as the ends of the range"));
        }
        final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        final Output out = Output.open(highestVersion);
        try
        {
            record.writePrefix(out, components);
            final int length = out.copyTo(buffer, 0);
            return Arrays.copyOf(buffer.byteArray(), length);
        }
        catch (final Fault fault)
        {
            throw cannotEncode(fault);
        }
        finally
        {
            out.close();
        }
    }

    /** Throws a {@link Fault} if the bytes are malformed. */
    public Object decode(
        final DirectBuffer buffer, final int offset, final int length, final int version, final boolean isLenient)
    {
        Objects.checkFromIndexSize(offset, length, buffer.capacity());
        if (length > Limits.MAX_LENGTH)
        {
            throw new Fault(Limits.TOO_LONG).within(name);
        }
        final Input in = Input.open(buffer, offset, length, checked(version), isLenient);
        try
        {
            final Object value = coder.read(in);
            if (in.remaining() > 0)
            {
                throw in.fault("the value has ended, but bytes are left");
            }
            return value;
        }
        catch (final Fault fault)
        {
            throw fault.within(name);
        }
        finally
        {
            in.close();
        }
    }

    private IllegalArgumentException cannotEncode(final Fault fault)
    {
        return new IllegalArgumentException("cannot encode " + name + fault.path() + ": " + fault.getMessage());
    }

    private static int checked(final int version)
    {
        if (version < 0)
        {
            throw new IllegalArgumentException("the version must be 0 or more, but is " + version);
        }
        return version;
    }
}
