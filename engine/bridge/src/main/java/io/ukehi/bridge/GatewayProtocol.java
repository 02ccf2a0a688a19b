package io.ukehi.bridge;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.aeron.cluster.codecs.CloseReason;
import io.aeron.cluster.codecs.MessageHeaderEncoder;
import io.aeron.cluster.codecs.SessionCloseEventEncoder;
import io.aeron.cluster.codecs.SessionKeepAliveEncoder;
import io.aeron.cluster.codecs.SessionOpenEventEncoder;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * What a gateway and the bridge say to each other. One session of Ukehi carries all clients of a gateway. Except for
 * the greeting, commands and messages are those of Aeron Cluster's schema:
 * <pre>
 *                          command of the gateway                 message of the bridge
 *   greeting               I am a gateway                         (a reply: the magic, or why not)
 *   SessionOpenEvent       open a session                         it is open, with this id. With the correlation id
 *                                                                 -1: it is yours from now on; 0: it is still yours
 *   SessionMessageHeader   a client's message                     a message for a client
 *   SessionCloseEvent      close a session                        it is closed
 *   SessionKeepAlive       send this number back                  here it is. -1 ends the answer to a greeting; -2
 *                                                                 and -3 begin and end a list of your sessions
 * </pre>
 * Each new leader sends that list. If the service sends only as leader, the change may have hidden an event.
 * <p>
 * A greeting is the magic (16), the gateway's member id (4, little-endian) and the name of its group in UTF-8. The
 * magic ends with the version of this protocol, which is 1. One thread uses an encoder.
 */
final class GatewayProtocol
{
    static final byte[] MAGIC = "\0UKEHI-GATEWAY\0\1".getBytes(StandardCharsets.US_ASCII);
    static final String NOT_ADMIN = "a gateway needs a certificate with the role admin";
    static final long TAKEN_OVER = -1;
    static final long LISTED = 0;
    static final long ATTACHED = -1;
    static final long LIST_BEGIN = -2;
    static final long LIST_END = -3;

    /** The group of a gateway that takes clients only by IPC begins with this. */
    static final String IPC_GROUP = "ipc ";

    /** Longest group, channel, credentials and principal in bytes. */
    static final int MAX_FIELD_LENGTH = 64 * 1024;

    private static final int GROUP_OFFSET = MAGIC.length + Integer.BYTES;

    /** The last encoded message, from 0 on. */
    final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final SessionOpenEventEncoder open = new SessionOpenEventEncoder();
    private final SessionCloseEventEncoder close = new SessionCloseEventEncoder();
    private final SessionKeepAliveEncoder echo = new SessionKeepAliveEncoder();

    static DirectBuffer greeting(final BridgeState.Gateway gateway)
    {
        final byte[] group = gateway.group().getBytes(StandardCharsets.UTF_8);
        return new UnsafeBuffer(ByteBuffer.allocate(GROUP_OFFSET + group.length).order(LITTLE_ENDIAN)
            .put(MAGIC).putInt(gateway.memberId()).put(group).array());
    }

    static boolean hasMagic(final DirectBuffer in, final int offset, final int length)
    {
        for (int i = 0; i < MAGIC.length; i++)
        {
            if (i >= length || MAGIC[i] != in.getByte(offset + i))
            {
                return false;
            }
        }
        return true;
    }

    /** The gateway that a command introduces; null if it is no greeting. */
    static BridgeState.Gateway greeter(final DirectBuffer in, final int offset, final int length)
    {
        return length <= GROUP_OFFSET || length > MAX_FIELD_LENGTH || !hasMagic(in, offset, length) ? null :
            new BridgeState.Gateway(in.getInt(offset + MAGIC.length, LITTLE_ENDIAN),
            in.getStringWithoutLengthUtf8(offset + GROUP_OFFSET, length - GROUP_OFFSET));
    }

    /** Aeron's decoders allocate what a message claims to have, before they look at its end. */
    static int checked(final int fieldLength)
    {
        if (fieldLength < 0 || fieldLength > MAX_FIELD_LENGTH)
        {
            throw new IndexOutOfBoundsException("a field has " + fieldLength + " bytes, above " + MAX_FIELD_LENGTH);
        }
        return fieldLength;
    }

    /** Each of these returns the length of the message. */
    int open(
        final long correlationId, final long id, final int streamId, final String channel, final byte[] principal)
    {
        open.wrapAndApplyHeader(buffer, 0, header).leadershipTermId(0).correlationId(correlationId)
            .clusterSessionId(id).timestamp(0).responseStreamId(streamId).responseChannel(channel)
            .putEncodedPrincipal(principal, 0, principal.length);
        return open.limit();
    }

    int close(final long sessionId, final CloseReason reason)
    {
        return close.wrapAndApplyHeader(buffer, 0, header).leadershipTermId(0).clusterSessionId(sessionId).timestamp(0)
            .closeReason(reason).limit();
    }

    int echo(final long number)
    {
        return echo.wrapAndApplyHeader(buffer, 0, header).leadershipTermId(0).clusterSessionId(number).limit();
    }
}
