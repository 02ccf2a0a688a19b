package io.ukehi.bridge;

import io.aeron.Aeron;
import io.aeron.ChannelUri;
import io.aeron.CommonContext;
import io.aeron.Subscription;
import io.aeron.cluster.ClusterMember;
import io.aeron.cluster.ConsensusModule;
import io.aeron.exceptions.AeronException;
import io.aeron.security.Authenticator;
import io.ukehi.client.AsyncClient;
import io.ukehi.client.ClientContext;
import io.ukehi.client.UkehiClient;
import io.ukehi.internal.aeron.driver.ClientDriver;
import io.ukehi.internal.aeron.driver.NamedDirectory;
import io.ukehi.internal.client.link.ClientAccess;
import io.ukehi.internal.os.ThisProcess;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.agrona.CloseHelper;
import org.agrona.ErrorHandler;
import org.agrona.Strings;
import org.agrona.concurrent.AgentInvoker;
import org.agrona.concurrent.IdleStrategy;

/** The settings of a gateway, and what it opens: its media driver, its ingress and its client of Ukehi. */
final class GatewayParts implements AutoCloseable
{
    private static final ClientAccess<ClientContext, AsyncClient> CLIENTS =
        ClientAccess.of(ClientContext.class, AsyncClient.class);
    /** Endpoints that mean another place on each machine. */
    private static final Pattern LOCAL = Pattern.compile("=(localhost|127\\.[0-9.]+|\\[::1]):");
    private static final Pattern WILDCARD = Pattern.compile("(0\\.0\\.0\\.0|\\[::]):");
    private static final Pattern MULTICAST = Pattern.compile("2(2[4-9]|3[0-9])\\.[0-9.]+:|\\[[fF]{2}\\w\\w:");

    final ConsensusModule.Context settings;
    final ErrorHandler errors;
    final Authenticator authenticator;
    /** Ingress endpoints by member id; only this gateway's, unless the settings name others. */
    final TreeMap<Integer, String> members = new TreeMap<>();
    /** The same, as clients take them. */
    final String endpoints;
    final List<Subscription> ingress = new ArrayList<>();
    /** Sessions of Aeron whose images are gone. Aeron's conductor adds them. */
    final Queue<Integer> lostImages = new ConcurrentLinkedQueue<>();
    Aeron aeron;
    UkehiClient client;
    IdleStrategy idleStrategy;
    private ClientDriver driver;

    GatewayParts(final ConsensusModule.Context given, final ClientContext cluster, final boolean mayBeExposed)
    {
        settings = given.clone();
        errors = Objects.requireNonNullElse(settings.errorHandler(), BridgeDriver.printer("the gateway: "));
        authenticator = Objects.requireNonNullElseGet(
            settings.authenticatorSupplier(), ConsensusModule.Configuration::authenticatorSupplier).get();
        final ChannelUri channel = ingressChannel();
        if (channel.isUdp() && !mayBeExposed)
        {
            refuseExposure(channel.get(CommonContext.ENDPOINT_PARAM_NAME));
        }
        endpoints = members.entrySet().stream().map(member -> member.getKey() + "=" + member.getValue())
            .collect(Collectors.joining(","));
        try
        {
            open(channel, cluster);
        }
        catch (final Throwable ex)
        {
            close();
            throw ex;
        }
    }

    private ChannelUri ingressChannel()
    {
        final ChannelUri channel = ChannelUri.parse(Objects.requireNonNullElse(settings.ingressChannel(), "aeron:udp"));
        final int id = settings.clusterMemberId();
        if (!Strings.isEmpty(settings.clusterMembers()))
        {
            Stream.of(ClusterMember.parse(settings.clusterMembers()))
                .forEach(member -> members.put(member.id(), member.ingressEndpoint()));
        }
        else if (channel.containsKey(CommonContext.ENDPOINT_PARAM_NAME))
        {
            members.put(id, channel.get(CommonContext.ENDPOINT_PARAM_NAME));
        }
        if (channel.isUdp() && !members.containsKey(id))
        {
            throw new IllegalArgumentException("the gateway has no endpoint: give its ingressChannel one, or name " +
                "its clusterMemberId (" + id + ") in clusterMembers");
        }
        if (channel.isUdp() && !channel.containsKey(CommonContext.ENDPOINT_PARAM_NAME))
        {
            channel.put(CommonContext.ENDPOINT_PARAM_NAME, members.get(id));
        }
        if (WILDCARD.matcher(members.getOrDefault(id, "")).lookingAt())
        {
            throw new IllegalArgumentException("the gateway tells clients its endpoint, so " + members.get(id) +
                " must be an address at which they reach it. An ingressChannel may listen at another one");
        }
        if (members.size() > 1 && MULTICAST.matcher(channel.get(CommonContext.ENDPOINT_PARAM_NAME, "")).lookingAt())
        {
            throw new IllegalArgumentException("with multicast ingress each gateway would open a session for a " +
                "client: run one gateway, or give each its own endpoint");
        }
        if (channel.isUdp())
        {
            // Otherwise a stream could go on after a gap.
            channel.put(CommonContext.REJOIN_PARAM_NAME, "false");
            channel.put(CommonContext.RELIABLE_STREAM_PARAM_NAME, "true");
        }
        return channel;
    }

