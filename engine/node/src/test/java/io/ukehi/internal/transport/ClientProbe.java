package io.ukehi.internal.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.aeron.Aeron;
import io.aeron.ExclusivePublication;
import io.aeron.Publication;
import io.aeron.Subscription;
import io.aeron.logbuffer.ControlledFragmentHandler;
import io.aeron.logbuffer.ControlledFragmentHandler.Action;
import io.aeron.logbuffer.Header;
import io.ukehi.codecs.client.AdminReplyDecoder;
import io.ukehi.codecs.client.CloseDecoder;
import io.ukehi.codecs.client.ConnectReplyDecoder;
import io.ukehi.codecs.client.KeepAliveDecoder;
import io.ukehi.codecs.client.MembersDecoder;
import io.ukehi.codecs.client.MessageHeaderDecoder;
import io.ukehi.codecs.client.QueryReplyDecoder;
import io.ukehi.codecs.client.RedirectDecoder;
import io.ukehi.codecs.client.ReplyDecoder;
import io.ukehi.codecs.client.ReplyRecordDecoder;
import io.ukehi.codecs.client.SessionOpenedDecoder;
import io.ukehi.codecs.client.StatusReplyDecoder;
import io.ukehi.internal.aeron.stream.AsyncPublication;
import io.ukehi.internal.aeron.stream.MessageSeal;
import io.ukehi.internal.bounded.BufferPool;
import io.ukehi.internal.connection.MessageAssembler;
import io.ukehi.internal.protocol.Block;
import io.ukehi.internal.protocol.CommandLength;
import io.ukehi.internal.raft.PayloadRun;
import java.util.ArrayList;
import java.util.List;
import org.agrona.BitUtil;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;

/** A client that says what it is told to and writes down what it hears, one line a message. */
final class ClientProbe implements AutoCloseable, MessageAssembler.Receiver
{
    final List<String> heard = new ArrayList<>();
    final long clientId;
    final ClientMessages messages;
    /** Bytes of the last reply. */
    byte[] reply = {};
    int replyCount;
    int replyMessageCount;

    private final Aeron aeron;
    private final ExclusivePublication publication;
    private final MessageAssembler assembler = new MessageAssembler(
        this, image -> true, new BufferPool(Long.MAX_VALUE), CommandLength.MAX_MESSAGE, Long.MAX_VALUE);
    private final ControlledFragmentHandler fragments = this::onFragment;
    private final MessageSeal seal = new MessageSeal();
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private Subscription subscription;
    private String responseChannel;
    private int responseStreamId;

    ClientProbe(
        final Aeron aeron,
        final long clientId,
        final ClientMessages messages,
        final String ingressChannel,
        final int ingressStreamId)
    {
        this.aeron = aeron;
        this.clientId = clientId;
        this.messages = messages;
        publication = aeron.addExclusivePublication(ingressChannel, ingressStreamId);
    }

    ClientProbe listen(final String channel, final int streamId)
    {
        CloseHelper.close(subscription);
        subscription = aeron.addSubscription(channel, streamId);
        responseChannel = channel;
        responseStreamId = streamId;
        return this;
    }

    void connect(final long correlationId)
    {
        connect(correlationId, responseChannel, responseStreamId);
    }

    void connect(final long correlationId, final String channel, final int streamId)
    {
        send(messages.connect(clientId, correlationId, channel, streamId));
    }

    /** Says, with its Connect, how many members it was given endpoints of. */
    void connectOf(final long correlationId, final int endpointCount)
    {
        send(messages.connect(clientId, correlationId, responseChannel, responseStreamId, endpointCount));
    }

    void connectAsVersion1(final long correlationId)
    {
        send(messages.connectOfVersion1(clientId, correlationId, responseChannel, responseStreamId));
    }

    void askStatus(final long correlationId)
    {
        send(messages.statusRequest(clientId, correlationId, responseChannel, responseStreamId));
    }

    void command(final long correlationId, final byte[] bytes)
    {
        send(messages.command(clientId, correlationId, bytes));
    }

    void keepAlive()
    {
        send(messages.keepAlive(clientId));
    }

    void sendClose()
    {
        send(messages.close(clientId));
    }

    boolean isConnected()
    {
        return publication.isConnected();
    }

    /** Whether the node has a publication to here. */
    boolean isListenedTo()
    {
        return subscription.isConnected();
    }

    void send(final int length)
    {
        final long deadlineNs = System.nanoTime() + ClientFrontendHarness.TIMEOUT_NS;
        long result;
        while ((result = publication.offer(messages.buffer(), 0, length)) < 0)
        {
            assertTrue(Publication.CLOSED != result && System.nanoTime() - deadlineNs < 0, "cannot send: " + result);
            Thread.yield();
        }
    }

    int poll()
    {
        return subscription.controlledPoll(fragments, 10);
    }

    private Action onFragment(final DirectBuffer bytes, final int offset, final int length, final Header frame)
    {
        final int flags = frame.flags() & MessageAssembler.WHOLE;
        final int wholeLength = MessageAssembler.FIRST == flags ? AsyncPublication.messageLengthOf(frame) : 0;
        return assembler.onFragment(frame.sessionId(), flags, wholeLength, bytes, offset, length) ?
            Action.CONTINUE : Action.ABORT;
    }

