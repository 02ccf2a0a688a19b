package io.ukehi.internal.records;

/** Writes and reads the values of one shape in one format. Both methods throw a {@link Fault} if they cannot. */
interface Coder
{
    /** The value is not null. */
    void write(Output out, Object value);

    Object read(Input in);

    /** Whether a value equals the {@link Shape#defaultValue()}. Neither is null. */
    default boolean isDefault(final Object value, final Object defaultValue)
    {
        return defaultValue.equals(value);
    }

    /** The coder of a primitive. Records pass the primitive as {@link Plain#bits(Object)}, so that it needs no box. */
    interface OfBits extends Coder
    {
        Plain kind();

        void writeBits(Output out, long bits);

        long readBits(Input in);

        @Override
        default void write(final Output out, final Object value)
        {
            writeBits(out, kind().bits(value));
        }

        @Override
        default Object read(final Input in)
        {
            return kind().box(readBits(in));
        }
    }
}
