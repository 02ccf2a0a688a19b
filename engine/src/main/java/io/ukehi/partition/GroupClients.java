package io.ukehi.partition;

import io.ukehi.client.ClientContext;
import io.ukehi.client.UkehiClient;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.agrona.CloseHelper;
import org.agrona.Strings;

/**
 * A client for each group of a cluster whose members have several ({@link io.ukehi.node.UkehiGroups}).
 * <pre>{@code
 * try (GroupClients clients = GroupClients.connect(id -> new ClientContext()
 *     .groups(4).embeddedDriver(true).endpoints("1=host1:9101,2=host2:9101,3=host3:9101")))
 * {
 *     KeyRouter<KvClient> stores = clients.router(KvClient::new);
 *     stores.route("some key").put("some key", "value");
 * }
 * }</pre>
 * Used by one thread, like each client. A program with several threads gives each its own instance, or each group a
 * thread of its own.
 */
public final class GroupClients implements AutoCloseable
{
    private static final String NAME = "group-";

    private final List<UkehiClient> clients = new ArrayList<>();
    private final ConsistentHashRing ring;

    private GroupClients(final int count)
    {
        ring = ring(count);
    }

    /**
     * Connects to each group.
     *
     * @param contextOf makes the settings of a group's client from the group's id, with the same number of {@link
     *                  ClientContext#groups groups} each time. This method sets the id.
     * @throws RuntimeException that {@link UkehiClient#connect} throws.
     */
    public static GroupClients connect(final IntFunction<ClientContext> contextOf)
    {
        final ClientContext first = contextOf.apply(0);
        if (1 == first.groups())
        {
            // The only group may have any id.
            final GroupClients single = new GroupClients(1);
            single.clients.add(UkehiClient.connect(first));
            return single;
        }
        final String directory = Strings.isEmpty(first.aeronDirectoryName()) ? null : first.aeronDirectoryName();
        final GroupClients all = new GroupClients(first.groups());
        try
        {
            for (int id = 0; id < first.groups(); id++)
            {
                final ClientContext context = 0 == id ? first : contextOf.apply(id);
                if (id > 0 && context.embeddedDriver() && null != directory &&
                    directory.equals(context.aeronDirectoryName()))
                {
                    // Two drivers cannot share a directory.
                    context.aeronDirectoryName(directory.replaceFirst("/+$", "") + "-" + NAME + id);
                }
                all.clients.add(UkehiClient.connect(context.groups(first.groups()).groupId(id)));
            }
        }
        catch (final Throwable thrown)
        {
            all.close();
            throw thrown;
        }
        return all;
    }

    /**
     * The ring that places keys in groups. The name of group 2 on it is {@code group-2}, so the group of a key depends
     * on nothing but the key and the number of groups.
     */
    public static ConsistentHashRing ring(final int count)
    {
        return new ConsistentHashRing(IntStream.range(0, count).mapToObj(id -> new RingNode(NAME + id)).toList());
    }

    /** The group of a node of {@link #ring}. */
    public static int groupOf(final RingNode node)
    {
        return Integer.parseInt(node.name().substring(NAME.length()));
    }

    /** Number of groups. */
    public int count()
    {
        return clients.size();
    }

    /** The client of a group. */
    public UkehiClient client(final int groupId)
    {
        return clients.get(groupId);
    }

    /** Finds the client of a key. */
    public KeyRouter<UkehiClient> router()
    {
        return router(client -> client);
    }

    /**
     * Finds what a program uses for a key.
     *
     * @param targetOf makes it from a group's client, once for each.
     */
    public <T> KeyRouter<T> router(final Function<UkehiClient, T> targetOf)
    {
        return new KeyRouter<>(ring, node -> targetOf.apply(clients.get(groupOf(node))));
    }

    /** Closes all clients. */
    @Override
    public void close()
    {
        CloseHelper.closeAll(clients);
    }
}
