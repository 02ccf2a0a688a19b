package io.ukehi.kv;

import java.nio.charset.StandardCharsets;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A key with its value, as the store had it at one moment. The arrays belong to the caller.
 *
 * @param key     of the entry.
 * @param value   of the key.
 * @param version log index of the command that wrote it.
 */
public record KvEntry(byte[] key, byte[] value, long version)
{
    /** The key, taken for UTF-8. */
    public String keyText()
    {
        return new String(key, StandardCharsets.UTF_8);
    }

    /** The value, taken for UTF-8. */
    public String valueText()
    {
        return new String(value, StandardCharsets.UTF_8);
    }

    /** Whether the value is a lock, as {@link KvClient#acquire} makes it. */
    public boolean isLock()
    {
        return KvLocks.isLock(new UnsafeBuffer(value), 0, value.length);
    }
}
