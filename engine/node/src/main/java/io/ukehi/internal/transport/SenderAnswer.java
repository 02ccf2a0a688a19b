package io.ukehi.internal.transport;

import io.ukehi.codecs.client.SenderCode;
import io.ukehi.internal.statemachine.ClaimResult;
import io.ukehi.internal.statemachine.SenderState;
import io.ukehi.internal.statemachine.SessionState;

/** The fields of a SenderOpened, which may have to wait until its connection has room. */
public record SenderAnswer(
    SenderCode code, long index, long holderId, String holder, long sessionId, long timeoutNs, int window,
    long lastNumber, long firstKept, long lastSequence)
{
    /** @param sender with the requested name; null if there is none. */
    public static SenderAnswer of(final ClaimResult result, final SenderState sender, final long index)
    {
        final SenderCode code = SenderCode.get((short)result.code);
        if (null == sender || ClaimResult.FORBIDDEN == result)
        {
            return new SenderAnswer(code, index, 0, null == sender ? "" : sender.holder(), 0, 0, 0, 0, 0, 0);
        }
        final SessionState session = sender.session();
        return ClaimResult.OK != result ?
            new SenderAnswer(code, index, sender.holderId(), sender.holder(), 0, 0, 0, 0, 0, 0) :
            new SenderAnswer(code, index, sender.holderId(), sender.holder(), session.id(), session.timeoutNs(),
                session.replyLimit(), sender.lastNumber(), session.firstUnanswered(), session.lastSequence());
    }
}
