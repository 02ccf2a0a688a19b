package io.ukehi.internal.records;

import java.io.IOException;
import java.io.InputStream;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.util.List;

/**
 * Handles the commonest values in straight code, at their highest version. It reads short records of {@code long},
 * {@code int}, {@code short}, {@code boolean} and {@code String} components, and writes those without a string. The
 * positions stay in the CPU's registers, where a {@link Coder} keeps them in its {@link Input} or {@link Output}.
 * <p>
 * A flat coder declines all other values, and all malformed bytes, before it has run any code of the user. The general
 * coder then takes them, so each error has one source.
 */
abstract class FlatCoder
{
    /** Result of {@link #write}. */
    static final int DECLINED = -1;

    /** The bytes of {@link FlatRecord}; null if the class loader does not give them out. */
    private static final byte[] TEMPLATE = readTemplate();

    /** The array has a word to spare after the value. Returns null to decline. */
    abstract Object read(byte[] bytes, int at, int end) throws Throwable;

    /** The array has at least {@link Limits#FIRST_ARRAY_LENGTH} bytes. Returns the length, or {@link #DECLINED}. */
    abstract int write(Object value, byte[] bytes) throws Throwable;

    /** Returns null if no value of the shape is flat. */
    static FlatCoder of(final Shape shape)
    {
        return switch (shape)
        {
            case final Shape.RecordOf record when null != TEMPLATE && FlatReader.canRead(record) -> ofRecord(record);
            case final Shape.SealedOf sealed -> ofSealed(sealed);
            default -> Plain.LONG == shape ? new OfLong() : null;
        };
    }

    private static byte[] readTemplate()
    {
        try (InputStream file = FlatCoder.class.getResourceAsStream(FlatRecord.class.getSimpleName() + ".class"))
        {
            return null == file ? null : file.readAllBytes();
        }
        catch (final IOException | IllegalStateException ignore)
        {
            // Another class loader may just have closed the jar. The general coders give the same results.
            return null;
        }
    }

    private static FlatCoder ofRecord(final Shape.RecordOf record)
    {
        try
        {
            final List<MethodHandle> handles = List.of(FlatReader.of(record), FlatWriter.of(record));
            return (FlatCoder)MethodHandles.lookup().defineHiddenClassWithClassData(TEMPLATE, handles, true)
                .lookupClass().getDeclaredConstructor().newInstance();
        }
        catch (final ReflectiveOperationException ex)
        {
            throw new IllegalStateException("cannot bind the accessors and the constructor of " + record.type(), ex);
        }
    }

    private static FlatCoder ofSealed(final Shape.SealedOf sealed)
    {
        final OfSealed flat = new OfSealed();
        for (final Shape.Member member : sealed.members())
        {
            if (member.tag() <= Byte.MAX_VALUE)
            {
                flat.byTag[member.tag()] = of(member.shape());
                flat.names[member.tag()] = member.shape().type().getSimpleName();
            }
        }
        return flat;
    }

    /** Only reads, because a member decodes far more commands than it encodes. */
    private static final class OfSealed extends FlatCoder
    {
        /** By the tags that have one byte. */
        private final FlatCoder[] byTag = new FlatCoder[Byte.MAX_VALUE + 1];
        private final String[] names = new String[byTag.length];

        @Override
        Object read(final byte[] bytes, final int at, final int end) throws Throwable
        {
            final int tag = bytes[at];
            try
            {
                return tag < 0 || null == byTag[tag] ? null : byTag[tag].read(bytes, at + 1, end);
            }
            catch (final Fault fault)
            {
                throw fault.within("(" + names[tag] + ")");
            }
        }

        @Override
        int write(final Object value, final byte[] bytes)
        {
            return DECLINED;
        }
    }

    /** A balance, a count or an id as a whole reply or row. */
    private static final class OfLong extends FlatCoder
    {
        @Override
        Object read(final byte[] bytes, final int at, final int end)
        {
            // The further byte lets a zero pass, which a record would leave out.
            return at < end && end == FlatReader.afterNumber(Long.SIZE, bytes, at, end + 1) ?
                (Object)FlatReader.getNumber(bytes, at, end) : null;
        }

        @Override
        int write(final Object value, final byte[] bytes)
        {
            return FlatWriter.putNumber(0, ((Number)value).longValue(), bytes);
        }
    }
}
