package io.ukehi.internal.relay;

import io.aeron.logbuffer.ControlledFragmentHandler;
import io.aeron.logbuffer.ControlledFragmentHandler.Action;
import io.aeron.logbuffer.Header;
import io.ukehi.codecs.relay.CommandDecoder;
import io.ukehi.codecs.relay.ConfirmDecoder;
import io.ukehi.codecs.relay.DetachReason;
import io.ukehi.codecs.relay.MessageHeaderDecoder;
import io.ukehi.codecs.relay.QueryDecoder;
import io.ukehi.codecs.relay.ReadLevel;
import io.ukehi.codecs.relay.ResumeDecoder;
import io.ukehi.codecs.relay.Source;
import io.ukehi.codecs.relay.SubscribeDecoder;
import io.ukehi.codecs.relay.UnsubscribeDecoder;
import io.ukehi.push.Position;
import java.nio.ByteOrder;
import org.agrona.DirectBuffer;

/** Checks and decodes the whole messages of programs. Nothing in a message makes it read beyond that message. */
final class RequestAdapter implements ControlledFragmentHandler
{
    /** The session id is that of the publication on which a message has come. */
    interface Handler
    {
        void onResume(int sessionId, int commandSessionId, long handledNumber);

        void onConfirm(int sessionId, long handledNumber);

        /** Returns false to get the message again. */
        boolean onCommand(int sessionId, long number, DirectBuffer buffer, int offset, int length);

        /** Returns false to get the message again. */
        boolean onQuery(
            int sessionId, long id, ReadLevel level, long maxLagNs, DirectBuffer buffer, int offset, int length);

        void onSubscribe(int sessionId, long id, Source source, long topic, Position from);

        void onUnsubscribe(int sessionId, long id);

        void onBadMessage(int sessionId, DetachReason reason, String text);
    }

    private static final int HEADER_LENGTH = MessageHeaderDecoder.ENCODED_LENGTH;

    private final Handler handler;
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final ResumeDecoder resume = new ResumeDecoder();
    private final ConfirmDecoder confirm = new ConfirmDecoder();
    private final CommandDecoder command = new CommandDecoder();
    private final QueryDecoder query = new QueryDecoder();
    private final SubscribeDecoder subscribe = new SubscribeDecoder();
    private final UnsubscribeDecoder unsubscribe = new UnsubscribeDecoder();

    RequestAdapter(final Handler handler)
    {
        this.handler = handler;
    }

    @Override
    public Action onFragment(final DirectBuffer buffer, final int offset, final int length, final Header frame)
    {
        return onMessage(frame.sessionId(), buffer, offset, length) ? Action.CONTINUE : Action.ABORT;
    }

    /** Returns false if the message must be offered again. */
    boolean onMessage(final int sessionId, final DirectBuffer buffer, final int offset, final int length)
    {
        if (length < HEADER_LENGTH)
        {
            return malformed(sessionId, "a message of " + length + " bytes is shorter than SBE's header");
        }
        header.wrap(buffer, offset);
        if (MessageHeaderDecoder.SCHEMA_ID != header.schemaId() ||
            MessageHeaderDecoder.SCHEMA_VERSION != header.version())
        {
            handler.onBadMessage(sessionId, DetachReason.UNKNOWN_VERSION, "a message has schema " + header.schemaId() +
                " in version " + header.version() + ", and this relay knows schema " + MessageHeaderDecoder.SCHEMA_ID +
                " in version " + MessageHeaderDecoder.SCHEMA_VERSION + ": generate the codecs from its " +
                "relay-messages.xml, or upgrade the relay");
            return true;
        }
        if (!hasRightLength(buffer, offset, length))
        {
            return malformed(sessionId, "no message to a relay has template " + header.templateId() + ", a block of " +
                header.blockLength() + " bytes and " + length +
                " bytes in all: send the header and the encoded length");
        }
        final int bytesAt = HEADER_LENGTH + header.blockLength() + CommandDecoder.bytesHeaderLength();
        switch (header.templateId())
        {
            case ResumeDecoder.TEMPLATE_ID ->
            {
                resume.wrapAndApplyHeader(buffer, offset, header);
                handler.onResume(sessionId, resume.commandSessionId(), resume.handledNumber());
            }
            case ConfirmDecoder.TEMPLATE_ID ->
                handler.onConfirm(sessionId, confirm.wrapAndApplyHeader(buffer, offset, header).handledNumber());
            case SubscribeDecoder.TEMPLATE_ID ->
            {
                subscribe.wrapAndApplyHeader(buffer, offset, header);
                onSubscribe(sessionId);
            }
            case UnsubscribeDecoder.TEMPLATE_ID ->
                handler.onUnsubscribe(sessionId, unsubscribe.wrapAndApplyHeader(buffer, offset, header).id());
            case CommandDecoder.TEMPLATE_ID ->
            {
                command.wrapAndApplyHeader(buffer, offset, header);
                return handler.onCommand(sessionId, command.number(), buffer, offset + bytesAt, length - bytesAt);
            }
            default ->
            {
                query.wrapAndApplyHeader(buffer, offset, header);
                return onQuery(sessionId, buffer, offset + bytesAt, length - bytesAt);
            }
        }
        return true;
    }

