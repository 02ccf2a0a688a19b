package io.ukehi.internal.cli.common;

import io.ukehi.client.ClientContext;
import io.ukehi.client.ClientTimeoutException;
import io.ukehi.client.UkehiClient;
import io.ukehi.internal.client.link.ClientEndpoint;
import io.ukehi.internal.client.link.ClientErrors;
import io.ukehi.internal.events.EventLine;
import io.ukehi.internal.settings.Settings;
import io.ukehi.internal.settings.TypedText;
import io.ukehi.kv.KvClient;
import io.ukehi.partition.GroupClients;
import io.ukehi.partition.KeyRouter;
import org.agrona.Strings;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.UnsafeBuffer;
import picocli.CommandLine.Option;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.ToIntBiFunction;
import java.util.stream.IntStream;

/** How commands that talk to a cluster find it, and the group of a key. The cluster says how many groups it has. */
public final class ClusterOptions
{
    /** Exit code for "no answer" where 1 would be an answer, such as "no such value" or "not stored". */
    public static final int EXIT_UNKNOWN = 4;

    /** The endpoints of {@code ukehi dev}. */
    public static final String DEV_ENDPOINTS = "1=localhost:9101,2=localhost:9102,3=localhost:9103";

    private static final long TURN_NS = TimeUnit.SECONDS.toNanos(1);

    @Option(
        names = {"-e", "--endpoints"},
        paramLabel = "LIST",
        description = "Where members take clients: ID=HOST:PORT,... or ID=ipc for a member on this machine. " +
            "Default: the property ukehi.client.endpoints, the variable UKEHI_CLIENT_ENDPOINTS, the settings of " +
            "this machine's member, or the cluster of \"ukehi dev\".")
    String endpoints;

    @Option(names = "--cluster-id", paramLabel = "N", description = "The members' ukehi.cluster.id. Default: 1.")
    private Long clusterId;

    @Option(
        names = "--groups",
        paramLabel = "N",
        description = "The command fails unless each member has this many groups. Default: as the members report.")
    private Integer groups;

    @Option(
        names = "--group",
        paramLabel = "ID",
        description = "The group to ask, if there are several. Default: the group of the key, or all groups.")
    private Integer groupId;

    @Option(
        names = "--timeout",
        paramLabel = "SECONDS",
        converter = SecondsConverter.class,
        description = "How long to wait. Default: ${DEFAULT-VALUE}.")
    private int timeoutSeconds = 5;

    private LocalMember local;
    /** Null for the client's own. */
    private IdleStrategy idleStrategy;
    /** 0 until it is known. */
    private int groupCount;
    private KeyRouter<Integer> router;
    /** Describes the endpoints and their source, if the user has given none; otherwise null. */
    private String defaultEndpoints;
    private boolean hasReportedSilence;

    /** Sets what {@code --cluster-id} would. */
    public void clusterId(final long id)
    {
        clusterId = id;
    }

    /** Sets how all clients wait, also the one that asks for the number of groups. */
    public void idleStrategy(final IdleStrategy strategy)
    {
        idleStrategy = strategy;
    }

    public Duration timeout()
    {
        return Duration.ofSeconds(timeoutSeconds);
    }

    public long timeoutNs()
    {
        return TimeUnit.SECONDS.toNanos(timeoutSeconds);
    }

    /** The settings of the member on this machine, if there is one. */
    public LocalMember local()
    {
        local = null == local ? LocalMember.find() : local;
        return local;
    }

    /** The settings for the chosen group. If there are several groups, the user must have chosen one. */
    public ClientContext context()
    {
        final List<ClientContext> contexts = contexts();
        if (contexts.size() > 1)
        {
            throw new IllegalStateException("each member has " + groupCount + " groups: choose one with " +
                "--group, from 0 to " + (groupCount - 1));
        }
        return contexts.getFirst();
    }

    /** The settings for the group that holds some keys. All keys of a command must be in one group. */
    public ClientContext contextOf(final Iterable<byte[]> keys)
    {
        final List<ClientContext> contexts = contextsOfKeys();
        return contexts.get(indexOf(keys));
    }

