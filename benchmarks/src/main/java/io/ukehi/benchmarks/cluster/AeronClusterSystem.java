package io.ukehi.benchmarks.cluster;

import io.aeron.ExclusivePublication;
import io.aeron.Image;
import io.aeron.Publication;
import io.aeron.archive.Archive;
import io.aeron.archive.ArchiveThreadingMode;
import io.aeron.archive.client.AeronArchive;
import io.aeron.cluster.ConsensusModule;
import io.aeron.cluster.client.AeronCluster;
import io.aeron.cluster.client.EgressListener;
import io.aeron.cluster.codecs.CloseReason;
import io.aeron.cluster.service.ClientSession;
import io.aeron.cluster.service.Cluster;
import io.aeron.cluster.service.ClusteredService;
import io.aeron.cluster.service.ClusteredServiceContainer;
import io.aeron.driver.Configuration;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.aeron.logbuffer.FrameDescriptor;
import io.aeron.logbuffer.Header;
import io.ukehi.internal.cli.load.EchoClient;
import io.ukehi.internal.cli.load.EchoListener;
import io.ukehi.internal.cli.load.EchoStateMachine;
import io.ukehi.internal.os.FreePorts;
import io.ukehi.internal.os.OwnDirectory;
import io.ukehi.log.Durability;
import java.io.File;
import java.io.IOException;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.SleepingIdleStrategy;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Aeron Cluster with the best settings that were found for it on two cores: everything yields but the archive, which
 * sleeps a microsecond. ASYNC is sync level 0, BATCH and EVERY are sync level 1. Aeron's own properties can choose
 * other threading modes, idle strategies and term lengths, but no other sync level.
 * <p>
 * If all members share one driver, each member gets its own numbers for what would collide there: streams of IPC
 * channels, archives, and the cluster id, by which a service finds the counters of its consensus module.
 */
final class AeronClusterSystem implements EchoSystem
{
    static final int ARCHIVE_PORT = 5;

    private static final int INGRESS_PORT = 1;
    private static final int CONSENSUS_PORT = 2;
    private static final int LOG_PORT = 3;
    private static final int CATCHUP_PORT = 4;
    private static final int REPLICATION_PORT = 6;
    private static final int STREAMS_OF_MEMBER = 20;
    private static final int FIRST_STREAM = 2000;
    private static final int POLL_LIMIT = 26;
    private static final String UDP = "aeron:udp?term-length=" + System.getProperty(AeronTuning.TERM_LENGTH, "8m");
    private static final int SHORT_TERM_LENGTH = 256 * 1024;

    /** What its service and its client do. */
    enum Application
    {
        ECHO, PACKED_ECHO, BOOK
    }

    /** The client's, then those of the members; none if all are on this machine. */
    private final List<String> hosts;
    private final ThreadingMode threading;
    private final Application application;

    AeronClusterSystem(final List<String> hosts, final ThreadingMode threading)
    {
        this(hosts, threading, Application.ECHO);
    }

    /** @param threading of the members' media drivers. */
    AeronClusterSystem(final List<String> hosts, final ThreadingMode threading, final Application application)
    {
        this.hosts = hosts;
        this.threading = threading;
        this.application = application;
    }

    @Override
    public String title()
    {
        return switch (application)
        {
            case ECHO -> Systems.REFERENCE;
            case PACKED_ECHO -> PackedEcho.TITLE;
            case BOOK -> BookService.TITLE;
        };
    }

    private String host(final int memberId)
    {
        return hosts.isEmpty() ? "localhost" : hosts.get(memberId);
    }

    private String endpoint(final ClusterSettings settings, final int memberId, final int which)
    {
        return host(memberId) + ":" + settings.port(memberId, which);
    }

    /** Aeron Cluster counts from 0. */
    private String members(final ClusterSettings settings)
    {
        return settings.join("", id -> (id - 1) + "," +
            IntStream.of(INGRESS_PORT, CONSENSUS_PORT, LOG_PORT, CATCHUP_PORT, ARCHIVE_PORT)
            .mapToObj(which -> endpoint(settings, id, which)).collect(Collectors.joining(",")) + "|");
    }

    private static int stream(final int memberId, final int which)
    {
        return FIRST_STREAM + STREAMS_OF_MEMBER * memberId + which;
    }

