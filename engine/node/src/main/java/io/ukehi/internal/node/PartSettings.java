package io.ukehi.internal.node;

import io.ukehi.internal.aeron.DriverSettings;
import io.ukehi.internal.aeron.stream.GroupStreams;
import io.ukehi.internal.checks.CheckPolicy;
import io.ukehi.internal.checks.EntryRange;
import io.ukehi.internal.consensus.RaftConfig;
import io.ukehi.internal.http.HttpAddress;
import io.ukehi.internal.protocol.Block;
import io.ukehi.internal.raft.KeyTerms;
import io.ukehi.internal.replica.ReplicaLimits;
import io.ukehi.internal.replica.SessionLimits;
import io.ukehi.internal.replica.SnapshotPolicy;
import io.ukehi.internal.settings.NodeAddress;
import io.ukehi.internal.settings.SecuritySetting;
import io.ukehi.internal.statemachine.Sessions;
import io.ukehi.internal.statemachine.SkippedCall;
import io.ukehi.internal.storage.Storage;
import io.ukehi.internal.storage.StorageAccess;
import io.ukehi.internal.thread.Rehearsal;
import io.ukehi.internal.transport.AeronPeersContext;
import io.ukehi.internal.transport.ClientFrontendConfig;
import io.ukehi.internal.transport.PeerEndpoint;
import io.ukehi.node.DriverMode;
import io.ukehi.node.NodeContext;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;
import org.agrona.Strings;
import org.agrona.concurrent.NanoClock;

/** Derives the settings of a node's parts from its {@link NodeContext}, and keeps what the launch adds to them. */
public final class PartSettings
{
    /** Longest header of a message with a command, a reply or entries. */
    public static final int MESSAGE_OVERHEAD = 1024;

    /**
     * The length of the term buffers of the streams of entries, unless longer commands need more. It holds a window of
     * 2 MiB. Aeron writes to the term buffers in turn, so longer ones would use the CPU's caches less well.
     */
    private static final int BULK_TERM_LENGTH = 4 * 1024 * 1024;

    /** Session time advances in steps, and a timeout must have several of them. */
    private static final long MIN_SESSION_TIMEOUT_NS = 4 * Sessions.MAX_STEP_NS;

    /** See {@link StorageAccess}. */
    public UnaryOperator<Storage> storageWrapper = UnaryOperator.identity();
    /** {@code SettingsCheck} finds them. */
    public List<NodeAddress> addresses = List.of();
    /** Whether the media driver's directory is the default one, which belongs to this member alone. */
    public boolean isAeronDirectoryOwn;
    /** Whether the member belongs to a {@code PrivateCluster}. */
    public boolean isRehearsal;
    /** The groups of a member share this count of the bytes that their next snapshots need. */
    public AtomicLong reservedDisk = new AtomicLong();

    private final NodeContext context;
    /** 0 until it is needed. Read once, because a container's limit may change. */
    private int cpus;
    /** Null until it is needed. */
    private NodeBudget budget;

    public PartSettings(final NodeContext context)
    {
        this.context = context;
    }

    public static PartSettings of(final NodeContext context)
    {
        return NodeAccess.get().partSettings(context);
    }

    /** Made once, before the media driver takes any shared memory. */
    public NodeBudget budget()
    {
        if (null == budget)
        {
            budget = new NodeBudget(context, NodeBudget.Machine.of(context));
        }
        return budget;
    }

    public ThreadLayout layout()
    {
        if (0 == cpus)
        {
            cpus = ThreadLayout.wholeCpus();
        }
        return ThreadLayout.choose(context, cpus);
    }

    public boolean isHttpOn()
    {
        return !Strings.isEmpty(context.httpEndpoint()) && !HttpAddress.OFF.equalsIgnoreCase(context.httpEndpoint());
    }

    public boolean isSecured()
    {
        return SecuritySetting.isOn(context.securityDirectoryName());
    }

    /** The group whose streams the node uses. A node with ports of its own uses those of group 0. */
    public int streamGroup()
    {
        return 1 == context.groups() ? 0 : context.groupId();
    }

    /** Name of the node's thread, with which the names of its helpers begin. */
    public String threadName()
    {
        return (isRehearsal ? Rehearsal.THREAD_NAME : "ukehi-node") + "-" + context.memberId() +
            (1 == context.groups() ? "" : "-group-" + context.groupId());
    }

    public NodeAddress own()
    {
        for (final NodeAddress address : addresses)
        {
            if (address.id() == NodeAccess.get().longMemberId(context))
            {
                return address;
            }
        }
        return null;
    }

    public NodeAddress listen()
    {
        final NodeAddress own = own();
        return Strings.isEmpty(context.listenHost()) ?
            own : new NodeAddress(own.id(), context.listenHost(), own.peerPort(), own.clientPort());
    }

