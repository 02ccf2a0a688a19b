package io.ukehi.benchmarks.cluster;

import io.ukehi.client.ClientContext;
import io.ukehi.client.UkehiClient;
import io.ukehi.internal.cli.load.EchoClient;
import io.ukehi.internal.cli.load.EchoListener;
import io.ukehi.internal.cli.load.EchoStateMachine;
import io.ukehi.internal.cli.load.LoadClient;
import io.ukehi.internal.client.link.Member;
import io.ukehi.internal.security.Authority;
import io.ukehi.internal.storage.StorageAccess;
import io.ukehi.log.WriteMode;
import io.ukehi.node.DriverMode;
import io.ukehi.node.NodeContext;
import io.ukehi.node.UkehiNode;
import io.ukehi.raft.ReadConsistency;
import io.ukehi.statemachine.ClientIdentity;
import io.ukehi.statemachine.ClientIdentity.Role;
import io.ukehi.tap.LogSubscriber;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.GeneralSecurityException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.TimeUnit;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.IdleStrategy;

/**
 * Ukehi, as an application embeds it.
 *
 * @param isPushing whether a command has come back only when the state machine's message for it arrives.
 */
record UkehiSystem(String title, Threading threading, boolean isPushing) implements EchoSystem
{
    /** Ends the title of each system whose members and clients have certificates. */
    static final String SECURE_SUFFIX = "-secure";
    static final String SECURE = "ukehi" + SECURE_SUFFIX;

    /** The title of the system whose client has the default settings, and so a thread for its media driver. */
    static final String DEFAULT = "ukehi-default";

    /** The title of the system whose client sends linearizable reads instead of commands. */
    static final String READS = "ukehi-reads";

    /** The title of the system whose commands end when a log subscriber in the client's process has them. */
    static final String SUBSCRIBER = "ukehi-subscriber";

    /** The title of the system whose client reaches the leader by IPC, from a process of its own. */
    static final String IPC = "ukehi-ipc";

    /** The title of the system whose members map their logs. */
    static final String MAPPED = "ukehi-mapped";

    /** The title of the system whose members share an archive in memory. */
    static final String ARCHIVED = "ukehi-archived";

    private static final int PEER_PORT = 0;
    private static final int CLIENT_PORT = 1;

    UkehiSystem(final String title, final Threading threading)
    {
        this(title, threading, false);
    }

    /** Whether this is that system, with or without security. */
    boolean is(final String system)
    {
        return system.equals(withoutSecurity(title));
    }

    static String withoutSecurity(final String title)
    {
        return title.replaceFirst(SECURE_SUFFIX + "$", "");
    }

    @Override
    public boolean hasStages()
    {
        return !needsProcesses();
    }

    @Override
    public boolean takesDiskModel()
    {
        return true;
    }

    @Override
    public boolean needsProcesses()
    {
        return is(IPC);
    }

    @Override
    public boolean needsFirstAsLeader()
    {
        return is(IPC) || is(RelaySystem.TITLE);
    }

    /** Shared memory needs no round trip of datagrams. */
    @Override
    public double floorUs(final ClusterSettings settings, final Floor floor)
    {
        return EchoSystem.super.floorUs(settings, floor) - (is(IPC) ? floor.roundTripUs() : 0);
    }

    /** What all members of Ukehi have in common. Each chooses its own way to wait, unless the user has chosen one. */
    static NodeContext commonContext(final ClusterSettings settings, final String title, final int memberId)
    {
        final NodeContext context = new NodeContext()
            .memberId(memberId)
            .members(settings.join(",", id ->
                id + "=localhost:" + settings.port(id, PEER_PORT) + ":" + settings.port(id, CLIENT_PORT)))
            .dataDirectoryName(settings.directoryOf(title, memberId).toString())
            .durability(settings.durability());
        if (MAPPED.equals(title))
        {
            context.writeMode(WriteMode.MAPPED);
        }
        if (ARCHIVED.equals(title))
        {
            context.archiveDirectoryName(settings.archiveDirectory());
        }
        if (null != settings.disk())
        {
            final ModelledDisk disk = new ModelledDisk(settings.disk());
            StorageAccess.wrapper.accept(context, files -> new ModelledStorage(files, disk));
        }
        if (settings.electionTimeoutMs() > 0)
        {
            final long timeoutNs = TimeUnit.MILLISECONDS.toNanos(settings.electionTimeoutMs());
            context.electionTimeoutMinNs(timeoutNs).electionTimeoutMaxNs(2 * timeoutNs)
                .heartbeatIntervalNs(timeoutNs / 3);
        }
        return null == settings.idle() ? context : context.idleStrategyName(settings.idle());
    }

    /** The settings of a member, with the echo as its state machine. */
    NodeContext memberContext(final ClusterSettings settings, final int memberId)
    {
        return commonContext(settings, title, memberId)
            .driverMode(driverMode(settings))
            .aeronDirectoryName(settings.driverDirectory(memberId))
            .leaderPriority(needsFirstAsLeader() && 1 == memberId ? 1 : 0)
            .useAgentInvoker(threading.isInvoked())
            .securityDirectoryName(certificate(settings, "member" + memberId, Role.MEMBER))
            .stateMachine(new EchoStateMachine(isPushing));
    }

    @Override
    public Member launchMember(final ClusterSettings settings, final int memberId)
    {
        final UkehiNode node = UkehiNode.launch(memberContext(settings, memberId));
        return new Member()
        {
            @Override
            public int invoke()
            {
                return threading.isInvoked() ? node.invoke() : 0;
            }

            @Override
            public void close()
            {
                node.close();
            }
        };
    }

