package io.ukehi.kv;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.client.FakeCluster;
import io.ukehi.client.FakeNode;
import io.ukehi.client.OutcomeUnknownException;
import io.ukehi.client.UkehiClientException;
import io.ukehi.codecs.client.QueryCode;
import io.ukehi.codecs.client.ReplyCode;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The typed client against the real state machine behind a fake node. */
@Timeout(30)
class KvClientTest
{
    private final Applier applier = new Applier();
    private FakeCluster cluster;
    private KvClient kv;

    /** Applies each command at once, as a cluster of one would. */
    private static final class Applier implements FakeNode.CommandHandler
    {
        private final KvHarness harness = new KvHarness(8 * 1024 * 1024);

        Applier()
        {
            harness.session = 0;
            harness.rulesVersion = 0;
        }

        @Override
        public void onCommand(
            final FakeNode node,
            final long correlationId,
            final DirectBuffer buffer,
            final int offset,
            final int length)
        {
            harness.apply(buffer, offset, length);
            node.reply(
                correlationId, ReplyCode.COMMITTED, harness.index(), 0, harness.replyBuffer, 0, harness.length());
        }

        void onQuery(
            final FakeNode node,
            final long correlationId,
            final DirectBuffer buffer,
            final int offset,
            final int length)
        {
            harness.length(0);
            harness.store.onQuery(harness.index(), buffer, offset, length, harness);
            node.answer(correlationId, QueryCode.ANSWERED, harness.index(), harness.replyBuffer, 0, harness.length());
        }
    }

    @BeforeEach
    void launch()
    {
        cluster = new FakeCluster();
        cluster.lead(1, 1);
        cluster.node(1).handler = applier;
        cluster.node(1).queryHandler = applier::onQuery;
        kv = new KvClient(cluster.connect(cluster.context()
            .termLength(8 * 1024 * 1024)
            .messageTimeoutNs(TimeUnit.SECONDS.toNanos(2))));
    }

    @AfterEach
    void close()
    {
        cluster.close();
        applier.harness.store.onStop();
    }

