package io.ukehi.internal.records;

/**
 * The limits are part of the format: members with different limits would refuse different commands.
 * <p>
 * The limit of the depth also keeps a value from overflowing the stack of a node.
 */
final class Limits
{
    static final int MAX_LENGTH = 16 * 1024 * 1024;
    /** In all collections of a value together. An element of one byte can take dozens of bytes on the heap. */
    static final int MAX_ELEMENTS = 1024 * 1024;
    /** In a value. One byte can be a whole record with 64 defaults, which takes over 500 bytes on the heap. */
    static final int MAX_RECORDS = 64 * 1024;
    /**
     * Types can recur only through records, so the depth of records bounds the stack. A level needs more stack the more
     * components its record has. With both at their limit, a value must fit into half of the usual stack of 1 MiB.
     */
    static final int MAX_DEPTH = 32;
    /** Adding 1 to 1E+999999999 would take minutes and gigabytes. */
    static final int MAX_SCALE = 1000;
    static final int MAX_UNSCALED_LENGTH = 512;
    static final int MAX_TAG = 0xFFFF;
    static final int MAX_COMPONENTS = 64;

    /** The lengths of the arrays that a thread uses for encoding and decoding. They do not affect the format. */
    static final int FIRST_ARRAY_LENGTH = 256;
    static final int KEPT_ARRAY_LENGTH = 64 * 1024;

    static final String TOO_LONG = "the value has more than " + MAX_LENGTH + " bytes";
    static final String TOO_MANY = "the collections have more than " + MAX_ELEMENTS + " elements together";
    static final String TOO_MANY_RECORDS = "the value has more than " + MAX_RECORDS + " records";
    static final String TOO_DEEP = "the records are nested more than " + MAX_DEPTH + " deep";

    private Limits()
    {
    }
}
