package io.ukehi.benchmarks.apply;

import io.ukehi.benchmarks.LedgerKind;
import io.ukehi.internal.cli.load.EchoStateMachine;
import io.ukehi.kv.KvCodec;
import io.ukehi.kv.KvStateMachine;
import java.nio.charset.StandardCharsets;
import org.agrona.concurrent.UnsafeBuffer;

/** The commands for the machines that work on bytes. */
final class ByteCommands
{
    private static final int LENGTH = 64;

    private ByteCommands()
    {
    }

    static Commands echoes()
    {
        return new Commands(() -> new EchoStateMachine(false), (number, buffer, offset) ->
        {
            buffer.putLong(offset, number);
            return LENGTH;
        });
    }

    static Commands transfers(final int accounts)
    {
        return new Commands(LedgerKind.FLYWEIGHTS::create,
            (number, buffer, offset) -> LedgerKind.FLYWEIGHTS.encode(number, accounts, buffer, offset));
    }

    static Commands puts(final int keys)
    {
        final UnsafeBuffer key = new UnsafeBuffer(0, 0);
        final UnsafeBuffer value = new UnsafeBuffer(new byte[LENGTH]);
        return new Commands(KvStateMachine::new, (number, buffer, offset) ->
        {
            final long row = number < keys ? number : Commands.rowOf(number, 0, keys);
            key.wrap(("customer/" + row).getBytes(StandardCharsets.US_ASCII));
            value.putLong(0, number);
            return KvCodec.encodePut(buffer, offset, key, 0, key.capacity(), value, 0, LENGTH);
        });
    }
}
