package io.ukehi.kv;

import java.nio.charset.StandardCharsets;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A key with its value, as the store had it at one moment. The arrays belong to the caller.
 *
 * @param key     the key.
 * @param value   the key's value.
 * @param version the log index of the command that wrote the value.
 */
public record KvEntry(byte[] key, byte[] value, long version)
{
    /** Returns the key, decoded as UTF-8. */
    public String keyText()
    {
        return new String(key, StandardCharsets.UTF_8);
    }

    /** Returns the value, decoded as UTF-8. */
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
