package io.ukehi.kv;

import io.ukehi.internal.table.TreeVerifier;
import io.ukehi.statemachine.KeptRecords;
import io.ukehi.statemachine.SnapshotLoader;
import io.ukehi.statemachine.SnapshotTask;
import java.util.List;
import java.util.Random;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Transactions and keys that expire: limits, refusals and snapshots. {@link KvModelTest} checks their behaviour. */
class KvTransactionTest
{
    private final KvHarness kv = new KvHarness(1000);

    private static byte[] bytes(final String text)
    {
        return text.getBytes(US_ASCII);
    }

    /** The answer of a member that has never heard of them: all members must keep the same reply. */
    @Test
    void shouldAnswerAsAnOlderMemberWhileOneIsInTheCluster()
    {
        kv.rulesVersion = 0;
        assertEquals(KvStatus.MALFORMED, kv.commit(new KvTransaction().put("a", "1")));
        assertEquals(KvCodec.REPLY_HEADER_LENGTH, kv.replyLength());
        assertEquals(KvStatus.NOT_FOUND, kv.get(bytes("a")));
        kv.rulesVersion = 1;
        assertEquals(KvStatus.OK, kv.commit(new KvTransaction().put("a", "1")));
    }

    @Test
    void shouldReplaceAValueButNoLockOnceAllMembersKnowThatCondition()
    {
        final byte[] lock = bytes("lock");
        kv.put(bytes("a"), bytes("1"));
        kv.apply(KvCodec.encodeAcquire(kv.command, 0, new UnsafeBuffer(lock), 0, lock.length, 1_000_000_000L));
        assertEquals(KvStatus.MALFORMED, kv.commit(new KvTransaction().ifNoLock(bytes("a")).put("a", "2")));

        kv.rulesVersion = KvStateMachine.NO_LOCK_RULES;
        assertEquals(KvStatus.OK, kv.commit(new KvTransaction().ifNoLock(bytes("a")).put("a", "2")));
        assertEquals(KvStatus.OK, kv.commit(new KvTransaction().ifNoLock(bytes("new")).put("new", "3")));
        final long digest = kv.store.stateDigest();
        assertEquals(KvStatus.CAS_MISMATCH, kv.commit(new KvTransaction().ifNoLock(lock).put("lock", "4")));
        assertEquals(digest, kv.store.stateDigest());
    }

    @Test
    void shouldTellAReaderOfTheLogWhatATransactionDoes()
    {
        final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        final int length = new KvTransaction().ifAbsent("a").put("b", "2").delete("a").otherwise().get("a")
            .encode(buffer, 8);
        final KvCommand command = KvCommand.read(buffer, 8, length);
        assertEquals("txn", command.operation());
        assertEquals(List.of("delete a", "put b"), command.parts().stream()
            .map(part -> part.operation() + " " + new String(part.key(), US_ASCII)).toList());
        assertArrayEquals(bytes("2"), command.parts().getLast().value());
    }

    @Test
    void shouldChangeNothingWhenTheStoreHasNoRoomForAll()
    {
        kv.put(bytes("old"), new byte[500]);
        final long digest = kv.store.stateDigest();
        assertEquals(KvStatus.FULL, kv.commit(
            new KvTransaction().put(bytes("a"), new byte[100]).put(bytes("b"), new byte[300])));
        assertEquals(digest, kv.store.stateDigest());
        // What is removed makes room in the same transaction, wherever it stands in it.
        assertEquals(KvStatus.OK, kv.commit(new KvTransaction()
            .put(bytes("a"), new byte[100]).put(bytes("b"), new byte[300]).delete("old")));
        assertEquals(2, kv.store.size());
    }

    @Test
    void shouldChangeNothingWhenTheReplyWouldBeTooLong()
    {
        final KvHarness large = new KvHarness();
        large.put(bytes("a"), new byte[KvCodec.MAX_VALUE_LENGTH]);
        large.put(bytes("b"), new byte[KvCodec.MAX_VALUE_LENGTH]);
        assertEquals(KvStatus.TOO_LARGE, large.commit(new KvTransaction().get("a").get("b").delete("c").put("d", "")));
        assertEquals(2, large.store.size());
        assertEquals(KvStatus.OK, large.commit(new KvTransaction().get("a").put("d", "")));
    }

    @Test
    void shouldRefuseToEncodeWhatIsBeyondALimit()
    {
        final UnsafeBuffer buffer = kv.command;
        final KvTransaction many = new KvTransaction();
        for (int i = 0; i < KvTransaction.MAX_COUNT; i++)
        {
            many.put("key-" + i, "");
        }
        assertEquals(KvStatus.FULL, kv.commit(many));
        many.delete("one too many");
        assertThrows(IllegalArgumentException.class, () -> many.encode(buffer, 0));
        assertThrows(IllegalArgumentException.class, () -> new KvTransaction().get("a").delete("a").encode(buffer, 0));
        assertThrows(IllegalArgumentException.class, () -> new KvTransaction().get("").encode(buffer, 0));
        assertThrows(IllegalArgumentException.class, () -> new KvTransaction().put("a", "b", 0));
        assertThrows(IllegalArgumentException.class, () -> new KvTransaction()
            .put(bytes("a"), new byte[KvCodec.MAX_VALUE_LENGTH]).put(bytes("b"), new byte[9000]).encode(buffer, 0));
    }

