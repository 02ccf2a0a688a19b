package io.ukehi.internal.node.resources;

import io.aeron.Aeron;
import io.aeron.logbuffer.FragmentHandler;
import io.ukehi.internal.aeron.DriverSettings;
import io.ukehi.internal.aeron.NetworkException;
import io.ukehi.internal.aeron.driver.FileDescriptors;
import io.ukehi.internal.aeron.encryption.DriverSecurity;
import io.ukehi.internal.aeron.member.AwakeTimeout;
import io.ukehi.internal.aeron.member.NodeDriver;
import io.ukehi.internal.node.NodeAccess;
import io.ukehi.internal.node.PartSettings;
import io.ukehi.internal.replica.Replica;
import io.ukehi.internal.report.ErrorLog;
import io.ukehi.internal.transport.AeronFrontendPort;
import io.ukehi.internal.transport.AeronPeers;
import io.ukehi.internal.transport.AeronPeersContext;
import io.ukehi.internal.transport.ClientFrontend;
import io.ukehi.internal.transport.ClientFrontendConfig;
import io.ukehi.internal.transport.DropCounters;
import io.ukehi.internal.transport.PeerAdapter;
import io.ukehi.internal.transport.PeerLink;
import io.ukehi.internal.transport.PeerLinkListener;
import io.ukehi.internal.transport.VersionReports;
import io.ukehi.node.NodeContext;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntPredicate;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.NanoClock;

/**
 * A node's links to peers and clients. When the {@link NodeDriver} has lost its Aeron client, the closed links stay in
 * place and refuse messages. With the next Aeron client, {@link #peers()} and {@link #frontend()} are new objects
 * without any state.
 * <p>
 * Opened by the thread that launches the node, and owned by the duty cycle from then on.
 */
public final class NodeAeron implements PeerLink, PeerLinkListener
{
    private static final long LISTEN_TIMEOUT_NS = 5_000_000_000L;
    private static final long LISTEN_POLL_NS = 200_000;

    public final NodeDriver driver;
    private final DriverSettings settings;
    private final AeronPeersContext peersContext;
    private final ClientFrontendConfig frontendConfig;
    private final ErrorLog errors;
    private final FileDescriptors descriptors;
    public final DropCounters drops;
    private final NanoClock clock;
    /** Null with security off. Set before the node listens. */
    public DriverSecurity security;
    public final ClientMemory memory;
    private Aeron aeron;
    private AeronPeers peers;
    private ClientFrontend frontend;
    private PeerAdapter adapter;
    private FragmentHandler receiver;
    private IntPredicate introducer;
    private Exception ownChannelError;
    private boolean isListening;

    public NodeAeron(
        final NodeContext context,
        final NodeDriver driver,
        final ClientMemory memory,
        final ErrorLog errors,
        final DropCounters drops,
        final NanoClock clock)
    {
        this.driver = driver;
        this.errors = errors;
        this.drops = drops;
        this.clock = clock;
        final PartSettings parts = PartSettings.of(context);
        settings = parts.driverSettings();
        peersContext = parts.peersContext();
        this.memory = memory;
        frontendConfig = parts.frontendConfig();
        frontendConfig.requestPool = memory.requestPool;
        frontendConfig.replyPool = memory.replyPool;
        frontendConfig.otherVersions = newVersionReports();
        descriptors = FileDescriptors.of(settings, clock);
    }

    /** Peers and clients each get their own, so that many clients cannot keep a peer out of the log. */
    public VersionReports newVersionReports()
    {
        return new VersionReports(
            settings.memberId(), clock, text -> errors.onError(NodeAccess.get().clusterException(text)));
    }

    /** The driver has a new Aeron client. */
    public void onConnected(final Aeron client)
    {
        aeron = client;
        if (null != adapter)
        {
            listen();
        }
    }