    @Override
    public Member launchMember(final ClusterSettings settings, final int memberId)
    {
        final MediaDriver driver = ClusterSettings.Layout.ONE == settings.layout() ?
            null : MediaDriver.launch(Drivers.context(settings, memberId, threading));
        final Archive archive = Archive.launch(archiveContext(settings, memberId));
        final ConsensusModule consensusModule = ConsensusModule.launch(moduleContext(settings, memberId));
        final ClusteredServiceContainer container = ClusteredServiceContainer.launch(
            new ClusteredServiceContainer.Context()
                .aeronDirectoryName(settings.driverDirectory(memberId))
                .clusterId(memberId)
                .clusterDir(clusterDirectory(settings, memberId))
                .archiveContext(archiveClient(settings, memberId, 8))
                .consensusModuleStreamId(stream(memberId, 2))
                .serviceStreamId(stream(memberId, 3))
                .replayStreamId(stream(memberId, 4))
                .snapshotStreamId(stream(memberId, 5))
                .idleStrategySupplier(() -> Drivers.idle(AeronTuning.CLUSTER_IDLE, settings))
                .clusteredService(switch (application)
                {
                    case ECHO -> new EchoService();
                    case PACKED_ECHO -> new PackedEcho.Service();
                    case BOOK -> new BookService();
                }));
        return () -> CloseHelper.quietCloseAll(container, consensusModule, archive, driver);
    }

    private Archive.Context archiveContext(final ClusterSettings settings, final int memberId)
    {
        final int syncLevel = syncLevel(settings);
        return new Archive.Context()
            .aeronDirectoryName(settings.driverDirectory(memberId))
            .archiveId(memberId)
            .archiveDir(archiveDirectory(settings, memberId).toFile())
            .deleteArchiveOnStart(true)
            .controlChannel("aeron:udp?endpoint=" + endpoint(settings, memberId, ARCHIVE_PORT))
            .localControlStreamId(stream(memberId, 0))
            .replicationChannel("aeron:udp?endpoint=" + host(memberId) + ":0")
            .recordingEventsEnabled(false)
            .threadingMode(ArchiveThreadingMode.valueOf(System.getProperty(AeronTuning.ARCHIVE_THREADING, "SHARED")))
            .idleStrategySupplier(() -> Configuration.agentIdleStrategy(
                System.getProperty(AeronTuning.ARCHIVE_IDLE, SleepingIdleStrategy.ALIAS), null))
            .fileSyncLevel(syncLevel)
            .catalogFileSyncLevel(syncLevel);
    }

    private Path archiveDirectory(final ClusterSettings settings, final int memberId)
    {
        return settings.directoryOf(title() + "-archive", memberId);
    }

    /** Keeps the two newest segments. Throws if a member has neither, because the others are faster without it. */
    @Override
    public void deleteOldLog(final ClusterSettings settings) throws IOException
    {
        final List<List<Path>> logs = new ArrayList<>();
        for (int id = 1; id <= settings.nodes(); id++)
        {
            try (Stream<Path> files = Files.list(archiveDirectory(settings, id)))
            {
                logs.add(files.filter(file -> file.toString().endsWith(".rec")).toList());
            }
        }
        final long keptFrom = logs.stream().flatMap(List::stream).map(AeronClusterSystem::positionOf)
            .distinct().sorted(Comparator.reverseOrder()).skip(1).findFirst().orElse(0L);
        for (final List<Path> segments : logs)
        {
            final List<Path> old = segments.stream().filter(segment -> positionOf(segment) < keptFrom).toList();
            if (keptFrom > 0 && old.size() == segments.size())
            {
                throw new IllegalStateException("a member of Aeron Cluster no longer follows the log");
            }
            old.forEach(OwnDirectory::delete);
        }
    }

    /** A segment's name is RECORDING-POSITION.rec. */
    private static long positionOf(final Path segment)
    {
        return Long.parseLong(segment.getFileName().toString().split("[-.]")[1]);
    }

    private static int syncLevel(final ClusterSettings settings)
    {
        return Durability.ASYNC == settings.durability() ? 0 : 1;
    }

    private static AeronArchive.Context archiveClient(
        final ClusterSettings settings, final int memberId, final int responseStream)
    {
        return new AeronArchive.Context()
            .aeronDirectoryName(settings.driverDirectory(memberId))
            .controlRequestChannel("aeron:ipc")
            .controlRequestStreamId(stream(memberId, 0))
            .controlResponseChannel("aeron:ipc")
            .controlResponseStreamId(stream(memberId, responseStream));
    }

    private File clusterDirectory(final ClusterSettings settings, final int memberId)
    {
        return settings.directoryOf(title(), memberId).toFile();
    }

