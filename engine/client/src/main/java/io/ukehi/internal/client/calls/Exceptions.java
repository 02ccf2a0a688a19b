package io.ukehi.internal.client.calls;

import io.ukehi.codecs.client.QueryCode;
import io.ukehi.codecs.client.ReplyCode;
import io.ukehi.internal.settings.LimitCauses;

/** Makes the exceptions that end calls. Their classes are API, and the API lies above all parts of the client. */
public interface Exceptions
{
    /** @param cause may be null. */
    RuntimeException general(String message, Throwable cause);

    RuntimeException timeout(String message);

    RuntimeException rejected(ReplyCode code, String message);

    /** For a command that the cluster has ended with this code, in the entry with this index. */
    RuntimeException rejected(ReplyCode code, long index, LimitCauses causes);

    RuntimeException unknown(long correlationId, String message);

    RuntimeException queryRejected(QueryCode code, String message);

    RuntimeException replyTooLong(String message);

    /** @param successor the process that has taken the name; may be null. */
    RuntimeException nameLost(String message, String successor);

    RuntimeException twoClusters(String message);

    /** Whether an exception is of a kind that this interface makes. */
    boolean isOfClient(Throwable thrown);

    /** @param cause null unless the client has failed. */
    default RuntimeException closed(final Throwable cause)
    {
        return general("the client is closed", cause);
    }
}
