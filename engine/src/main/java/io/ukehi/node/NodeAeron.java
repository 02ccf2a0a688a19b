package io.ukehi.node;

import io.aeron.Aeron;
import io.aeron.driver.MediaDriver;
import io.aeron.logbuffer.FragmentHandler;
import io.ukehi.internal.Doorbell;
import io.ukehi.internal.DriverDirectory;
import io.ukehi.internal.ErrorLog;
import io.ukehi.internal.LinkErrors;
import io.ukehi.internal.Sleeper;
import io.ukehi.internal.aeron.AeronErrors;
import io.ukehi.internal.aeron.DriverFiles;
import io.ukehi.internal.aeron.DriverGuests;
import io.ukehi.internal.aeron.DriverHeartbeat;
import io.ukehi.internal.aeron.DriverSettings;
import io.ukehi.internal.aeron.DriverSockets;
import io.ukehi.internal.aeron.DriverThreads;
import io.ukehi.internal.aeron.ExecutorSleep;
import io.ukehi.internal.aeron.FileDescriptors;
import io.ukehi.internal.aeron.InvokedDriver;
import io.ukehi.internal.aeron.NetworkException;
import io.ukehi.internal.aeron.NodeBell;
import io.ukehi.internal.aeron.NodeDriver;
import io.ukehi.internal.aeron.SharedDriver;
import io.ukehi.internal.aeron.SharedMemory;
import io.ukehi.internal.aeron.SteadyInvoker;
import io.ukehi.internal.transport.AeronPeers;
import io.ukehi.internal.transport.AeronPeersContext;
import io.ukehi.internal.transport.ClientGateway;
import io.ukehi.internal.transport.ClientGatewayConfig;
import io.ukehi.internal.transport.DropCounters;
import io.ukehi.internal.transport.PeerAdapter;
import io.ukehi.internal.transport.PeerLink;
import io.ukehi.internal.transport.PeerLinkListener;
import java.io.UncheckedIOException;
import java.util.function.Consumer;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.LangUtil;
import org.agrona.concurrent.AgentInvoker;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.NoOpLock;

/**
 * A node's media driver and everything that uses it: the Aeron client, the links to peers and clients, and the counters
 * in the driver's file.
 * <p>
 * If the driver has stopped or has given up this node, this class closes everything and opens it again. This happens
 * when an external driver restarts, or when the process was paused for longer than Aeron's timeouts, as on a suspended
 * machine. Meanwhile the closed links stay in place and refuse messages.
 * <p>
 * Opened by the thread that launches the node, and owned by the duty cycle from then on.
 */
final class NodeAeron implements PeerLink, AutoCloseable
{
    private static final long LISTEN_TIMEOUT_NS = 5_000_000_000L;


    /** A number of attempts instead of a time, because a paused process makes none. They take at least a minute. */
    static final int MAX_ATTEMPTS = 120;

    private final Sleeper sleeper;
    private final DriverSettings settings;
    private final AeronPeersContext peersContext;
    private final ClientGatewayConfig gatewayConfig;
    private final Consumer<Aeron> onConnected;
    private final ErrorLog errors;
    private final FileDescriptors descriptors;
    private final LinkErrors linkErrors;
    private final DropCounters drops;
    private final NanoClock clock;
    private AeronErrors aeronErrors;
    private DriverDirectory directory;
    private String directoryName;
    private MediaDriver driver;
    private final DriverThreads threads;
    /** Null for the driver of several groups, which looks for itself. */
    private DriverFiles files;
    private InvokedDriver invokedDriver;
    private Aeron aeron;
    private AgentInvoker conductor;
    private AeronPeers peers;
    private ClientGateway gateway;
    private PeerAdapter adapter;
    private FragmentHandler receiver;
    private AeronPeers.Introducer introducer;
    private DriverHeartbeat heartbeat;
    private boolean isOpen;
    private int attempts;
    private long nextAttemptNs;
    private Exception ownChannelError;
    private boolean isListening;
    private int clientLimit;
    private final ExecutorSleep executor;
    private DriverGuests guests;
    private NodeBell bell;
    /** The driver of all groups in this process; null if the node is its only one. */
    private final SharedDriver shared;
    private int sharedLosses;

