package io.ukehi.internal.transport;

import io.aeron.ChannelUri;
import io.aeron.CommonContext;
import io.ukehi.internal.aeron.encryption.Caller;
import io.ukehi.internal.aeron.stream.GroupStreams;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * Checks the channel on which a client wants its replies.
 * <p>
 * An Aeron channel can name much more than an address: files, sockets, buffers, timers and flow control of the node's
 * own driver. This class takes only the medium and, over UDP, the endpoint. It ignores parameters that concern a
 * subscription, refuses a channel with any other, and builds the channel for the publication itself.
 */
final class ClientResponseChannel
{
    /** Longest channel that is read at all, in bytes. */
    static final int MAX_LENGTH = 256;

    /**
     * On IPC, a node listens on the ingress stream plus its id. Replies on such a stream would reach a node instead of
     * a client. So this many streams are refused, from the ingress stream on, which covers the ids up to 127.
     * {@link #leadsToMember} covers higher ones.
     */
    static final int RESERVED_IPC_STREAMS = 128;

    /**
     * How long the driver still repairs loss after a publication was closed. With Aeron's default, 5 s, too many closed
     * publications would pile up.
     */
    private static final String LINGER = "1s";

    private static final Set<String> KNOWN_PARAMETERS = Set.of(
        CommonContext.ENDPOINT_PARAM_NAME, CommonContext.ALIAS_PARAM_NAME,
        CommonContext.MTU_LENGTH_PARAM_NAME, CommonContext.TERM_LENGTH_PARAM_NAME,
        CommonContext.SOCKET_RCVBUF_PARAM_NAME, CommonContext.RECEIVER_WINDOW_LENGTH_PARAM_NAME);
    private static final Pattern ENDPOINT = Pattern.compile("(?:[A-Za-z0-9._-]{1,200}|\\[[0-9A-Fa-f:.]{2,60}])" +
        ":([0-9]{1,5})");
    private static final Pattern MEMBER_ID = Pattern.compile("(?:^|,)([0-9]+)=");
    private static final int MAX_PORT = 65_535;

    private ClientResponseChannel()
    {
    }

    /**
     * Checks what a client asked for.
     *
     * @param text            the client's channel.
     * @param streamId        the client's stream.
     * @param ingressStreamId on which nodes listen to clients; see {@link #RESERVED_IPC_STREAMS}.
     * @param termLength      the length in bytes of a term buffer of the publication to be opened.
     * @return the channel to open, null if it is refused.
     */
    static String accept(final String text, final int streamId, final int ingressStreamId, final int termLength)
    {
        final ChannelUri uri = parse(text);
        if (null == uri || !uri.prefix().isEmpty() || !(uri.isUdp() || uri.isIpc()))
        {
            return null;
        }
        final boolean[] isRefused = {false};
        uri.forEachParameter((name, value) -> isRefused[0] |= !KNOWN_PARAMETERS.contains(name));
        final String endpoint = uri.get(CommonContext.ENDPOINT_PARAM_NAME);
        if (isRefused[0])
        {
            return null;
        }
        final String tail = "term-length=" + termLength + "|sparse=true|linger=" + LINGER + "|alias=" + Caller.ALIAS;
        if (uri.isIpc())
        {
            final boolean isNodes = GroupStreams.isWithin(streamId, ingressStreamId, RESERVED_IPC_STREAMS);
            return null != endpoint || isNodes ? null : "aeron:ipc?" + tail;
        }
        return GroupStreams.isWithin(streamId, ingressStreamId, 1) || !isEndpoint(endpoint) ?
            null : "aeron:udp?endpoint=" + endpoint + "|" + tail;
    }

    /** Whether this member, or another one that may share its media driver, listens on an accepted channel. */
    static boolean leadsToMember(
        final String channel, final int streamId, final ClientFrontendConfig config, final int[] memberIds)
    {
        final int ownGroup = GroupStreams.groupOf(config.ingressStreamId);
        return channel.startsWith(CommonContext.IPC_CHANNEL) && IntStream.range(0, config.groupCount)
            .map(group -> streamId - GroupStreams.of(group - ownGroup, config.ingressStreamId))
            .anyMatch(id -> config.nodeId == id || IntStream.of(memberIds).anyMatch(member -> member == id));
    }

    /** The ids in a list of {@code ID=HOST:PORT}. */
    static int[] idsOf(final String endpoints)
    {
        return MEMBER_ID.matcher(endpoints).results().mapToInt(id -> Integer.parseInt(id.group(1))).toArray();
    }

    /** An accepted channel with term buffers of another length. */
    static String withTerms(final String channel, final int termLength)
    {
        return channel.replaceFirst("term-length=[0-9]+", "term-length=" + termLength);
    }

    private static ChannelUri parse(final String text)
    {
        if (text.length() > MAX_LENGTH)
        {
            return null;
        }
        try
        {
            return ChannelUri.parse(text);
        }
        catch (final IllegalArgumentException | IllegalStateException notChannel)
        {
            return null;
        }
    }

    private static boolean isEndpoint(final String endpoint)
    {
        if (null == endpoint)
        {
            return false;
        }
        final var matcher = ENDPOINT.matcher(endpoint);
        if (!matcher.matches())
        {
            return false;
        }
        final int port = Integer.parseInt(matcher.group(1));
        return port > 0 && port <= MAX_PORT;
    }
}
