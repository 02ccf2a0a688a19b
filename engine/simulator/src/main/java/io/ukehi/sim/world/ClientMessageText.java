package io.ukehi.sim.world;

import io.ukehi.codecs.client.CloseDecoder;
import io.ukehi.codecs.client.CommandDecoder;
import io.ukehi.codecs.client.CommandRecordDecoder;
import io.ukehi.codecs.client.ConfirmDecoder;
import io.ukehi.codecs.client.ConnectDecoder;
import io.ukehi.codecs.client.ConnectReplyDecoder;
import io.ukehi.codecs.client.HandoverDecoder;
import io.ukehi.codecs.client.KeepAliveDecoder;
import io.ukehi.codecs.client.MembersDecoder;
import io.ukehi.codecs.client.MessageHeaderDecoder;
import io.ukehi.codecs.client.OpenSessionDecoder;
import io.ukehi.codecs.client.QueryDecoder;
import io.ukehi.codecs.client.QueryReplyDecoder;
import io.ukehi.codecs.client.RedirectDecoder;
import io.ukehi.codecs.client.ReplyDecoder;
import io.ukehi.codecs.client.ReplyRecordDecoder;
import io.ukehi.codecs.client.SessionOpenedDecoder;
import io.ukehi.codecs.client.StatusReplyDecoder;
import io.ukehi.codecs.client.StatusRequestDecoder;
import io.ukehi.codecs.client.StreamDataDecoder;
import io.ukehi.codecs.client.SubscribeDecoder;
import org.agrona.DirectBuffer;

/** A message between a client and a member, as a person reads it. */
final class ClientMessageText
{
    private ClientMessageText()
    {
    }

    static String of(final DirectBuffer message)
    {
        final MessageHeaderDecoder header = new MessageHeaderDecoder().wrap(message, 0);
        final int recordOffset = MessageHeaderDecoder.ENCODED_LENGTH + header.blockLength();
        final int version = MessageHeaderDecoder.SCHEMA_VERSION;
        final String text = switch (header.templateId())
        {
            // Of several records, only the first is shown.
            case CommandDecoder.TEMPLATE_ID -> new CommandRecordDecoder()
                .wrap(message, recordOffset, CommandRecordDecoder.BLOCK_LENGTH, version).toString();
            case ReplyDecoder.TEMPLATE_ID -> new ReplyRecordDecoder()
                .wrap(message, recordOffset, ReplyRecordDecoder.BLOCK_LENGTH, version).toString();
            case ConnectDecoder.TEMPLATE_ID -> new ConnectDecoder().wrapAndApplyHeader(message, 0, header).toString();
            case ConnectReplyDecoder.TEMPLATE_ID ->
                new ConnectReplyDecoder().wrapAndApplyHeader(message, 0, header).toString();
            case RedirectDecoder.TEMPLATE_ID -> new RedirectDecoder().wrapAndApplyHeader(message, 0, header).toString();
            case MembersDecoder.TEMPLATE_ID -> new MembersDecoder().wrapAndApplyHeader(message, 0, header).toString();
            case OpenSessionDecoder.TEMPLATE_ID ->
                new OpenSessionDecoder().wrapAndApplyHeader(message, 0, header).toString();
            case SessionOpenedDecoder.TEMPLATE_ID ->
                new SessionOpenedDecoder().wrapAndApplyHeader(message, 0, header).toString();
            case QueryDecoder.TEMPLATE_ID -> new QueryDecoder().wrapAndApplyHeader(message, 0, header).toString();
            case QueryReplyDecoder.TEMPLATE_ID ->
                new QueryReplyDecoder().wrapAndApplyHeader(message, 0, header).toString();
            case SubscribeDecoder.TEMPLATE_ID ->
                new SubscribeDecoder().wrapAndApplyHeader(message, 0, header).toString();
            case StreamDataDecoder.TEMPLATE_ID ->
                new StreamDataDecoder().wrapAndApplyHeader(message, 0, header).toString();
            case StatusRequestDecoder.TEMPLATE_ID ->
                new StatusRequestDecoder().wrapAndApplyHeader(message, 0, header).toString();
            case StatusReplyDecoder.TEMPLATE_ID ->
                new StatusReplyDecoder().wrapAndApplyHeader(message, 0, header).toString();
            case KeepAliveDecoder.TEMPLATE_ID ->
                new KeepAliveDecoder().wrapAndApplyHeader(message, 0, header).toString();
            case ConfirmDecoder.TEMPLATE_ID -> new ConfirmDecoder().wrapAndApplyHeader(message, 0, header).toString();
            case HandoverDecoder.TEMPLATE_ID -> new HandoverDecoder().wrapAndApplyHeader(message, 0, header).toString();
            case CloseDecoder.TEMPLATE_ID -> "[Close]";
            default -> "template " + header.templateId();
        };
        return text.replaceFirst("\\(sbeTemplateId.*?\\):(checksum.*?clientId=\\d+\\|?)?", " ");
    }
}