    private ConsensusModule.Context moduleContext(final ClusterSettings settings, final int memberId)
    {
        final ConsensusModule.Context context = new ConsensusModule.Context()
            .aeronDirectoryName(settings.driverDirectory(memberId))
            .clusterId(memberId)
            .clusterMemberId(memberId - 1)
            .clusterMembers(members(settings))
            .clusterDir(clusterDirectory(settings, memberId))
            .deleteDirOnStart(true)
            .archiveContext(archiveClient(settings, memberId, 7))
            .consensusModuleStreamId(stream(memberId, 2))
            .serviceStreamId(stream(memberId, 3))
            .replayStreamId(stream(memberId, 4))
            .snapshotStreamId(stream(memberId, 5))
            .ingressChannel(UDP)
            .isIpcIngressAllowed(true)
            .logChannel(UDP + "|control-mode=manual|control=" + host(memberId) + ":0")
            .replicationChannel("aeron:udp?endpoint=" + endpoint(settings, memberId, REPLICATION_PORT))
            .idleStrategySupplier(() -> Drivers.idle(AeronTuning.CLUSTER_IDLE, settings))
            .fileSyncLevel(syncLevel(settings));
        if (settings.electionTimeoutMs() > 0)
        {
            final long timeoutNs = TimeUnit.MILLISECONDS.toNanos(settings.electionTimeoutMs());
            context.leaderHeartbeatTimeoutNs(timeoutNs).leaderHeartbeatIntervalNs(timeoutNs / 5)
                .electionTimeoutNs(timeoutNs).electionStatusIntervalNs(timeoutNs / 10)
                .startupCanvassTimeoutNs(10 * timeoutNs);
        }
        return context;
    }

    @Override
    public EchoClient connect(final ClusterSettings settings)
    {
        final Drivers.Connection connection =
            new Drivers.Connection(settings, 0, Boolean.getBoolean(AeronTuning.CLIENT_INVOKER));
        final AeronCluster.Context context =
            new AeronCluster.Context().idleStrategy(Drivers.idle(AeronTuning.CLUSTER_IDLE, settings));
        if (settings.isIpcClient())
        {
            context.ingressChannel("aeron:ipc?term-length=8m").egressChannel("aeron:ipc?term-length=8m");
        }
        else
        {
            context.ingressChannel(UDP)
                .ingressEndpoints(ingressEndpoints(settings))
                .egressChannel(UDP + "|endpoint=" + host(0) + ":0");
        }
        return switch (application)
        {
            case ECHO -> new Client(connection, context);
            case PACKED_ECHO -> new PackedEcho.Client(new PackedReplies(connection, context));
            case BOOK -> new Trader(trader -> new Client(connection, context)
            {
                @Override
                void onReply(final DirectBuffer buffer, final int offset, final int length, final EchoListener listener)
                {
                    trader.onMessage(buffer, offset, length);
                }
            });
        };
    }

    /**
     * The clients share a media driver, an Aeron client and a socket. With long term buffers, their streams would need
     * too much memory.
     */
    @Override
    public EchoClient connectMany(final ClusterSettings settings, final int count)
    {
        final Drivers.Connection connection =
            new Drivers.Connection(settings, 0, Boolean.getBoolean(AeronTuning.CLIENT_INVOKER));
        final String udp = "aeron:udp?term-length=" + SHORT_TERM_LENGTH + "|mtu=" +
            Math.min(Configuration.mtuLength(), FrameDescriptor.computeMaxMessageLength(SHORT_TERM_LENGTH));
        final IdleStrategy idle = Drivers.idle(AeronTuning.CLIENT_IDLE, settings);
        final String egress = udp + "|endpoint=" + host(0) + ":" + FreePorts.pick(1)[0];
        return new ManyClients(count, number -> new Client(connection, false, new AeronCluster.Context()
            .idleStrategy(idle)
            .ingressChannel(udp)
            .ingressEndpoints(ingressEndpoints(settings))
            .isIngressExclusive(!Boolean.getBoolean(AeronTuning.SHARED_INGRESS))
            .egressChannel(egress)
            .egressStreamId(FIRST_STREAM + (Boolean.getBoolean(AeronTuning.SHARED_EGRESS) ? 0 : number))),
            connection);
    }

    private String ingressEndpoints(final ClusterSettings settings)
    {
        return settings.join(",", id -> (id - 1) + "=" + endpoint(settings, id, INGRESS_PORT));
    }

    private static final class PackedReplies extends Client
    {
        PackedReplies(final Drivers.Connection connection, final AeronCluster.Context context)
        {
            super(connection, context);
        }

        @Override
        void onReply(final DirectBuffer buffer, final int offset, final int length, final EchoListener listener)
        {
            PackedEcho.unpack(buffer, offset, length, listener);
        }
    }

    static class Client implements EchoClient, EgressListener
    {
        /** Null if it is not this client's own. */
        private final Drivers.Connection connection;
        private final AeronCluster cluster;
        private EchoListener listener;
        private long keepAliveNs = System.nanoTime();

        /** Connects through the channels that the context names. Closes the connection when it is closed or fails. */
        Client(final Drivers.Connection connection, final AeronCluster.Context context)
        {
            this(connection, true, context);
        }

