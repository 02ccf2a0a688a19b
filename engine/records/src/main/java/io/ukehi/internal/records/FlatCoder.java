package io.ukehi.internal.records;

import java.io.IOException;
import java.io.InputStream;
import java.lang.constant.ConstantDescs;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.util.List;

/**
 * Reads and writes the commonest values in straight code: short records of integers, booleans and strings, at their
 * highest version. The positions stay in the CPU's registers, where a {@link Coder} keeps them in its {@link Input} or
 * {@link Output}. A flat coder declines all other values, and all malformed bytes, before it has run any code of the
 * user. The coder then takes them, so each error has one source.
 */
abstract class FlatCoder
{
    /** Result of {@link #write}. */
    static final int DECLINED = -1;

    /** The array has a word to spare after the value. Returns null to decline. */
    abstract Object read(byte[] bytes, int at, int end) throws Throwable;

    /** The array has at least {@link Limits#FIRST_ARRAY_LENGTH} bytes. Returns the length, or {@link #DECLINED}. */
    abstract int write(Object value, byte[] bytes) throws Throwable;

    /** Returns null if no value of the shape is flat. */
    static FlatCoder of(final Shape shape)
    {
        return switch (shape)
        {
            case final Shape.RecordOf record when FlatReader.canRead(record) -> ofRecord(record);
            case final Shape.SealedOf sealed -> ofSealed(sealed);
            default -> Plain.LONG == shape ? new OfLong() : null;
        };
    }

    /**
     * The JIT inlines a method handle only from a static final field. So each record gets its own copy of the class
     * {@link OfRecord}, which is unloaded with the codec.
     */
    private static FlatCoder ofRecord(final Shape.RecordOf record)
    {
        try (InputStream template = FlatCoder.class.getResourceAsStream("FlatCoder$OfRecord.class"))
        {
            if (null == template)
            {
                // Some class loaders do not give out the files of their classes.
                return null;
            }
            final List<MethodHandle> handles = List.of(FlatReader.of(record), FlatWriter.of(record));
            final MethodHandles.Lookup copy =
                MethodHandles.lookup().defineHiddenClassWithClassData(template.readAllBytes(), handles, true);
            return (FlatCoder)copy.lookupClass().getDeclaredConstructor().newInstance();
        }
        catch (final IOException | ReflectiveOperationException ex)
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

    static MethodHandle handleOf(final MethodHandles.Lookup copy, final int index)
    {
        try
        {
            return MethodHandles.classDataAt(copy, ConstantDescs.DEFAULT_NAME, MethodHandle.class, index);
        }
        catch (final IllegalAccessException ex)
        {
            throw new IllegalStateException(ex);
        }
    }

    /** A template, of which only copies are used. A copy is not in this class's nest, and can use nothing private. */
    static final class OfRecord extends FlatCoder
    {
        private static final MethodHandle READER = handleOf(MethodHandles.lookup(), 0);
        private static final MethodHandle WRITER = handleOf(MethodHandles.lookup(), 1);

        @Override
        Object read(final byte[] bytes, final int at, final int end) throws Throwable
        {
            return (Object)READER.invokeExact(bytes, at, end);
        }

        @Override
        int write(final Object value, final byte[] bytes) throws Throwable
        {
            return (int)WRITER.invokeExact(value, bytes);
        }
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
