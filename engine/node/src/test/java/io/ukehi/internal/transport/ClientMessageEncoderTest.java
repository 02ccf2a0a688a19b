package io.ukehi.internal.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.codecs.client.CloseDecoder;
import io.ukehi.codecs.client.ConnectCode;
import io.ukehi.codecs.client.ConnectReplyDecoder;
import io.ukehi.codecs.client.KeepAliveDecoder;
import io.ukehi.codecs.client.MessageHeaderDecoder;
import io.ukehi.codecs.client.NodeRole;
import io.ukehi.codecs.client.RedirectDecoder;
import io.ukehi.codecs.client.ReplyCode;
import io.ukehi.codecs.client.ReplyDecoder;
import io.ukehi.codecs.client.ReplyRecordDecoder;
import io.ukehi.codecs.client.StatusReplyDecoder;
import io.ukehi.internal.aeron.stream.MessageSeal;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

class ClientMessageEncoderTest
{
    private static final long CLUSTER_ID = 0x1122334455667788L;
    private static final int GROUP_ID = 3;
    private static final int NODE_ID = 2;

    private final ClientMessageEncoder encoder = new ClientMessageEncoder(CLUSTER_ID, GROUP_ID, NODE_ID, 4096);
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final MessageSeal seal = new MessageSeal();

    private void shouldBeValid(final int length)
    {
        assertTrue(seal.isValid(encoder.buffer(), 0, length));
    }

    @Test
    void shouldTellWhereTheLeaderIs()
    {
        encoder.leader(9, 3);
        shouldBeValid(encoder.connectReply(5, 6, ConnectCode.REDIRECT));
        final ConnectReplyDecoder reply = new ConnectReplyDecoder().wrapAndApplyHeader(encoder.buffer(), 0, header);
        assertEquals(CLUSTER_ID, reply.clusterId());
        assertEquals(GROUP_ID, reply.groupId());
        assertEquals(5, reply.clientId());
        assertEquals(6, reply.correlationId());
        assertEquals(9, reply.term());
        assertEquals(NODE_ID, reply.nodeId());
        assertEquals(3, reply.leaderId());
        assertEquals(4096, reply.maxCommandLength());
        assertEquals(ConnectCode.REDIRECT, reply.code());

        shouldBeValid(encoder.redirect(5, ConnectCode.REDIRECT));
        final RedirectDecoder redirect = new RedirectDecoder().wrapAndApplyHeader(encoder.buffer(), 0, header);
        assertEquals(CLUSTER_ID, redirect.clusterId());
        assertEquals(GROUP_ID, redirect.groupId());
        assertEquals(5, redirect.clientId());
        assertEquals(9, redirect.term());
        assertEquals(3, redirect.leaderId());
    }

    @Test
    void shouldGatherRepliesInOneSealedMessage()
    {
        encoder.leader(9, 3);
        final UnsafeBuffer answer = new UnsafeBuffer(new byte[]{9, 8, 7, 6, 5, 4, 3, 2, 1, 0});
        final UnsafeBuffer target = new UnsafeBuffer(new byte[1024]);
        // What stood there before must not be told.
        target.setMemory(0, target.capacity(), (byte)-1);
        final int from = 16;
        int at = from + ClientMessageEncoder.REPLY_HEAD_LENGTH;
        for (int length = 0; length < 10; length++)
        {
            final KeptReply kept = new KeptReply().of(ReplyCode.COMMITTED, 77, 88, answer, 10 - length, length);
            at = encoder.putReplies(target, at, 6 + length, kept, 1);
        }
        encoder.sealReply(target, from, at - from + 8, 8, 5);
        assertTrue(seal.isValid(target, from, at - from + 8));
        assertEquals(0, target.getLong(at), "padding");

        final ReplyDecoder reply = new ReplyDecoder().wrapAndApplyHeader(target, from, header);
        assertEquals(from + ClientMessageEncoder.REPLY_HEAD_LENGTH, reply.limit());
        assertEquals(CLUSTER_ID, reply.clusterId());
        assertEquals(GROUP_ID, reply.groupId());
        assertEquals(5, reply.clientId());
        assertEquals(3, reply.leaderId());
        at = reply.limit();
        for (int length = 0; length < 10; length++)
        {
            final ReplyRecordDecoder record = new ReplyRecordDecoder().wrap(
                target, at, ReplyRecordDecoder.BLOCK_LENGTH, ReplyRecordDecoder.SCHEMA_VERSION);
            assertEquals(6 + length, record.sequence());
            assertEquals(77, record.index());
            assertEquals(88, record.token());
            assertEquals(ReplyCode.COMMITTED, record.code());
            assertEquals(length, record.length());
            final int next = at + ClientMessageEncoder.replyRecordLength(length);
            for (int i = 0; record.limit() + i < next; i++)
            {
                final byte expected = i < length ? answer.getByte(10 - length + i) : 0;
                assertEquals(expected, target.getByte(record.limit() + i));
            }
            at = next;
        }
    }

    @Test
    void shouldSayThatNoLeaderIsKnownUntilOneIs()
    {
        encoder.redirect(5, ConnectCode.REDIRECT);
        final DirectBuffer buffer = encoder.buffer();
        assertEquals(-1, new RedirectDecoder().wrapAndApplyHeader(buffer, 0, header).leaderId());
    }

    @Test
    void shouldEncodeKeepAliveAndClose()
    {
        shouldBeValid(encoder.keepAlive(5));
        assertEquals(5, new KeepAliveDecoder().wrapAndApplyHeader(encoder.buffer(), 0, header).clientId());
        shouldBeValid(encoder.close(5));
        assertEquals(5, new CloseDecoder().wrapAndApplyHeader(encoder.buffer(), 0, header).clientId());
    }

    @Test
    void shouldTellHowTheNodeIs()
    {
        encoder.leader(9, 3);
        shouldBeValid(encoder.statusReply(5, 6, 4, status -> status.role(NodeRole.CANDIDATE).commitIndex(18)));
        final StatusReplyDecoder reply = new StatusReplyDecoder().wrapAndApplyHeader(encoder.buffer(), 0, header);
        assertEquals(5, reply.clientId());
        assertEquals(6, reply.correlationId());
        assertEquals(9, reply.term());
        assertEquals(18, reply.commitIndex());
        assertEquals(NODE_ID, reply.nodeId());
        assertEquals(3, reply.leaderId());
        assertEquals(4, reply.sessionCount());
        assertEquals(NodeRole.CANDIDATE, reply.role());
    }
}