        Client(final Drivers.Connection connection, final boolean isOwn, final AeronCluster.Context context)
        {
            this.connection = isOwn ? connection : null;
            try
            {
                cluster = AeronCluster.connect(context
                    .aeron(connection.aeron())
                    .agentInvoker(connection.aeron().context().driverAgentInvoker())
                    .messageTimeoutNs(TimeUnit.SECONDS.toNanos(30))
                    .egressListener(this));
            }
            catch (final RuntimeException ex)
            {
                CloseHelper.close(this.connection);
                throw ex;
            }
        }

        @Override
        public boolean offer(final DirectBuffer buffer, final int offset, final int length)
        {
            return cluster.offer(buffer, offset, length) > 0;
        }

        @Override
        public int poll(final EchoListener echoListener)
        {
            listener = echoListener;
            int work = null == connection ? 0 : connection.invoke();
            int fragments;
            int polls = 0;
            // A poll takes ten fragments at most.
            do
            {
                fragments = cluster.pollEgress();
                work += fragments;
            }
            while (fragments > 0 && ++polls < POLL_LIMIT);
            if (0 == work && System.nanoTime() - keepAliveNs > TimeUnit.SECONDS.toNanos(1))
            {
                keepAliveNs = System.nanoTime();
                cluster.sendKeepAlive();
            }
            return work;
        }

        @Override
        public void onMessage(
            final long clusterSessionId,
            final long timestamp,
            final DirectBuffer buffer,
            final int offset,
            final int length,
            final Header header)
        {
            onReply(buffer, offset, length, listener);
        }

        void onReply(final DirectBuffer buffer, final int offset, final int length, final EchoListener echoListener)
        {
            echoListener.onEcho(buffer.getLong(offset, ByteOrder.LITTLE_ENDIAN));
        }

        /** This client does not send commands again, so a closed loop would wait for them for ever. */
        @Override
        public void onNewLeader(
            final long clusterSessionId, final long leadershipTermId, final int leaderMemberId, final String endpoints)
        {
            listener.onAllInDoubt();
        }

        @Override
        public IdleStrategy idleStrategy()
        {
            return cluster.context().idleStrategy();
        }

        @Override
        public long term()
        {
            return cluster.leadershipTermId();
        }

        @Override
        public int leaderId()
        {
            return cluster.leaderMemberId() + 1;
        }

        @Override
        public void close()
        {
            CloseHelper.quietCloseAll(cluster, connection);
        }
    }

    /** Sends each message back to the session it came from, and counts them as {@link EchoStateMachine} does. */
    static class EchoService implements ClusteredService
    {
        private final UnsafeBuffer number = new UnsafeBuffer(new byte[Long.BYTES]);
        private Cluster cluster;
        private long count;

        @Override
        public void onStart(final Cluster newCluster, final Image snapshotImage)
        {
            cluster = newCluster;
            while (null != snapshotImage && !snapshotImage.isEndOfStream() && !snapshotImage.isClosed())
            {
                cluster.idleStrategy().idle(snapshotImage.poll(
                    (buffer, offset, length, header) -> count = buffer.getLong(offset, ByteOrder.LITTLE_ENDIAN), 1));
            }
        }

        @Override
        public void onSessionMessage(
            final ClientSession session,
            final long timestamp,
            final DirectBuffer buffer,
            final int offset,
            final int length,
            final Header header)
        {
            if (EchoStateMachine.asksForCount(buffer, offset, length))
            {
                number.putLong(0, EchoStateMachine.COUNT_STAMP + count, ByteOrder.LITTLE_ENDIAN);
                send(session, number, 0, Long.BYTES);
            }
            else
            {
                count++;
                send(session, buffer, offset, length);
            }
        }

        void send(final ClientSession session, final DirectBuffer buffer, final int offset, final int length)
        {
            if (null == session)
            {
                return;
            }
            cluster.idleStrategy().reset();
            // A client that is gone must not hold up the others.
            for (long result = session.offer(buffer, offset, length);
                Publication.BACK_PRESSURED == result || Publication.ADMIN_ACTION == result;
                result = session.offer(buffer, offset, length))
            {
                cluster.idleStrategy().idle();
            }
        }

        @Override
        public void onSessionOpen(final ClientSession session, final long timestamp)
        {
        }

        @Override
        public void onSessionClose(final ClientSession session, final long timestamp, final CloseReason closeReason)
        {
        }

        @Override
        public void onTimerEvent(final long correlationId, final long timestamp)
        {
        }

        @Override
        public void onTakeSnapshot(final ExclusivePublication snapshotPublication)
        {
            number.putLong(0, count, ByteOrder.LITTLE_ENDIAN);
            cluster.idleStrategy().reset();
            while (snapshotPublication.offer(number) < 0)
            {
                cluster.idleStrategy().idle();
            }
        }

        @Override
        public void onRoleChange(final Cluster.Role newRole)
        {
        }

        @Override
        public void onTerminate(final Cluster ending)
        {
        }
    }
}
