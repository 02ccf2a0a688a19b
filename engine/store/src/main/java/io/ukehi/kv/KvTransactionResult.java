package io.ukehi.kv;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Arrays;
import java.util.List;

/**
 * How a {@link KvTransaction} ended.
 *
 * @param isDone          whether all conditions held. If so, the store has executed the operations before
 *                        {@link KvTransaction#otherwise()}; if not, those after it.
 * @param version         the version of the values that the transaction has written, which is its log index;
 *                        {@link KvCodec#NO_VERSION} unless {@code isDone}.
 * @param failedCondition the number of the first condition that did not hold, or 0 if all held. Conditions are numbered
 *                        from 1, in the order in which they were added.
 * @param entries         an entry for each executed operation, in the order of their keys. Only the entry of a get has
 *                        a value. The version is the new one for a put, the current one for a get, and that of the
 *                        removed value for a delete. It is {@link KvCodec#NO_VERSION} if there was no value.
 */
public record KvTransactionResult(boolean isDone, long version, int failedCondition, List<KvEntry> entries)
{
    /** Returns the value that the transaction has read; null if there is none, or if it has not read this key. */
    public byte[] get(final byte[] key)
    {
        return entries.stream()
            .filter(entry -> KvCodec.NO_VERSION != entry.version() && Arrays.equals(key, entry.key()))
            .map(KvEntry::value).findFirst().orElse(null);
    }

    /** As {@link #get(byte[])}. */
    public String get(final String key)
    {
        final byte[] value = get(key.getBytes(UTF_8));
        return null == value ? null : new String(value, UTF_8);
    }
}
