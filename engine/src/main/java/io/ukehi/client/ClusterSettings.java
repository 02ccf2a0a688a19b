package io.ukehi.client;

import io.ukehi.internal.Setting;
import io.ukehi.internal.SettingList;
import io.ukehi.internal.Settings;
import io.ukehi.internal.aeron.GroupStreams;
import java.util.List;
import java.util.Map;

/**
 * Which cluster a client uses, and which group of it: the first part of {@link ClientContext}. It also holds the values
 * of all settings.
 */
abstract sealed class ClusterSettings permits ClientContext
{
    /** Each constant of a setting adds itself to this list. */
    static final SettingList ALL = new SettingList();

    public static final String ENDPOINTS_PROP_NAME = "ukehi.client.endpoints";
    static final Setting<String> ENDPOINTS = ALL.text(ENDPOINTS_PROP_NAME, "");

    /**
     * Client ports of the members: {@code 1=host:port,2=host:port}. {@code ipc} for a member on the same media driver,
     * {@code aeron:...} for a channel with its own settings.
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

    /** Id of the cluster. */
    public ClientContext clusterId(final long value)
    {
        return set(CLUSTER_ID, value);
    }

    public long clusterId()
    {
        return settings.get(CLUSTER_ID);
    }

    public static final String GROUP_ID_PROP_NAME = "ukehi.client.group.id";
    public static final long GROUP_ID_DEFAULT = 0;
    static final Setting<Long> GROUP_ID = ALL.number(GROUP_ID_PROP_NAME, GROUP_ID_DEFAULT, 0, Integer.MAX_VALUE);

    /** Raft group within the cluster. */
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

    /** Groups in each member, as {@code ukehi.groups} of the members. A client uses one of them. */
    public ClientContext groups(final int value)
    {
        return set(GROUPS, value);
    }

    public int groups()
    {
        return settings.intOf(GROUPS);
    }

    final Settings settings;

    ClusterSettings(final Map<String, String> environment)
    {
        settings = new Settings(ALL, environment);
    }

    final <T> ClientContext set(final Setting<T> setting, final T value)
    {
        settings.set(setting, value);
        return (ClientContext)this;
    }

    final ClientContext set(final Setting<Long> setting, final long value)
    {
        return set(setting, (Long)value);
    }

    final void concludeGroup(final List<String> problems)
    {
        settings.check(1 == groups() || groupId() < groups(), GROUP_ID,
            "less than " + GROUPS_PROP_NAME + " (" + groups() + ")", problems);
    }

    /** The group whose streams the client uses. Members with one group use those of group 0. */
    final int streamGroup()
    {
        return 1 == groups() ? 0 : groupId();
    }
}
