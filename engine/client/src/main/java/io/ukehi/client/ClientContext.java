package io.ukehi.client;

import io.aeron.Aeron;
import io.ukehi.internal.aeron.stream.GroupStreams;
import io.ukehi.internal.aeron.version.AeronVersions;
import io.ukehi.internal.client.ClientSettings;
import io.ukehi.internal.client.link.AeronClientPort;
import io.ukehi.internal.client.link.AeronLink;
import io.ukehi.internal.client.link.ClientAccess;
import io.ukehi.internal.client.link.ClientEndpoint;
import io.ukehi.internal.client.link.ClientPort;
import io.ukehi.internal.client.link.ClusterIdentities;
import io.ukehi.internal.client.link.DriverSearch;
import io.ukehi.internal.client.link.LinkSettings;
import io.ukehi.internal.client.link.RequestPublisher;
import io.ukehi.internal.client.link.ResponseAddress;
import io.ukehi.internal.protocol.CommandLength;
import io.ukehi.internal.settings.Setting;
import io.ukehi.internal.settings.SettingList;
import io.ukehi.internal.settings.Settings;
import io.ukehi.once.Sender;
import org.agrona.BitUtil;
import org.agrona.ErrorHandler;
import org.agrona.Strings;
import org.agrona.concurrent.BackoffIdleStrategy;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.SystemNanoClock;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * The settings of a client. The setters can be chained. {@link UkehiClient#connect} calls {@link #conclude()}, which
 * checks them as a whole and reports all errors at once.
 * <p>
 * Each setting has a setter, which says what it means, a getter, and a constant with the name of its property. A
 * setting that the program does not set comes from the system property, then from the environment variable with the
 * same name in capitals with underscores ({@code UKEHI_CLIENT_ENDPOINTS}), then from the default. Times are in
 * nanoseconds here and have a unit in properties ({@code 20ms}); sizes are in bytes here and may have a unit there
 * ({@code 8m}).
 * <p>
 * A context belongs to one client, which reads it when it opens.
 */
public final class ClientContext
{
    private static final int MESSAGES_PER_TERM = 8;

    static
    {
        ClientAccess.set(new PackageAccess());
    }

    /**
     * Each constant of a setting adds itself to this list. The manual's reference shows the first paragraph of each
     * setter's Javadoc, so rare cases belong in later paragraphs.
     */
    static final SettingList ALL = new SettingList();
    private static final Set<String> REPORTED_PROPERTIES = ConcurrentHashMap.newKeySet();

    public static final String ENDPOINTS_PROP_NAME = "ukehi.client.endpoints";
    static final Setting<String> ENDPOINTS = ALL.text(ENDPOINTS_PROP_NAME, "");

    /**
     * Where the client reaches the members, separated by commas: {@code ID=HOST:CLIENTPORT}, {@code ID=ipc} for a
     * member on this machine, or {@code ID=aeron:...} for an Aeron channel with its own settings. The members' own
     * list, with {@code ID=HOST:PEERPORT:CLIENTPORT}, works too.
     */
    public ClientContext endpoints(final String value)
    {
        return set(ENDPOINTS, value);
    }

    public String endpoints()
    {
        return settings.get(ENDPOINTS);
    }

    public static final String CLUSTER_ID_PROP_NAME = "ukehi.client.cluster.id";
    public static final long CLUSTER_ID_DEFAULT = 1;
    static final Setting<Long> CLUSTER_ID = ALL.number(
        CLUSTER_ID_PROP_NAME, CLUSTER_ID_DEFAULT, Long.MIN_VALUE, Long.MAX_VALUE);

    /** The id of the cluster. It must equal the members' {@code ukehi.cluster.id}. */
    public ClientContext clusterId(final long value)
    {
        return set(CLUSTER_ID, value);
    }

    public long clusterId()
    {
        return settings.get(CLUSTER_ID);
    }

    public static final String CLUSTER_IDENTITY_PROP_NAME = "ukehi.client.cluster.identity";
    static final Setting<String> CLUSTER_IDENTITY = ALL.text(CLUSTER_IDENTITY_PROP_NAME, null);

    /**
     * Restricts the client to one cluster. The value is the cluster's identity, the 16 hexadecimal digits that
     * {@code ukehi status} prints, or the identities of all groups, separated by commas. The client then ignores
     * members of other clusters, skips unreachable members, and does not follow a restored cluster. If it is not set,
     * the client takes the cluster to which its endpoints lead.
     */
    public ClientContext clusterIdentity(final String value)
    {
        return set(CLUSTER_IDENTITY, value);
    }

    public String clusterIdentity()
    {
        return settings.get(CLUSTER_IDENTITY);
    }

    public static final String GROUP_ID_PROP_NAME = "ukehi.client.group.id";
    public static final long GROUP_ID_DEFAULT = 0;
    static final Setting<Long> GROUP_ID = ALL.number(GROUP_ID_PROP_NAME, GROUP_ID_DEFAULT, 0, Integer.MAX_VALUE);

    /** The id of the Raft group that the client uses. */
    public ClientContext groupId(final int value)
    {
        return set(GROUP_ID, value);
    }

    public int groupId()
    {
        return settings.intOf(GROUP_ID);
    }

    public static final String GROUPS_PROP_NAME = "ukehi.client.groups";
    public static final long GROUPS_DEFAULT = 1;
    static final Setting<Long> GROUPS = ALL.number(GROUPS_PROP_NAME, GROUPS_DEFAULT, 1, GroupStreams.MAX_GROUPS);

    /**
     * The number of groups in each member, which is the members' {@code ukehi.groups}. A client uses one of them.
     * {@code GroupClients} learns the number from the cluster.
     */
    public ClientContext groups(final int value)
    {
        return set(GROUPS, value);
    }

    public int groups()
    {
        return settings.intOf(GROUPS);
    }

    public static final String AERON_DIR_PROP_NAME = "ukehi.client.aeron.dir";
    static final Setting<String> AERON_DIR = ALL.directory(AERON_DIR_PROP_NAME, null);

    /**
     * The directory of the media driver. With an {@code ipc} endpoint it is the directory of that member's driver,
     * which the client finds by itself if the member runs as the same user and has no {@code ukehi.aeron.dir}. If the
     * client starts its own driver, it refuses a directory that is in use or holds other files.
     * <p>
     * For such drivers, {@code GroupClients} appends {@code -group-N} to the name for each group after the first.
     */
    public ClientContext aeronDirectoryName(final String value)
    {
        return set(AERON_DIR, value);
    }

    public ClientContext aeronDirectory(final Path value)
    {
        return aeronDirectoryName(value.toString());
    }

    public String aeronDirectoryName()
    {
        return Strings.isEmpty(settings.get(AERON_DIR)) && null != foundDirectoryName ?
            foundDirectoryName : settings.get(AERON_DIR);
    }

    public static final String EMBEDDED_DRIVER_PROP_NAME = "ukehi.client.embedded.driver";
    static final Setting<Boolean> EMBEDDED_DRIVER = ALL.flag(EMBEDDED_DRIVER_PROP_NAME, true);

    /**
     * Whether the client starts its own media driver. If this is not set, it does so unless it is given an Aeron
     * client, a directory or the response channel {@code aeron:ipc}. It also prefers a driver that runs in Aeron's
     * default directory, unless it has security or runs its driver on its own thread. A client with an {@code ipc}
     * endpoint uses that member's driver for IPC, and starts its own for the other members. With false it reaches all
     * members through the one driver, and none while that is down.
     * <p>
     * The clients of one process share the driver that the first of them has started, if they have the same endpoints,
     * response channel and security directory. With security they also need the same error handler. One that names a
     * directory or a port for replies, or runs the driver on its own thread, shares none.
     */
    public ClientContext embeddedDriver(final boolean value)
    {
        return set(EMBEDDED_DRIVER, value);
    }

    /**
     * Returns whether the client starts its own media driver. If that was not set, the result is false until
     * {@link #conclude()} has decided, and stays false for a client with an {@code ipc} endpoint.
     */
    public boolean embeddedDriver()
    {
        return settings.isSet(EMBEDDED_DRIVER) ? settings.get(EMBEDDED_DRIVER) : needsOwnDriver;
    }

    public static final String DRIVER_INVOKER_PROP_NAME = "ukehi.client.driver.invoker";
    public static final boolean DRIVER_INVOKER_DEFAULT = false;
    static final Setting<Boolean> DRIVER_INVOKER = ALL.flag(DRIVER_INVOKER_PROP_NAME, DRIVER_INVOKER_DEFAULT);

    /**
     * If true, the client's own driver runs without a thread of its own. It then runs in each call of {@code poll}, so
     * the program must poll continually, at least once a second. This saves each command two handovers between threads.
     */
    public ClientContext useDriverInvoker(final boolean value)
    {
        return set(DRIVER_INVOKER, value);
    }

    public boolean useDriverInvoker()
    {
        return settings.get(DRIVER_INVOKER);
    }

    public static final String WARM_UP_PROP_NAME = "ukehi.client.warm.up";
    static final Setting<Boolean> WARM_UP = ALL.flag(WARM_UP_PROP_NAME, true);

    /**
     * If true, a client that reaches some members by IPC sends datagrams to itself for some seconds, so that the JVM
     * compiles the code for UDP before a failover needs it.
     */
    public ClientContext warmUp(final boolean value)
    {
        return set(WARM_UP, value);
    }

    public boolean warmUp()
    {
        return settings.get(WARM_UP);
    }

    public static final String SECURITY_DIR_PROP_NAME = "ukehi.client.security.dir";
    static final Setting<String> SECURITY_DIR = ALL.directory(SECURITY_DIR_PROP_NAME, null);

    /**
     * The directory with the client's certificate. Setting it turns security on, and the client then starts its own
     * media driver.
     */
    public ClientContext securityDirectoryName(final String value)
    {
        return set(SECURITY_DIR, value);
    }

    public String securityDirectoryName()
    {
        return settings.get(SECURITY_DIR);
    }

    public static final String RESPONSE_CHANNEL_PROP_NAME = "ukehi.client.response.channel";
    public static final String RESPONSE_CHANNEL_DEFAULT = ResponseAddress.BY_ROUTE;
    static final Setting<String> RESPONSE_CHANNEL = ALL.text(RESPONSE_CHANNEL_PROP_NAME, RESPONSE_CHANNEL_DEFAULT);

    /**
     * The address to which the members send replies over UDP: {@code HOST}, {@code HOST:PORT} or an Aeron channel. Port
     * 0 stands for any free port. If this is not set, the client uses a free port, and each member answers to the
     * address from which this machine reaches it.
     */
    public ClientContext responseChannel(final String value)
    {
        return set(RESPONSE_CHANNEL, value);
    }

    public String responseChannel()
    {
        return settings.get(RESPONSE_CHANNEL);
    }

    public static final String RESPONSE_STREAM_ID_PROP_NAME = "ukehi.client.response.stream.id";
    public static final long RESPONSE_STREAM_ID_DEFAULT = 0;
    static final Setting<Long> RESPONSE_STREAM_ID = ALL.number(
        RESPONSE_STREAM_ID_PROP_NAME, RESPONSE_STREAM_ID_DEFAULT, 0, Integer.MAX_VALUE);

    /**
     * The id of the Aeron stream on which the client receives replies over UDP. With 0 the client chooses one at
     * random.
     */
    public ClientContext responseStreamId(final int value)
    {
        return set(RESPONSE_STREAM_ID, value);
    }

    public int responseStreamId()
    {
        return settings.intOf(RESPONSE_STREAM_ID);
    }

    public static final String CONNECT_TIMEOUT_PROP_NAME = "ukehi.client.connect.timeout";
    public static final long CONNECT_TIMEOUT_DEFAULT_NS = TimeUnit.SECONDS.toNanos(10);
    static final Setting<Long> CONNECT_TIMEOUT = ALL.time(CONNECT_TIMEOUT_PROP_NAME, CONNECT_TIMEOUT_DEFAULT_NS, 1);

    /** How long {@code connect} looks for a leader. */
    public ClientContext connectTimeoutNs(final long value)
    {
        return set(CONNECT_TIMEOUT, value);
    }

    public ClientContext connectTimeout(final Duration value)
    {
        return connectTimeoutNs(TimeUnit.NANOSECONDS.convert(value));
    }

    public long connectTimeoutNs()
    {
        return settings.get(CONNECT_TIMEOUT);
    }

    public static final String MESSAGE_TIMEOUT_PROP_NAME = "ukehi.client.message.timeout";
    public static final long MESSAGE_TIMEOUT_DEFAULT_NS = TimeUnit.SECONDS.toNanos(30);
    static final Setting<Long> MESSAGE_TIMEOUT = ALL.time(MESSAGE_TIMEOUT_PROP_NAME, MESSAGE_TIMEOUT_DEFAULT_NS, 1);

    /**
     * How long a command waits for a leader, and then how long it waits for its reply. If no reply comes in time, the
     * command's outcome is unknown. This is also the longest wait of a read.
     */
    public ClientContext messageTimeoutNs(final long value)
    {
        return set(MESSAGE_TIMEOUT, value);
    }

    public ClientContext messageTimeout(final Duration value)
    {
        return messageTimeoutNs(TimeUnit.NANOSECONDS.convert(value));
    }

    public long messageTimeoutNs()
    {
        return settings.get(MESSAGE_TIMEOUT);
    }

    public static final String KEEPALIVE_INTERVAL_PROP_NAME = "ukehi.client.keepalive.interval";
    public static final long KEEPALIVE_INTERVAL_DEFAULT_NS = TimeUnit.MILLISECONDS.toNanos(100);
    static final Setting<Long> KEEPALIVE_INTERVAL = ALL.time(
        KEEPALIVE_INTERVAL_PROP_NAME, KEEPALIVE_INTERVAL_DEFAULT_NS, 1);

    /** How long the client waits for any message of the leader before it sends a keep-alive message. */
    public ClientContext keepAliveIntervalNs(final long value)
    {
        return set(KEEPALIVE_INTERVAL, value);
    }

    public ClientContext keepAliveInterval(final Duration value)
    {
        return keepAliveIntervalNs(TimeUnit.NANOSECONDS.convert(value));
    }

    public long keepAliveIntervalNs()
    {
        return settings.get(KEEPALIVE_INTERVAL);
    }

    public static final String KEEPALIVE_TIMEOUT_PROP_NAME = "ukehi.client.keepalive.timeout";
    public static final long KEEPALIVE_TIMEOUT_DEFAULT_NS = TimeUnit.MILLISECONDS.toNanos(300);
    static final Setting<Long> KEEPALIVE_TIMEOUT = ALL.time(
        KEEPALIVE_TIMEOUT_PROP_NAME, KEEPALIVE_TIMEOUT_DEFAULT_NS, 1);

    /** How long the client waits for the answer to a keep-alive message before it looks for another leader. */
    public ClientContext keepAliveTimeoutNs(final long value)
    {
        return set(KEEPALIVE_TIMEOUT, value);
    }

    public ClientContext keepAliveTimeout(final Duration value)
    {
        return keepAliveTimeoutNs(TimeUnit.NANOSECONDS.convert(value));
    }

    public long keepAliveTimeoutNs()
    {
        return settings.get(KEEPALIVE_TIMEOUT);
    }

    public static final String BACKOFF_MIN_PROP_NAME = "ukehi.client.backoff.min";
    public static final long BACKOFF_MIN_DEFAULT_NS = TimeUnit.MILLISECONDS.toNanos(20);
    static final Setting<Long> BACKOFF_MIN = ALL.time(BACKOFF_MIN_PROP_NAME, BACKOFF_MIN_DEFAULT_NS, 1);

    /**
     * How long the client first waits for a member's answer when it searches for the leader. The time doubles with
     * every round through the members.
     */
    public long backoffMinNs()
    {
        return settings.get(BACKOFF_MIN);
    }

    public static final String BACKOFF_MAX_PROP_NAME = "ukehi.client.backoff.max";
    public static final long BACKOFF_MAX_DEFAULT_NS = TimeUnit.MILLISECONDS.toNanos(250);
    static final Setting<Long> BACKOFF_MAX = ALL.time(BACKOFF_MAX_PROP_NAME, BACKOFF_MAX_DEFAULT_NS, 1);

    /** The longest time that the client waits for a member's answer when it searches for the leader. */
    public long backoffMaxNs()
    {
        return settings.get(BACKOFF_MAX);
    }

    /**
     * Sets how long the client waits for a member's answer when it searches for the leader, at first and at most, in
     * nanoseconds. The time doubles with every round through the members.
     */
    public ClientContext backoffNs(final long minNs, final long maxNs)
    {
        return set(BACKOFF_MIN, minNs).set(BACKOFF_MAX, maxNs);
    }

    public static final String MAX_OUTSTANDING_PROP_NAME = "ukehi.client.max.outstanding";
    public static final int MAX_OUTSTANDING_DEFAULT = 64 * 1024;
    static final Setting<Long> MAX_OUTSTANDING = ALL.number(
        MAX_OUTSTANDING_PROP_NAME, MAX_OUTSTANDING_DEFAULT, 1, 1024 * 1024);

    /** The most commands that the client has in flight. */
    public ClientContext maxOutstanding(final int value)
    {
        return set(MAX_OUTSTANDING, value);
    }

    public int maxOutstanding()
    {
        return settings.intOf(MAX_OUTSTANDING);
    }

    public static final String MAX_COMMAND_LENGTH_PROP_NAME = "ukehi.client.max.command.length";
    public static final int MAX_COMMAND_LENGTH_DEFAULT = CommandLength.DEFAULT;
    static final Setting<Long> MAX_COMMAND_LENGTH = ALL.size(
        MAX_COMMAND_LENGTH_PROP_NAME, MAX_COMMAND_LENGTH_DEFAULT, 1, CommandLength.MAX);

    /**
     * The longest command for which the client sizes its buffers. The members have their own limit,
     * {@code ukehi.max.command.length}.
     */
    public ClientContext maxCommandLength(final int value)
    {
        return set(MAX_COMMAND_LENGTH, value);
    }

    public int maxCommandLength()
    {
        return settings.intOf(MAX_COMMAND_LENGTH);
    }

    public static final String TERM_LENGTH_PROP_NAME = "ukehi.client.term.length";
    public static final int TERM_LENGTH_DEFAULT = 0;
    static final Setting<Long> TERM_LENGTH = ALL.size(TERM_LENGTH_PROP_NAME, TERM_LENGTH_DEFAULT, 0, 1 << 30);

    /**
     * The greatest length of the three term buffers of the client's stream to each member. They begin with 64 KiB and
     * grow under load to this length, but not beyond 8 MiB. A command may be at most an eighth of this length. The
     * value is a power of two from 64 KiB on, or 0 for eight times the longest command, which is 8 MiB by default. The
     * member chooses the length for its stream of replies itself.
     */
    public ClientContext termLength(final int value)
    {
        return set(TERM_LENGTH, value);
    }

    public int termLength()
    {
        return settings.intOf(TERM_LENGTH);
    }

    public static final String FRAGMENT_LIMIT_PROP_NAME = "ukehi.client.fragment.limit";
    public static final long FRAGMENT_LIMIT_DEFAULT = 64;
    static final Setting<Long> FRAGMENT_LIMIT = ALL.number(
        FRAGMENT_LIMIT_PROP_NAME, FRAGMENT_LIMIT_DEFAULT, 1, Integer.MAX_VALUE);

    /** The most fragments of Aeron's messages that one {@code poll} reads. */
    public ClientContext fragmentLimit(final int value)
    {
        return set(FRAGMENT_LIMIT, value);
    }

    public int fragmentLimit()
    {
        return settings.intOf(FRAGMENT_LIMIT);
    }

    final Settings settings;
    ClientPort.Factory ports = AeronClientPort::open;
    /** As in {@link ClientSettings}. */
    LongSupplier memberIdentity;
    private Aeron aeron;
    private ErrorHandler errorHandler;
    private NanoClock nanoClock = SystemNanoClock.INSTANCE;
    private final IdleStrategy defaultIdleStrategy = new BackoffIdleStrategy();
    private IdleStrategy idleStrategy = defaultIdleStrategy;
    private List<ClientEndpoint> members;
    private boolean needsOwnDriver;
    /** Null unless the client reaches members by IPC, and the others through a driver of its own. */
    private DriverSearch ipcSearch;
    /** The directory of the driver that {@link #conclude()} has found for such a client. */
    private String foundDirectoryName;
    private boolean tellsEndpointCount = true;
    private String sender;
    /** Whether this is a member's own client. Only the first endpoint, that of this member, is certain then. */
    private boolean isOfMember;

    /** Reads settings from system properties and the environment. */
    public ClientContext()
    {
        this(System.getenv());
    }

    ClientContext(final Map<String, String> environment)
    {
        AeronVersions.check();
        settings = new Settings(ALL, environment);
    }

    /**
     * Takes settings from a map or from {@link java.util.Properties}, and the rest from system properties and the
     * environment. {@link #conclude()} later refuses wrong values, and unknown keys that begin like those of a client.
     * Other keys are ignored.
     *
     * @param values by the names of their properties, such as {@code ukehi.client.endpoints}. A value is a text, a
     *               number, a {@link Duration}, or a collection for a list.
     */
    public static ClientContext from(final Map<?, ?> values)
    {
        final ClientContext context = new ClientContext();
        context.settings.setAll(values);
        return context;
    }

    /** The names of all settings of a client, for a program that looks them up in a configuration of its own. */
    public static List<String> settingNames()
    {
        return ALL.names();
    }

    /** Only a warning, because a program may have properties of its own that begin like ours. */
    private void reportUnknownProperties()
    {
        final List<String> warnings = new ArrayList<>(settings.ignoredVariables());
        for (final String name : ALL.unknownProperties())
        {
            warnings.add(ALL.describeUnknownProperty(name));
        }
        for (final String warning : warnings)
        {
            if (REPORTED_PROPERTIES.add(warning))
            {
                System.getLogger(ClientContext.class.getPackageName()).log(System.Logger.Level.WARNING, warning);
            }
        }
    }

    private <T> ClientContext set(final Setting<T> setting, final T value)
    {
        settings.set(setting, value);
        return this;
    }

    private ClientContext set(final Setting<Long> setting, final long value)
    {
        return set(setting, (Long)value);
    }

    /** The group whose streams the client uses. Members with one group use those of group 0. */
    private int streamGroup()
    {
        return 1 == groups() ? 0 : groupId();
    }

    /**
     * Checks the settings.
     *
     * @return this.
     * @throws ClientConfigurationException if settings are invalid. It names all of them.
     */
    public ClientContext conclude()
    {
        reportUnknownProperties();
        final List<String> problems = settings.problems();
        final List<String> wrong = new ArrayList<>();
        members = ClientEndpoint.parse(Objects.toString(endpoints(), ""), streamGroup(), wrong);
        wrong.forEach(problem -> problems.add(ENDPOINTS_PROP_NAME + ": " + problem));
        settings.check(1 == groups() || groupId() < groups(), GROUP_ID,
            "less than " + GROUPS_PROP_NAME + " (" + groups() + ")", problems);
        settings.check(null != ClusterIdentities.parse(clusterIdentity()), CLUSTER_IDENTITY,
            "the 16 hexadecimal digits that \"ukehi status\" prints, or those of each group, separated by commas",
            problems);
        concludeDriver(problems);
        concludeSecurity(problems);
        settings.check(ResponseAddress.isRight(responseChannel()), RESPONSE_CHANNEL,
            "HOST, HOST:PORT or aeron:udp?endpoint=HOST:PORT, as the members reach it (port 0 picks one), or aeron:ipc",
            problems);
        settings.check(backoffMaxNs() >= backoffMinNs(), BACKOFF_MAX,
            BACKOFF_MIN_PROP_NAME + " (" + backoffMinNs() + "ns) or more", problems);
        concludeTermLength(problems);
        if (null != sender && !Sender.isName(sender))
        {
            problems.add("sender = \"" + sender + "\": must have " + Sender.NAME_RULE);
        }
        Settings.checkGiven(nanoClock, "nanoClock", problems);
        Settings.checkGiven(idleStrategy, "idleStrategy", problems);
        if (!problems.isEmpty())
        {
            throw new ClientConfigurationException(problems);
        }
        return this;
    }

    private void concludeTermLength(final List<String> problems)
    {
        if (0 == termLength())
        {
            final int longest = Math.clamp(maxCommandLength(), 1, CommandLength.MAX);
            termLength(Math.max(64 * 1024, BitUtil.findNextPositivePowerOfTwo(
                MESSAGES_PER_TERM * (longest + RequestPublisher.COMMAND_OVERHEAD))));
        }
        settings.check(BitUtil.isPowerOfTwo(termLength()) && termLength() >= 64 * 1024, TERM_LENGTH,
            "a power of two, 64k to 1g, or 0 for what the longest command needs", problems);
    }

    /**
     * Chooses the media driver.
     * <pre>
     *   an IPC endpoint   embedded.driver   aeron.dir     the client uses
     *   no                true              any           its own driver
     *   no                unset             unset         a driver in Aeron's default directory, or else its own
     *   no                unset or false    set           that driver
     *   yes               unset             any           each local member's driver, and its own for the network
     *   yes               true              unset         the same
     *   yes               true              set           its own driver there, which members use as an external one
     *   yes               false             any           only the local member's driver
     * </pre>
     */
    private void concludeDriver(final List<String> problems)
    {
        final boolean hasDirectory = !Strings.isEmpty(settings.get(AERON_DIR));
        final boolean hasIpc = members.stream().anyMatch(ClientEndpoint::isIpc);
        needsOwnDriver = !settings.isSet(EMBEDDED_DRIVER) && null == aeron && !hasDirectory && !hasIpc &&
            !ResponseAddress.isIpc(responseChannel()) &&
            (useDriverInvoker() || isSecured() || !AeronClientPort.hasStandardDriver());
        final DriverSearch drivers =
            new DriverSearch(hasDirectory ? settings.get(AERON_DIR) : null, clusterId(), groupId());
        ipcSearch = hasIpc && null == aeron &&
            (!settings.isSet(EMBEDDED_DRIVER) || embeddedDriver() && !hasDirectory) ? drivers : null;
        settings.check(embeddedDriver() || null != ipcSearch || !useDriverInvoker(), DRIVER_INVOKER,
            "false without " + EMBEDDED_DRIVER_PROP_NAME, problems);
        if (null != aeron)
        {
            settings.check(!embeddedDriver(), EMBEDDED_DRIVER, "false where an Aeron client is given", problems);
            if (aeron.isClosed())
            {
                problems.add("aeron: must be an open Aeron client");
            }
        }
        foundDirectoryName = null;
        if (!hasDirectory && null != ipcSearch)
        {
            final List<String> found = members.stream().filter(ClientEndpoint::isIpc)
                .map(member -> onlyDriverOf(drivers.find(member.memberId()), problems)).toList();
            foundDirectoryName = embeddedDriver() ? null : found.getFirst();
        }
        else if (!hasDirectory)
        {
            aeronDirectoryName(embeddedDriver() ? null : onlyDriverOf(drivers.findAll(members), problems));
        }
    }

    private String onlyDriverOf(final List<String> found, final List<String> problems)
    {
        settings.check(null != aeron || 1 == found.size(), AERON_DIR,
            "set where several members run on this machine, to one of " + found, problems);
        return found.getFirst();
    }

    private boolean isSecured()
    {
        return !Strings.isEmpty(securityDirectoryName());
    }

    private void concludeSecurity(final List<String> problems)
    {
        if (!isSecured())
        {
            return;
        }
        settings.check((embeddedDriver() || null != ipcSearch) && null == aeron, SECURITY_DIR,
            "unset where the client does not start its own media driver (" + EMBEDDED_DRIVER_PROP_NAME +
            "), since no other one would encrypt", problems);
        final int count = problems.size();
        AeronLink.checkSecurity(SECURITY_DIR_PROP_NAME, securityDirectoryName(), false, problems);
        if (null != ipcSearch && count == problems.size())
        {
            // Sessions and request keys belong to a name, which must be the same at each member.
            AeronLink.checkSecurity(SECURITY_DIR_PROP_NAME + " must have a member's certificate where a member is " +
                "reached by IPC, because an IPC client has the name local at every member",
                securityDirectoryName(), true, problems);
        }
    }

    ClientSettings clientSettings()
    {
        return new ClientSettings(
            endpoints(), tellsEndpointCount, clusterId(), groupId(), clusterIdentity(), sender, isOfMember,
            memberIdentity, connectTimeoutNs(), messageTimeoutNs(), keepAliveIntervalNs(), keepAliveTimeoutNs(),
            backoffMinNs(), backoffMaxNs(), maxOutstanding(), nanoClock, errorHandler);
    }

    LinkSettings linkSettings()
    {
        return new LinkSettings(
            ports, aeron, embeddedDriver() || null != ipcSearch, useDriverInvoker(),
            null == ipcSearch ? aeronDirectoryName() : null, ipcSearch, errorHandler, idleStrategy,
            hasIdleStrategy(), members, streamGroup(), responseChannel(), responseStreamId(),
            termLength(), fragmentLimit(), isSecured() ? securityDirectoryName() : null, warmUp());
    }

    /** Points the client at the member's cluster, and overrides the properties and variables for other clients. */
    void joinMember(final String ownFirst)
    {
        isOfMember = true;
        endpoints(ownFirst).tellsEndpointCount(false).clusterIdentity("");
    }

    boolean hasIdleStrategy()
    {
        return defaultIdleStrategy != idleStrategy;
    }

    /** For a client that reads its settings later, on another thread. */
    ClientContext copy()
    {
        final ClientContext copy = new ClientContext(Map.of());
        copy.settings.copyFrom(settings);
        copy.ports = ports;
        copy.aeron = aeron;
        copy.errorHandler = errorHandler;
        copy.nanoClock = nanoClock;
        copy.idleStrategy = hasIdleStrategy() ? idleStrategy : copy.idleStrategy;
        copy.tellsEndpointCount = tellsEndpointCount;
        copy.sender = sender;
        copy.isOfMember = isOfMember;
        copy.memberIdentity = memberIdentity;
        return copy;
    }

    /**
     * Sets the name of a sender, which the client takes together with its session; null, the default, for none. The
     * cluster then applies no command of an earlier holder of that name any more, and tells this client the last
     * applied number. The name has no property, because every client in a process would take it from the others.
     *
     * @param name 1 to 64 ASCII letters, digits or characters of {@code . _ - : / @}.
     * @see UkehiClient#sender()
     */
    public ClientContext sender(final String name)
    {
        sender = name;
        return this;
    }

    public String sender()
    {
        return sender;
    }

    /**
     * Sets whether the client tells members how many endpoints it has; true by default. A single, empty member then
     * begins no cluster with this client's commands while the other members, which may hold the data, are down. Set it
     * to false if the endpoints are a guess and not the list of members.
     */
    public ClientContext tellsEndpointCount(final boolean isTold)
    {
        tellsEndpointCount = isTold;
        return this;
    }

    public boolean tellsEndpointCount()
    {
        return tellsEndpointCount;
    }

    /**
     * Sets an existing Aeron client for this client to use. The caller closes it. If it has no conductor thread, the
     * Ukehi client invokes its conductor in each poll.
     */
    public ClientContext aeron(final Aeron client)
    {
        aeron = client;
        return this;
    }

    public Aeron aeron()
    {
        return aeron;
    }

    /**
     * Sets the handler for errors on the client's threads. With null they go to the {@link System.Logger} named
     * {@code io.ukehi.client}, or to the standard error once the JVM has begun to exit. The handler or the logger must
     * not block, because the same thread keeps the session alive. It is not an error if the media driver stops: the
     * client waits for the next driver. An Aeron client of the application has its own handler.
     */
    public ClientContext errorHandler(final ErrorHandler handler)
    {
        errorHandler = handler;
        return this;
    }

    public ErrorHandler errorHandler()
    {
        return errorHandler;
    }

    /** Sets the clock that measures all timeouts. */
    public ClientContext nanoClock(final NanoClock clock)
    {
        nanoClock = clock;
        return this;
    }

    public NanoClock nanoClock()
    {
        return nanoClock;
    }

    /**
     * Sets what the calling thread does while a blocking call waits. By default it sleeps until the media driver that
     * the client has launched has received something. With the driver of another process it backs off.
     */
    public ClientContext idleStrategy(final IdleStrategy strategy)
    {
        idleStrategy = strategy;
        return this;
    }

    public IdleStrategy idleStrategy()
    {
        return idleStrategy;
    }
}