    /** The settings for all groups, or for the one that the option or the client's setting chooses. */
    public List<ClientContext> contexts()
    {
        final List<ClientContext> all = contextsOfKeys();
        return isSet(ClientContext.GROUP_ID_PROP_NAME) ? List.of(given().groups(groupCount)) : all;
    }

    /** Whether a system property or a variable gives a client's setting. */
    public static boolean isSet(final String name)
    {
        return !Strings.isEmpty(System.getProperty(name, System.getenv(Settings.environmentName(name))));
    }

    /** The settings for the groups that may hold keys. The option chooses one, but the setting does not. */
    public List<ClientContext> contextsOfKeys()
    {
        if (0 == groupCount)
        {
            learnGroupCount(timeoutNs()).close();
        }
        return 1 == groupCount || null != groupId ? List.of(given().groups(groupCount)) :
            IntStream.range(0, groupCount).mapToObj(this::ofGroup).toList();
    }

    /** The place of a key's group in {@link #contextsOfKeys()}, which must have been called. */
    public int indexOf(final byte[] key)
    {
        return 1 == groupCount || null != groupId ? 0 : groupOf(key);
    }

    private int groupOf(final byte[] key)
    {
        router = null == router ? new KeyRouter<>(GroupClients.ring(groupCount), GroupClients::groupOf) : router;
        return router.route(new UnsafeBuffer(key), 0, key.length);
    }

    /** Refuses to write keys into a chosen group that is not theirs. The number of groups must be known. */
    public void checkGroupOf(final Iterable<byte[]> keys)
    {
        if (groupCount > 1 && null != groupId)
        {
            for (final byte[] key : keys)
            {
                if (groupOf(key) != groupId)
                {
                    throw new IllegalStateException("clients look for this key in group " + groupOf(key) +
                        ", and not in group " + groupId + ": leave out --group");
                }
            }
        }
    }

    private int indexOf(final Iterable<byte[]> keys)
    {
        final int first = indexOf(keys.iterator().next());
        for (final byte[] key : keys)
        {
            if (indexOf(key) != first)
            {
                throw new IllegalStateException("these keys are in different groups, " + first + " and " +
                    indexOf(key) + ": a command is about keys of one group");
            }
        }
        return first;
    }

    /** Does one thing with the store of the group in which keys are. A session begins with the first command. */
    public int withStore(final Iterable<byte[]> keys, final ToIntBiFunction<UkehiClient, KvClient> action)
    {
        // Most clusters have one group, and a second client would take as long to open as the first.
        try (UkehiClient first = learnGroupCount(timeoutNs()))
        {
            if (1 == groupCount || null == groupId && 0 == indexOf(keys))
            {
                return action.applyAsInt(first, new KvClient(first));
            }
        }
        try (UkehiClient client = UkehiClient.openForQueries(contextOf(keys)))
        {
            return action.applyAsInt(client, new KvClient(client));
        }
    }

    /**
     * Asks any member for the number of groups.
     *
     * @return the client that has asked, to be closed. It is that of the only group, or of group 0 if none is chosen.
     * @throws ClientTimeoutException if no member answers.
     */
    public UkehiClient learnGroupCount(final long timeoutNs)
    {
        // "--group 2" alone may mean one of several groups, or the only group with that id. Only one of them answers.
        final boolean isAmbiguous = null == groups && 1 == given().groups() && 0 != given().groupId();
        final long deadlineNs = System.nanoTime() + timeoutNs;
        for (int turn = 0; ; turn++)
        {
            final boolean isFirstGroup = isAmbiguous ? 0 == turn % 2 : null == groupId && given().groups() > 1;
            final UkehiClient client = UkehiClient.openForQueries(isFirstGroup ? given().groupId(0) : given());
            try
            {
                final long waitNs = isAmbiguous ? Math.min(TURN_NS, timeoutNs / 2) : timeoutNs;
                onGroupCount(client.groupCount(Duration.ofNanos(waitNs)));
                if (isAmbiguous && isFirstGroup && 1 == groupCount)
                {
                    throw new IllegalStateException("there is no group " + given().groupId() + ": the members " +
                        "have only group 0");
                }
                return client;
            }
            catch (final RuntimeException ex)
            {
                client.close();
                if (!(isAmbiguous && ex instanceof ClientTimeoutException) || System.nanoTime() - deadlineNs >= 0)
                {
                    if (ex instanceof ClientTimeoutException)
                    {
                        onSilence();
                    }
                    throw ex;
                }
            }
        }
    }