    /** Issues one unless it exists, and returns its directory; null for a system without security. */
    synchronized String certificate(final ClusterSettings settings, final String name, final Role role)
    {
        if (!title.endsWith(SECURE_SUFFIX))
        {
            return null;
        }
        final Path pki = settings.directoryOf(title, 1).resolveSibling(title + "-pki");
        // Members in several processes start at the same time, and the first one makes the authority.
        try (FileChannel lock = FileChannel.open(
            Files.createDirectories(pki).resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE))
        {
            lock.lock();
            if (!Files.exists(pki.resolve(name)))
            {
                new Authority(pki).issue(pki.resolve(name), new ClientIdentity(name, role),
                    Instant.now().minus(Authority.CLOCK_SLACK), Instant.now().plus(1, ChronoUnit.DAYS));
            }
            return pki.resolve(name).toString();
        }
        catch (final IOException | GeneralSecurityException ex)
        {
            throw new IllegalStateException("cannot make certificates in " + pki, ex);
        }
    }

    private DriverMode driverMode(final ClusterSettings settings)
    {
        if (ClusterSettings.Layout.ONE == settings.layout())
        {
            return DriverMode.EXTERNAL;
        }
        return Threading.DRIVER_THREAD == threading ? DriverMode.EMBEDDED : DriverMode.INVOKER;
    }

    /** What all clients of Ukehi have in common. */
    static ClientContext clientContext(final ClusterSettings settings)
    {
        return new ClientContext().fragmentLimit(LoadClient.FRAGMENT_LIMIT).endpoints(settings.join(",", id ->
            id + "=" + (settings.isIpcClient() ? "ipc" : "localhost:" + settings.port(id, CLIENT_PORT))));
    }

    /** As {@link #clientContext}, with a certificate if this system needs one. */
    ClientContext writerContext(final ClusterSettings settings)
    {
        return clientContext(settings).securityDirectoryName(certificate(settings, "client", Role.WRITE));
    }

    static String withIpcToFirst(final String endpoints)
    {
        return endpoints.replaceFirst("^1=[^,]*", "1=ipc");
    }

    @Override
    public EchoClient connect(final ClusterSettings settings)
    {
        final Drivers.Connection connection = ClusterSettings.Layout.ONE == settings.layout() ?
            new Drivers.Connection(settings, 0, Threading.DRIVER_THREAD != threading) : null;
        try
        {
            final UkehiClient ukehi = UkehiClient.open(context(settings, connection));
            final LoadClient load = new LoadClient(ukehi, null);
            final Client client =
                new Client(connection, ukehi, load, null == connection && Threading.ONE_THREAD != threading);
            if (isPushing)
            {
                load.receive();
            }
            if (is(READS))
            {
                load.read(ReadConsistency.Level.LINEARIZABLE);
            }
            if (is(SUBSCRIBER))
            {
                load.subscribe(LogSubscriber.from(context(settings, connection), LogSubscriber.NEXT), true);
                load.awaitSubscriber(client, LeaderWatch.TIMEOUT.toNanos());
            }
            return client;
        }
        catch (final RuntimeException ex)
        {
            CloseHelper.quietClose(connection);
            throw ex;
        }
    }

    /** The clients have the default settings, so their media driver has a thread of its own. */
    @Override
    public EchoClient connectMany(final ClusterSettings settings, final int count)
    {
        return new ManyClients(count, number ->
        {
            final UkehiClient client = UkehiClient.connect(writerContext(settings));
            return new Client(null, client, new LoadClient(client, null), true);
        }, null);
    }

    /** @param connection to the driver of all, or null if the client has its own. */
    private ClientContext context(final ClusterSettings settings, final Drivers.Connection connection)
    {
        final ClientContext context = is(IPC) ? clientContext(settings) : writerContext(settings);
        if (is(DEFAULT))
        {
            return context.fragmentLimit((int)ClientContext.FRAGMENT_LIMIT_DEFAULT);
        }
        if (NodeSystem.TITLE.equals(title))
        {
            context.clusterId(EchoStateMachine.CLUSTER_ID);
        }
        if (is(IPC))
        {
            context.endpoints(withIpcToFirst(context.endpoints())).aeronDirectoryName(settings.driverDirectory(1));
        }
        return null == connection ?
            LoadClient.configure(context).useDriverInvoker(Threading.DRIVER_THREAD != threading) :
            context.aeron(connection.aeron());
    }

    /**
     * Adds the connection to a driver for all.
     *
     * @param connection null if the client has its own driver.
     * @param isAlone    whether the client's thread has nothing else to run.
     */
    private record Client(Drivers.Connection connection, UkehiClient client, LoadClient load, boolean isAlone)
        implements EchoClient
    {
        @Override
        public boolean offer(final DirectBuffer buffer, final int offset, final int length)
        {
            return load.offer(buffer, offset, length);
        }

        @Override
        public int poll(final EchoListener listener)
        {
            return (null == connection ? 0 : client.flush() + connection.invoke()) + load.poll(listener);
        }

        @Override
        public IdleStrategy idleStrategy()
        {
            return isAlone ? load.idleStrategy() : null;
        }

        @Override
        public long term()
        {
            return client.term();
        }

        @Override
        public int leaderId()
        {
            return client.leaderId();
        }

        @Override
        public void close()
        {
            CloseHelper.quietCloseAll(load, client, connection);
        }
    }
}
