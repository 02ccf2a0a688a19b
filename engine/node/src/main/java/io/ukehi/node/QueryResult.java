package io.ukehi.node;

import io.ukehi.codecs.client.QueryCode;
import io.ukehi.internal.client.Codes;
import io.ukehi.internal.protocol.QueryLength;
import io.ukehi.raft.QueryOutcome;
import java.nio.charset.StandardCharsets;

/**
 * How a query of the embedding program ended; see {@link UkehiNode#query}.
 *
 * @param code  the outcome as the protocol has it; see {@link #outcome()}.
 * @param index last log entry in the state that answered; 0 if none did.
 * @param reply a copy of the state machine's answer. Without an answer it is empty, or has the text of the
 *              exception.
 */
public record QueryResult(QueryCode code, long index, byte[] reply)
{
    /** Whether there is an answer. */
    public boolean isAnswered()
    {
        return QueryCode.ANSWERED == code;
    }

    /** How the query ended. A query never changes the state. */
    public QueryOutcome outcome()
    {
        return Codes.as(QueryOutcome.class, code);
    }

    /**
     * Class and message of the exception if the outcome is {@link QueryOutcome#FAILED}, and the limit if it is
     * {@link QueryOutcome#TOO_LARGE}; otherwise empty.
     */
    public String failure()
    {
        return QueryCode.FAILED == code ? new String(reply, StandardCharsets.UTF_8) :
            QueryCode.REJECTED_TOO_LARGE == code ? QueryLength.RULE : "";
    }

    /** @deprecated Use {@link #outcome()}. */
    @Deprecated(since = "0.4.0")
    @Override
    public QueryCode code()
    {
        return code;
    }
}
