package io.ukehi.example;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.example.orderbook.OrderBookNode;
import com.example.orderbook.Trader;
import io.ukehi.Repository;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The example's order book: three processes, of which the leader is killed while a trader is at work. */
class OrderBookTest
{
    private static final Path README = Repository.ROOT.resolve("src/examples/order-book/README.md");
    private static final int ORDERS = 20_000;
    private static final Pattern BLOCK = Pattern.compile("(?s)```java\n(.*?)```");
    private static final Pattern PROGRESS = Pattern.compile("(\\d+) orders have ended, member (\\d) leads");
    private static final Pattern RESULT = Pattern.compile(
        "(\\d+) orders placed, (\\d+) in the log\n(\\d+) traded by the replies, (\\d+) by the market\n" +
            "orders have expired: true");

    @TempDir
    private Path directory;

    @Test
    void shouldShowPartsOfTheProgramsThatAreTested()
    {
        final Matcher block = BLOCK.matcher(Manual.read(README));
        int count = 0;
        while (block.find())
        {
            assertTrue(Manual.isExcerpt(block.group(1)), block.group(1));
            count++;
        }
        assertEquals(5, count);
    }

    @Test
    @Tag("long")
    @Timeout(240)
    void shouldTellEverybodyEverythingOnceWhenTheLeaderIsKilled() throws Exception
    {
        try (TutorialCluster cluster = new TutorialCluster(directory, OrderBookNode.class, 2 * ORDERS))
        {
            final String text = String.join("\n", cluster.runAndKillTheLeader(Trader.class, ORDERS, PROGRESS));
            final Matcher result = RESULT.matcher(text);
            assertTrue(cluster.killed() > 0 && result.find(), text);
            assertEquals(ORDERS, Integer.parseInt(result.group(1)));
            assertEquals(ORDERS, Integer.parseInt(result.group(2)));
            assertEquals(result.group(3), result.group(4));
        }
    }
}