    /**
     * @param settings      of the driver.
     * @param peersContext  of the links to peers, without an Aeron client. Its only endpoint is that of this node.
     * @param gatewayConfig of the links to clients.
     * @param onConnected   gets each new Aeron client.
     * @param sleeper       on which the duty cycle sleeps; null if it does not.
     */
    public NodeAeron(
        final DriverSettings settings,
        final AeronPeersContext peersContext,
        final ClientGatewayConfig gatewayConfig,
        final Consumer<Aeron> onConnected,
        final ErrorLog errors,
        final DropCounters drops,
        final NanoClock clock,
        final Sleeper sleeper)
    {
        this.sleeper = sleeper;
        this.executor = new ExecutorSleep(null == sleeper ? () -> {} : sleeper::wake);
        this.settings = settings;
        this.shared = settings.shared();
        this.threads = null == shared ? NodeDriver.newThreads() : shared.threads;
        this.directoryName = settings.directoryName();
        this.peersContext = peersContext.listener(new PeerErrors());
        this.gatewayConfig = gatewayConfig;
        this.onConnected = onConnected;
        this.errors = errors;
        this.descriptors = FileDescriptors.of(settings, clock);
        this.linkErrors = new LinkErrors(errors, clock);
        this.drops = drops;
        this.clock = clock;
    }

    /** Launches or finds the driver, and connects to it. */
    public void open()
    {
        aeronErrors = new AeronErrors(linkErrors);
        sharedLosses = null == shared ? 0 : shared.lossCount();
        final AgentInvoker driverInvoker = null == shared ? openDriver() : null;
        directoryName = null == shared ? directoryName : shared.directoryName();
        try
        {
            aeron = Aeron.connect(NodeDriver.clientContext(settings, directoryName, threads)
                .driverAgentInvoker(driverInvoker)
                .useConductorAgentInvoker(true)
                .clientLock(NoOpLock.INSTANCE)
                .errorHandler(aeronErrors)
                .subscriberErrorHandler(NodeAeron::rethrow));
        }
        catch (final Exception ex)
        {
            throw new NetworkException(
                "cannot use the media driver in " + directoryName + ": " + ex.getMessage(), ex);
        }
        conductor = new SteadyInvoker(aeron.conductorAgentInvoker(), aeronErrors);
        onConnected.accept(aeron);
        guests = new DriverGuests(aeron.countersReader(), aeron.clientId(), clock.nanoTime());
        bell = openBell();
        if (null != shared)
        {
            shared.join(aeron.clientId(), settings.groupId(), sleeper);
        }
        isOpen = true;
    }

    /** The node's own driver, or the external one. Returns null if the node does not run it. */
    private AgentInvoker openDriver()
    {
        executor.settled(false);
        final DriverSockets sockets = new DriverSockets(sleeper);
        directory = SharedMemory.take(settings, directoryName, peersContext.lengthPerPeer(), errors);
        directoryName = null == directory ? directoryName : directory.name();
        driver = NodeDriver.open(settings, directoryName, threads.applyTo(sockets.applyTo(new MediaDriver.Context())),
            descriptors, executor.idle(), linkErrors, clock);
        files = new DriverFiles(directoryName, clock.nanoTime());
        final AgentInvoker driverInvoker = null == driver || null == driver.sharedAgentInvoker() ? null :
            new SteadyInvoker(driver.sharedAgentInvoker(), linkErrors);
        invokedDriver = null == driverInvoker ? null : new InvokedDriver(driverInvoker, sockets);
        return driverInvoker;
    }

    /**
     * Null if the node does not sleep, or gets no port: then it keeps looking for the work of other clients. Also null
     * if the driver is that of several groups, which looks for itself.
     */
    private NodeBell openBell()
    {
        if (null == sleeper || null != shared)
        {
            return null;
        }
        try
        {
            return new NodeBell(
                sleeper, clientId -> guests.onRing(clientId), aeron.addCounter(Doorbell.TYPE_ID,
                "ukehi bell - port, below 0 while asleep - member " + settings.memberId()));
        }
        catch (final UncheckedIOException ex)
        {
            errors.onError(ex);
            return null;
        }
    }

