package io.ukehi.records;

/** Thrown by a {@link Codec} if the bytes are not the encoding of any value at the given version. */
public final class MalformedBytesException extends RuntimeException
{
    private static final long serialVersionUID = 1L;

    private final String reason;

    /** @param reason what is wrong with the bytes. It is also the message. See {@link #reason()}. */
    public MalformedBytesException(final String reason)
    {
        this(reason, reason, null);
    }

    /**
     * @param reason what is wrong with the bytes. It is also the message. See {@link #reason()}.
     * @param cause  the exception of the library that has parsed the bytes.
     */
    public MalformedBytesException(final String reason, final Throwable cause)
    {
        this(reason, reason, cause);
    }

    MalformedBytesException(final String message, final String reason, final Throwable cause)
    {
        super(message, cause);
        this.reason = reason;
    }

    /**
     * What is wrong, in words that depend only on the bytes and the version. Use it for a reply, which must be equal on
     * all members. The message of a derived codec also has the names of records and components and the message of a
     * constructor's exception, and these can differ between two builds of a program.
     */
    public String reason()
    {
        return reason;
    }
}
