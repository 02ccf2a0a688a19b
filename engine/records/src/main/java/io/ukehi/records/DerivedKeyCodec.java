package io.ukehi.records;

import io.ukehi.internal.records.Format;

/** The derived codec of a key. */
final class DerivedKeyCodec<K> extends DerivedCodec<K> implements KeyCodec<K>
{
    private static final CodecCache CODECS = new CodecCache(type -> new DerivedKeyCodec<>(Format.ofKeys(type, MARKS)));

    private DerivedKeyCodec(final Format format)
    {
        super(format, false);
    }

    @SuppressWarnings("unchecked")
    static <K> KeyCodec<K> ofKeys(final Class<K> type)
    {
        return (KeyCodec<K>)CODECS.get(type);
    }

    @Override
    public byte[] prefix(final Object... components)
    {
        return format.prefix(components);
    }
}