    /** An exception of the consensus rules must stop the agent. Aeron would only log it. */
    private static void rethrow(final Throwable thrown)
    {
        LangUtil.rethrowUnchecked(thrown);
    }

    /**
     * Prepares the links to peers, and opens the subscriptions for clients.
     *
     * @param peerAdapter    learns from which nodes messages are accepted.
     * @param peerReceiver   receives the messages of peers.
     * @param peerIntroducer introduces this node to its peers.
     */
    public void listen(
        final PeerAdapter peerAdapter, final FragmentHandler peerReceiver, final AeronPeers.Introducer peerIntroducer)
    {
        adapter = peerAdapter;
        receiver = peerReceiver;
        introducer = peerIntroducer;
        listen();
    }

    private void listen()
    {
        if (0 == clientLimit)
        {
            clientLimit = descriptors.limitClients(settings, errors);
        }
        peers = new AeronPeers(peersContext.aeron(aeron), clock.nanoTime()).introducer(introducer).receiver(receiver);
        try
        {
            gateway = new ClientGateway(
                aeron, gatewayConfig.sessionLimit(clientLimit).roomToOpen(descriptors::take), drops);
        }
        catch (final RuntimeException ex)
        {
            throw new NetworkException("cannot listen for clients on " + gatewayConfig.ingressChannel()
                .replaceFirst(".*=", "") + ": " + ex.getMessage(), ex);
        }
    }

    /**
     * Waits until the node listens for peers. A node that its peers cannot reach must not start; usually its port is in
     * use.
     */
    public void awaitListening()
    {
        final long deadlineNs = clock.nanoTime() + LISTEN_TIMEOUT_NS;
        while (!peers.isListening())
        {
            invoke();
            peers.doWork(clock.nanoTime());
            if (null != ownChannelError || clock.nanoTime() - deadlineNs > 0)
            {
                throw new NetworkException("cannot listen for peers on " +
                    peersContext.endpoint().address() + ": " + (null == ownChannelError ?
                    "the media driver does not answer" : ownChannelError.getMessage()), ownChannelError);
            }
            Thread.onSpinWait();
        }
        isListening = true;
    }

    /**
     * Runs the Aeron client, and also the driver if that has no thread. If they are lost, opens everything again.
     * {@link #peers()} and {@link #gateway()} are then new objects without any state.
     *
     * @param nowNs monotonic.
     * @return work done, 0 if there was none.
     * @throws NetworkException if there was no driver for a minute, or a thread of the driver has failed.
     */
    public int doWork(final long nowNs)
    {
        if (null != threads.failure() || null != shared && threads.hasEnded())
        {
            throw new NetworkException("the media driver has failed. Check that there is room in " + directoryName +
                ", and start the member again: " + threads.failure(), threads.failure());
        }
        if (isOpen)
        {
            final int workCount = invoke();
            final Throwable loss = loss(nowNs);
            if (null == loss && !aeron.isClosed())
            {
                return workCount;
            }
            // This comes first, because the driver's files are or will soon be unmapped.
            onLost(loss, nowNs);
        }
        return nowNs - nextAttemptNs < 0 ? 0 : reopen(nowNs);
    }

    /** Why the driver cannot be used any more; null if it can. */
    private Throwable loss(final long nowNs)
    {
        if (null != shared && sharedLosses != shared.lossCount())
        {
            return shared.loss();
        }
        if (null != aeronErrors.fatal() || null == files || !files.areGone(nowNs))
        {
            return aeronErrors.fatal();
        }
        return settings.isExternal() ?
            new IllegalStateException(files.loss().getMessage() + ". Start the driver again") : files.loss();
    }

    private void onLost(final Throwable reason, final long nowNs)
    {
        errors.onError(new IllegalStateException("the media driver is gone, or has given member " +
            settings.memberId() + " up, and opens all links again" +
            (null == reason ? "" : ": " + reason.getMessage()), reason));
        closeAll();
        heartbeat = settings.isExternal() ?
            new DriverHeartbeat(directoryName) : null;
        attempts = 0;
        nextAttemptNs = nowNs;
    }

