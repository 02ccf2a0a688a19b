package io.ukehi.internal.protocol;

/** What the generated codecs do not say about the message QueryFollowUp. */
public final class QueryFollowUps
{
    /** The first version of the client protocol that has the message. */
    public static final int SINCE_VERSION = 8;

    private QueryFollowUps()
    {
    }
}
