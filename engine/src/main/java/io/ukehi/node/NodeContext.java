package io.ukehi.node;

import static java.util.concurrent.TimeUnit.MICROSECONDS;

import io.aeron.CommonContext;
import io.ukehi.fencing.FencingToken;
import io.ukehi.internal.ErrorPrinter;
import io.ukehi.internal.MemberDriver;
import io.ukehi.internal.Setting;
import io.ukehi.internal.Settings;
import io.ukehi.internal.SettingsFile;
import io.ukehi.internal.aeron.DriverSettings;
import io.ukehi.internal.aeron.GroupStreams;
import io.ukehi.internal.aeron.SharedMemory;
import io.ukehi.internal.http.HttpAddress;
import io.ukehi.internal.http.HttpToken;
import io.ukehi.internal.replica.ReplicaLimits;
import io.ukehi.internal.replica.SessionLimits;
import io.ukehi.internal.statemachine.Sessions;
import io.ukehi.internal.transport.AeronPeersContext;
import io.ukehi.internal.transport.ClientGatewayConfig;
import io.ukehi.internal.transport.PeerEndpoint;
import io.ukehi.statemachine.StateMachine;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import org.agrona.ErrorHandler;
import org.agrona.Strings;
import org.agrona.concurrent.BackoffIdleStrategy;
import org.agrona.concurrent.BusySpinIdleStrategy;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.SleepingMillisIdleStrategy;
import org.agrona.concurrent.YieldingIdleStrategy;

/**
 * Settings of a node. Fluent; {@link UkehiNode#launch} calls {@link #conclude()}, which checks them as a whole and
 * reports all errors at once.
 * <p>
 * Each setting has a setter, which says what it means, a getter, and a constant with the name of its property. A
 * setting that the program does not set comes from the system property, then from the environment variable with the
 * same name in capitals with underscores ({@code UKEHI_MEMBER_ID}), then from the file given to {@link #load(Path)},
 * then from the default. Times are in nanoseconds here and have a unit in properties ({@code 150ms}); sizes are in
 * bytes here and may have a unit there ({@code 64m}).
 * <p>
 * A context belongs to one node.
 */
public final class NodeContext extends StorageSettings
{
    /** What a duty cycle does when it has no work. */
    public enum Idle
    {
        /** Polls again at once. It has the shortest latency, and needs its own core. */
        BUSY_SPIN,

        /** Lets other threads run first. */
        YIELD,

        /** Spins, then yields, then sleeps for up to a tenth of a millisecond. */
        BACKOFF,

        /** Sleeps a millisecond. */
        SLEEP,

        /**
         * Sleeps until there is work: a datagram, a command of the embedding program, or a deadline. For a node that
         * runs its media driver itself ({@link DriverMode#INVOKER}); with another driver it does what BACKOFF does.
         */
        WAIT;

        /** Creates a strategy of this kind, for one thread. */
        public IdleStrategy newStrategy()
        {
            return switch (this)
            {
                case BUSY_SPIN -> new BusySpinIdleStrategy();
                case YIELD -> new YieldingIdleStrategy();
                case BACKOFF, WAIT -> new BackoffIdleStrategy(
                    20, 50, MICROSECONDS.toNanos(1), MICROSECONDS.toNanos(100));
                case SLEEP -> new SleepingMillisIdleStrategy(1);
            };
        }
    }

    public static final String SESSION_LIMIT_PROP_NAME = "ukehi.session.limit";
    static final Setting<Long> SESSION_LIMIT = ALL.number(SESSION_LIMIT_PROP_NAME, 128, 1, 64 * 1024);

    /** Connected clients. Set it alike on all members, because each client connects to all. */
    public NodeContext sessionLimit(final int value)
    {
        return set(SESSION_LIMIT, value);
    }

    public int sessionLimit()
    {
        return settings.intOf(SESSION_LIMIT);
    }

    public static final String SESSION_TIMEOUT_PROP_NAME = "ukehi.session.timeout";
    static final Setting<Long> SESSION_TIMEOUT = ALL.time(SESSION_TIMEOUT_PROP_NAME, 10 * SECOND, 1, HOUR);

    /** A client that is silent for so long loses its session. */
    public NodeContext sessionTimeoutNs(final long value)
    {
        return set(SESSION_TIMEOUT, value);
    }

    public long sessionTimeoutNs()
    {
        return settings.get(SESSION_TIMEOUT);
    }

    public static final String SESSION_COMMAND_LIMIT_PROP_NAME = "ukehi.session.command.limit";
    static final Setting<Long> SESSION_COMMAND_LIMIT = ALL.number(
        SESSION_COMMAND_LIMIT_PROP_NAME, SessionLimits.DEFAULT.replyLimit(), 1, 64 * 1024);