    /** Clients may send anything. */
    @Test
    void shouldRefuseOrCarryOutWhateverBytesComeAndKeepTheStoreWhole()
    {
        final Random random = new Random(5);
        final int length = new KvTransaction().ifValue("a", "b").ifAbsent("c").put("a", "x", 5).get("b")
            .otherwise().delete("q").encode(kv.command, 0);
        final byte[] valid = new byte[length];
        kv.command.getBytes(0, valid);
        int refused = 0;
        for (int i = 0; i < 50_000; i++)
        {
            kv.command.putBytes(0, valid);
            for (int changes = random.nextInt(4); changes >= 0; changes--)
            {
                kv.command.putByte(1 + random.nextInt(length - 1), (byte)(random.nextBoolean() ? 0 : random.nextInt()));
            }
            refused += KvStatus.MALFORMED == kv.apply(random.nextInt(8) > 0 ? length : random.nextInt(length)) ? 1 : 0;
        }
        assertTrue(refused > 10_000 && refused < 50_000, "refused " + refused);
        TreeVerifier.verify(kv.store.arena(), kv.store.tree());
    }

    @Test
    void shouldKeepAKeyThatIsWrittenAgainWithoutATimeToLive()
    {
        kv.commit(new KvTransaction().put("a", "1", 10).put("b", "2", 10).put("c", "3", 20));
        kv.put(bytes("a"), bytes("4"));
        kv.pass(9);
        assertEquals(3, kv.store.size());
        kv.pass(1);
        assertEquals(KvStatus.NOT_FOUND, kv.get(bytes("b")));
        assertEquals(KvStatus.OK, kv.get(bytes("a")));
        assertEquals(0, kv.expiryNs(bytes("a")));
        assertEquals(20, kv.expiryNs(bytes("c")));
    }

    /** Time passes in these tests, and no timer fires. */
    @Test
    void shouldShowNoExpiredKeyHoweverLateItsTimerIs()
    {
        kv.rulesVersion = KvStateMachine.WHOLE_LEASE_RULES;
        kv.store.onRulesVersion(kv.rulesVersion);
        kv.commit(new KvTransaction().put("a", "1", 10).put("b", "2", 11).put("c", "3", 10).put("d", "4", 10));
        kv.clusterTimeNs = 10;

        kv.scan(new byte[0], false, new byte[0], new byte[0], 10, 1000);
        assertTrue(kv.reply.nextEntry());
        assertArrayEquals(bytes("b"), kv.key());
        assertFalse(kv.reply.nextEntry());
        assertEquals(0, kv.expiryNs(bytes("a")));
        assertEquals(11, kv.expiryNs(bytes("b")));
        assertEquals(4, kv.store.size(), "a query removes nothing");
        assertEquals(KvStatus.NOT_FOUND, kv.get(bytes("a")));
        assertEquals(KvStatus.OK, kv.casAbsent(bytes("c"), bytes("5")));
        assertEquals(KvStatus.CAS_MISMATCH, kv.commit(new KvTransaction().ifValue("d", "4").put("d", "6")));

        kv.pass(1);
        assertEquals(1, kv.store.size());
        kv.get(bytes("c"));
        assertArrayEquals(bytes("5"), kv.value());
    }

    @Test
    void shouldGiveTheRoomOfExpiredKeysToAWrite()
    {
        kv.rulesVersion = KvStateMachine.WHOLE_LEASE_RULES;
        int count = 0;
        while (KvStatus.OK == kv.commit(new KvTransaction().put("key" + count, "1", 10)))
        {
            count++;
        }
        final byte[] value = new byte[800];
        kv.clusterTimeNs = 9;
        assertEquals(KvStatus.FULL, kv.put(bytes("long"), value));
        kv.clusterTimeNs = 10;
        assertEquals(KvStatus.OK, kv.put(bytes("long"), value));
        assertEquals(KvStatus.FULL, kv.put(bytes("more"), value));
        assertEquals(1, kv.store.size());
    }

    @Test
    void shouldReplayTheLogOfAnEarlierVersionWithItsLateKeys()
    {
        kv.rulesVersion = KvStateMachine.NO_LOCK_RULES;
        kv.commit(new KvTransaction().put("a", "1", 10));
        kv.clusterTimeNs = 10;
        assertEquals(KvStatus.CAS_MISMATCH, kv.casAbsent(bytes("a"), bytes("2")));
    }

    @Test
    void shouldExpireAtTheSameTimeWhenLoadedFromASnapshot()
    {
        kv.commit(new KvTransaction().put("a", "1", 10).put("b", "2", 20).put("c", "3"));
        final KvHarness loaded = new KvHarness();
        final SnapshotTask task = kv.store.onTakeSnapshot();
        final SnapshotLoader loader = loaded.store.onLoadSnapshot();
        assertTrue(task.doWork(KeptRecords.into(loader)));
        task.close();
        loader.onEnd();
        assertEquals(kv.store.stateDigest(), loaded.store.stateDigest());
        assertEquals(kv.store.usedBytes(), loaded.store.usedBytes());
        // The engine restores the timer.
        loaded.schedule(0, 10);
        loaded.pass(10);
        assertEquals(2, loaded.store.size());
        loaded.pass(10);
        assertEquals(1, loaded.store.size());
        loaded.get(bytes("c"));
        assertArrayEquals(bytes("3"), loaded.value());
    }
}
