package io.ukehi.internal.client.link;

import io.ukehi.codecs.client.AdminCode;
import io.ukehi.codecs.client.AdminReplyDecoder;
import io.ukehi.codecs.client.Availability;
import io.ukehi.codecs.client.ConnectCode;
import io.ukehi.codecs.client.ConnectReplyDecoder;
import io.ukehi.codecs.client.ConnectReplyEncoder;
import io.ukehi.codecs.client.MembersDecoder;
import io.ukehi.codecs.client.MessageHeaderEncoder;
import io.ukehi.codecs.client.NodeRole;
import io.ukehi.codecs.client.QueryCode;
import io.ukehi.codecs.client.QueryReplyDecoder;
import io.ukehi.codecs.client.RedirectDecoder;
import io.ukehi.codecs.client.ReplyCode;
import io.ukehi.codecs.client.ReplyEncoder;
import io.ukehi.codecs.client.ReplyRecordEncoder;
import io.ukehi.codecs.client.SenderCode;
import io.ukehi.codecs.client.SenderOpenedDecoder;
import io.ukehi.codecs.client.SessionOpenedDecoder;
import io.ukehi.codecs.client.StatusReplyDecoder;
import io.ukehi.codecs.client.StreamCode;
import io.ukehi.codecs.client.StreamDataDecoder;
import io.ukehi.internal.aeron.stream.MessageSeal;
import io.ukehi.internal.client.ClientCounts;
import org.agrona.BitUtil;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.nio.ByteOrder;
import java.util.Random;

import static org.junit.jupiter.api.Assertions.assertEquals;

class ResponseAdapterTest implements ResponseHandler
{
    private static final int AT = 32;
    private static final int LATER = MessageHeaderEncoder.SCHEMA_VERSION + 1;

    private final ClientCounts stats = new ClientCounts();
    private final ResponseAdapter adapter = new ResponseAdapter(7, 3, 99, stats, this);
    private final UnsafeBuffer buffer = new UnsafeBuffer(new byte[512]);
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private int length;
    private int replies;
    private int others;
    private String data;

    @BeforeEach
    void encodeReply()
    {
        new ReplyEncoder().wrapAndApplyHeader(buffer, AT, header)
            .groupId(3).clusterId(7).clientId(99).leaderId(2).padding(0);
        length = MessageHeaderEncoder.ENCODED_LENGTH + ReplyEncoder.BLOCK_LENGTH;
        putRecord("hello");
        seal();
    }

    private void putRecord(final String text)
    {
        final ReplyRecordEncoder record = new ReplyRecordEncoder().wrap(buffer, AT + length)
            .sequence(1234).index(5).token(6).length(text.length()).code(ReplyCode.COMMITTED).more(0);
        buffer.putStringWithoutLengthAscii(record.limit(), text);
        length += BitUtil.align(ReplyRecordEncoder.BLOCK_LENGTH + text.length(), Long.BYTES);
    }

    private void seal()
    {
        new MessageSeal().seal(buffer, AT, length);
    }

    private void read()
    {
        adapter.onMessage(0, buffer, AT, length);
    }

    @Test
    void shouldHandOnAReplyWithItsData()
    {
        read();
        assertEquals(1, replies);
        assertEquals("hello", data);
        assertEquals(0, stats.malformed + stats.badChecksum + stats.foreign);
    }

    @Test
    void shouldHandOnEveryReplyOfAMessage()
    {
        putRecord("");
        putRecord("12345678");
        putRecord("last");
        seal();
        read();
        assertEquals(4, replies);
        assertEquals("last", data);
        assertEquals(0, stats.malformed + stats.badChecksum + stats.foreign);
    }

    @Test
    void shouldCountRepliesWhoseLengthsDoNotAddUp()
    {
        final int second = AT + length + ReplyRecordEncoder.lengthEncodingOffset();
        putRecord("12345678");
        for (final int wrong : new int[]{-1, 9, 17, Integer.MAX_VALUE, Integer.MIN_VALUE})
        {
            buffer.putInt(second, wrong, ByteOrder.LITTLE_ENDIAN);
            seal();
            read();
        }
        assertEquals(5, replies, "the first one of each");
        assertEquals(5, stats.malformed);
        length = MessageHeaderEncoder.ENCODED_LENGTH + ReplyEncoder.BLOCK_LENGTH;
        seal();
        read();
        assertEquals(6, stats.malformed, "no reply at all");
    }