    /** The settings of Raft, without the values that the member finds in its data directory or chooses at random. */
    public RaftConfig raftConfig()
    {
        final RaftConfig config = new RaftConfig(context.memberId());
        config.address = new PeerEndpoint(context.memberId(), own().host(), own().peerPort()).address();
        config.clientPort = own().clientPort();
        config.maxCommandLength = context.maxCommandLength();
        config.bootstrapTimeoutNs = context.bootstrapTimeoutNs();
        config.witnessTimeoutNs = context.witnessTimeoutNs();
        config.isWitnessRequired = context.witnessRequired();
        config.priority = context.leaderPriority();
        config.turn = context.groups() > 1 ? context.groupId() : -1;
        config.demotionTimeoutNs = context.demotionTimeoutNs();
        config.minVoters = context.demotionMinVoters();
        config.electionTimeoutMinNs = context.electionTimeoutMinNs();
        config.electionTimeoutMaxNs = context.electionTimeoutMaxNs();
        config.heartbeatIntervalNs = context.heartbeatIntervalNs();
        config.snapshotBytesPerSecond = setOr(context.snapshotTransferRate(), SnapshotPolicy.MAX_WRITE_RATE);
        config.maxAppendBytes = context.maxAppendLength();
        config.maxInflightBytes = context.maxInflightLength();
        config.maxInflightMessages = context.maxInflightMessages();
        config.isReadLease = context.readLease();
        config.readLeaseMarginNs = context.readLeaseMarginNs();
        config.repairTimeoutNs = context.repairTimeoutNs();
        config.slowDiskThresholdNs = context.slowDiskThresholdNs();
        config.slowDiskTimeoutNs = context.slowDiskTimeoutNs();
        config.keys = new KeyTerms(budget().room.keys(), context.keysRetentionNs());
        return config;
    }

    public SnapshotPolicy snapshotPolicy()
    {
        return SnapshotPolicy.BY_HAND.withEntries(setOr(context.snapshotEntries(), SnapshotPolicy.ENTRIES_DEFAULT))
            .withBytes(context.snapshotLength())
            .withIntervalNs(context.snapshotIntervalNs()).withMinEntries(context.snapshotMinEntries())
            .keeping(setOr(context.snapshotTailEntries(), SnapshotPolicy.BY_BYTES),
                setOr(context.snapshotLagEntries(), SnapshotPolicy.BY_BYTES))
            .amortized((int)context.snapshotLogPercent(), setOr(context.snapshotLogMax(), Long.MAX_VALUE))
            .sparing(NodeContext.UNSET == context.snapshotEntries() ? SnapshotPolicy.MIN_LOG_BYTES_DEFAULT : 0)
            .paced(setOr(context.snapshotWriteRate(), SnapshotPolicy.MAX_WRITE_RATE))
            .adaptive(context.segmentLength(), SnapshotPolicy.WRITE_RATE_DEFAULT);
    }

    /** On a large disk the log grows further between two snapshots, and then gives up as many more files at once. */
    public long furtherSpareLength()
    {
        final SnapshotPolicy policy = snapshotPolicy();
        return policy.leastLogOn(budget().diskShare) - policy.minLogBytes();
    }

    private static long setOr(final long value, final long otherwise)
    {
        return NodeContext.UNSET == value ? otherwise : value;
    }

    private SessionLimits sessionLimits()
    {
        return new SessionLimits(
            context.sessionLimit(), Math.max(context.sessionTimeoutNs(), MIN_SESSION_TIMEOUT_NS),
            context.sessionCommandLimit(), context.sessionReplyLength(), context.sessionInflightLength(),
            context.pushRetention(), budget().keptRepliesLength);
    }

    public ReplicaLimits replicaLimits()
    {
        return new ReplicaLimits(context.maxReplyLength()).withApplyLimit(context.applyLimit())
            .withPendingLimit(context.pendingLimit()).withSessions(sessionLimits())
            .withPendingLength(context.pendingLength()).withTimerLimit(budget().timerLimit);
    }

    public DriverSettings driverSettings()
    {
        return new DriverSettings(
            context.memberId(), addresses.size() - 1, context.joining(), context.sessionLimit(),
            DriverMode.EXTERNAL == context.driverMode(), DriverMode.INVOKER == context.driverMode(),
            context.aeronDirectoryName(), isAeronDirectoryOwn, context.idleStrategyName()::newStrategy,
            NodeAddress.isWildcard(listen().host()) ? own().host() : null,
            Strings.isEmpty(context.ipcGroup()) ? null : context.ipcGroup());
    }

    public AeronPeersContext peersContext()
    {
        final int longest = MESSAGE_OVERHEAD +
            Math.max(Block.MAX_LENGTH, Math.max(context.maxCommandLength(), context.maxAppendLength()));
        final NodeAddress listen = listen();
        return new AeronPeersContext(
            new PeerEndpoint(context.memberId(), listen.host(), listen.peerPort()), streamGroup(),
            Math.max(BULK_TERM_LENGTH, AeronPeersContext.termLengthFor(longest)));
    }

    public ClientFrontendConfig frontendConfig()
    {
        final ClientFrontendConfig config =
            new ClientFrontendConfig(context.clusterId(), context.groupId(), context.memberId());
        config.groupCount = context.groups();
        config.ingressChannel = listen().clientChannel();
        config.ingressStreamId = GroupStreams.of(streamGroup(), ClientFrontendConfig.INGRESS_STREAM_ID);
        config.isIpcIngress = context.ipcIngress();
        config.sessionTimeoutNs = context.sessionTimeoutNs();
        config.maxCommandLength = context.maxCommandLength();
        config.maxReplyLength = context.maxReplyLength();
        return config;
    }

    public CheckPolicy checkPolicy(final NanoClock clock)
    {
        return new CheckPolicy(context.checkIntervalNs(), EntryRange.parse(context.checkAccept()),
            SkippedCall.parse(context.skipEntry()), clock);
    }
}
