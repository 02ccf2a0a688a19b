package io.ukehi.example;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.client.UkehiClient;
import io.ukehi.kv.KvClient;
import io.ukehi.kv.KvLock;
import io.ukehi.kv.KvStateMachine;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The manual's samples that use the built-in store. */
@Tag("long")
class StoreSamplesTest extends SampleCluster
{
    @Test
    void shouldPrintTheGreeting()
    {
        start(member(new KvStateMachine()));
        final Sample sample =
            Sample.of("store.md", "greeting", directory).at(local.endpoints(), clusterId).inMethod("void run()", "");

        assertEquals(List.of("hello"), Sample.printedBy(() -> sample.call("Fragment", "run")));
    }

    @Test
    void shouldSetAnExpiryAndPayOnlyIfBothConditionsHold()
    {
        start(member(new KvStateMachine()));
        final Sample sample =
            Sample.of("store.md", "KvTransaction", directory).inMethod("void run(io.ukehi.kv.KvClient store)", "");
        try (UkehiClient client = UkehiClient.connect(settings()))
        {
            final KvClient store = new KvClient(client);
            final Function<String, String> payFrom = balance ->
            {
                store.put("alice", balance);
                sample.call("Fragment", "run", store);
                return store.get("alice") + " " + store.get("payment/9");
            };
            assertEquals("99 null", payFrom.apply("99"));
            assertEquals("70 30", payFrom.apply("100"));
            assertEquals("100 30", payFrom.apply("100"));
            assertEquals("abc", store.get("token"));
            assertNotEquals(0, store.expiryNs("token".getBytes()));
        }
    }

    @Test
    void shouldRenewAndReleaseAFreeLockAndLeaveAHeldOne()
    {
        start(member(new KvStateMachine()));
        final Sample sample = Sample.of("store.md", "store.acquire(", directory)
            .with("store.release(", "java.util.Objects.requireNonNull(renewed); store.release(")
            .inMethod("KvLock run(io.ukehi.kv.KvClient store, long leaseNs)", "return lock;");
        final long leaseNs = TimeUnit.MINUTES.toNanos(5);
        try (UkehiClient client = UkehiClient.connect(settings()); UkehiClient other = UkehiClient.connect(settings()))
        {
            final KvLock released = sample.call("Fragment", "run", new KvClient(client), leaseNs);
            final KvClient rival = new KvClient(other);
            final KvLock held = rival.acquire("venue", leaseNs);
            assertTrue(held.token() > released.token());

            assertNull(sample.call("Fragment", "run", new KvClient(client), leaseNs));
            assertTrue(rival.release(held));
        }
    }

    /** The trial {@code ipc-page.sh} runs this program with three members, and kills one. */
    @Test
    void shouldCountThroughSharedMemoryInOneSession()
    {
        final Path driver = directory.resolve("driver");
        start(member(new KvStateMachine()).aeronDirectoryName(driver.toString()));
        final Sample sample = Sample.of("ipc.md", "class Counter", directory).at("1=ipc", clusterId)
            .with("ClientContext()", "ClientContext().aeronDirectoryName(args[0])").with("Thread.sleep(1000);", "");

        final List<String> lines =
            Sample.printedBy(() -> sample.call("Counter", "main", (Object)new String[]{driver.toString()}));

        final String session = lines.getFirst().replaceFirst(".* ", "");
        assertEquals(IntStream.rangeClosed(1, 60).mapToObj(i -> i + " at member 1, session " + session).toList(),
            lines);
        try (UkehiClient client = UkehiClient.connect(settings()))
        {
            assertEquals("60", new KvClient(client).get("count"));
        }
    }
}
