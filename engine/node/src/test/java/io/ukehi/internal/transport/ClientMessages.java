package io.ukehi.internal.transport;

import io.ukehi.codecs.client.AdminOperation;
import io.ukehi.codecs.client.AdminRequestEncoder;
import io.ukehi.codecs.client.CloseEncoder;
import io.ukehi.codecs.client.CommandEncoder;
import io.ukehi.codecs.client.CommandKind;
import io.ukehi.codecs.client.CommandRecordEncoder;
import io.ukehi.codecs.client.ConnectEncoder;
import io.ukehi.codecs.client.Consistency;
import io.ukehi.codecs.client.KeepAliveEncoder;
import io.ukehi.codecs.client.MessageHeaderEncoder;
import io.ukehi.codecs.client.OpenSessionEncoder;
import io.ukehi.codecs.client.QueryEncoder;
import io.ukehi.codecs.client.SourceKind;
import io.ukehi.codecs.client.StatusRequestEncoder;
import io.ukehi.codecs.client.SubscribeEncoder;
import io.ukehi.internal.aeron.stream.MessageSeal;
import io.ukehi.internal.protocol.Block;
import java.nio.ByteOrder;
import org.agrona.BitUtil;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.MutableDirectBuffer;

/** What a client says, encoded and sealed: each method leaves one message at 0 and returns its length. */
final class ClientMessages
{
    static final int COMMANDS_OFFSET = MessageHeaderEncoder.ENCODED_LENGTH + CommandEncoder.BLOCK_LENGTH;

    private final MutableDirectBuffer buffer = new ExpandableArrayBuffer(1024);
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final MessageSeal seal = new MessageSeal();
    /** The session that commands name. */
    static final long SESSION_ID = 77;

    /** Of the protocol, in the headers. */
    int version = MessageHeaderEncoder.SCHEMA_VERSION;

    private final long clusterId;
    private final int groupId;

    ClientMessages(final long clusterId, final int groupId)
    {
        this.clusterId = clusterId;
        this.groupId = groupId;
    }

    MutableDirectBuffer buffer()
    {
        return buffer;
    }

    int connect(final long clientId, final long correlationId, final String channel, final int streamId)
    {
        return connect(clientId, correlationId, channel, streamId, 0);
    }

    int connect(
        final long clientId,
        final long correlationId,
        final String channel,
        final int streamId,
        final int endpointCount)
    {
        final ConnectEncoder connect = new ConnectEncoder();
        connect.wrapAndApplyHeader(buffer, 0, header)
            .groupId(groupId)
            .clusterId(clusterId)
            .clientId(clientId)
            .correlationId(correlationId)
            .responseStreamId(streamId)
            .endpointCount(endpointCount)
            .reserved((short)1)
            .responseChannel(channel);
        return seal(connect.limit());
    }

    /** As a client of version 1 says it: a block of 36 bytes, written as protocol.md had it then. */
    int connectOfVersion1(final long clientId, final long correlationId, final String channel, final int streamId)
    {
        header.wrap(buffer, 0).blockLength(36).templateId(1).schemaId(2).version(1);
        buffer.putInt(12, groupId, ByteOrder.LITTLE_ENDIAN);
        buffer.putLong(16, clusterId, ByteOrder.LITTLE_ENDIAN);
        buffer.putLong(24, clientId, ByteOrder.LITTLE_ENDIAN);
        buffer.putLong(32, correlationId, ByteOrder.LITTLE_ENDIAN);
        buffer.putInt(40, streamId, ByteOrder.LITTLE_ENDIAN);
        buffer.putInt(44, channel.length(), ByteOrder.LITTLE_ENDIAN);
        final int length = 48 + buffer.putStringWithoutLengthAscii(48, channel);
        seal.seal(buffer, 0, length);
        return length;
    }

    int statusRequest(final long clientId, final long correlationId, final String channel, final int streamId)
    {
        final StatusRequestEncoder request = new StatusRequestEncoder();
        request.wrapAndApplyHeader(buffer, 0, header)
            .groupId(groupId)
            .clusterId(clusterId)
            .clientId(clientId)
            .correlationId(correlationId)
            .responseStreamId(streamId)
            .responseChannel(channel);
        return seal(request.limit());
    }

    int admin(
        final long clientId, final long correlationId, final AdminOperation operation, final int targetId,
        final String member)
    {
        final AdminRequestEncoder request = new AdminRequestEncoder();
        request.wrapAndApplyHeader(buffer, 0, header)
            .groupId(groupId)
            .clusterId(clusterId)
            .clientId(clientId)
            .correlationId(correlationId)
            .targetId(targetId)
            .operation(operation)
            .member(member);
        return seal(request.limit());
    }