    @Test
    void shouldHandOnTheRepliesOfABlockOnlyIfItsTableAndPaddingFit()
    {
        final int record = AT + length;
        // The table gives the first reply three bytes.
        putRecord("\3\0\0\0\0\0\0\0one\0\0\0\0\0two");
        new ReplyRecordEncoder().wrap(buffer, record).more(1);
        final ReplyEncoder message = new ReplyEncoder().wrap(buffer, AT + MessageHeaderEncoder.ENCODED_LENGTH);
        message.padding(16);
        length += 16;
        seal();
        read();
        assertEquals(3, replies);
        assertEquals("two", data);
        assertEquals(0, stats.malformed);

        buffer.putByte(record + ReplyRecordEncoder.BLOCK_LENGTH, (byte)9);
        seal();
        read();
        message.padding(-8);
        seal();
        read();
        assertEquals(4, replies, "only the one before the block");
        assertEquals(2, stats.malformed);
    }

    @Test
    void shouldTakeOnlyAnIntactAnswerToThisClientForARefusal()
    {
        header.wrap(buffer, AT).version(LATER);
        seal();
        read();
        final ConnectReplyEncoder refusal = new ConnectReplyEncoder().wrapAndApplyHeader(buffer, AT, header)
            .groupId(3).clusterId(7).clientId(98).correlationId(4);
        header.version(LATER).blockLength(ConnectReplyEncoder.termEncodingOffset());
        length = MessageHeaderEncoder.ENCODED_LENGTH + ConnectReplyEncoder.termEncodingOffset();
        seal();
        read();
        refusal.clientId(99);
        read();
        assertEquals(0, replies + others);
        assertEquals(3, stats.malformed);

        seal();
        read();
        assertEquals("4 " + LATER, data);
    }

    @Test
    void shouldDropABlockThatItsVersionDoesNotHave()
    {
        header.wrap(buffer, AT).blockLength(ReplyEncoder.BLOCK_LENGTH + 3);
        seal();
        read();
        header.wrap(buffer, AT).blockLength(ReplyEncoder.BLOCK_LENGTH - 1);
        seal();
        read();
        header.wrap(buffer, AT).blockLength(ReplyEncoder.BLOCK_LENGTH).version(0);
        seal();
        read();
        header.wrap(buffer, AT).version(0x100 + 1);
        seal();
        read();
        header.wrap(buffer, AT).version(LATER - 1).schemaId(1);
        seal();
        read();
        assertEquals(0, replies);
        assertEquals(5, stats.malformed);
    }

    @Test
    void shouldCountAReplyWithAnUnknownCode()
    {
        buffer.putByte(AT + MessageHeaderEncoder.ENCODED_LENGTH + ReplyEncoder.BLOCK_LENGTH +
            ReplyRecordEncoder.codeEncodingOffset(), (byte)(ReplyCode.values().length - 1));
        seal();
        read();
        assertEquals(0, replies);
        assertEquals(1, stats.malformed);
    }

    @Test
    void shouldTakeEachCodeOfTheSchemaAndNoOther()
    {
        assertCodes(ConnectReplyEncoder.TEMPLATE_ID, ConnectReplyEncoder.BLOCK_LENGTH, 0,
            ConnectReplyEncoder.keysAndNamesEncodingOffset(), Availability.values().length - 1);
        // OTHER_VERSION never comes in the client's own version.
        assertCodes(ConnectReplyEncoder.TEMPLATE_ID, ConnectReplyEncoder.BLOCK_LENGTH, 0,
            ConnectReplyEncoder.codeEncodingOffset(), ConnectCode.values().length - 2);
        assertCodes(SessionOpenedDecoder.TEMPLATE_ID, SessionOpenedDecoder.BLOCK_LENGTH, 0,
            SessionOpenedDecoder.codeEncodingOffset(), ConnectCode.values().length - 2);
        assertCodes(SenderOpenedDecoder.TEMPLATE_ID, SenderOpenedDecoder.BLOCK_LENGTH, Integer.BYTES,
            SenderOpenedDecoder.codeEncodingOffset(), SenderCode.values().length - 1);
        assertCodes(QueryReplyDecoder.TEMPLATE_ID, QueryReplyDecoder.BLOCK_LENGTH, 0,
            QueryReplyDecoder.codeEncodingOffset(), QueryCode.values().length - 1);
        assertCodes(StreamDataDecoder.TEMPLATE_ID, StreamDataDecoder.BLOCK_LENGTH, 0,
            StreamDataDecoder.codeEncodingOffset(), StreamCode.values().length - 1);
        assertCodes(AdminReplyDecoder.TEMPLATE_ID, AdminReplyDecoder.BLOCK_LENGTH, Integer.BYTES,
            AdminReplyDecoder.codeEncodingOffset(), AdminCode.values().length - 1);
        assertCodes(StatusReplyDecoder.TEMPLATE_ID, StatusReplyDecoder.BLOCK_LENGTH, 0,
            StatusReplyDecoder.roleEncodingOffset(), NodeRole.values().length - 1);
    }

