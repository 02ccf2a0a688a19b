package io.ukehi.internal.cli.kv;

import io.ukehi.internal.cli.common.Arguments;
import io.ukehi.kv.KvCodec;
import java.io.IOException;

/** Keys and values for the store, byte for byte as on the command line or standard input. */
public final class StoreInput
{
    static final String VALUE_HELP = "The value; - takes it from standard input.";

    private static final String FROM_INPUT = "-";

    private StoreInput()
    {
    }

    public static byte[] key(final String typed)
    {
        final byte[] key = Arguments.bytes(typed);
        if (0 == key.length || key.length > KvCodec.MAX_KEY_LENGTH)
        {
            throw new IllegalStateException("a key has 1 to " + KvCodec.MAX_KEY_LENGTH + " bytes, and this one has " +
                key.length);
        }
        return key;
    }

    /** Call this before connecting: standard input may come slowly, and a session would expire meanwhile. */
    static byte[] value(final String typed) throws IOException
    {
        final boolean isFromInput = FROM_INPUT.equals(typed);
        final byte[] value = isFromInput ? System.in.readNBytes(KvCodec.MAX_VALUE_LENGTH + 1) : Arguments.bytes(typed);
        if (value.length > KvCodec.MAX_VALUE_LENGTH)
        {
            throw new IllegalStateException(
                "a value has at most " + KvCodec.MAX_VALUE_LENGTH + " bytes, and this one " +
                (isFromInput ? "from standard input has more" : "has " + value.length) + ": nothing was stored");
        }
        return value;
    }
}
