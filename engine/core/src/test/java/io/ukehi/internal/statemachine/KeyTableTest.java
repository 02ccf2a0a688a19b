package io.ukehi.internal.statemachine;

import io.ukehi.internal.raft.KeyTerms;
import io.ukehi.statemachine.KeptRecords;
import io.ukehi.statemachine.SnapshotLoader;
import io.ukehi.statemachine.SnapshotTask;
import io.ukehi.statemachine.SnapshotWriter;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** The table against a plain list, while it grows, shrinks and is written to snapshots. */
@Tag("compute")
class KeyTableTest
{
    private static final byte[] NO_OWNER = new byte[0];
    private static final List<byte[]> OWNERS = List.of("a".getBytes(UTF_8), "bb".getBytes(UTF_8));
    private static final int MAX_REPLY_LENGTH = 200_000;

    private record Row(String key, byte[] owner, long index, byte[] reply)
    {
    }

    private final Keys keys = new Keys();
    private final ArrayDeque<Row> rows = new ArrayDeque<>();
    private long index;

    private static long find(final Keys in, final String key, final byte[] owner)
    {
        final byte[] bytes = key.getBytes(UTF_8);
        final UnsafeBuffer buffer = new UnsafeBuffer(bytes);
        return in.table().find(in.table().hashOf(buffer, 0, bytes.length), buffer, 0, bytes.length, owner);
    }

    private void add(final String key, final byte[] owner, final byte[] reply)
    {
        assertEquals(KeyTable.NONE, find(keys, key, owner), key);
        index++;
        keys.table().add(index, ~index, index, Verdict.APPLIED, 7, new UnsafeBuffer(reply), reply.length);
        rows.add(new Row(key, owner, index, reply));
    }

    private void dropOldest()
    {
        keys.table().dropOldest();
        final Row row = rows.remove();
        assertEquals(KeyTable.NONE, find(keys, row.key, row.owner));
    }

    private static void assertHas(final Keys in, final Collection<Row> expected)
    {
        assertEquals(expected.size(), in.count());
        for (final Row row : expected)
        {
            final long record = find(in, row.key, row.owner);
            final byte[] reply = new byte[in.table().replyLength(record)];
            in.table().copyReply(record, new UnsafeBuffer(reply), 0);
            assertEquals(List.of(row.index, ~row.index), List.of(in.table().index(record), in.table().token(record)));
            assertArrayEquals(row.reply, reply);
        }
    }