    /** An unknown name is refused too, because the media driver may have a name resolver of its own. */
    private static void refuseExposure(final String endpoint)
    {
        final InetSocketAddress address = new InetSocketAddress(endpoint.replaceFirst(":[0-9]*$", ""), 0);
        if (address.isUnresolved() || !address.getAddress().isLoopbackAddress())
        {
            throw new IllegalArgumentException("the gateway's ingress at " + endpoint + " is not on loopback, and " +
                "Aeron Cluster's protocol has no encryption and no certificates. Run a gateway at localhost beside " +
                "each client. If every host that reaches the ingress may use the service, add --without-security, " +
                "or call ClusterGateway.launchWithoutSecurity");
        }
    }

    private void open(final ChannelUri channel, final ClientContext cluster)
    {
        aeron = settings.aeron();
        if (null == aeron)
        {
            Aeron.Context context = new Aeron.Context().aeronDirectoryName(settings.aeronDirectoryName());
            final boolean hasIpc = channel.isIpc() || settings.isIpcIngressAllowed();
            if (!(hasIpc && NamedDirectory.isActive(settings.aeronDirectoryName()) ||
                BridgeDriver.isToShare(settings.aeronDirectoryName())))
            {
                if (hasIpc)
                {
                    throw new IllegalArgumentException("ingress by IPC needs the clients' media driver, and none " +
                        "runs in " + settings.aeronDirectoryName() + ": start it first, or name its directory");
                }
                driver = new ClientDriver(null, true);
                context = driver.launch();
            }
            aeron = Aeron.connect(context.errorHandler(errors));
        }
        listen(channel.toString());
        if (channel.isUdp() && settings.isIpcIngressAllowed())
        {
            listen(CommonContext.IPC_CHANNEL);
        }
        // Giving up the session would lose messages, which can just as well wait for the next leader.
        cluster.messageTimeout(Duration.ofDays(365));
        // Only a client's own driver encrypts.
        final boolean isShared = null == cluster.aeron() && Strings.isEmpty(cluster.securityDirectoryName()) &&
            Strings.isEmpty(cluster.aeronDirectoryName()) && !cluster.endpoints().contains("ipc");
        client = UkehiClient.open(isShared ? cluster.embeddedDriver(false).aeron(aeron) : cluster);
        idleStrategy = isShared && null != driver ? driver.clientIdle(cluster.idleStrategy()) : cluster.idleStrategy();
    }

    private void listen(final String channel)
    {
        try
        {
            ingress.add(aeron.addSubscription(
                channel, settings.ingressStreamId(), null, image -> lostImages.add(image.sessionId())));
        }
        catch (final AeronException ex)
        {
            // A media driver passes the reason on only as text, which a locale may translate.
            if (String.valueOf(ex.getMessage()).contains("Address already in use"))
            {
                throw new IllegalStateException("the gateway cannot listen at " +
                    ChannelUri.parse(channel).get(CommonContext.ENDPOINT_PARAM_NAME) + ", because that port is in " +
                    "use. Stop the Aeron Cluster or the gateway that listens there, or give this gateway and its " +
                    "clients another port", ex);
            }
            throw new IllegalStateException("the gateway cannot listen at " + channel + ". Check the address, and " +
                "that Aeron Cluster or another gateway does not use it: " + ex.getMessage(), ex);
        }
    }

    /** Gateways with the same endpoints are one group, because the same clients can reach them. */
    BridgeState.Gateway identity()
    {
        final String place = members.isEmpty() ?
            GatewayProtocol.IPC_GROUP + aeron.context().aeronDirectoryName() : endpoints;
        final String host = members.isEmpty() || LOCAL.matcher(endpoints).find() ? " on " + hostName() : "";
        return new BridgeState.Gateway(settings.clusterMemberId(), place + " " + settings.ingressStreamId() + host);
    }

    static String hostName()
    {
        try
        {
            return InetAddress.getLocalHost().getHostName();
        }
        catch (final UnknownHostException ex)
        {
            // The cause's message begins with the name. On JDK 25, the exception's own message differs in each call.
            return ThisProcess.hostName().orElseGet(
                () -> String.valueOf(Objects.requireNonNullElse(ex.getCause(), ex).getMessage()).split(":")[0]);
        }
    }

    /** The channel to a client, with the parameters that the operator wants for all. */
    String egressChannel(final String wanted)
    {
        final ChannelUri channel = ChannelUri.parse(wanted);
        if (!Strings.isEmpty(settings.egressChannel()) && channel.isUdp())
        {
            ChannelUri.parse(settings.egressChannel()).forEachParameter(channel::put);
        }
        return channel.toString();
    }

    /** Runs the media driver and Aeron's conductor, where they have no thread. */
    int invoke()
    {
        final AgentInvoker conductor = aeron.conductorAgentInvoker();
        return (null == driver ? 0 : driver.doWork()) + (null == conductor ? 0 : conductor.invoke());
    }

    /** The gateway's thread may sleep in another driver than the client's, and must wake for held commands. */
    void afterPoll()
    {
        if (null != driver)
        {
            driver.onHeld(CLIENTS.heldNs(client));
        }
    }

    @Override
    public void close()
    {
        // The driver has to send the client's goodbye, so that another gateway takes over at once.
        CloseHelper.quietCloseAll(client, null == driver ? null : driver::doWork);
        CloseHelper.quietCloseAll(ingress);
        CloseHelper.quietCloseAll(null == settings.aeron() ? aeron : null, driver);
    }
}
