package io.ukehi.push;

/** A client was too slow, so the cluster no longer has some of its messages: see {@link PushListener#onMissed}. */
public final class MessagesMissedException extends RuntimeException
{
    private static final long serialVersionUID = 1L;

    private final long fromNumber;
    private final long toNumber;

    public MessagesMissedException(final long fromNumber, final long toNumber)
    {
        super("the cluster no longer has the messages " + fromNumber + " to " + toNumber + ", which this client has " +
            "not received: override onMissed, read faster, or raise ukehi.push.retention");
        this.fromNumber = fromNumber;
        this.toNumber = toNumber;
    }

    /** The number of the first missing message. */
    public long fromNumber()
    {
        return fromNumber;
    }

    /** The number of the last missing message. */
    public long toNumber()
    {
        return toNumber;
    }
}