    /** Unanswered commands of a client. */
    public NodeContext sessionCommandLimit(final int value)
    {
        return set(SESSION_COMMAND_LIMIT, value);
    }

    public int sessionCommandLimit()
    {
        return settings.intOf(SESSION_COMMAND_LIMIT);
    }

    public static final String SESSION_INFLIGHT_LENGTH_PROP_NAME = "ukehi.session.inflight.length";
    static final Setting<Long> SESSION_INFLIGHT_LENGTH = ALL.size(
        SESSION_INFLIGHT_LENGTH_PROP_NAME, SessionLimits.DEFAULT.inflightBytes(), 1024, 1 << 30);

    /** Bytes of a client's unanswered commands. One command is always accepted. */
    public NodeContext sessionInflightLength(final int value)
    {
        return set(SESSION_INFLIGHT_LENGTH, value);
    }

    public int sessionInflightLength()
    {
        return settings.intOf(SESSION_INFLIGHT_LENGTH);
    }

    public static final String SESSION_REPLY_LENGTH_PROP_NAME = "ukehi.session.reply.length";
    static final Setting<Long> SESSION_REPLY_LENGTH = ALL.size(
        SESSION_REPLY_LENGTH_PROP_NAME, SessionLimits.DEFAULT.replyBytesLimit(), 1024, 1 << 30);

    /**
     * Replies kept for a client until it confirms them; above it the node takes no command from it. Less if many
     * clients share little memory.
     */
    public NodeContext sessionReplyLength(final int value)
    {
        return set(SESSION_REPLY_LENGTH, value);
    }

    public int sessionReplyLength()
    {
        return settings.intOf(SESSION_REPLY_LENGTH);
    }

    public static final String IPC_INGRESS_PROP_NAME = "ukehi.ipc.ingress";
    static final Setting<Boolean> IPC_INGRESS = ALL.flag(IPC_INGRESS_PROP_NAME, true);

    /** Clients on the same media driver may use {@code aeron:ipc}, stream 100 + member id. */
    public NodeContext ipcIngress(final boolean value)
    {
        return set(IPC_INGRESS, value);
    }

    public boolean ipcIngress()
    {
        return settings.get(IPC_INGRESS);
    }

    public static final String DRIVER_MODE_PROP_NAME = "ukehi.driver.mode";
    static final Setting<DriverMode> DRIVER_MODE = ALL.choice(DRIVER_MODE_PROP_NAME, DriverMode.INVOKER);

    /** Which media driver the node uses. EMBEDDED is the default with other idle strategies than WAIT. */
    public NodeContext driverMode(final DriverMode value)
    {
        return set(DRIVER_MODE, value);
    }

    /**
     * The driver mode. The default is INVOKER for a duty cycle that waits for work ({@link Idle#WAIT}), and EMBEDDED
     * for others.
     */
    public DriverMode driverMode()
    {
        final boolean isWaiting = Idle.WAIT == idleStrategyName() && !isAgentInvoked;
        return isWaiting || settings.isSet(DRIVER_MODE) ? settings.get(DRIVER_MODE) : DriverMode.EMBEDDED;
    }

    public static final String AERON_DIR_PROP_NAME = "ukehi.aeron.dir";
    static final Setting<String> AERON_DIR = ALL.text(AERON_DIR_PROP_NAME, null);

    /**
     * Directory of the media driver; required for EXTERNAL. Otherwise a directory of this member alone, beside Aeron's
     * default one.
     */
    public NodeContext aeronDirectoryName(final String value)
    {
        return set(AERON_DIR, value);
    }

    public String aeronDirectoryName()
    {
        return settings.get(AERON_DIR);
    }

    public static final String IDLE_STRATEGY_PROP_NAME = "ukehi.idle.strategy";
    static final Setting<Idle> IDLE_STRATEGY = ALL.choice(IDLE_STRATEGY_PROP_NAME, Idle.WAIT);

    /** What the node does when it has no work. */
    public NodeContext idleStrategyName(final Idle value)
    {
        return set(IDLE_STRATEGY, value);
    }

    public Idle idleStrategyName()
    {
        return settings.get(IDLE_STRATEGY);
    }

    public static final String HTTP_ENDPOINT_PROP_NAME = "ukehi.http.endpoint";
    static final Setting<String> HTTP_ENDPOINT = ALL.text(HTTP_ENDPOINT_PROP_NAME, null);

    /**
     * Where the member answers HTTP: {@code HOST:PORT}; {@code HOST}, with the number of the client port; or
     * {@code off}. If not set, {@code ukehi node} uses {@code localhost}, and a node in a program has none.
     */
    public NodeContext httpEndpoint(final String value)
    {
        return set(HTTP_ENDPOINT, value);
    }