    private void assertCodes(
        final int templateId, final int blockLength, final int restLength, final int codeOffset, final int count)
    {
        length = MessageHeaderEncoder.ENCODED_LENGTH + blockLength + restLength;
        buffer.setMemory(AT, length, (byte)0);
        new ReplyEncoder().wrapAndApplyHeader(buffer, AT, header).groupId(3).clusterId(7).clientId(99);
        header.templateId(templateId).blockLength(blockLength);
        for (int code = 0; code < 256; code++)
        {
            buffer.putByte(AT + MessageHeaderEncoder.ENCODED_LENGTH + codeOffset, (byte)code);
            seal();
            final long malformed = stats.malformed;
            read();
            assertEquals(code < count ? 0 : 1, stats.malformed - malformed, "code " + code + " of " + templateId);
        }
    }

    @Test
    void shouldFindEveryFlippedBit()
    {
        for (int bit = 0; bit < length * 8; bit++)
        {
            final int at = AT + bit / 8;
            buffer.putByte(at, (byte)(buffer.getByte(at) ^ 1 << bit % 8));
            read();
            buffer.putByte(at, (byte)(buffer.getByte(at) ^ 1 << bit % 8));
        }
        assertEquals(0, replies + others);
        assertEquals(length * 8, stats.malformed + stats.badChecksum + stats.foreign);
        assertEquals(0, stats.foreign);
    }

    @Test
    void shouldDropEveryTruncatedMessage()
    {
        final int whole = length;
        for (length = 0; length < whole; length++)
        {
            read();
        }
        assertEquals(0, replies + others);
        assertEquals(whole, stats.malformed + stats.badChecksum + stats.foreign);
    }

    @Test
    void shouldNotThrowOnAnyBytes()
    {
        final Random random = new Random(11);
        final byte[] noise = new byte[128];
        for (int i = 0; i < 200_000; i++)
        {
            random.nextBytes(noise);
            buffer.putBytes(AT, noise);
            header.wrap(buffer, AT).blockLength(random.nextInt(130)).templateId(random.nextInt(11)).schemaId(2)
                .version(LATER - random.nextInt(3));
            length = random.nextInt(noise.length);
            if (length >= 12)
            {
                seal();
            }
            read();
        }
        assertEquals(0, replies + others);
        assertEquals(200_000, stats.malformed + stats.badChecksum + stats.foreign);
    }

    @Override
    public void onReplies(final ReplyCursor reply, final int leaderId, final int aeronSessionId)
    {
        assertEquals(2, leaderId);
        for (; reply.next(); replies++)
        {
            data = reply.buffer().getStringWithoutLengthAscii(reply.offset(), reply.length());
            final int place = "two".equals(data) ? 1 : 0;
            assertEquals(1234 + place, reply.sequence());
            assertEquals(5 + place, reply.index());
            assertEquals(6 + place, reply.token());
            assertEquals(ReplyCode.COMMITTED, reply.code());
        }
    }

    @Override
    public void onConnectReply(final ConnectReplyDecoder reply, final int aeronSessionId)
    {
        others++;
    }

    @Override
    public void onOtherVersion(final long correlationId, final int version)
    {
        others++;
        data = correlationId + " " + version;
    }

    @Override
    public void onAdminReply(final AdminReplyDecoder reply)
    {
        others++;
    }

    @Override
    public void onMembers(final MembersDecoder members, final int image)
    {
        others++;
    }

    @Override
    public void onQueryReply(
        final QueryReplyDecoder reply, final int image, final DirectBuffer buffer, final int offset, final int length)
    {
        others++;
    }

    @Override
    public void onRedirect(final RedirectDecoder redirect, final int aeronSessionId)
    {
        others++;
    }

    @Override
    public void onSessionOpened(final SessionOpenedDecoder opened, final int aeronSessionId)
    {
        others++;
    }

    @Override
    public void onReopened(final long nowNs)
    {
        others++;
    }

    @Override
    public void onStreamData(
        final StreamDataDecoder stream, final int image, final DirectBuffer buffer, final int offset, final int length)
    {
        others++;
    }

    @Override
    public void onClose(final int aeronSessionId)
    {
        others++;
    }

    @Override
    public void onStatusReply(final StatusReplyDecoder reply)
    {
        others++;
    }
}