    int command(final long clientId, final long correlationId, final byte[] bytes)
    {
        return commands(clientId, correlationId, bytes);
    }

    /** Commands with numbers that rise from the first one's, each in a block of its own. */
    int commands(final long clientId, final long firstCorrelationId, final byte[]... commands)
    {
        new CommandEncoder().wrapAndApplyHeader(buffer, 0, header)
            .groupId(groupId)
            .clusterId(clusterId)
            .clientId(clientId)
            .padding(0);
        int at = COMMANDS_OFFSET;
        for (int i = 0; i < commands.length; i++)
        {
            new CommandRecordEncoder().wrap(buffer, at)
                .length(3 * Long.BYTES + commands[i].length)
                .kind(CommandKind.PLAIN)
                .more(0)
                .sessionId(SESSION_ID)
                .sequence(firstCorrelationId + i)
                .firstUnanswered(1);
            buffer.putBytes(at + CommandRecordEncoder.BLOCK_LENGTH, commands[i]);
            final int end = at + CommandRecordEncoder.BLOCK_LENGTH + commands[i].length;
            at = BitUtil.align(end, Long.BYTES);
            buffer.setMemory(end, at - end, (byte)0);
        }
        return seal(at);
    }

    /** As {@link #commands}, but in one block, and with a padding. */
    int block(final long clientId, final long firstCorrelationId, final int padding, final byte[]... commands)
    {
        command(clientId, firstCorrelationId, new byte[0]);
        final int table = COMMANDS_OFFSET + CommandRecordEncoder.BLOCK_LENGTH;
        final int more = commands.length - 1;
        int end = table + Block.tableLength(more);
        buffer.setMemory(table, 2 * Block.MAX_LENGTH, (byte)0);
        for (int i = 0; i <= more; i++)
        {
            if (i < more)
            {
                buffer.putShort(table + Short.BYTES * i, (short)commands[i].length, ByteOrder.LITTLE_ENDIAN);
            }
            buffer.putBytes(Block.roomOf(end), commands[i]);
            end = Block.roomOf(end) + commands[i].length;
        }
        new CommandRecordEncoder().wrap(buffer, COMMANDS_OFFSET).length(3 * Long.BYTES + end - table).more(more);
        new CommandEncoder().wrap(buffer, MessageHeaderEncoder.ENCODED_LENGTH).padding(padding);
        return seal(Block.roomOf(end) + padding);
    }

    /** A query without bytes that must see all that is committed. */
    int query(final long clientId, final long correlationId)
    {
        final QueryEncoder query = new QueryEncoder();
        query.wrapAndApplyHeader(buffer, 0, header)
            .groupId(groupId)
            .clusterId(clusterId)
            .clientId(clientId)
            .correlationId(correlationId)
            .maxLagNs(0)
            .consistency(Consistency.LINEARIZABLE);
        return seal(query.limit());
    }

    int openSession(final long clientId)
    {
        final OpenSessionEncoder open = new OpenSessionEncoder();
        open.wrapAndApplyHeader(buffer, 0, header).groupId(groupId).clusterId(clusterId).clientId(clientId);
        return seal(open.limit());
    }

    int subscribe(
        final long clientId,
        final long subscriptionId,
        final SourceKind source,
        final long position,
        final long credit,
        final byte[] bytes)
    {
        final SubscribeEncoder subscribe = new SubscribeEncoder();
        subscribe.wrapAndApplyHeader(buffer, 0, header)
            .groupId(groupId)
            .clusterId(clusterId)
            .clientId(clientId)
            .subscriptionId(subscriptionId)
            .position(position)
            .credit(credit)
            .source(source);
        buffer.putBytes(subscribe.limit(), bytes);
        return seal(subscribe.limit() + bytes.length);
    }

    int keepAlive(final long clientId)
    {
        final KeepAliveEncoder keepAlive = new KeepAliveEncoder();
        keepAlive.wrapAndApplyHeader(buffer, 0, header).groupId(groupId).clusterId(clusterId).clientId(clientId);
        return seal(keepAlive.limit());
    }

    int close(final long clientId)
    {
        final CloseEncoder close = new CloseEncoder();
        close.wrapAndApplyHeader(buffer, 0, header).groupId(groupId).clusterId(clusterId).clientId(clientId)
            .isAbandoned((short)0);
        return seal(close.limit());
    }

    int seal(final int length)
    {
        header.wrap(buffer, 0).version(version);
        seal.seal(buffer, 0, length);
        return length;
    }
}
