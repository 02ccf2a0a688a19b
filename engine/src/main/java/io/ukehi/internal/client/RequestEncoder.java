package io.ukehi.internal.client;

import io.ukehi.codecs.client.AdminOperation;
import io.ukehi.codecs.client.AdminRequestEncoder;
import io.ukehi.codecs.client.CloseEncoder;
import io.ukehi.codecs.client.CommandEncoder;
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
import io.ukehi.internal.aeron.MessageSeal;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;

/**
 * Encodes the client's messages, each complete with its checksum, at the beginning of {@link #buffer()}. The next
 * message overwrites it. Commands follow as a second part, which lies in the {@link CommandWindow}.
 * <p>
 * It copies the bytes of a query instead of passing them to Aeron as a second part: the checksum then covers memory
 * that the caller cannot change, and the copy costs less than the send. The buffer grows to the longest query. Owned by
 * the thread that uses the client.
 */
public final class RequestEncoder
{
    /** Where the first command's record begins in a message of commands. */
    public static final int COMMANDS_OFFSET = MessageHeaderEncoder.ENCODED_LENGTH + CommandEncoder.BLOCK_LENGTH;

    /** Length of a message with one command, without the command. */
    public static final int COMMAND_OVERHEAD = COMMANDS_OFFSET + CommandRecordEncoder.BLOCK_LENGTH + Long.BYTES;

    private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer(4096);
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final CommandEncoder command = new CommandEncoder();
    private final AdminRequestEncoder admin = new AdminRequestEncoder();
    private final QueryEncoder query = new QueryEncoder();
    private final SubscribeEncoder subscribe = new SubscribeEncoder();
    private final KeepAliveEncoder keepAlive = new KeepAliveEncoder();
    private final ConnectEncoder connect = new ConnectEncoder();
    private final StatusRequestEncoder statusRequest = new StatusRequestEncoder();
    private final OpenSessionEncoder openSession = new OpenSessionEncoder();
    private final CloseEncoder close = new CloseEncoder();
    private final MessageSeal seal = new MessageSeal();

    public RequestEncoder(final long clusterId, final int groupId, final long clientId)
    {
        // Every message has these fields at the same place, so they stay in the buffer.
        keepAlive.wrap(buffer, MessageHeaderEncoder.ENCODED_LENGTH)
            .groupId(groupId)
            .clusterId(clusterId)
            .clientId(clientId);
    }

    /** Sets the sender's session id. */
    public void clientId(final long clientId)
    {
        keepAlive.clientId(clientId);
    }

    public DirectBuffer buffer()
    {
        return buffer;
    }

    /**
     * Begins a message of commands, which follow as its second part.
     *
     * @param records of {@link CommandWindow}.
     * @return length of the first part; all other methods return that of the whole message.
     */
    public int commands(final DirectBuffer records, final int offset, final int length)
    {
        command.wrapAndApplyHeader(buffer, 0, header);
        seal.seal(buffer, 0, COMMANDS_OFFSET, records, offset, length);
        return COMMANDS_OFFSET;
    }

    public int admin(
        final long correlationId, final AdminOperation operation, final int targetId, final String member)
    {
        admin.wrapAndApplyHeader(buffer, 0, header)
            .correlationId(correlationId)
            .targetId(targetId)
            .operation(operation)
            .member(member);
        return seal(admin.limit());
    }

    public int query(
        final long correlationId,
        final Consistency consistency,
        final long maxLagNs,
        final DirectBuffer bytes,
        final int offset,
        final int length)
    {
        final int bytesOffset = MessageHeaderEncoder.ENCODED_LENGTH + QueryEncoder.BLOCK_LENGTH;
        buffer.checkLimit(bytesOffset + length);
        query.wrapAndApplyHeader(buffer, 0, header)
            .correlationId(correlationId)
            .maxLagNs(maxLagNs)
            .consistency(consistency);
        buffer.putBytes(bytesOffset, bytes, offset, length);
        return seal(bytesOffset + length);
    }

    /** The parameters are the fields of a Subscribe, and bytes for the source. */
    public int subscribe(
        final long subscriptionId,
        final SourceKind source,
        final long position,
        final long credit,
        final DirectBuffer bytes,
        final int offset,
        final int length)
    {
        final int bytesOffset = MessageHeaderEncoder.ENCODED_LENGTH + SubscribeEncoder.BLOCK_LENGTH;
        buffer.checkLimit(bytesOffset + length);
        subscribe.wrapAndApplyHeader(buffer, 0, header)
            .subscriptionId(subscriptionId)
            .position(position)
            .credit(credit)
            .source(source);
        buffer.putBytes(bytesOffset, bytes, offset, length);
        return seal(bytesOffset + length);
    }

    /** @param endpointCount members in the client's settings; 0 to send no number. */
    public int connect(
        final long correlationId, final int responseStreamId, final String responseChannel, final int endpointCount)
    {
        connect.wrapAndApplyHeader(buffer, 0, header)
            .correlationId(correlationId)
            .responseStreamId(responseStreamId)
            .endpointCount(endpointCount)
            .responseChannel(responseChannel);
        return seal(connect.limit());
    }

    public int statusRequest(final long correlationId, final int responseStreamId, final String responseChannel)
    {
        statusRequest.wrapAndApplyHeader(buffer, 0, header)
            .correlationId(correlationId)
            .responseStreamId(responseStreamId)
            .responseChannel(responseChannel);
        return seal(statusRequest.limit());
    }

    public int openSession()
    {
        openSession.wrapAndApplyHeader(buffer, 0, header);
        return seal(openSession.limit());
    }

    public int keepAlive()
    {
        keepAlive.wrapAndApplyHeader(buffer, 0, header);
        return seal(keepAlive.limit());
    }

    public int close()
    {
        close.wrapAndApplyHeader(buffer, 0, header);
        return seal(close.limit());
    }

    /** Completes a message; returns its length. */
    private int seal(final int length)
    {
        seal.seal(buffer, 0, length);
        return length;
    }
}
