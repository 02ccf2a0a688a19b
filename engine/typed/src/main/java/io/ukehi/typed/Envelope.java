package io.ukehi.typed;

import io.ukehi.internal.settings.LimitCause;
import io.ukehi.internal.settings.LimitCauses;
import io.ukehi.once.KeyedReply;
import io.ukehi.once.Settlement;
import io.ukehi.records.Codec;
import io.ukehi.records.MalformedBytesException;
import io.ukehi.statemachine.Reply;
import io.ukehi.table.RefusedException;
import io.ukehi.table.RefusedException.Reason;
import java.util.List;
import java.util.Objects;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * The bytes of a typed machine's reply.
 * <pre>
 *  | 0                  | the value, as its codec writes it |
 *  | code of the reason | a text in UTF-8                   |     a refusal
 * </pre>
 * Replies are replicated state, and members of different releases must write the same ones. So the advice for a reason
 * is not in the bytes: the reader adds it.
 */
final class Envelope
{
    static final byte VALUE = 0;
    static final int HEAD_LENGTH = 1;

    /** A reason's code is its position plus one. Add new ones only at the end. */
    private static final List<Reason> REASONS = List.of(
        Reason.BY_STATE_MACHINE, Reason.MALFORMED, Reason.NOT_ENCODABLE, Reason.STATE_LIMIT, Reason.KEY_TOO_LONG,
        Reason.VALUE_TOO_LONG, Reason.WRITE_LIMIT, Reason.REPLY_TOO_LONG, Reason.TIMER_LIMIT, Reason.TOPIC_LIMIT,
        Reason.UNKNOWN);

    private Envelope()
    {
    }

    static void putRefusal(final RefusedException refusal, final Reply reply)
    {
        final boolean hasText = refusal instanceof Refused || Reason.BY_STATE_MACHINE == refusal.reason();
        final String text = hasText ? Objects.requireNonNullElse(refusal.getMessage(), "") : "";
        final byte[] bytes = text.substring(0, Math.min(text.length(), Refused.MAX_MESSAGE_LENGTH)).getBytes(UTF_8);
        final MutableDirectBuffer buffer = reply.buffer(HEAD_LENGTH + bytes.length);
        buffer.putByte(0, (byte)(REASONS.indexOf(refusal.reason()) + 1));
        buffer.putBytes(HEAD_LENGTH, bytes);
        reply.length(HEAD_LENGTH + bytes.length);
    }

    /** Returns the value of a reply, or throws its refusal. */
    static <R> R open(final byte[] reply, final Codec<R> codec)
    {
        return open(reply, codec, LimitCauses.UNKNOWN);
    }

    /** @param causes explain a refusal at a limit. */
    static <R> R open(final byte[] reply, final Codec<R> codec, final LimitCauses causes)
    {
        if (0 == reply.length)
        {
            throw new MalformedBytesException("the reply is empty: connect to a cluster that runs a TypedMachine");
        }
        final int length = reply.length - HEAD_LENGTH;
        if (VALUE == reply[0])
        {
            return codec.decode(new UnsafeBuffer(reply), HEAD_LENGTH, length, codec.highestVersion());
        }
        final int code = Byte.toUnsignedInt(reply[0]);
        final Reason reason = code <= REASONS.size() ? REASONS.get(code - 1) : Reason.UNKNOWN;
        throw new Refused(reason, explain(reason, new String(reply, HEAD_LENGTH, length, UTF_8), causes));
    }

    static <R> TypedReply<R> open(final KeyedReply reply, final Codec<R> codec, final LimitCauses causes)
    {
        return new TypedReply<>(
            reply.index(), reply.fencingToken(), open(reply.reply(), codec, causes), reply.isRepeated());
    }

    static <R> TypedSettlement<R> open(final Settlement settlement, final Codec<R> codec)
    {
        try
        {
            return switch (settlement)
            {
                case Settlement.Applied applied -> new TypedSettlement.Applied<>(
                    applied.index(), applied.fencingToken(), open(applied.reply(), codec));
                case Settlement.NeverApplied never -> new TypedSettlement.NeverApplied<>();
                case Settlement.Forgotten forgotten -> new TypedSettlement.Forgotten<>();
            };
        }
        catch (final Refused refusal)
        {
            return new TypedSettlement.Declined<>(refusal);
        }
    }

    private static String explain(final Reason reason, final String text, final LimitCauses causes)
    {
        return switch (reason)
        {
            case BY_STATE_MACHINE -> text;
            case MALFORMED -> "the cluster cannot decode the request: " + text + ". Use the cluster's records, and " +
                "send what has a @Since only once all members run a program that knows it";
            case NOT_ENCODABLE -> "the state machine cannot encode " + text + ". Look for null, a limit of the " +
                "record format, or a tag whose version is not in force; TypedTester names the component";
            case STATE_LIMIT -> "the state would exceed the limit on which the members have agreed: remove rows, or " +
                "raise the limit. " + LimitCause.explain(causes.state());
            case KEY_TOO_LONG -> "a key of a table is too long: use a shorter key, such as a hash";
            case VALUE_TOO_LONG -> "a value of a table is too long: split it into several rows";
            case WRITE_LIMIT -> "the command writes too much: spread the work over several commands or timers";
            case REPLY_TOO_LONG -> "the reply or a message would be longer than 1,023 KiB: ask for less at a time";
            case TIMER_LIMIT -> "too many timers are pending: try later, or raise the limit. " +
                LimitCause.explain(causes.timers());
            case TOPIC_LIMIT -> "the cluster has the maximum number of topics: publish on one that exists";
            case UNKNOWN -> "the cluster has refused for a reason that only a newer client can name: " + text;
        };
    }
}