    /** No member answers at the endpoints of {@link #given()}. If those are a default, this says so, once. */
    public void onSilence()
    {
        if (null != defaultEndpoints && !hasReportedSilence)
        {
            hasReportedSilence = true;
            System.err.println("ukehi: no endpoints were given, so this command has tried " + defaultEndpoints +
                ". Name other members with -e, or in UKEHI_CLIENT_ENDPOINTS");
        }
    }

    /**
     * Checks the options against the number of groups.
     *
     * @param told the number of groups that a member has reported; 0 if none has answered.
     */
    public void onGroupCount(final int told)
    {
        final ClientContext given = given();
        if (0 != told && told != given.groups() && (null != groups || given.groups() > 1))
        {
            throw new IllegalStateException("each member has " + told + (1 == told ? " group" : " groups") +
                " and not " + given.groups() + ": leave out --groups and " + ClientContext.GROUPS_PROP_NAME);
        }
        groupCount = 0 == told ? given.groups() : told;
        if (null != groupId && groupId >= told && told > 1)
        {
            throw new IllegalStateException("there is no group " + groupId + ": each member has " + told);
        }
    }

    private ClientContext ofGroup(final int id)
    {
        final ClientContext context = given().groups(groupCount).groupId(id);
        // Two media drivers cannot share a directory.
        return !context.embeddedDriver() || Strings.isEmpty(context.aeronDirectoryName()) ? context :
            context.aeronDirectoryName(Path.of(context.aeronDirectoryName()) + "-group-" + id);
    }

    /** The settings as the user has given them, without what the cluster says. */
    public ClientContext given()
    {
        final ClientContext context = newClientContext()
            .connectTimeoutNs(timeoutNs())
            .messageTimeoutNs(timeoutNs());
        if (null != idleStrategy)
        {
            context.idleStrategy(idleStrategy);
        }
        if (null != endpoints)
        {
            context.endpoints(TypedText.unquoted(endpoints.strip()));
        }
        if (!context.endpoints().isEmpty())
        {
            lendCertificate(context);
        }
        else if (local().applyTo(context))
        {
            defaultEndpoints = "those in the settings of this machine's member: " + context.endpoints();
        }
        else
        {
            defaultEndpoints = "the default ones, of \"ukehi dev\": " + DEV_ENDPOINTS;
            // The default addresses may belong to a single node, which is a cluster too.
            context.endpoints(DEV_ENDPOINTS).tellsEndpointCount(false);
        }
        if (!ClientEndpoint.hasIpc(context.endpoints()))
        {
            context.embeddedDriver(true);
        }
        if (null != clusterId)
        {
            context.clusterId(clusterId);
        }
        if (null != groups)
        {
            context.groups(groups);
        }
        if (null != groupId)
        {
            context.groupId(groupId);
        }
        return context;
    }

    private void lendCertificate(final ClientContext context)
    {
        try
        {
            local().lendCertificateWithinCluster(context);
        }
        catch (final IllegalStateException ignore)
        {
            // A command with endpoints of its own does not need the settings of this machine's member.
        }
    }

    /** The context of a command's client. It prints errors as the commands do, and not in the format of a log. */
    public static ClientContext newClientContext()
    {
        return new ClientContext()
            .errorHandler(ClientErrors.withoutEndOfDriver(
                error -> System.err.println(EventLine.printable("ukehi: " + EventLine.describe(error)))));
    }
}
