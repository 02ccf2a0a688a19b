package io.ukehi.internal.cli.bridge;

import io.aeron.ChannelUri;
import io.aeron.CommonContext;
import io.aeron.cluster.ClusterMember;
import io.aeron.cluster.ConsensusModule;
import java.util.Objects;

/** Where the gateway of a check listens. */
final class Ingress
{
    private Ingress()
    {
    }

    /** The gateway's channel. A media driver lets subscriptions share an endpoint only if their parameters agree. */
    static ChannelUri channel(final ConsensusModule.Context ingress)
    {
        final ChannelUri channel = ChannelUri.parse(Objects.requireNonNullElse(ingress.ingressChannel(), "aeron:udp"));
        if (channel.isUdp())
        {
            final ClusterMember gateway =
                ClusterMember.findMember(ClusterMember.parse(ingress.clusterMembers()), ingress.clusterMemberId());
            channel.put(CommonContext.ENDPOINT_PARAM_NAME,
                channel.get(CommonContext.ENDPOINT_PARAM_NAME, gateway.ingressEndpoint()));
            channel.put(CommonContext.REJOIN_PARAM_NAME, "false");
            channel.put(CommonContext.RELIABLE_STREAM_PARAM_NAME, "true");
        }
        return channel;
    }

    /** The gateway's host and port, or the channel of IPC. */
    static String place(final ConsensusModule.Context ingress)
    {
        return channel(ingress).get(CommonContext.ENDPOINT_PARAM_NAME, CommonContext.IPC_CHANNEL);
    }
}