    public String httpEndpoint()
    {
        return settings.get(HTTP_ENDPOINT);
    }

    boolean isHttpOn()
    {
        return !Strings.isEmpty(httpEndpoint()) && !HttpAddress.OFF.equalsIgnoreCase(httpEndpoint());
    }

    public static final String HTTP_HOSTS_PROP_NAME = "ukehi.http.hosts";
    static final Setting<String> HTTP_HOSTS = ALL.text(HTTP_HOSTS_PROP_NAME, null);

    /** Host names under which a proxy offers the HTTP endpoint, separated by commas. */
    public NodeContext httpHosts(final String value)
    {
        return set(HTTP_HOSTS, value);
    }

    public String httpHosts()
    {
        return settings.get(HTTP_HOSTS);
    }

    public static final String HTTP_TOKEN_PROP_NAME = "ukehi.http.token";
    static final Setting<String> HTTP_TOKEN = ALL.text(HTTP_TOKEN_PROP_NAME, null);

    /** Turns on administration over HTTP: a token of 16 characters or more, or {@code @FILE} for a file with it. */
    public NodeContext httpToken(final String value)
    {
        return set(HTTP_TOKEN, value);
    }

    public String httpToken()
    {
        return settings.get(HTTP_TOKEN);
    }

    /**
     * Term length of the streams of entries, unless longer commands need more. It holds a window of 2 MiB. Aeron writes
     * to the terms in turn, so longer terms would use the processor's caches less well.
     */
    private static final int BULK_TERM_LENGTH = 4 * 1024 * 1024;

    /** Session time advances in steps, and a timeout must have several of them. */
    private static final long MIN_SESSION_TIMEOUT_NS = 4 * Sessions.MAX_STEP_NS;

    private final Set<String> unknownNames = new TreeSet<>();
    private StateMachine stateMachine;
    private CommandListener commandListener = (correlationId, outcome, index, token, reply, offset, length) -> {};
    private ErrorHandler errorHandler = new ErrorPrinter(() -> System.err, System::nanoTime);
    private SettingsFile settingsFile;
    /** Whether the media driver's directory is the default one, which belongs to this member alone. */
    private boolean isAeronDirectoryOwn;
    private boolean isAgentInvoked;
    private boolean isConcluded;

    /** Reads settings from system properties and the environment. */
    public NodeContext()
    {
        this(System.getenv());
    }

    /**
     * Reads settings from system properties, the environment and a file.
     *
     * @param file of properties, as {@code ukehi.member.id=1}.
     * @throws IOException if the file cannot be read. {@link #conclude()} reports wrong settings and unknown names in
     *                     it.
     */
    public static NodeContext load(final Path file) throws IOException
    {
        final SettingsFile settingsFile = SettingsFile.read(file);
        final NodeContext context = of(settingsFile.properties(), System.getenv());
        context.settingsFile = settingsFile;
        return context;
    }

    static NodeContext of(final Properties properties, final Map<String, String> environment)
    {
        final Map<String, String> values = new HashMap<>();
        properties.forEach((name, value) -> values.put(
            Settings.environmentName(name.toString()), value.toString()));
        values.putAll(environment);
        final NodeContext context = new NodeContext(values);
        properties.keySet().forEach(name -> context.unknownNames.add(name.toString()));
        ALL.forEach(setting -> context.unknownNames.remove(setting.property()));
        return context;
    }

    NodeContext(final Map<String, String> environment)
    {
        super(environment);
    }

    /**
     * Checks the settings, and computes defaults that depend on other settings.
     *
     * @return this.
     * @throws ConfigurationException that names all wrong settings.
     */
    public NodeContext conclude()
    {
        if (isConcluded)
        {
            throw new IllegalStateException("a context belongs to one node");
        }
        final List<String> problems = settings.problems();
        unknownNames.forEach(name -> problems.add(name + ": there is no such setting"));
        concludeStorage(problems);
        concludeReplication(problems);
        concludeDriver(problems);
        settings.check(!isHttpOn() || null != HttpAddress.parse(httpEndpoint(), 1), HTTP_ENDPOINT,
            "HOST:PORT, HOST or " + HttpAddress.OFF, problems);
        final List<String> wrong = new ArrayList<>();
        HttpToken.read(httpToken(), wrong);
        wrong.forEach(problem -> problems.add(HTTP_TOKEN_PROP_NAME + ": " + problem));
        Settings.checkGiven(stateMachine, "stateMachine", problems);
        Settings.checkGiven(commandListener, "commandListener", problems);
        Settings.checkGiven(errorHandler, "errorHandler", problems);
        if (null != settingsFile)
        {
            settingsFile.locate(problems, System.getenv());
        }
        if (!problems.isEmpty())
        {
            throw new ConfigurationException(problems);
        }
        if (groups() > 1 && errorHandler instanceof final ErrorPrinter printer)
        {
            printer.prefix("group " + groupId() + ": ");
        }
        maxReplyLength(Math.max(maxReplyLength(), stateMachine.maxReplyLength()));
        stateMachine.onMemoryPlan(groups(), NodeMemory.directLength(this));
        isConcluded = true;
        return this;
    }

