package io.ukehi.kv;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Arrays;
import java.util.List;

/**
 * How a {@link KvTransaction} ended.
 *
 * @param isDone          whether all conditions held. Then its operations were carried out, otherwise those behind
 *                        {@link KvTransaction#otherwise()}.
 * @param version         of the values that it has written: its log index; {@link KvCodec#NO_VERSION} unless {@code
 *                        isDone}.
 * @param failedCondition number of the first condition that did not hold, from 1 in the order in which they were added;
 *                        0 if all did.
 * @param entries         one for each operation that was carried out, in the order of their keys: for a get with the
 *                        value, for others without; for a put with the new version, for others with the present or
 *                        removed one. {@link KvCodec#NO_VERSION} if there was no value.
 */
public record KvTransactionResult(boolean isDone, long version, int failedCondition, List<KvEntry> entries)
{
    /** The value that the transaction has read; null if there is none, or if it has not read this key. */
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
