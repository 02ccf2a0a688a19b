package io.ukehi.kv;

import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/** What the simulator must know of the store to check its watches. */
public final class Watches
{
    public static final long TOPIC = KvChanges.TOPIC;
    public static final int KEY_OFFSET = KvChanges.KEY_OFFSET;

    private Watches()
    {
    }

    /** Writes the query for the time at which a key expires; returns its length. */
    public static int encodeExpiry(final MutableDirectBuffer buffer, final DirectBuffer key)
    {
        return KvCodec.encodeKeyCommand(buffer, 0, KvCodec.OP_EXPIRY, key, 0, key.capacity());
    }
}