    private boolean onQuery(final int sessionId, final DirectBuffer buffer, final int offset, final int length)
    {
        final boolean isStale = ReadLevel.STALE.value() == query.levelRaw();
        final long maxLagNs = isStale ? query.maxLagNs() : 0;
        if (query.id() < 0 || maxLagNs < 0 || query.levelRaw() > ReadLevel.STALE.value())
        {
            return malformed(sessionId, "a query has the id " + query.id() + ", maxLagNs " + maxLagNs + " and level " +
                query.levelRaw() + ": the first two must be 0 or more, and the level one of ReadLevel");
        }
        return handler.onQuery(sessionId, query.id(), query.level(), maxLagNs, buffer, offset, length);
    }

    private void onSubscribe(final int sessionId)
    {
        final boolean isOfTopic = Source.TOPIC.value() == subscribe.sourceRaw();
        final long number = isOfTopic ? subscribe.number() : 1;
        final long index = 0 == number ? subscribe.index() : 0;
        if (number < 0 || index < 0 || subscribe.sourceRaw() > Source.SESSION.value())
        {
            malformed(sessionId, "a subscription has the number " + subscribe.number() + ", index " +
                subscribe.index() + " and source " + subscribe.sourceRaw() +
                ": the first two must be 0 or more, and the source one of Source");
            return;
        }
        handler.onSubscribe(sessionId, subscribe.id(), subscribe.source(), subscribe.topic(),
            new Position(subscribe.history(), index, number));
    }

    private boolean hasRightLength(final DirectBuffer buffer, final int offset, final int length)
    {
        final int blockEnd = HEADER_LENGTH + header.blockLength();
        final int bytesAt = blockEnd + CommandDecoder.bytesHeaderLength();
        final boolean endsWithBytes =
            length >= bytesAt && length - bytesAt == buffer.getInt(offset + blockEnd, ByteOrder.LITTLE_ENDIAN);
        return switch (header.templateId())
        {
            case ResumeDecoder.TEMPLATE_ID -> ResumeDecoder.BLOCK_LENGTH == header.blockLength() && length == blockEnd;
            case ConfirmDecoder.TEMPLATE_ID -> ConfirmDecoder.BLOCK_LENGTH == header.blockLength() &&
                length == blockEnd;
            case CommandDecoder.TEMPLATE_ID -> CommandDecoder.BLOCK_LENGTH == header.blockLength() && endsWithBytes;
            case QueryDecoder.TEMPLATE_ID -> QueryDecoder.BLOCK_LENGTH == header.blockLength() && endsWithBytes;
            case SubscribeDecoder.TEMPLATE_ID -> SubscribeDecoder.BLOCK_LENGTH == header.blockLength() &&
                length == blockEnd;
            case UnsubscribeDecoder.TEMPLATE_ID -> UnsubscribeDecoder.BLOCK_LENGTH == header.blockLength() &&
                length == blockEnd;
            default -> false;
        };
    }

    private boolean malformed(final int sessionId, final String text)
    {
        handler.onBadMessage(sessionId, DetachReason.MALFORMED, text);
        return true;
    }
}
