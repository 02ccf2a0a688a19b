package io.ukehi.internal.records;

import org.agrona.collections.Int2ObjectHashMap;

/** Writes and reads a constant as its tag: a varint in a value, and two bytes in a key. */
final class EnumCoder implements Coder
{
    private final boolean isKey;
    private final Shape.Constant[] byOrdinal;
    private final Int2ObjectHashMap<Shape.Constant> byTag = new Int2ObjectHashMap<>();

    EnumCoder(final Shape.EnumOf shape, final boolean isKey)
    {
        this.isKey = isKey;
        byOrdinal = shape.constants().toArray(Shape.Constant[]::new);
        shape.constants().forEach(constant -> byTag.put(constant.tag(), constant));
    }

    @Override
    public void write(final Output out, final Object value)
    {
        final Shape.Constant constant = byOrdinal[((Enum<?>)value).ordinal()];
        out.requireVersion(constant.since(), constant.value().name());
        if (isKey)
        {
            out.putShort(constant.tag());
        }
        else
        {
            out.putUnsigned(constant.tag());
        }
    }

    @Override
    public Object read(final Input in)
    {
        final int tag = isKey ? Short.toUnsignedInt(in.getShort()) : in.getUnsigned(Limits.MAX_TAG);
        final Shape.Constant constant = byTag.get(tag);
        if (null == constant || constant.since() > in.version())
        {
            throw in.fault("a constant has the tag " + tag + ", which this version does not know");
        }
        return constant.value();
    }
}