    private void change(final Random random, final int addPercent)
    {
        if (rows.isEmpty() || random.nextInt(100) < addPercent)
        {
            final byte[] reply = new byte[random.nextInt(0 == random.nextInt(500) ? MAX_REPLY_LENGTH : 40)];
            random.nextBytes(reply);
            add(index + "-" + "k".repeat(random.nextInt(240)), OWNERS.get(random.nextInt(2)), reply);
        }
        else
        {
            dropOldest();
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    @Tag("long")
    void shouldWriteTheFrozenKeysWhileOthersComeAndGo(final long seed)
    {
        final Random random = new Random(seed);
        keys.seed(seed);
        for (int round = 0; round < 4; round++)
        {
            IntStream.range(0, 15_000).forEach(i -> change(random, 70));
            final List<Row> frozen = List.copyOf(rows);
            final long digest = keys.digest();
            final long usedBytes = keys.usedBytes();
            final Keys loaded = new Keys();
            final SnapshotLoader loader = loaded.load(MAX_REPLY_LENGTH);

            final SnapshotTask task = keys.freeze();
            final int addPercent = 20 + 15 * round;
            final SnapshotWriter writer = (buffer, offset, length) ->
            {
                final boolean hasRoom = random.nextBoolean();
                if (hasRoom)
                {
                    loader.onRecord(buffer, offset, length);
                }
                return hasRoom;
            };
            while (!task.doWork(writer))
            {
                IntStream.range(0, 200).forEach(i -> change(random, addPercent));
            }
            task.close();

            assertHas(loaded, frozen);
            assertEquals(List.of(digest, usedBytes), List.of(loaded.digest(), loaded.usedBytes()));
            assertHas(keys, rows);
            loaded.clear();
        }
        keys.clear();
        assertEquals(0, keys.memoryBytes());
    }

    @Test
    void shouldReuseThePagesOfKeysThatCameAndWentWhileASnapshotWaited()
    {
        final byte[] reply = new byte[1000];
        IntStream.range(0, 4000).forEach(i -> add("old " + i, NO_OWNER, reply));
        final long limit = keys.usedBytes();
        final SnapshotTask waiting = keys.freeze();
        for (int i = 0; i < 40_000; i++)
        {
            dropOldest();
            add("new " + i, NO_OWNER, reply);
        }
        assertTrue(keys.memoryBytes() <= Keys.memoryLength(limit, reply.length), keys.memoryBytes() + " bytes");
        waiting.close();
    }

    @Test
    void shouldGiveMemoryBackWhenTheLimitIsLowered()
    {
        final byte[] reply = new byte[1000];
        keys.agree(new KeyTerms(1L << 30, 1));
        IntStream.range(0, 20_000).forEach(i -> add("key " + i, NO_OWNER, reply));
        keys.agree(new KeyTerms(1 << 20, 1));
        IntStream.range(0, 20_000).forEach(i -> dropOldest());
        assertTrue(keys.memoryBytes() <= Keys.memoryLength(1 << 20, reply.length), keys.memoryBytes() + " bytes");
    }

    /** Members of two releases would otherwise disagree on whether the table is full. */
    @Test
    void shouldCountAKeyAsEveryReleaseDoes()
    {
        add("sixteen bytes ..", OWNERS.get(0), new byte[8]);
        assertEquals(64 + 32, keys.usedBytes());
    }

    @Test
    void shouldKeepTheKeysOfCertificatesApartAndShareThoseOfPlainClients()
    {
        add("k", OWNERS.get(0), NO_OWNER);
        add("k", OWNERS.get(1), NO_OWNER);
        add("plain", NO_OWNER, NO_OWNER);
        assertHas(keys, rows);
        assertEquals(1, keys.table().index(find(keys, "k", NO_OWNER)));
        assertEquals(3, keys.table().index(find(keys, "plain", OWNERS.get(1))));
    }

    @Test
    void shouldRefuseASnapshotWithAReplyThatThisMemberCouldNotSend()
    {
        add("k", NO_OWNER, new byte[101]);
        final SnapshotLoader loader = new Keys().load(100);
        final Throwable refusal = assertThrows(IllegalArgumentException.class,
            () -> keys.freeze().doWork(KeptRecords.into(loader)));
        assertTrue(refusal.getMessage().contains("ukehi.max.reply.length"), refusal.getMessage());
    }

    @Test
    void shouldTakeAKeyWithoutATimeToBeWithinTheRetentionInAnOldLog()
    {
        keys.agree(new KeyTerms(1 << 20, 100));
        add("k", NO_OWNER, NO_OWNER);
        keys.forget(101, 1);
        assertEquals(1, keys.count(), "the retention has not ended");
        keys.forget(102, 1);
        assertFalse(keys.mayHaveLost(102, 0, 0));
        keys.agree(new KeyTerms(1 << 20, 1000));
        assertTrue(keys.mayHaveLost(200, 0, 0));
    }

    @Test
    void shouldNotCountTheTimeBetweenTermsAlsoAfterASnapshot()
    {
        keys.agree(new KeyTerms(1 << 20, 100));
        add("k", NO_OWNER, NO_OWNER);
        keys.skip(1_000);
        final Keys loaded = new Keys();
        loaded.agree(keys.terms());
        final SnapshotLoader loader = loaded.load(100);
        assertTrue(keys.freeze().doWork(KeptRecords.into(loader)));
        assertEquals(keys.digest(), loaded.digest());
        assertFalse(loaded.hasExpired(1_101));
        loaded.forget(1_102, 1);
        assertEquals(0, loaded.count());

        // Cluster time had lagged, so by the client's clock the forgotten key was sent much later.
        loaded.skip(5_000);
        assertTrue(loaded.mayHaveLost(6_102, 6_001, 101));
        assertFalse(loaded.mayHaveLost(6_102, 6_100, 2));
        loaded.clear();
    }
}