    private static byte[] bytes(final String text)
    {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    @Test
    void shouldRefuseALeaseThatTheVersionInForceWouldCutShort()
    {
        final long longNs = kv.client().sessionTimeoutNs() + 1;
        applier.harness.rulesVersion = KvStateMachine.WHOLE_LEASE_RULES - 1;
        assertEquals(KvStatus.MALFORMED, assertThrows(KvException.class, () -> kv.acquire("a", longNs)).status());
        assertNull(kv.get("a"));
        final KvLock lock = kv.acquire("a", longNs - 1);
        assertThrows(KvException.class, () -> kv.renew(lock, longNs));
        applier.harness.rulesVersion = KvStateMachine.WHOLE_LEASE_RULES;
        assertEquals(longNs, kv.renew(lock, longNs).leaseEndTimeNs());
    }

    @Test
    void shouldTellWhenTheKeysOfAScanExpireButNotInACommand()
    {
        applier.harness.rulesVersion = KvStateMachine.WHOLE_LEASE_RULES;
        final byte[] longestKey = new byte[KvCodec.MAX_KEY_LENGTH];
        kv.put(longestKey, new byte[KvCodec.MAX_VALUE_LENGTH], 7);
        kv.put(bytes("a"), new byte[100_000]);
        kv.put("b", "", 9);
        final List<Long> expiries = new ArrayList<>();
        kv.scan(null, null, null, 10, (entry, expiryNs) -> expiries.add(expiryNs));
        assertEquals(List.of(7L, 0L, 9L), expiries);

        final KvHarness harness = applier.harness;
        final int length = KvCodec.encodeScan(
            harness.command, 0, 0, 1, 1, harness.command, 0, 0, harness.command, 0, 0, harness.command, 0, 0);
        harness.command.putByte(KvCodec.FLAGS_OFFSET, (byte)KvCodec.SCAN_WITH_EXPIRY);
        assertEquals(KvStatus.MALFORMED, harness.apply(length));
    }

    @Test
    void shouldPutGetAndDelete()
    {
        assertNull(kv.get("name"));
        assertEquals(1, kv.put("name", "first"));
        assertEquals("first", kv.get("name"));
        assertEquals(2, kv.put(bytes("name"), new byte[0]));
        assertArrayEquals(new byte[0], kv.get(bytes("name")));
        assertEquals(2, kv.getEntry(bytes("name")).version());
        assertTrue(kv.delete("name"));
        assertFalse(kv.delete("name"));
        assertNull(kv.get(bytes("name")));
    }

    @Test
    void shouldCompareAndSet()
    {
        assertFalse(kv.cas("lock", "nobody", "me"));
        assertTrue(kv.cas("lock", null, "me"));
        assertFalse(kv.cas("lock", null, "you"));
        assertFalse(kv.cas("lock", "you", "her"));
        assertTrue(kv.cas("lock", "me", "you"));
        final long version = kv.getEntry(bytes("lock")).version();
        assertFalse(kv.casVersion(bytes("lock"), version - 1, bytes("x")));
        assertTrue(kv.casVersion(bytes("lock"), version, bytes("done")));
        assertEquals("done", kv.get("lock"));
    }

    @Test
    void shouldScanByRangePrefixAndLimit()
    {
        for (final String key : List.of("a1", "a2", "a3", "b1", "b2", "c"))
        {
            kv.put(key, "value of " + key);
        }
        assertEquals(List.of("a1", "a2", "a3"), keys(kv.scan("a", 10)));
        assertEquals(List.of("a1", "a2"), keys(kv.scan("a", 2)));
        assertEquals(List.of("a2", "a3", "b1"), keys(kv.scan("a2", "b2", 10)));
        assertEquals(List.of("b2", "c"), keys(kv.scan("b2", null, 10)));
        assertEquals(List.of("a1"), keys(kv.scan(null, "a2", 10)));
        assertEquals(List.of(), keys(kv.scan("d", 10)));
        assertEquals("value of b1", kv.scan("b1", 1).get(0).valueText());
    }

    @Test
    void shouldScanOnWhereOneReplyDoesNotHoldItAll()
    {
        final byte[] value = new byte[300_000];
        new Random(9).nextBytes(value);
        for (int i = 0; i < 10; i++)
        {
            kv.put(bytes("key" + i), value);
        }
        final int before = cluster.node(1).queries.size();
        final List<KvEntry> entries = kv.scan("key", 9);
        assertEquals(9, entries.size());
        assertEquals("key8", entries.get(8).keyText());
        assertArrayEquals(value, entries.get(8).value());
        assertEquals(3, cluster.node(1).queries.size() - before);
    }

    @Test
    void shouldThrowWhatTheStoreRefuses()
    {
        final byte[] value = new byte[1_000_000];
        final KvException failure = assertThrows(KvException.class, () ->
        {
            for (int i = 0; i < 20; i++)
            {
                kv.put(bytes("key" + i), value);
            }
        });
        assertEquals(KvStatus.FULL, failure.status());
        assertThrows(IllegalArgumentException.class, () -> kv.get(""));
        assertThrows(IllegalArgumentException.class, () -> kv.put(new byte[5000], value));
        assertEquals(value.length, kv.get(bytes("key0")).length);
    }

    @Tag("long")
    @Test
    void shouldThrowThatAnOutcomeIsUnknown()
    {
        cluster.node(1).handler = FakeNode.SILENT;
        assertThrows(OutcomeUnknownException.class, () -> kv.put("a", "b"));
        cluster.node(1).handler = applier;
        cluster.node(1).queryHandler = applier::onQuery;
        // A repetition may have been on its way when the client gave up: that is why nobody knows.
        final String found = kv.get("a");
        assertTrue(null == found || "b".equals(found), found);
    }

    @Test
    void shouldSayWhenTheClusterRunsAnotherStateMachine()
    {
        cluster.node(1).handler = FakeNode.ECHO;
        cluster.node(1).queryHandler = (node, id, buffer, offset, length) ->
            node.answer(id, QueryCode.ANSWERED, 1, buffer, offset, length);
        assertThrows(UkehiClientException.class, () -> kv.get("a"));
        assertThrows(UkehiClientException.class, () -> kv.delete("a"));
    }

    private static List<String> keys(final List<KvEntry> entries)
    {
        return entries.stream().map(KvEntry::keyText).toList();
    }

    /** The state machine version of the fake node is that of a cluster that is being upgraded. */
    @Test
    @Tag("long")
    void shouldNameTheRemedyWhenTheVersionInForceHasNoTransactions()
    {
        final KvException refusal = assertThrows(KvException.class, () -> kv.put("token", "abc", 30));
        assertEquals(KvStatus.MALFORMED, refusal.status());
        assertTrue(refusal.getMessage().contains("start all members"), refusal.getMessage());
        assertNull(kv.get("token"));
    }

    @Test
    void shouldCommitATransactionAndTellWhatItHasRead()
    {
        applier.harness.rulesVersion = 1;
        kv.put("alice", "100");
        final KvTransactionResult paid = kv.commit(new KvTransaction()
            .ifValue("alice", "100").ifAbsent("payment").put("payment", "30").put("alice", "70").get("bob"));
        assertTrue(paid.isDone());
        assertEquals(paid.version(), kv.getEntry("alice".getBytes(StandardCharsets.UTF_8)).version());
        assertEquals(3, paid.entries().size());
        assertNull(paid.get("bob"));
        final KvTransactionResult again = kv.commit(new KvTransaction()
            .ifVersion("alice", paid.version()).ifAbsent("payment").delete("alice").otherwise().get("payment"));
        assertFalse(again.isDone());
        assertEquals(2, again.failedCondition());
        assertEquals("30", again.get("payment"));
        assertEquals(0, kv.expiryNs("alice".getBytes(StandardCharsets.UTF_8)));
    }

    @Tag("long")
    @Test
    void shouldLetThreadsShareIt() throws Exception
    {
        final List<Callable<String>> tasks = IntStream.range(0, 400).<Callable<String>>mapToObj(i -> () ->
        {
            kv.put("key " + i, "value " + i);
            return kv.get("key " + i);
        }).toList();
        try (ExecutorService threads = Executors.newFixedThreadPool(4))
        {
            int i = 0;
            for (final Future<String> value : threads.invokeAll(tasks))
            {
                assertEquals("value " + i++, value.get());
            }
        }
    }
}
