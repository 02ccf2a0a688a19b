package io.ukehi.example;

import io.ukehi.client.ClientContext;
import io.ukehi.kv.KvClient;
import io.ukehi.kv.KvStateMachine;
import io.ukehi.node.NodeContext;
import io.ukehi.node.UkehiGroups;
import io.ukehi.partition.GroupClients;
import io.ukehi.partition.KeyRouter;

/** A member with several groups, and a client that finds the group of a key. */
public final class GroupsExample
{
    private GroupsExample()
    {
    }

    static UkehiGroups launch(final int groupCount, final int memberId, final String members, final String directory)
    {
        final UkehiGroups groups = UkehiGroups.launch(groupId -> new NodeContext()
            .groups(groupCount)
            .memberId(memberId)
            .members(members)
            .dataDirectoryName(directory)
            .stateMachine(new KvStateMachine()));
        return groups;
    }

    static void put(final String endpoints, final String key, final String value)
    {
        try (GroupClients clients = GroupClients.connect(groupId -> new ClientContext()
            .endpoints(endpoints)))
        {
            final KeyRouter<KvClient> stores = clients.router(KvClient::new);
            stores.route(key).put(key, value);
        }
    }
}
