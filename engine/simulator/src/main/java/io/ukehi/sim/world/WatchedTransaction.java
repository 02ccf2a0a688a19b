package io.ukehi.sim.world;

import io.ukehi.kv.KvTransaction;
import io.ukehi.sim.SimRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.agrona.ExpandableArrayBuffer;

/** A transaction on the watched keys, and what it must do to them. It leaves the keys of the history alone. */
final class WatchedTransaction
{
    static final String PREFIX = "#";
    static final int KEYS = 4;

    /** Longest encoded length in bytes. */
    static final int MAX_LENGTH = 320;

    private static final int EXPIRING = 0;
    private static final int LASTING = 1;
    private static final int DELETE = 2;

    final KvTransaction transaction = new KvTransaction().ifAbsent(PREFIX + 0);
    private final int[] kinds = new int[2 * KEYS];
    private final long[] ttlsNs = new long[2 * KEYS];

    WatchedTransaction(final SimRandom random, final long longestTtlNs)
    {
        for (int i = 0; i < 2 * KEYS; i++)
        {
            if (KEYS == i)
            {
                transaction.otherwise();
            }
            final String key = PREFIX + i % KEYS;
            kinds[i] = random.nextInt(5);
            ttlsNs[i] = 1 + random.nextLong(longestTtlNs);
            switch (kinds[i])
            {
                case EXPIRING -> transaction.put(key, Integer.toString(i), ttlsNs[i]);
                case LASTING -> transaction.put(key, Integer.toString(i));
                case DELETE -> transaction.delete(key);
                default -> transaction.get(key);
            }
        }
    }

    byte[] encode()
    {
        final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        return Calls.bytes(buffer, 0, transaction.encode(buffer, 0));
    }

    /**
     * Carries it out on a model of the store.
     *
     * @param state when each key expires; 0 for one that does not.
     * @return key and value of each change, or only the key if it was removed.
     */
    List<String> applyTo(final Map<String, Long> state, final long clusterTimeNs)
    {
        final List<String> changes = new ArrayList<>();
        final int first = state.containsKey(PREFIX + 0) ? KEYS : 0;
        for (int i = first; i < first + KEYS; i++)
        {
            final String key = PREFIX + i % KEYS;
            if (kinds[i] < DELETE)
            {
                state.put(key, EXPIRING == kinds[i] ? clusterTimeNs + ttlsNs[i] : 0);
                changes.add(key + i);
            }
            else if (DELETE == kinds[i] && null != state.remove(key))
            {
                changes.add(key);
            }
        }
        return changes;
    }
}
