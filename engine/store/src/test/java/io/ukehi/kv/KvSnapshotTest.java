package io.ukehi.kv;

import io.ukehi.internal.table.TreeRecord;
import io.ukehi.internal.table.TreeVerifier;
import io.ukehi.statemachine.KeptRecords;
import io.ukehi.statemachine.SnapshotLoader;
import io.ukehi.statemachine.SnapshotTask;
import java.util.List;
import java.util.Random;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** A snapshot has the state at its beginning, even if the store changes while the snapshot is written. */
@Tag("compute")
class KvSnapshotTest
{
    private static void step(final KvHarness kv, final Random random, final int keys)
    {
        final byte[] key = ("key-" + random.nextInt(keys)).getBytes(US_ASCII);
        if (0 == random.nextInt(3))
        {
            kv.delete(key);
        }
        else
        {
            // Some in the same block as before, some not.
            kv.put(key, new byte[random.nextInt(60)]);
        }
    }

    private static void assertSame(final List<byte[]> expected, final List<byte[]> found, final int seed)
    {
        assertEquals(expected.size(), found.size(), "seed " + seed);
        for (int i = 0; i < expected.size(); i++)
        {
            assertArrayEquals(expected.get(i), found.get(i), "seed " + seed + ", record " + i);
        }
    }

    private static KvHarness load(final List<byte[]> records)
    {
        final KvHarness loaded = new KvHarness();
        loaded.put(new byte[]{1}, new byte[]{2});
        final SnapshotLoader loader = loaded.store.onLoadSnapshot();
        for (final byte[] record : records)
        {
            loader.onRecord(new UnsafeBuffer(record), 0, record.length);
        }
        loader.onEnd();
        return loaded;
    }

    @Tag("long")
    @Test
    void shouldHoldTheStateOfItsBeginningWhateverIsDoneMeanwhile()
    {
        for (int seed = 1; seed <= 400; seed++)
        {
            final Random random = new Random(seed);
            final int keys = 1 + random.nextInt(1 << random.nextInt(11));
            final KvHarness kv = new KvHarness();
            for (int i = random.nextInt(4 * keys); i > 0; i--)
            {
                step(kv, random, keys);
            }
            final long digest = kv.store.stateDigest();
            final long size = kv.store.size();
            final long usedBytes = kv.store.usedBytes();
            final KeptRecords undisturbed = new KeptRecords();
            final SnapshotTask first = kv.store.onTakeSnapshot();
            assertTrue(undisturbed.write(first, Integer.MAX_VALUE));
            first.close();

            final KeptRecords disturbed = new KeptRecords();
            final SnapshotTask second = kv.store.onTakeSnapshot();
            while (!disturbed.write(second, 1 + random.nextInt(1 + keys / 4)))
            {
                for (int i = random.nextInt(1 + keys / 2); i > 0; i--)
                {
                    step(kv, random, keys);
                }
            }
            second.close();
            TreeVerifier.verify(kv.store.arena(), kv.store.tree());
            assertSame(undisturbed.records, disturbed.records, seed);

            final KvHarness loaded = load(disturbed.records);
            TreeVerifier.verify(loaded.store.arena(), loaded.store.tree());
            assertEquals(digest, loaded.store.stateDigest(), "seed " + seed);
            assertEquals(size, loaded.store.size());
            assertEquals(usedBytes, loaded.store.usedBytes());
            kv.store.onStop();
            loaded.store.onStop();
        }
    }

    @Test
    void shouldComeToItsEndWhenFarMoreIsNewThanWasFrozen()
    {
        final KvHarness kv = new KvHarness();
        kv.put("z".getBytes(US_ASCII), new byte[1]);
        final SnapshotTask task = kv.store.onTakeSnapshot();
        for (int i = 0; i < 5000; i++)
        {
            kv.put(("a" + i).getBytes(US_ASCII), new byte[1]);
        }
        kv.delete("z".getBytes(US_ASCII));
        final KeptRecords records = new KeptRecords();
        int cycles = 1;
        while (!records.write(task, 10))
        {
            cycles++;
            assertTrue(cycles < 100);
        }
        assertTrue(cycles > 5, "no cycle goes through all of it: " + cycles);
        assertEquals(1, records.records.size());
    }

    @Test
    void shouldGiveBackWhatWasKeptWhenItEndsOrIsGivenUp()
    {
        final KvHarness kv = new KvHarness();
        final long empty = kv.store.arena().allocatedBytes();
        for (int i = 0; i < 500; i++)
        {
            kv.put(("key-" + i).getBytes(US_ASCII), new byte[i]);
        }
        for (int round = 0; round < 3; round++)
        {
            final SnapshotTask task = kv.store.onTakeSnapshot();
            final KeptRecords records = new KeptRecords();
            for (int i = 0; i < 500; i++)
            {
                kv.put(("key-" + i).getBytes(US_ASCII), new byte[500 - i]);
                if (i < 100)
                {
                    assertFalse(records.write(task, 1));
                }
            }
            if (0 == round)
            {
                assertTrue(records.write(task, Integer.MAX_VALUE));
            }
            task.close();
        }
        for (int i = 0; i < 500; i++)
        {
            kv.delete(("key-" + i).getBytes(US_ASCII));
        }
        assertEquals(empty, kv.store.arena().allocatedBytes());
    }

    @Tag("long")
    @Test
    void shouldRefuseARecordThatIsNotWhatWasWritten()
    {
        final KvHarness kv = new KvHarness();
        kv.put("key".getBytes(US_ASCII), new byte[20]);
        final KeptRecords records = new KeptRecords();
        assertTrue(records.write(kv.store.onTakeSnapshot(), 10));
        final byte[] record = records.records.getFirst();
        for (int bit = 0; bit < 8 * record.length; bit++)
        {
            final byte[] flipped = record.clone();
            flipped[bit / 8] ^= (byte)(1 << bit % 8);
            if (bit / 8 < TreeRecord.VERSION_OFFSET || bit / 8 >= TreeRecord.HASH_OFFSET)
            {
                assertThrows(IllegalArgumentException.class, () -> load(List.of(flipped)), "bit " + bit);
            }
        }
        assertThrows(IllegalArgumentException.class, () -> load(List.of(record, record)));
    }
}