    private int reopen(final long nowNs)
    {
        nextAttemptNs = nowNs + DriverSettings.ATTEMPT_INTERVAL_NS;
        NetworkException failure = null;
        if ((null == heartbeat || heartbeat.hasChanged()) && (null == shared || shared.isLaunched()))
        {
            try
            {
                open();
                if (null != adapter)
                {
                    listen();
                }
                return 1;
            }
            catch (final NetworkException ex)
            {
                failure = ex;
            }
            catch (final RuntimeException ex)
            {
                failure = new NetworkException("the media driver in " + directoryName +
                    " does not answer: " + ex.getMessage(), ex);
            }
            closeAll();
        }
        if (++attempts >= MAX_ATTEMPTS)
        {
            throw null == failure ?
                new NetworkException("no media driver runs in " + directoryName, null) : failure;
        }
        return 0;
    }

    private void closeAll()
    {
        isOpen = false;
        executor.settled(false);
        leaveShared();
        CloseHelper.quietCloseAll(bell, gateway, peers, aeron, driver, directory);
        bell = null;
        invokedDriver = null;
        driver = null;
        files = null;
    }

    /** The media driver's directory, which may be another one than that in the settings. */
    public String directoryName()
    {
        return directoryName;
    }

    /** Whether there is a driver. Without one the node receives no messages. */
    public boolean isOpen()
    {
        return isOpen;
    }

    private int invoke()
    {
        if (null == invokedDriver)
        {
            return conductor.invoke();
        }
        final int workCount = conductor.invoke() + invokedDriver.invoke();
        if (workCount > 0 && executor.onPosition(aeron.context().toDriverBuffer().consumerPosition()))
        {
            guests.onCommand(clock.nanoTime());
        }
        return workCount;
    }

    /** Whether work may come that wakes no thread, or a client that shares the driver has no room for its replies. */
    public boolean hasToLook(final long nowNs)
    {
        return null == shared ?
            guests.areSilent(nowNs) || guests.areRinging() && gateway.isBusy() : shared.hasToLook();
    }

    /**
     * Before the node sleeps: from now on clients wake it.
     *
     * @return whether they have only now been told. The node has to look for work once more.
     */
    public boolean onSleep()
    {
        if (null != shared)
        {
            shared.onSleep(aeron.context().toDriverBuffer().producerPosition());
        }
        return null != bell && guests.areRinging() && bell.onSleep();
    }

    /** The node has work, and looks for more without being woken. */
    public void onWork()
    {
        if (null != shared)
        {
            shared.wake();
        }
        if (null != bell)
        {
            bell.onWork();
        }
    }

    /** Sends waiting messages if the driver has no thread. Returns work done. */
    public int flush()
    {
        return null == invokedDriver ? 0 : invokedDriver.flush();
    }

    /** The duty cycle has nothing left to do. */
    public void onRest()
    {
        executor.settled(true);
    }

    public AeronPeers peers()
    {
        return peers;
    }

    public ClientGateway gateway()
    {
        return gateway;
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

    /** Tells the clients, and closes the links to them and to the peers. */
    public void closeLinks()
    {
        CloseHelper.closeAll(errors, gateway, peers);
    }

    private void leaveShared()
    {
        if (null != shared && null != aeron)
        {
            shared.leave(settings.groupId());
        }
    }

    /** Closes the Aeron client, and the driver if it belongs to the node. Links and counters must be closed before. */
    @Override
    public void close()
    {
        executor.onClose();
        leaveShared();
        CloseHelper.closeAll(errors, bell, aeron, driver, directory);
    }

    /** Removes the files of the node's own driver if the process ends without {@link #close()}. Any thread. */
    public void deleteDirectory()
    {
        final MediaDriver own = driver;
        if (null != own)
        {
            own.context().deleteDirectory();
        }
        CloseHelper.quietClose(directory);
    }

    /** Reports channel errors of peers, which are tried again. An error of the node's own port matters at the start. */
    private final class PeerErrors implements PeerLinkListener
    {
        @Override
        public void onChannelError(final int memberId, final int streamId, final Exception error)
        {
            if (memberId == settings.memberId() && !isListening)
            {
                ownChannelError = error;
            }
            else
            {
                linkErrors.onError(error);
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
                " is longer than the " + maxLength + " that go through"));
        }
    }
}