    private void concludeDriver(final List<String> problems)
    {
        if (DriverMode.EXTERNAL == driverMode())
        {
            settings.check(!Strings.isEmpty(aeronDirectoryName()), AERON_DIR,
                "the directory of a running media driver where " + DRIVER_MODE_PROP_NAME + " is EXTERNAL", problems);
        }
        else if (Strings.isEmpty(aeronDirectoryName()))
        {
            takenAeronDirectoryName(MemberDriver.directoryName(
                CommonContext.getAeronDirectoryName(), clusterId(), groupId(), memberId(),
                Path.of(dataDirectoryName())));
            isAeronDirectoryOwn = true;
        }
    }

    /**
     * Greatest length of the files that the node's own media driver may come to have in shared memory, in bytes. For
     * containers, whose shared memory is limited.
     */
    public long sharedMemoryLength()
    {
        return SharedMemory.neededLength(driverSettings(), peersContext().lengthPerPeer());
    }

    private SessionLimits sessionLimits()
    {
        return new SessionLimits(
            sessionLimit(), Math.max(sessionTimeoutNs(), MIN_SESSION_TIMEOUT_NS),
            sessionCommandLimit(), sessionReplyLength(), sessionInflightLength(), pushRetention(),
            NodeMemory.keptRepliesLength(this));
    }

    ReplicaLimits replicaLimits()
    {
        return new ReplicaLimits(
            applyLimit(), pendingLimit(), maxReplyLength(),
            FencingToken.MAX_PART, sessionLimits(), ReplicaLimits.READ_QUEUE_LENGTH_DEFAULT,
            pendingLength());
    }

    DriverSettings driverSettings()
    {
        return new DriverSettings(
            memberId(), addresses().size() - 1, joining(), sessionLimit(), DriverMode.EXTERNAL == driverMode(),
            DriverMode.INVOKER == driverMode(), aeronDirectoryName(), isAeronDirectoryOwn,
            idleStrategyName()::newStrategy);
    }

    AeronPeersContext peersContext()
    {
        return new AeronPeersContext()
            .endpoint(new PeerEndpoint(memberId(), listen().host(), listen().peerPort()))
            .streamGroup(streamGroup())
            .bulkTermLength(BULK_TERM_LENGTH)
            .bulkMessageLength(MESSAGE_OVERHEAD + Math.max(maxCommandLength(), maxAppendLength()));
    }

    ClientGatewayConfig gatewayConfig()
    {
        return new ClientGatewayConfig()
            .group(clusterId(), groupId())
            .groupCount(groups())
            .nodeId(memberId())
            .ingressChannel(listen().clientChannel())
            .ingressStreamId(GroupStreams.of(streamGroup(), ClientGatewayConfig.INGRESS_STREAM_ID))
            .ipcIngress(ipcIngress())
            .sessionTimeoutNs(sessionTimeoutNs())
            .maxCommandLength(maxCommandLength())
            .maxReplyLength(maxReplyLength())
            .replyQueuesLength(NodeMemory.replyQueuesLength(this));
    }

    /** Sets the directory that the node really uses for its media driver. It may differ from the default. */
    void takenAeronDirectoryName(final String name)
    {
        settings.set(AERON_DIR, name);
    }

    /**
     * Whether the duty cycle runs within {@link UkehiNode#invoke()} instead of its own thread. The log's flusher keeps
     * its thread.
     */
    public NodeContext useAgentInvoker(final boolean isInvoked)
    {
        isAgentInvoked = isInvoked;
        return this;
    }

    public boolean useAgentInvoker()
    {
        return isAgentInvoked;
    }

    /** The application's state machine. Required. */
    public NodeContext stateMachine(final StateMachine machine)
    {
        stateMachine = machine;
        return this;
    }

    public StateMachine stateMachine()
    {
        return stateMachine;
    }

    /** Called for each command of {@link UkehiNode#offer} that has ended; none by default. */
    public NodeContext commandListener(final CommandListener listener)
    {
        commandListener = listener;
        return this;
    }

    public CommandListener commandListener()
    {
        return commandListener;
    }

    /**
     * Receives all errors, including one that stops the node. Any thread of the node may call it. By default errors are
     * printed.
     */
    public NodeContext errorHandler(final ErrorHandler handler)
    {
        errorHandler = handler;
        return this;
    }

    public ErrorHandler errorHandler()
    {
        return errorHandler;
    }
}
