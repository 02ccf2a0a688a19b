package io.ukehi.example;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.LocalMembers;
import io.ukehi.client.ClientContext;
import io.ukehi.client.UkehiClient;
import io.ukehi.internal.checksum.XxHash64;
import io.ukehi.internal.os.FreePorts;
import io.ukehi.kv.KvClient;
import io.ukehi.node.NodeCounters;
import io.ukehi.node.UkehiGroups;
import io.ukehi.node.UkehiNode;
import io.ukehi.partition.ConsistentHashRing;
import io.ukehi.partition.GroupClients;
import io.ukehi.partition.RingMove;
import io.ukehi.partition.RingNode;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.agrona.CloseHelper;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The manual shows parts of the program that is tested here, and values of the ring. */
class PartitioningExampleTest
{
    /** The rows of the protocol's table that has this header. */
    private static List<List<String>> rows(final String header)
    {
        final String page = Manual.page("internals/protocol.md");
        final int from = page.toLowerCase(Locale.ROOT).indexOf(header);
        assertTrue(from >= 0, header);
        final int next = page.indexOf("\n\n", from);
        final Matcher row = Pattern.compile("(?m)^\\| `([^`]+)` \\| `([^`]+)` \\| `([^`]+)` \\|$")
            .matcher(page.substring(from, next < 0 ? page.length() : next));
        final List<List<String>> rows = new ArrayList<>();
        while (row.find())
        {
            rows.add(List.of(row.group(1), row.group(2), row.group(3)));
        }
        assertTrue(rows.size() >= 4, header);
        return rows;
    }

    private static long hash(final String text, final long seed)
    {
        final UnsafeBuffer bytes = new UnsafeBuffer(text.getBytes(UTF_8));
        return XxHash64.hash(bytes, 0, bytes.capacity(), seed);
    }

    private static String hex(final long number)
    {
        return String.format("%016X", number);
    }

    @Test
    void shouldShowPartsOfTheProgramThatIsTested()
    {
        final Matcher part = Pattern.compile("(?s)```java\n(.*?)```").matcher(Manual.page("membership.md"));
        for (int i = 0; i < 5; i++)
        {
            assertTrue(part.find());
            assertTrue(Manual.isExcerpt(part.group(1)), part::group);
        }
    }

    @Test
    void shouldHashPointsAsOtherLanguagesDo()
    {
        assertEquals("D24EC4F1A98C6E5B", hex(hash("a", 0)));
        assertEquals("DEC2BC81C3CD46C6", hex(hash("a", 1)));
        assertEquals("DC9AF4A811669480", hex(hash("a", 599)));
        assertEquals("B8D8697F820CEAF5", hex(hash("orders-1", 0)));
    }

    @Test
    void shouldPlaceTheKeysOfThePage()
    {
        final ConsistentHashRing ring = new ConsistentHashRing(
            List.of(new RingNode("a"), new RingNode("b"), new RingNode("c")));
        for (final List<String> row : rows("| key | hash | node |"))
        {
            assertEquals(row.get(1), hex(hash(row.get(0), 0)), row::toString);
            assertEquals(row.get(2), ring.nodeFor(row.get(0)).name(), row::toString);
        }
    }

    @Tag("long")
    @Test
    @Timeout(120)
    void shouldRouteKeysOverTwoClusters(@TempDir final Path directory) throws Exception
    {
        final Map<String, String> endpoints = new TreeMap<>();
        final List<UkehiNode> nodes = new ArrayList<>();
        try
        {
            nodes.add(launch(directory, "orders-1", endpoints));
            nodes.add(launch(directory, "orders-2", endpoints));
            try (PartitioningExample store = new PartitioningExample(endpoints))
            {
                write(store, endpoints);
            }
        }
        finally
        {
            CloseHelper.closeAll(nodes);
        }
    }

    private static void write(final PartitioningExample store, final Map<String, String> endpoints)
    {
        final Map<String, Integer> counts = new TreeMap<>();
        for (int i = 0; i < 200; i++)
        {
            store.put("order " + i, "value " + i);
            counts.merge(store.ring().nodeFor("order " + i).name(), 1, Integer::sum);
        }
        assertEquals(2, counts.size());
        for (int i = 0; i < 200; i++)
        {
            assertEquals("value " + i, store.get("order " + i));
        }
        endpoints.forEach((name, list) -> assertHoldsItsOwn(name, list, store, counts.get(name)));
    }

    private static UkehiNode launch(final Path directory, final String name, final Map<String, String> endpoints)
        throws Exception
    {
        final LocalMembers local = new LocalMembers(1);
        endpoints.put(name, local.endpoints());
        return LocalMembers.lead(local.context(1, directory.resolve(name))
            .aeronDirectoryName(directory.resolve("driver-" + name).toString()));
    }

    /** Asked alone, a cluster has the keys that the ring gives it and no others. */
    private static void assertHoldsItsOwn(
        final String name, final String endpoints, final PartitioningExample store, final int count)
    {
        try (UkehiClient client = UkehiClient.connect(new ClientContext().embeddedDriver(true).endpoints(endpoints)))
        {
            final KvClient alone = new KvClient(client);
            assertEquals(count, alone.scan("order ", 1000).size());
            for (int i = 0; i < 200; i++)
            {
                final boolean isHere = name.equals(store.ring().nodeFor("order " + i).name());
                assertEquals(isHere ? "value " + i : null, alone.get("order " + i));
            }
        }
    }

    @Test
    @Timeout(120)
    void shouldPutAKeyIntoItsGroup(@TempDir final Path directory) throws Exception
    {
        final int[] ports = FreePorts.pick(2);
        try (UkehiGroups groups = GroupsExample.launch(
            2, 1, "1=localhost:" + ports[0] + ":" + ports[1], directory.resolve("data").toString()))
        {
            GroupsExample.put("1=localhost:" + ports[1], "key", "value");
            final int groupId = GroupClients.groupOf(GroupClients.ring(2).nodeFor("key"));
            assertTrue(groups.group(groupId).counter(NodeCounters.Kind.APPLIED_INDEX) >
                groups.group(1 - groupId).counter(NodeCounters.Kind.APPLIED_INDEX));
        }
    }

    /** As the page says it: what a third cluster takes over is told range by range, and nothing else moves. */
    @Test
    void shouldTellWhatAThirdClusterTakesOver()
    {
        final ConsistentHashRing two = new ConsistentHashRing(
            List.of(new RingNode("orders-1"), new RingNode("orders-2")));
        final ConsistentHashRing three = two.withNode(new RingNode("orders-3"));
        final List<RingMove> moves = two.diff(three);
        int moved = 0;
        for (int i = 0; i < 3000; i++)
        {
            final String key = "order " + i;
            final Optional<RingMove> move = moves.stream().filter(range -> range.containsKey(key)).findFirst();
            if (move.isEmpty())
            {
                assertSame(two.nodeFor(key), three.nodeFor(key));
            }
            else
            {
                moved++;
                assertEquals("orders-3", move.get().to().name());
            }
        }
        assertEquals(1000, moved, 150);
        assertNull(moves.stream().filter(move -> move.from().name().equals("orders-3")).findFirst().orElse(null));
    }
}
