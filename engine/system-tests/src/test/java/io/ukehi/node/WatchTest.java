package io.ukehi.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.Await;
import io.ukehi.client.ClientContext;
import io.ukehi.client.UkehiClient;
import io.ukehi.kv.KvClient;
import io.ukehi.kv.KvEntry;
import io.ukehi.kv.KvWatch;
import io.ukehi.kv.KvWatchListener;
import io.ukehi.push.OtherHistoryException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Clients that watch keys of a running cluster. */
@Timeout(120)
class WatchTest
{
    @TempDir
    private Path directory;

    /** Writes down what changes. */
    private static final class Changes implements KvWatchListener
    {
        private final List<String> heard = new ArrayList<>();

        @Override
        public void onPut(final KvEntry entry)
        {
            heard.add(new String(entry.key(), StandardCharsets.UTF_8) + "=" + entry.valueText());
        }

        @Override
        public void onDelete(final byte[] key, final long revision)
        {
            heard.add(new String(key, StandardCharsets.UTF_8) + " gone");
        }

        @Override
        public void onMissed(final long revision)
        {
            heard.add("missed");
        }
    }

    private static ClientContext client(final TestCluster cluster)
    {
        return new ClientContext().embeddedDriver(true).endpoints(cluster.endpoints());
    }

    private static void await(final UkehiClient client, final Changes changes, final String... expected)
    {
        Await.await(() ->
        {
            client.poll((id, outcome, code, index, token, buffer, offset, length) -> {});
            return changes.heard.size() >= expected.length;
        });
        assertEquals(List.of(expected), changes.heard);
    }

    @Test
    @Tag("long")
    void shouldReceiveEachChangeOnceAlsoFromTheNextLeader() throws Exception
    {
        try (TestCluster cluster = new TestCluster(directory, 3))
        {
            final int first = cluster.start().awaitLeader().context().memberId();
            try (UkehiClient client = UkehiClient.connect(client(cluster)))
            {
                final KvClient store = new KvClient(client);
                final Changes ofKey = new Changes();
                final Changes ofPrefix = new Changes();
                final Changes resumed = new Changes();
                store.put("a", "0");
                final KvWatch watch = store.watch("a", 0, ofKey);
                store.watchPrefix("a", 0, ofPrefix);
                final long revision = store.put("a".getBytes(StandardCharsets.UTF_8), new byte[]{'1'});
                store.put("ab", "2");
                store.put("b", "3");
                await(client, ofPrefix, "a=1", "ab=2");
                cluster.stop(first);
                store.delete("a");
                store.put("a", "4");
                await(client, ofPrefix, "a=1", "ab=2", "a gone", "a=4");
                await(client, ofKey, "a=1", "a gone", "a=4");
                assertNull(watch.problem());
                store.watch("a", revision + 1, resumed);
                await(client, resumed, "a gone", "a=4");
                final Changes earlier = new Changes();
                store.watch("a", 1, earlier);
                await(client, earlier, "missed", "a=1", "a gone", "a=4");
                watch.close();
                store.put("a", "5");
                await(client, resumed, "a gone", "a=4", "a=5");
                assertEquals(3, ofKey.heard.size());
                assertTrue(watch.problem().contains("closed"));
            }
        }
    }

    @Test
    void shouldSayThatChangesWereMissedWhenTheClusterNoLongerHasThem() throws Exception
    {
        try (TestCluster cluster = new TestCluster(directory, 1).settings(context -> context.pushRetention(400)))
        {
            cluster.start().awaitLeader();
            try (UkehiClient client = UkehiClient.connect(client(cluster)))
            {
                final KvClient store = new KvClient(client);
                final Changes changes = new Changes();
                store.watch("other", 0, new Changes()).close();
                final long revision = store.put("a".getBytes(StandardCharsets.UTF_8), new byte[]{'0'});
                for (int i = 1; i <= 20; i++)
                {
                    store.put("a", "v" + i);
                }
                store.watch("a", revision, changes);
                Await.await(() ->
                {
                    client.poll((id, outcome, code, index, token, buffer, offset, length) -> {});
                    return changes.heard.contains("a=v20");
                });
                assertEquals("missed", changes.heard.getFirst());
                assertTrue(changes.heard.size() > 2 && changes.heard.size() < 20, changes.heard::toString);
            }
        }
    }

    @Test
    @Tag("long")
    void shouldServeTheNextCallWhenAListenerHasThrownDuringOne() throws Exception
    {
        try (TestCluster cluster = new TestCluster(directory, 1).start();
            UkehiClient client = UkehiClient.connect(client(cluster)))
        {
            final KvClient store = new KvClient(client);
            store.watch("a", Long.MAX_VALUE, new Changes());
            assertThrows(OtherHistoryException.class, () -> Await.await(() -> store.put("b", "1") < 0));
            assertEquals("1", store.get("b"));
        }
    }
}
