package io.ukehi.internal.connection;

/** How much a stream is needed. As shared memory runs out, a member refuses streams in this order. */
public enum StreamNeed
{
    /** A busy connection would be faster with it, and goes on without it. */
    GROWTH,

    /** A client cannot connect without it. */
    CLIENT,

    /** One of the first clients of a name needs it, or a client that is told that there is no room. */
    NEWCOMER,

    /** A client with the role admin needs it. */
    OPERATOR
}
