package io.ukehi.kv;

import static org.junit.jupiter.api.Assertions.assertAll;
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
import io.ukehi.once.RequestKey;
import io.ukehi.statemachine.SessionEnd;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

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

    @ParameterizedTest
    @ValueSource(ints = {KvStateMachine.NO_LOCK_RULES, KvStateMachine.WHOLE_LEASE_RULES})
    void shouldGiveALockToOneCallerWhenSeveralShareASession(final int version)
    {
        applier.harness.rulesVersion = version;
        final long leaseNs = kv.client().sessionTimeoutNs();
        final KvLock lock = kv.acquire("a", leaseNs);
        final byte[] stored = kv.get("a".getBytes(StandardCharsets.UTF_8));
        assertNull(CompletableFuture.supplyAsync(() -> kv.acquire("a", 1)).join());
        assertNull(new KvClient(kv.client()).acquire("a", 1));
        assertNull(kv.acquire("a", 1), "a thread of a pool may have passed the lock on");
        assertArrayEquals(stored, kv.get("a".getBytes(StandardCharsets.UTF_8)), "the lease is as it was");

        assertEquals(lock.token(), kv.renew(lock, leaseNs).token());
        assertTrue(CompletableFuture.supplyAsync(() -> new KvClient(kv.client()).release(lock)).join());
        final KvLock next = kv.acquire("a", leaseNs);
        assertTrue(next.token() > lock.token());
        assertFalse(kv.release(lock));
        assertNull(kv.renew(lock, leaseNs));
        assertNull(kv.acquire("a", leaseNs), "the former holder's calls leave the next one alone");
    }

    @Test
    void shouldElectOneLeaseWhenTwoShareASession()
    {
        applier.harness.rulesVersion = KvStateMachine.WHOLE_LEASE_RULES;
        final LeaderLease one = new LeaderLease(kv, "a", KvCodec.MAX_LEASE_NS);
        final LeaderLease other = new LeaderLease(kv, "a", KvCodec.MAX_LEASE_NS);
        assertTrue(one.doWork(0));
        assertFalse(other.doWork(0));
        other.release();
        final long token = one.token();
        assertTrue(one.doWork(TimeUnit.HOURS.toNanos(1)));
        assertEquals(token, one.token());
        one.release();
        assertTrue(other.doWork(TimeUnit.HOURS.toNanos(1)));
        assertTrue(other.token() > token);
    }

    @Test
    void shouldGiveALockOnceWhenItsFirstReplyWasOfNoUse()
    {
        applier.harness.rulesVersion = KvStateMachine.WHOLE_LEASE_RULES;
        cluster.node(1).handler = (node, correlationId, buffer, offset, length) ->
        {
            applier.harness.apply(buffer, offset, length);
            node.reply(correlationId, ReplyCode.COMMITTED, applier.harness.index(), 0, buffer, 0, 0);
        };
        assertThrows(UkehiClientException.class, () -> kv.acquire("a", KvCodec.MAX_LEASE_NS));
        final long token = applier.harness.fencingToken();
        cluster.node(1).handler = applier;
        assertEquals(token, kv.acquire("a", KvCodec.MAX_LEASE_NS).token());
        assertNull(kv.acquire("a", KvCodec.MAX_LEASE_NS));
    }

    /** The store applies these commands, counted from 1, but their session expires before a reply has arrived. */
    private void loseSessionAtCommands(final int... numbers)
    {
        final KvHarness harness = applier.harness;
        harness.rulesVersion = KvStateMachine.WHOLE_LEASE_RULES;
        cluster.node(1).handler = (node, correlationId, buffer, offset, length) ->
        {
            if (node.hasEndedSession)
            {
                node.reject(correlationId, ReplyCode.SESSION_LOST);
                return;
            }
            harness.session = kv.client().sessionId();
            if (IntStream.of(numbers).noneMatch(number -> number == harness.index() + 1))
            {
                applier.onCommand(node, correlationId, buffer, offset, length);
                return;
            }
            harness.apply(buffer, offset, length);
            harness.store.onSessionClosed(harness.session, 0, SessionEnd.EXPIRED);
            node.hasEndedSession = true;
        };
    }

    @Test
    void shouldGiveALockOnceWhenItsRepliesWereLostWithTheirSessions()
    {
        loseSessionAtCommands(1, 3);
        assertThrows(OutcomeUnknownException.class, () -> kv.acquire("a", KvCodec.MAX_LEASE_NS));
        final long token = applier.harness.fencingToken();
        assertThrows(OutcomeUnknownException.class, () -> kv.acquire("a", KvCodec.MAX_LEASE_NS));
        assertEquals(token, new KvClient(kv.client()).acquire("a", KvCodec.MAX_LEASE_NS).token());
        assertNull(kv.acquire("a", KvCodec.MAX_LEASE_NS));
    }

    @Test
    void shouldReleaseALeaseWhoseReplyWasLostWithItsSession()
    {
        loseSessionAtCommands(1);
        final LeaderLease lease = new LeaderLease(kv, "a", KvCodec.MAX_LEASE_NS);
        assertThrows(OutcomeUnknownException.class, () -> lease.doWork(0));
        lease.release();
        assertNull(kv.get("a"));
    }

    @Test
    void shouldLeaveALockAloneAfterAnUnknownOutcomeIfAnotherCallerOrClientHasIt()
    {
        loseSessionAtCommands(2, 5);
        // By the client's clock this lease is over at once, so the second caller sends a command.
        final KvLock lock = kv.acquire("a", 1);
        assertThrows(OutcomeUnknownException.class, () -> kv.acquire("a", 1));
        assertNull(kv.acquire("a", 1));

        final KvHarness harness = applier.harness;
        harness.session = 7;
        harness.apply(KvCodec.encodeAcquire(harness.command, 0, new UnsafeBuffer(bytes("b")), 0, 1, 1));
        assertThrows(OutcomeUnknownException.class, () -> kv.acquire("b", 1));
        assertNull(kv.acquire("b", 1));
        assertTrue(kv.release(lock));
    }

    @Test
    void shouldTrustALongLeaseForOneSessionTimeoutUntilTheStoreKeepsItWhole()
    {
        final long timeoutNs = kv.client().sessionTimeoutNs();
        applier.harness.rulesVersion = KvStateMachine.WHOLE_LEASE_RULES - 1;
        final LeaderLease lease = new LeaderLease(kv, "a", KvCodec.MAX_LEASE_NS);
        assertTrue(lease.doWork(0));
        assertFalse(lease.isHeld(timeoutNs));
        final long token = lease.token();
        assertTrue(lease.doWork(timeoutNs));
        assertFalse(lease.isHeld(2 * timeoutNs));

        applier.harness.rulesVersion = KvStateMachine.WHOLE_LEASE_RULES;
        assertTrue(lease.doWork(2 * timeoutNs));
        assertTrue(lease.isHeld(3 * timeoutNs));
        assertEquals(token, lease.token());
    }

    /** The fake cluster's time stands still until the test moves it, so the client's clock is far ahead of it. */
    @ParameterizedTest
    @ValueSource(ints = {KvStateMachine.NO_LOCK_RULES, KvStateMachine.WHOLE_LEASE_RULES})
    void shouldGiveALockAgainOnlyWhenItsLeaseHasEndedInTheCluster(final int version)
    {
        applier.harness.rulesVersion = version;
        final KvLock lock = kv.acquire("a", 1);
        IntStream.range(0, 100).forEach(i -> kv.acquire("other " + i, 1));
        assertNull(kv.acquire("a", 1));
        applier.harness.pass(1);
        assertTrue(kv.acquire("a", 1).token() > lock.token());
    }

    @Test
    void shouldRefuseEveryWriteToAHeldLock()
    {
        applier.harness.rulesVersion = KvStateMachine.WHOLE_LEASE_RULES;
        final KvLock lock = kv.acquire("a", KvCodec.MAX_LEASE_NS);
        final KvEntry entry = kv.getEntry("a".getBytes(StandardCharsets.UTF_8));
        final long digest = applier.harness.store.stateDigest();
        assertAll(Stream.<Executable>of(
            () -> kv.put("a", "1"),
            () -> kv.put("a", "1", 1_000),
            () -> kv.delete("a"),
            () -> kv.cas(entry.key(), entry.value(), new byte[1]),
            () -> kv.casVersion(entry.key(), entry.version(), new byte[1]),
            () -> kv.commit(new KvTransaction().put("0", "1").delete("a")),
            () -> kv.commit(new KvTransaction().ifAbsent("a").put("0", "1").otherwise().put("a", "1")))
            .map(write -> () -> assertEquals(KvStatus.HELD, assertThrows(KvException.class, write).status())));
        assertEquals(digest, applier.harness.store.stateDigest());

        assertFalse(kv.cas("a", null, "1"));
        assertFalse(kv.commit(new KvTransaction().ifAbsent("a").put("a", "1").otherwise().get("a")).isDone());
        assertTrue(kv.commit(new KvTransaction().ifVersion("a", entry.version()).put("0", "1")).isDone());
        assertEquals(lock.token(), kv.renew(lock, KvCodec.MAX_LEASE_NS).token());
    }

    @Test
    void shouldBreakOnlyALockAndOnlyInAVersionThatKnowsTheCommand()
    {
        final byte[] name = "a".getBytes(StandardCharsets.UTF_8);
        applier.harness.rulesVersion = KvStateMachine.WHOLE_LEASE_RULES - 1;
        final KvLock lock = kv.acquire("a", kv.client().sessionTimeoutNs());
        assertEquals(KvStatus.MALFORMED, assertThrows(KvException.class, () -> kv.breakLock(name)).status());
        applier.harness.rulesVersion = KvStateMachine.WHOLE_LEASE_RULES;
        assertTrue(kv.breakLock(name));
        assertNull(kv.renew(lock, 1));
        kv.put("a", "1");
        assertFalse(kv.breakLock(name));
        assertEquals("1", kv.get("a"));
    }

    @Test
    void shouldRepeatAnAcquisitionButNotShareItWhenItHasARequestKey()
    {
        final KvGrants grants = new KvGrants();
        grants.onAcquired(new KvLock("a", 5, 10), RequestKey.of("one"), 10, 0);
        grants.onRenewed(new KvLock("a", 5, 20), 10, 10);
        assertNull(grants.ofOther("a", RequestKey.of("one")));
        assertEquals(5, grants.ofOther("a", RequestKey.of("two")).lock().token());
        assertEquals(5, grants.ofOther("a", null).lock().token());
    }

    @Test
    void shouldForgetLocksThatNobodyReleasesWhenTheirLeasesHaveEnded()
    {
        applier.harness.rulesVersion = KvStateMachine.WHOLE_LEASE_RULES;
        kv.acquire("a", 1);
        applier.harness.pass(1);
        IntStream.range(0, 100).forEach(i -> kv.acquire("other " + i, 1));
        assertNull(KvGrants.of(kv.client()).ofOther("a", null));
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