    @Override
    public void onUnfinished(final int connection, final DirectBuffer head)
    {
    }

    @Override
    public boolean onMessage(
        final int connection, final DirectBuffer buffer, final int offset, final int length, final boolean isAgain)
    {
        onWhole(buffer, offset, length);
        return true;
    }

    private void onWhole(final DirectBuffer buffer, final int offset, final int length)
    {
        assertTrue(seal.isValid(buffer, offset, length));
        header.wrap(buffer, offset);
        final int blockOffset = offset + MessageHeaderDecoder.ENCODED_LENGTH;
        final int blockLength = header.blockLength();
        final int version = header.version();
        switch (header.templateId())
        {
            case ConnectReplyDecoder.TEMPLATE_ID ->
                onConnectReply(new ConnectReplyDecoder().wrap(buffer, blockOffset, blockLength, version));
            case ReplyDecoder.TEMPLATE_ID ->
            {
                replyMessageCount++;
                onReplies(
                    new ReplyDecoder().wrap(buffer, blockOffset, blockLength, version), buffer, offset + length);
            }
            case RedirectDecoder.TEMPLATE_ID ->
                onRedirect(new RedirectDecoder().wrap(buffer, blockOffset, blockLength, version));
            case StatusReplyDecoder.TEMPLATE_ID ->
                onStatusReply(new StatusReplyDecoder().wrap(buffer, blockOffset, blockLength, version));
            case KeepAliveDecoder.TEMPLATE_ID ->
            {
                assertEquals(
                    clientId, new KeepAliveDecoder().wrap(buffer, blockOffset, blockLength, version).clientId());
                heard.add("keep alive");
            }
            case CloseDecoder.TEMPLATE_ID ->
            {
                assertEquals(
                    clientId, new CloseDecoder().wrap(buffer, blockOffset, blockLength, version).clientId());
                heard.add("close");
            }
            case MembersDecoder.TEMPLATE_ID ->
            {
                final MembersDecoder members = new MembersDecoder().wrap(buffer, blockOffset, blockLength, version);
                heard.add("members " + members.index() + " " + members.endpoints());
            }
            case SessionOpenedDecoder.TEMPLATE_ID ->
            {
                final SessionOpenedDecoder opened =
                    new SessionOpenedDecoder().wrap(buffer, blockOffset, blockLength, version);
                heard.add("session " + opened.sessionId() + " " + opened.code());
            }
            case QueryReplyDecoder.TEMPLATE_ID ->
            {
                final QueryReplyDecoder answer =
                    new QueryReplyDecoder().wrap(buffer, blockOffset, blockLength, version);
                heard.add("answer " + answer.correlationId() + " " + answer.code());
            }
            case AdminReplyDecoder.TEMPLATE_ID ->
            {
                final AdminReplyDecoder admin = new AdminReplyDecoder().wrap(buffer, blockOffset, blockLength, version);
                heard.add("admin " + admin.correlationId() + " " + admin.code() + " " + admin.text());
            }
            default -> heard.add("template " + header.templateId());
        }
    }

    private void onConnectReply(final ConnectReplyDecoder decoder)
    {
        assertEquals(clientId, decoder.clientId());
        heard.add("connected " + decoder.correlationId() + " " + decoder.code() + " node " + decoder.nodeId() +
            " leader " + decoder.leaderId() + " term " + decoder.term() + of(decoder.identity()));
    }

    private static String of(final long identity)
    {
        return 0 == identity ? "" : " of " + Long.toHexString(identity);
    }

    private void onReplies(final ReplyDecoder decoder, final DirectBuffer buffer, final int end)
    {
        assertEquals(clientId, decoder.clientId());
        int at = decoder.limit();
        while (at < end - decoder.padding())
        {
            final ReplyRecordDecoder record = new ReplyRecordDecoder().wrap(
                buffer, at, ReplyRecordDecoder.BLOCK_LENGTH, ReplyRecordDecoder.SCHEMA_VERSION);
            final PayloadRun block = new PayloadRun(Block.MAX_COUNT);
            assertTrue(block.ofBlock(buffer, record.limit(), record.length(), 0, record.more()));
            for (int i = 0; i < block.count(); i++)
            {
                heard.add("reply " + (record.sequence() + i) + " " + record.code() + " index " + (record.index() + i) +
                    " token " + (record.token() + i) + " leader " + decoder.leaderId());
                replyCount++;
                reply = new byte[block.length(i)];
                buffer.getBytes(block.offset(i), reply);
            }
            at = BitUtil.align(record.limit() + record.length(), Long.BYTES);
        }
        assertEquals(end - decoder.padding(), at);
    }

    private void onRedirect(final RedirectDecoder decoder)
    {
        assertEquals(clientId, decoder.clientId());
        heard.add("redirect " + decoder.leaderId() + " term " + decoder.term() +
            of(decoder.identity()));
    }

    private void onStatusReply(final StatusReplyDecoder decoder)
    {
        assertEquals(clientId, decoder.clientId());
        heard.add("status " + decoder.correlationId() + " " + decoder.role() + " node " + decoder.nodeId() +
            " leader " + decoder.leaderId() + " commit " + decoder.commitIndex() +
            " sessions " + decoder.sessionCount() + of(decoder.identity()));
    }

    @Override
    public void close()
    {
        CloseHelper.closeAll(publication, subscription);
    }
}
