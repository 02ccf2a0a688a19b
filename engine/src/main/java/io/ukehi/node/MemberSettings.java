package io.ukehi.node;

import io.ukehi.internal.NodeAddress;
import io.ukehi.internal.Setting;
import io.ukehi.internal.SettingList;
import io.ukehi.internal.Settings;
import io.ukehi.internal.aeron.GroupStreams;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.agrona.Strings;

/**
 * Who a member is, and who the others are: the first part of {@link NodeContext}. It also holds the values of all
 * settings.
 */
abstract sealed class MemberSettings permits ReplicationSettings
{
    /** Each constant of a setting adds itself to this list. */
    static final SettingList ALL = new SettingList();

    static final int MAX_MEMBERS = 7;
    static final int MAX_GROUPS = GroupStreams.MAX_GROUPS;
    static final long MS = 1_000_000;
    static final long SECOND = 1_000 * MS;
    static final long HOUR = 3_600 * SECOND;

    public static final String MEMBER_ID_PROP_NAME = "ukehi.member.id";
    static final Setting<Long> MEMBER_ID = ALL.number(MEMBER_ID_PROP_NAME, 0, Long.MIN_VALUE, Long.MAX_VALUE);

    /** This member's id. */
    public NodeContext memberId(final int value)
    {
        return set(MEMBER_ID, value);
    }

    public int memberId()
    {
        return settings.intOf(MEMBER_ID);
    }

    public static final String MEMBERS_PROP_NAME = "ukehi.members";
    static final Setting<String> MEMBERS = ALL.text(MEMBERS_PROP_NAME, "");

    /**
     * The 1 to 7 members with which the cluster begins: {@code ID=HOST:PEERPORT:CLIENTPORT}, separated by commas. Both
     * ports are UDP. Afterwards the log says who the members are.
     */
    public NodeContext members(final String value)
    {
        return set(MEMBERS, value);
    }

    public String members()
    {
        return settings.get(MEMBERS);
    }

    public static final String LISTEN_HOST_PROP_NAME = "ukehi.listen.host";
    static final Setting<String> LISTEN_HOST = ALL.text(LISTEN_HOST_PROP_NAME, null);

    /** Where this member opens its ports, if not at its own host in {@code ukehi.members} (below). */
    public NodeContext listenHost(final String value)
    {
        return set(LISTEN_HOST, value);
    }

    public String listenHost()
    {
        return settings.get(LISTEN_HOST);
    }

    public static final String JOINING_PROP_NAME = "ukehi.joining";
    static final Setting<Boolean> JOINING = ALL.flag(JOINING_PROP_NAME, false);

    /**
     * This member waits until a leader adds it; {@code ukehi.members} has its own entry alone. Ignored once its log has
     * entries.
     */
    public NodeContext joining(final boolean value)
    {
        return set(JOINING, value);
    }

    public boolean joining()
    {
        return settings.get(JOINING);
    }

    public static final String BOOTSTRAP_TIMEOUT_PROP_NAME = "ukehi.bootstrap.timeout";
    static final Setting<Long> BOOTSTRAP_TIMEOUT = ALL.time(BOOTSTRAP_TIMEOUT_PROP_NAME, 30 * SECOND, 1, HOUR);

    /** How long a new member waits for silent members before a new cluster begins without them. */
    public NodeContext bootstrapTimeoutNs(final long value)
    {
        return set(BOOTSTRAP_TIMEOUT, value);
    }

    public long bootstrapTimeoutNs()
    {
        return settings.get(BOOTSTRAP_TIMEOUT);
    }

    public static final String WITNESS_TIMEOUT_PROP_NAME = "ukehi.witness.timeout";
    static final Setting<Long> WITNESS_TIMEOUT = ALL.time(WITNESS_TIMEOUT_PROP_NAME, 10 * SECOND, 0, HOUR);

    /** How long a member that starts waits for silent voters, which may know that its directory is an old image. */
    public NodeContext witnessTimeoutNs(final long value)
    {
        return set(WITNESS_TIMEOUT, value);
    }

    public long witnessTimeoutNs()
    {
        return settings.get(WITNESS_TIMEOUT);
    }

    public static final String WITNESS_REQUIRED_PROP_NAME = "ukehi.witness.required";
    static final Setting<Boolean> WITNESS_REQUIRED = ALL.flag(WITNESS_REQUIRED_PROP_NAME, false);

    /** After each start the member waits without a limit for all other voters, or for a leader that does without it. */
    public NodeContext witnessRequired(final boolean value)
    {
        return set(WITNESS_REQUIRED, value);
    }

    public boolean witnessRequired()
    {
        return settings.get(WITNESS_REQUIRED);
    }

    public static final String CLUSTER_ID_PROP_NAME = "ukehi.cluster.id";
    static final Setting<Long> CLUSTER_ID = ALL.number(CLUSTER_ID_PROP_NAME, 1, Long.MIN_VALUE, Long.MAX_VALUE);

    /** Separates clusters on one network. */
    public NodeContext clusterId(final long value)
    {
        return set(CLUSTER_ID, value);
    }

    public long clusterId()
    {
        return settings.get(CLUSTER_ID);
    }

