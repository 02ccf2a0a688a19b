package io.ukehi.testkit;

import io.ukehi.statemachine.CommandHeader;
import io.ukehi.statemachine.Reply;
import io.ukehi.statemachine.SnapshotLoader;
import io.ukehi.statemachine.SnapshotTask;
import io.ukehi.statemachine.StateMachine;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** A cache is in neither the digest nor the snapshot, so only replies and answers show that a loader has kept it. */
@Tag("compute")
class StaleCacheTest
{
    /** Counters, of which a command raises one and a query reads one. */
    private static final class Counters implements StateMachine
    {
        private final byte[] counts = new byte[4];
        private final Map<Byte, Byte> cache = new HashMap<>();
        private final boolean isFilledByCommands;
        private final boolean isCleared;

        Counters(final boolean isFilledByCommands, final boolean isCleared)
        {
            this.isFilledByCommands = isFilledByCommands;
            this.isCleared = isCleared;
        }

        @Override
        public void onCommand(
            final CommandHeader header, final DirectBuffer buffer, final int at, final int length, final Reply reply)
        {
            final byte key = buffer.getByte(at);
            counts[key] = (byte)(1 + (isFilledByCommands ? cache.getOrDefault(key, counts[key]) : counts[key]));
            cache.compute(key, (same, old) -> isFilledByCommands ? counts[key] : null);
        }

        @Override
        public boolean onQuery(
            final long index, final DirectBuffer buffer, final int at, final int length, final Reply reply)
        {
            final byte key = buffer.getByte(at);
            if (0 == counts[key])
            {
                throw new IllegalArgumentException("there is no such counter");
            }
            reply.put(new byte[]{cache.computeIfAbsent(key, same -> counts[key])});
            return true;
        }

        @Override
        public long stateDigest()
        {
            return Arrays.hashCode(counts);
        }

        @Override
        public SnapshotTask onTakeSnapshot()
        {
            return writer -> writer.write(new UnsafeBuffer(counts), 0, counts.length);
        }

        @Override
        public SnapshotLoader onLoadSnapshot()
        {
            if (isCleared)
            {
                cache.clear();
            }
            return (buffer, offset, length) -> buffer.getBytes(offset, counts);
        }
    }

    /** A digit is a command, a letter is a query from {@code a} for counter 0 on, and a dot is a restart. */
    private static void run(final boolean isFilledByCommands, final boolean isCleared, final String script)
    {
        final StateMachineTester<Counters> tester =
            new StateMachineTester<>(() -> new Counters(isFilledByCommands, isCleared));
        for (final char step : script.toCharArray())
        {
            if ('.' == step)
            {
                tester.restart();
            }
            else if (Character.isDigit(step))
            {
                tester.apply(new byte[]{(byte)(step - '0')});
            }
            else
            {
                tester.query(new byte[]{(byte)(step - 'a')});
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"true, 000.", "true, 01010.", "true, 1.000.", "false, 0a0a.", "false, 1020a."})
    @Tag("long")
    void shouldFindACacheThatTheLoaderKeeps(final boolean isFilledByCommands, final String script)
    {
        run(isFilledByCommands, true, script);
        final AssertionError error = assertThrows(AssertionError.class, () -> run(isFilledByCommands, false, script));
        assertTrue(error.getMessage().contains("such as a cache"), error::getMessage);
    }
}
