package io.ukehi.internal.client.calls;

import io.ukehi.codecs.client.ReplyCode;
import io.ukehi.internal.settings.LimitCauses;

/**
 * How the cluster has ended a command.
 *
 * @param code  one that a session keeps.
 * @param reply the state machine's bytes.
 */
public record Ended(ReplyCode code, long index, long token, byte[] reply, LimitCauses causes)
{
}
