package io.ukehi.kv;

import io.ukehi.internal.table.MemoryRule;
import io.ukehi.internal.table.TreeVerifier;
import io.ukehi.node.NodeContext;
import io.ukehi.statemachine.SnapshotLoader;
import io.ukehi.statemachine.SnapshotTask;
import java.util.Random;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** A store takes at most twice its limit and a few chunks, whatever fills it. */
@Tag("compute")
@Tag("slow")
class KvMemoryTest
{
    private static final int MEBIBYTE = 1 << 20;
    private static final int LIMIT = 32 * MEBIBYTE;
    private static final long HOUR_NS = 3_600_000_000_000L;

    private final KvHarness kv = new KvHarness(LIMIT);
    private final KvHarness copy = new KvHarness(LIMIT);
    private SnapshotTask task;
    private SnapshotLoader loader;
    private long frozenDigest;
    private int room;

    @AfterEach
    void stop()
    {
        kv.store.onStop();
        copy.store.onStop();
    }

    private static byte[] key(final int number)
    {
        return ("key" + (10_000_000 + number)).getBytes(US_ASCII);
    }

    private int acquire(final byte[] name)
    {
        return kv.apply(KvCodec.encodeAcquire(kv.command, 0, new UnsafeBuffer(name), 0, name.length, HOUR_NS));
    }

    private void freeze()
    {
        frozenDigest = kv.store.stateDigest();
        task = kv.store.onTakeSnapshot();
        loader = copy.store.onLoadSnapshot();
    }

    private boolean writeSlice()
    {
        room = 64 * 1024;
        return task.doWork((buffer, offset, length) ->
        {
            if (room <= 0)
            {
                return false;
            }
            room -= length;
            loader.onRecord(buffer, offset, length);
            return true;
        });
    }

    /** Writes no more of the snapshot than a node must before the next command. */
    private void makeRoom()
    {
        while (!kv.store.isAppliedDuringSnapshot())
        {
            writeSlice();
        }
    }

    private void completeSnapshot()
    {
        boolean isDone = false;
        while (!isDone)
        {
            isDone = writeSlice();
        }
        task.close();
        assertEquals(frozenDigest, copy.store.stateDigest());
    }

    private void assertMemory(final int mebibytes)
    {
        final long taken = Math.max(kv.store.memoryBytes(), copy.store.memoryBytes()) / MEBIBYTE;
        assertTrue(taken <= mebibytes, taken + " MiB taken for " + kv.store.usedBytes() / MEBIBYTE + " MiB in use");
    }

    @ParameterizedTest
    @ValueSource(ints = {1000, 525_000, 656_000, 918_000})
    @Tag("long")
    void shouldRewriteAFullStoreWhileASnapshotIsPending(final int length)
    {
        final byte[] value = new byte[length];
        int count = 0;
        while (KvStatus.OK == kv.put(key(count), value))
        {
            count++;
        }
        freeze();
        value[0] = 1;
        for (int i = 0; i < count; i++)
        {
            makeRoom();
            assertEquals(KvStatus.OK, kv.put(key(i), value));
        }
        completeSnapshot();
        assertMemory(64);
    }

    @Test
    @Tag("long")
    void shouldHaveMemoryForAsManyLocksAsItAccepts()
    {
        int count = 0;
        while (KvStatus.OK == acquire(("x".repeat(4075) + (10_000 + count)).getBytes(US_ASCII)))
        {
            count++;
        }
        assertEquals(LIMIT / (4080 + KvLocks.LENGTH + KvStateMachine.ENTRY_OVERHEAD), count);
        assertMemory(64);
    }

    /** Some blocks of each size stay, so that no chunk becomes empty by itself. */
    @Tag("long")
    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void shouldUseTheGapsThatGrowingValuesLeave(final int seed)
    {
        final Random random = new Random(seed);
        int next = 0;
        long plain = 0;
        for (int length = 2000; length < 900_000; length += length / 2 + random.nextInt(length))
        {
            freeze();
            for (int i = 0; i < next; i++)
            {
                makeRoom();
                plain -= random.nextInt(3) > 0 && KvStatus.OK == kv.delete(key(3 * i)) ? 1 : 0;
            }
            for (; KvStatus.OK == kv.put(key(3 * next), new byte[length + random.nextInt(length / 8)]); next++)
            {
                plain++;
                kv.session = 1 + random.nextInt(3);
                acquire(key(3 * next + 1));
                kv.commit(new KvTransaction().put(key(3 * next + 2), new byte[8], 1 + random.nextLong(HOUR_NS)));
                makeRoom();
            }
            completeSnapshot();
            TreeVerifier.verify(kv.store.arena(), kv.store.tree());
            assertMemory(72);
        }
        kv.pass(HOUR_NS);
        for (int session = 1; session <= 3; session++)
        {
            kv.store.onSessionClosed(session, 0);
        }
        assertEquals(plain, kv.store.size(), "the indexes still find locks and keys that have moved");
    }

    @Test
    void shouldHaveMemoryForLongValuesOfAnySizes()
    {
        final Random random = new Random(1);
        for (int round = 0; round < 4; round++)
        {
            freeze();
            for (int i = 0; i < 150; i++)
            {
                makeRoom();
                kv.put(key(random.nextInt(70)), new byte[random.nextInt(5) > 0 ? random.nextInt(4, 8) << 17 : 10]);
            }
            completeSnapshot();
        }
        assertMemory(72);
    }

    private static NodeContext context()
    {
        return new NodeContext().memberId(1).members("1=localhost:9001:9101").stateMachine(new KvStateMachine());
    }

    private static long capacity(final NodeContext context)
    {
        return context.conclude().stateMachine().stateCapacity();
    }

    @Test
    void shouldLeaveMemoryForOtherGroupsAndForTheNode()
    {
        final long usual = capacity(context());
        assertEquals((MemoryRule.direct() / MEBIBYTE - 64) / 2 * MEBIBYTE, usual);
        assertTrue(capacity(context().groups(4)) <= usual / 4);
        assertEquals(usual - 32 * MEBIBYTE, capacity(context().pushRetention(48 * MEBIBYTE)), MEBIBYTE);
        assertEquals(12 * MEBIBYTE, capacity(context().groups(4).pushRetention(1 << 30)));
        assertEquals(LIMIT, capacity(context().groups(4).stateMachine(kv.store)));
    }

    @Test
    void shouldHaveRoomForItsRepliesWhateverTheSetting()
    {
        assertEquals(KvCodec.MAX_REPLY_LENGTH, context().maxReplyLength(64 * 1024).conclude().maxReplyLength());
    }
}
