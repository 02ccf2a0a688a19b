package io.ukehi.example;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.Await;
import io.ukehi.LocalMembers;
import io.ukehi.client.ClientContext;
import io.ukehi.client.UkehiClient;
import io.ukehi.kv.KvClient;
import io.ukehi.kv.KvTransaction;
import io.ukehi.node.UkehiNode;
import io.ukehi.tap.LogListener;
import io.ukehi.tap.LogSubscriber;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The read model of the manual: a table in a real database, which follows a cluster and is interrupted anywhere. */
@Timeout(60)
class ReadModelPageTest
{
    private static final String DATABASE = "jdbc:h2:mem:prices;DB_CLOSE_DELAY=-1";
    private static final int ITEMS = 20;

    @TempDir
    private Path directory;

    @Test
    void shouldShowTheProgramThatIsTested()
    {
        final String page = Manual.page("read-models.md").replaceFirst("(?s).*## A table in a database", "");
        final String sample = page.substring(page.indexOf("```java\n") + "```java\n".length(), page.indexOf("```\n"));
        assertTrue(sample.contains("watchPrefix") && Manual.isExcerpt(sample));
    }

    @Tag("long")
    @Test
    void shouldShowTheSenderTheExpiryAndTheEndOfTheSessionInTheDropCopy() throws Exception
    {
        final LogListener copy = Sample.of("read-models.md", "class DropCopy", directory).create("DropCopy");
        try (UkehiNode node = UkehiNode.launch(new LocalMembers(1).context(1, directory)))
        {
            final String endpoint = "1=" + node.context().ownAddress().clientEndpoint();
            final long sessionId;
            try (UkehiClient client = UkehiClient.connect(new ClientContext().endpoints(endpoint).sender("gateway")))
            {
                new KvClient(client).commit(new KvTransaction().put("offer", "5", 1));
                sessionId = client.sessionId();
            }
            try (LogSubscriber subscriber = LogSubscriber.from(new ClientContext().endpoints(endpoint), 1))
            {
                final SortedSet<String> lines = new TreeSet<>();
                Await.await(() ->
                {
                    lines.addAll(Sample.printedBy(() -> subscriber.poll(copy, Duration.ofMillis(10))));
                    return lines.size() >= 3;
                });
                assertLinesMatch(List.of("gateway has sent an order in session " + sessionId,
                    "order -?\\d+ has expired at \\d+", "session " + sessionId + " has ended: CLOSED_BY_CLIENT"),
                    List.copyOf(lines));
            }
        }
    }

    private static Map<String, Long> table() throws SQLException
    {
        final Map<String, Long> table = new TreeMap<>();
        try (Connection connection = DriverManager.getConnection(DATABASE);
            ResultSet rows = connection.createStatement().executeQuery("SELECT item, cents FROM price"))
        {
            while (rows.next())
            {
                table.put(rows.getString(1), rows.getLong(2));
            }
        }
        return table;
    }

    private static void follow(final PriceTable table, final String endpoint)
    {
        try
        {
            table.follow(new ClientContext().endpoints(endpoint));
        }
        catch (final SQLException ex)
        {
            throw new IllegalStateException(ex);
        }
    }

    private static boolean isEqual(final Map<String, Long> prices)
    {
        try
        {
            return prices.equals(table());
        }
        catch (final SQLException ex)
        {
            throw new IllegalStateException(ex);
        }
    }

    /** The second run finds the table and the position of another cluster, as after a restore. */
    @Tag("long")
    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void shouldFollowThePricesThoughItIsStartedAgain(final int seed) throws Exception
    {
        final Map<String, Long> prices = new TreeMap<>();
        final Random random = new Random(seed);
        try (UkehiNode node = UkehiNode.launch(new LocalMembers(1).context(1, directory)))
        {
            follow(prices, random, "1=" + node.context().ownAddress().clientEndpoint());
        }
    }

    private static void follow(final Map<String, Long> prices, final Random random, final String endpoint)
        throws Exception
    {
        try (UkehiClient client = UkehiClient.connect(new ClientContext().endpoints(endpoint)))
        {
            final KvClient store = new KvClient(client);
            store.putUnlessLock("older".getBytes(UTF_8), "1".getBytes(UTF_8));
            store.put("text", "no price");
            prices.put("older", 1L);
            for (int run = 0; run < 3; run++)
            {
                final Connection connection = DriverManager.getConnection(DATABASE);
                final PriceTable table = new PriceTable(connection);
                final Thread follower = new Thread(() -> follow(table, endpoint), "follower");
                follower.start();
                for (int i = 0; i < 100; i++)
                {
                    final String item = endpoint + "/" + random.nextInt(ITEMS);
                    if (0 == random.nextInt(4))
                    {
                        store.delete(item);
                        prices.remove(item);
                    }
                    else
                    {
                        final long cents = random.nextInt(10_000);
                        store.commit(new KvTransaction().put(item, Long.toString(cents)).put("offer", "5", 1_000));
                        store.cas(item, "another", "0");
                        prices.put(item, cents);
                    }
                }
                if (1 != run)
                {
                    Await.await(() -> isEqual(prices));
                }
                table.stop();
                follower.join();
                connection.close();
            }
        }
    }
}