    public static final String CLUSTER_INCARNATION_PROP_NAME = "ukehi.cluster.incarnation";
    static final Setting<Long> CLUSTER_INCARNATION = ALL.number(
        CLUSTER_INCARNATION_PROP_NAME, 0, Long.MIN_VALUE, Long.MAX_VALUE);

    /**
     * For a new member of a cluster that continued with one member: the number that {@code ukehi recover-quorum}
     * printed. Ignored once its log has entries.
     */
    public NodeContext clusterIncarnation(final long value)
    {
        return set(CLUSTER_INCARNATION, value);
    }

    public long clusterIncarnation()
    {
        return settings.get(CLUSTER_INCARNATION);
    }

    public static final String GROUP_ID_PROP_NAME = "ukehi.group.id";
    static final Setting<Long> GROUP_ID = ALL.number(GROUP_ID_PROP_NAME, 0, 0, Integer.MAX_VALUE);

    /** Raft group within the cluster. */
    public NodeContext groupId(final int value)
    {
        return set(GROUP_ID, value);
    }

    public int groupId()
    {
        return settings.intOf(GROUP_ID);
    }

    public static final String GROUPS_PROP_NAME = "ukehi.groups";
    static final Setting<Long> GROUPS = ALL.number(GROUPS_PROP_NAME, 1, 1, MAX_GROUPS);

    /** Groups in each member, for {@code UkehiGroups}. Fixed when the data directory is first used. */
    public NodeContext groups(final int value)
    {
        return set(GROUPS, value);
    }

    public int groups()
    {
        return settings.intOf(GROUPS);
    }

    /** The group whose streams the node uses. A node with ports of its own uses those of group 0. */
    final int streamGroup()
    {
        return 1 == groups() ? 0 : groupId();
    }

    /** Name of the node's thread, with which the names of its helpers begin. */
    final String threadName()
    {
        return "ukehi-node-" + memberId() + (1 == groups() ? "" : "-group-" + groupId());
    }

    final Settings settings;
    private List<NodeAddress> addresses = List.of();

    MemberSettings(final Map<String, String> environment)
    {
        settings = new Settings(ALL, environment);
    }

    final <T> NodeContext set(final Setting<T> setting, final T value)
    {
        settings.set(setting, value);
        return (NodeContext)this;
    }

    final NodeContext set(final Setting<Long> setting, final long value)
    {
        return set(setting, (Long)value);
    }

    /** @param hasLog whether there is a log. It has the members' addresses, and the list tells only where to listen. */
    final void concludeMembers(final boolean hasLog, final List<String> problems)
    {
        final List<String> wrong = new ArrayList<>();
        final String list = Objects.toString(members(), "");
        addresses = hasLog ? NodeAddress.parseUnreachable(list, wrong) : NodeAddress.parse(list, wrong);
        wrong.forEach(problem -> problems.add(MEMBERS_PROP_NAME + ": " + problem));
        settings.check(addresses.size() <= MAX_MEMBERS, MEMBERS, "1 to " + MAX_MEMBERS + " members", problems);
        settings.check(!wrong.isEmpty() || null != own(), MEMBER_ID,
            "one of those in " + MEMBERS_PROP_NAME + " (" + members() + ")", problems);
        if (!Strings.isEmpty(listenHost()))
        {
            listenHost("*".equals(listenHost()) ? "0.0.0.0" : listenHost());
            settings.check(NodeAddress.isHost(listenHost()), LISTEN_HOST,
                "a host or an address without a port, or 0.0.0.0 for all of this machine", problems);
        }
    }

    /**
     * Checks that other members can reach all addresses, because they are written into the log when a cluster begins.
     *
     * @throws ConfigurationException if a member of a larger cluster cannot be reached at its address.
     */
    final void checkReachable()
    {
        final List<String> problems = new ArrayList<>();
        addresses.forEach(member -> member.checkReachable(problems));
        if (!problems.isEmpty() && (addresses.size() > 1 || joining()))
        {
            throw new ConfigurationException(problems);
        }
    }

    final List<NodeAddress> addresses()
    {
        return addresses;
    }

    final NodeAddress own()
    {
        for (final NodeAddress address : addresses)
        {
            if (address.id() == settings.get(MEMBER_ID))
            {
                return address;
            }
        }
        return null;
    }

    final NodeAddress listen()
    {
        final NodeAddress own = own();
        return Strings.isEmpty(listenHost()) ?
            own : new NodeAddress(own.id(), listenHost(), own.peerPort(), own.clientPort());
    }

    /** The members, after {@link NodeContext#conclude()}. */
    public List<MemberAddress> memberAddresses()
    {
        return addresses.stream().map(MemberAddress::of).toList();
    }

    /** This member's address, after {@link NodeContext#conclude()}; null if it is not one of the members. */
    public MemberAddress ownAddress()
    {
        return MemberAddress.of(own());
    }

    /**
     * The address at which this member listens, after {@link NodeContext#conclude()}: its own, or the same ports at
     * {@link #listenHost()}.
     */
    public MemberAddress listenAddress()
    {
        return MemberAddress.of(listen());
    }
}
