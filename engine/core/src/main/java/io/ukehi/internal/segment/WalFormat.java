package io.ukehi.internal.segment;

/**
 * The format of a segment file. Packed v2 of the earlier implementation has the same magic and version as native
 * v2. Only the native ones have a long header with a checksum.
 */
public enum WalFormat
{
    /** The format that nodes write: {@link SegmentHeader}, {@link EntryFrame}. */
    NATIVE("v3"),

    /** The same without blocks, as releases up to 0.7.0 have written it. */
    NATIVE_V2("v2"),

    /** v1 of the earlier implementation. */
    OLDER_V1("v1 (older)"),

    /** The packed v2 of the earlier implementation. */
    OLDER_V2("packed v2 (older)"),

    /** Prepared and never used. */
    UNUSED("unused"),

    /** The header is too damaged to tell, or the file is no segment. */
    UNKNOWN("unknown");

    private final String text;

    WalFormat(final String text)
    {
        this.text = text;
    }

    public boolean isNative()
    {
        return NATIVE == this || NATIVE_V2 == this;
    }

    /** Whether it is a format of the earlier implementation. Those are read and never written. */
    public boolean isOlder()
    {
        return OLDER_V1 == this || OLDER_V2 == this;
    }

    @Override
    public String toString()
    {
        return text;
    }
}
