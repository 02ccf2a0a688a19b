package io.ukehi.node;

import static io.ukehi.BusyHost.ignoringDelays;

import io.ukehi.Await;
import io.ukehi.LocalMembers;
import io.ukehi.client.ClientContext;
import io.ukehi.partition.GroupClients;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.agrona.CloseHelper;

/** Members with several groups and the key-value store, in this process. */
final class GroupsCluster implements AutoCloseable
{
    private final Path directory;
    private final int groupCount;
    private final LocalMembers local;
    private final UkehiGroups[] members;
    private final List<Throwable> errors = new ArrayList<>();
    private UnaryOperator<NodeContext> settings = context -> context;

    GroupsCluster(final Path directory, final int size, final int groupCount) throws IOException
    {
        this.directory = directory;
        this.groupCount = groupCount;
        members = new UkehiGroups[size + 1];
        local = new LocalMembers(size);
    }

    GroupsCluster settings(final UnaryOperator<NodeContext> more)
    {
        settings = more;
        return this;
    }

    int size()
    {
        return members.length - 1;
    }

    int clientPort(final int id)
    {
        return local.clientPort(id);
    }

    Path data(final int id)
    {
        return directory.resolve("node-" + id);
    }

    NodeContext context(final int id)
    {
        return settings.apply(local.context(id, data(id))
            .groups(groupCount)
            .errorHandler(ignoringDelays(this::onError)));
    }

    private synchronized void onError(final Throwable error)
    {
        errors.add(error);
    }

    synchronized List<Throwable> errors()
    {
        return List.copyOf(errors);
    }

    GroupsCluster start()
    {
        for (int id = 1; id <= size(); id++)
        {
            start(id);
        }
        return this;
    }

    UkehiGroups start(final int id)
    {
        members[id] = UkehiGroups.launch(groupId -> context(id));
        return members[id];
    }

    void stop(final int id)
    {
        members[id].close();
        members[id] = null;
    }

    UkehiGroups member(final int id)
    {
        return members[id];
    }

    /** The member that leads a group, 0 if none does or not all that run follow it. */
    int leaderOf(final int groupId)
    {
        int leaderId = 0;
        for (int id = 1; id <= size(); id++)
        {
            leaderId = null != members[id] && members[id].group(groupId).isLeader() ? id : leaderId;
        }
        for (int id = 1; id <= size(); id++)
        {
            if (null != members[id] && members[id].group(groupId).leaderId() != leaderId)
            {
                return 0;
            }
        }
        return leaderId;
    }

    UkehiNode awaitLeader(final int groupId)
    {
        Await.await(() -> leaderOf(groupId) > 0 && (1 == size() ||
            members[leaderOf(groupId)].group(groupId).counter(NodeCounters.Kind.COMMIT_INDEX) > 0));
        return members[leaderOf(groupId)].group(groupId);
    }

    /** Clients of all groups, over UDP. */
    GroupClients connect()
    {
        return GroupClients.connect(groupId -> new ClientContext()
            .groups(groupCount)
            .embeddedDriver(true)
            .endpoints(IntStream.rangeClosed(1, size()).mapToObj(
                id -> id + "=localhost:" + clientPort(id)).collect(Collectors.joining(","))));
    }

    @Override
    public void close()
    {
        CloseHelper.closeAll(members);
    }
}
