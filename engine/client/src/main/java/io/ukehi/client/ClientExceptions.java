package io.ukehi.client;

import io.ukehi.codecs.client.QueryCode;
import io.ukehi.codecs.client.ReplyCode;
import io.ukehi.internal.client.calls.Exceptions;
import io.ukehi.internal.settings.LimitCause;
import io.ukehi.internal.settings.LimitCauses;

/** Gives the parts of the client the exceptions of the API. */
enum ClientExceptions implements Exceptions
{
    INSTANCE;

    @Override
    public RuntimeException general(final String message, final Throwable cause)
    {
        return null == cause ? new UkehiClientException(message) : new UkehiClientException(message, cause);
    }

    @Override
    public RuntimeException timeout(final String message)
    {
        return new ClientTimeoutException(message);
    }

    @Override
    public RuntimeException rejected(final ReplyCode code, final String message)
    {
        return new CommandRejectedException(code, message);
    }

    @Override
    public RuntimeException rejected(final ReplyCode code, final long index, final LimitCauses causes)
    {
        return switch (code)
        {
            case FAILED -> new CommandRejectedException(code, "the command has failed and changed nothing, because " +
                "the state machine threw or an operator passed over it: see the members' logs for entry " + index);
            case REJECTED_KEY_REUSED -> new KeyReusedException("an earlier command with this request key had other " +
                "bytes, so this one was not applied: give each request its own key, and repeat it byte for byte");
            case REJECTED_KEY_BARRED -> new KeyBarredException(code, "this request key was settled as never " +
                "applied, so its command is refused: send the request with a new key if it is still wanted");
            case REJECTED_KEY_FORGOTTEN -> new KeyBarredException(code, "this request key was settled as " +
                "forgotten, so its command is refused: find out from the state whether an earlier one was applied");
            case REJECTED_KEYS_FULL -> new CommandRejectedException(code, "the cluster's table of request keys is " +
                "full, and nothing was applied under this key: try again when older keys have expired, lower " +
                "ukehi.keys.retention on all members, or raise the limit. " + LimitCause.explain(causes.keys()));
            default -> new CommandRejectedException(code, "the command's number is not above the last number that " +
                "was applied for this sender, so it was not applied: continue after Sender.lastApplied()");
        };
    }

    @Override
    public RuntimeException unknown(final long correlationId, final String message)
    {
        return new OutcomeUnknownException(correlationId, message);
    }

    @Override
    public RuntimeException queryRejected(final QueryCode code, final String message)
    {
        return new QueryRejectedException(code, message);
    }

    @Override
    public RuntimeException replyTooLong(final String message)
    {
        return new ReplyTooLongException(message);
    }

    @Override
    public RuntimeException nameLost(final String message, final String successor)
    {
        return new SenderException(message, successor);
    }

    @Override
    public RuntimeException twoClusters(final String message)
    {
        return new TwoClustersException(message);
    }

    @Override
    public boolean isOfClient(final Throwable thrown)
    {
        return thrown instanceof UkehiClientException;
    }
}
