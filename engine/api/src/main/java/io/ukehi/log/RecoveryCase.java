package io.ukehi.log;

/**
 * What recovery or a tool may find at a place in a log's files. The kind alone decides what a starting node does.
 */
public enum RecoveryCase
{
    /** After the last frame there are only zeros, or a file of an older format ends. */
    CLEAN_END(Kind.CLEAN, "clean end"),

    /** The segment is in use, and is at its right place in the log. */
    IN_USE(Kind.CLEAN, "in use"),

    /** The segment was prepared and never used. */
    UNUSED_SEGMENT(Kind.CLEAN, "prepared, never used"),

    /** The newest segment has bytes that are not a valid frame, after everything that was reported durable. */
    TORN_TAIL(Kind.TORN, "torn tail, which was never reported durable"),

    /** A file of an older format ends within a record, or in zeros, because its last write is incomplete. */
    OLDER_TORN_TAIL(Kind.TORN, "torn tail of an older file: it ends within a record"),

    /** An {@code ASYNC} log lost entries that were never fsynced, because the machine stopped. */
    UNFORCED_TAIL(Kind.UNFORCED, "entries that were never fsynced, lost with the machine"),

    /** The header's magic, version, length or checksum is wrong, or it is incomplete. */
    BAD_HEADER(Kind.DAMAGED, "the segment's header is damaged"),

    /** The header is valid, but has the wrong sequence number or length. */
    MISPLACED_SEGMENT(Kind.DAMAGED, "a segment with a wrong number or length"),

    /** The header is valid, but belongs to another log. */
    FOREIGN_SEGMENT(Kind.DAMAGED, "a segment of another log"),

    /** A file is missing, or the segment does not begin where the one before it ends. */
    BROKEN_SEQUENCE(Kind.DAMAGED, "the segments do not continue one another"),

    /** Used segments are missing: the newest ones, or all of them. */
    MISSING_SEGMENT(Kind.DAMAGED, "a segment that was used is missing"),

    /** A frame has an impossible length. */
    BAD_LENGTH(Kind.DAMAGED, "a frame of impossible length where everything was durable"),

    /** The checksum of a frame is wrong. */
    BAD_CRC(Kind.DAMAGED, "a frame with a wrong checksum where everything was durable"),

    /** Padding or other unused bytes are not zero. */
    BAD_PADDING(Kind.DAMAGED, "unused bytes that are not zero"),

    /**
     * An intact frame does not continue the previous one: its index is not the next one, or its term, token or time is
     * lower.
     */
    NOT_CHAINED(Kind.DAMAGED, "an intact frame that does not follow from the one before it"),

    /** There are zeros where frames were durable. */
    LOST_FRAMES(Kind.DAMAGED, "zeros where everything was durable"),

    /** One or both durable marks are damaged. All frames may still be intact. */
    BAD_MARK(Kind.DAMAGED, "a damaged durable mark"),

    /** The writer of an older format appended an intact record after a torn tail. */
    OLDER_APPENDED_BEHIND_TORN_TAIL(Kind.DAMAGED,
        "an older file with records after a torn tail"),

    /** At least one of the two copies of term and vote is damaged. */
    BAD_HARD_STATE(Kind.DAMAGED, "a damaged copy of term and vote"),

    /** At least one of the two copies of the record of the node's doubt is damaged. */
    BAD_DOUBT(Kind.DAMAGED, "a damaged copy of the node's doubt"),

    /** At least one of the two copies of the record of the newest segment is damaged. */
    BAD_SEGMENTS(Kind.DAMAGED, "a damaged copy of the newest segment's number"),

    /** At least one of the two copies of the identity is damaged. */
    BAD_IDENTITY(Kind.DAMAGED, "a damaged copy of the identity");

    /** What a starting node does about a case. */
    public enum Kind
    {
        /** The node does nothing. */
        CLEAN,

        /** The node removes the bytes, which were never reported durable. */
        TORN,

        /** The node sets aside what follows, and records that it may have lost acknowledged entries. */
        UNFORCED,

        /** The node follows the {@link CorruptionPolicy}, because durable data has changed. */
        DAMAGED
    }

    private final Kind kind;
    private final String text;

    RecoveryCase(final Kind kind, final String text)
    {
        this.kind = kind;
        this.text = text;
    }

    public Kind kind()
    {
        return kind;
    }

    /** A description for messages. */
    public String text()
    {
        return text;
    }
}
