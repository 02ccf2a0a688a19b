package io.ukehi.benchmarks;

import io.ukehi.statemachine.CommandHeader;
import io.ukehi.statemachine.Reply;
import io.ukehi.statemachine.StateMachine;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import java.util.function.IntToLongFunction;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Warmup;

/**
 * Measures one transfer in each {@link LedgerKind}: the state machine alone, from the command's bytes to the reply's.
 * Run with {@code -prof gc}: only the records should allocate.
 */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@Warmup(iterations = 3, time = 1)
@Measurement(iterations = 5, time = 1)
@Fork(1)
public class LedgerBenchmark
{
    private static final int COMMANDS = 1 << 16;

    @Param
    private LedgerKind ledger;

    @Param("10000")
    private int accounts;

    private final UnsafeBuffer commands =
        new UnsafeBuffer(ByteBuffer.allocateDirect(COMMANDS * LedgerKind.MAX_COMMAND_LENGTH));
    private final int[] lengths = new int[COMMANDS];
    private final CommandHeader header = new Header(1, 1, 1, 1, 1, 1);
    private final LastReply reply = new LastReply();
    private StateMachine machine;
    private int next;

    private record Header(
        long index, long term, long fencingToken, long clusterTimeNs, long sessionId, long correlationId)
        implements CommandHeader
    {
    }

    /** Opens the accounts, and encodes the transfers. */
    @Setup
    public void open()
    {
        machine = ledger.create();
        // No ledger has timers or messages.
        machine.onStart(null);
        long number = 0;
        while (number < 2L * accounts)
        {
            machine.onCommand(header, commands, 0, ledger.encode(number++, accounts, commands, 0), reply);
        }
        for (int i = 0; i < COMMANDS; i++)
        {
            lengths[i] = ledger.encode(number++, accounts, commands, i * LedgerKind.MAX_COMMAND_LENGTH);
        }
    }

    @TearDown
    public void close()
    {
        ledger.check(reply.bytes, 0, reply.length());
        machine.onStop();
    }

    @Benchmark
    public int transfer()
    {
        next = next + 1 & COMMANDS - 1;
        machine.onCommand(header, commands, next * LedgerKind.MAX_COMMAND_LENGTH, lengths[next], reply);
        return reply.length();
    }

    /** The transfers with records as a load of {@link ApplyBenchmark}, which can compare releases in turns. */
    static final class Loop implements IntToLongFunction, AutoCloseable
    {
        private final LedgerBenchmark benchmark = new LedgerBenchmark();
        private long replyLengths;

        Loop(final int accounts)
        {
            benchmark.ledger = LedgerKind.RECORDS;
            benchmark.accounts = accounts;
            benchmark.open();
        }

        @Override
        public long applyAsLong(final int count)
        {
            final long beginNs = ApplyLoad.THREADS.getCurrentThreadCpuTime();
            for (int i = 0; i < count; i++)
            {
                replyLengths += benchmark.transfer();
            }
            return ApplyLoad.THREADS.getCurrentThreadCpuTime() - beginNs;
        }

        @Override
        public String toString()
        {
            return String.format("digest %016x, %d bytes of replies", benchmark.machine.stateDigest(), replyLengths);
        }

        @Override
        public void close()
        {
            benchmark.close();
        }
    }

    private static final class LastReply implements Reply
    {
        private final UnsafeBuffer bytes = new UnsafeBuffer(ByteBuffer.allocateDirect(1024));
        private int length;

        @Override
        public MutableDirectBuffer buffer(final int capacity)
        {
            return bytes;
        }

        @Override
        public void length(final int newLength)
        {
            length = newLength;
        }

        @Override
        public int length()
        {
            return length;
        }
    }
}