    /**
     * Prepares the links to peers, and opens the subscriptions for clients.
     *
     * @param peerAdapter    learns from which nodes messages are accepted.
     * @param peerReceiver   receives the messages of peers.
     * @param peerIntroducer introduces this node to its peers.
     */
    public void listen(
        final PeerAdapter peerAdapter, final FragmentHandler peerReceiver, final IntPredicate peerIntroducer)
    {
        adapter = peerAdapter;
        receiver = peerReceiver;
        introducer = peerIntroducer;
        listen();
    }

    private void listen()
    {
        if (null == peers)
        {
            memory.clientLimit = Math.min(memory.clientLimit, descriptors.limitClients(settings, errors));
        }
        peers = new AeronPeers(aeron, peersContext, this, clock.nanoTime())
            .introducer(introducer).receiver(receiver);
        frontendConfig.sessionLimit = memory.clientLimit;
        frontendConfig.room =
            (termLength, need) -> descriptors.take() && memory.take(aeron, termLength, need, clock.nanoTime());
        try
        {
            frontend = new ClientFrontend(
                new AeronFrontendPort(aeron, frontendConfig, security), frontendConfig, drops, security);
        }
        catch (final RuntimeException ex)
        {
            throw new NetworkException("cannot listen for clients on " + frontendConfig.ingressChannel
                .replaceFirst(".*=", "") + ": " + ex.getMessage() + NetworkException.LISTEN_REMEDY, ex);
        }
    }

    /**
     * Waits until the node listens for peers. A node that its peers cannot reach must not start; usually its port is in
     * use.
     */
    public void awaitListening()
    {
        final AwakeTimeout timeout = new AwakeTimeout(LISTEN_TIMEOUT_NS, clock);
        while (!peers.isListening())
        {
            driver.doWork(clock.nanoTime());
            peers.doWork(clock.nanoTime());
            if (null != ownChannelError || timeout.isOver())
            {
                throw new NetworkException("cannot listen for peers on " +
                    peersContext.endpoint().address() + ": " + (null == ownChannelError ?
                    "the media driver does not answer" :
                    ownChannelError.getMessage() + NetworkException.LISTEN_REMEDY), ownChannelError);
            }
            LockSupport.parkNanos(LISTEN_POLL_NS);
        }
        isListening = true;
    }

    public AeronPeers peers()
    {
        return peers;
    }

    /** Lets the budget see what is in use. There must be a media driver. */
    public void measure(final Replica replica, final long nowNs)
    {
        memory.doWork(aeron, peers, replica, nowNs);
    }

    public ClientFrontend frontend()
    {
        return frontend;
    }

    @Override
    public boolean offer(
        final int toId,
        final Lane lane,
        final DirectBuffer header,
        final int headerOffset,
        final int headerLength,
        final DirectBuffer body,
        final int bodyOffset,
        final int bodyLength)
    {
        return peers.offer(toId, lane, header, headerOffset, headerLength, body, bodyOffset, bodyLength);
    }

    @Override
    public boolean hasRoom(final int toId, final Lane lane)
    {
        return peers.hasRoom(toId, lane);
    }

    /** The link tries again by itself. Only an error of the node's own port during the start makes the launch fail. */
    @Override
    public void onChannelError(final int memberId, final int streamId, final Exception error)
    {
        if (memberId == settings.memberId() && !isListening)
        {
            ownChannelError = error;
        }
        else
        {
            driver.linkErrors.onError(error);
        }
    }

    @Override
    public void onPeers(final int[] ids)
    {
        adapter.senders(ids);
    }

    @Override
    public void onMessageTooLong(final int memberId, final int streamId, final int length, final int maxLength)
    {
        errors.onError(new IllegalStateException("a message of " + length + " bytes to member " + memberId +
            " is longer than the " + maxLength + " bytes that the stream can carry"));
    }

    /** Tells the clients, and closes the links to them and to the peers. */
    public void closeLinks()
    {
        CloseHelper.closeAll(driver.isOpen() ? errors : error -> {}, frontend, peers, driver::endClaim);
    }
}
