package io.ukehi.internal.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.kv.KvClient;
import io.ukehi.partition.GroupClients;
import io.ukehi.partition.KeyRouter;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Members with several groups as processes of their own. */
@Tag("long")
@Timeout(240)
class GroupProcessTest
{
    private static final int GROUPS = 2;
    private static final int KEYS = 100;

    @TempDir
    private Path directory;

    private static void write(final KeyRouter<KvClient> stores, final String value)
    {
        for (int i = 0; i < KEYS; i++)
        {
            stores.route("key " + i).put("key " + i, value + i);
        }
    }

    @Test
    void shouldLoseNothingInAnyGroupWhenLeadersAreKilled() throws Exception
    {
        try (MemberProcesses members = new MemberProcesses(directory, GROUPS, "");
            GroupClients clients = members.connectToGroups())
        {
            final KeyRouter<KvClient> stores = clients.router(KvClient::new);
            write(stores, "first ");
            for (int groupId = 0; groupId < GROUPS; groupId++)
            {
                final int leaderId = MemberProcesses.leader(clients.client(groupId));
                members.kill(leaderId);
                write(stores, "group " + groupId + " ");
                members.start(leaderId, "TRUNCATE_TO_LAST_GOOD");
                MemberProcesses.awaitEqual(clients.client(0));
                MemberProcesses.awaitEqual(clients.client(1));
            }
            for (int i = 0; i < KEYS; i++)
            {
                assertEquals("group 1 " + i, stores.route("key " + i).get("key " + i));
            }
            for (int id = 1; id <= MemberProcesses.SIZE; id++)
            {
                assertTrue(members.output(id).contains(", 2 groups, logs in "), members.output(id));
            }
        }
    }
}
