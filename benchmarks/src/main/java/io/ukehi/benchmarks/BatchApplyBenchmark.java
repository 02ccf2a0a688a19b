package io.ukehi.benchmarks;

import io.ukehi.kv.KvCodec;
import io.ukehi.kv.KvStateMachine;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.UnsafeBuffer;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Warmup;

/**
 * Measures how a lone replica applies a session's commands that are in its log: it calls the state machine, keeps the
 * reply for the session, and tells the listener. One operation is one command, and commands are applied in batches.
 * Proposing them is not measured. Run with {@code -prof gc}: it should say 0 B/op.
 */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@Warmup(iterations = 3, time = 1)
@Measurement(iterations = 5, time = 1)
@Fork(1)
public class BatchApplyBenchmark
{
    private static final int BATCH = 1_000;
    private static final int LENGTH = 64;
    private static final int KEYS = 100_000;
    private static final long CLIENT_ID = 7;

    /**
     * The state machine: {@code echo} answers with the command, {@code kv} overwrites one of 100,000 keys, and
     * {@code table} reads and writes two of 100,000 rows.
     */
    @Param({"echo", "kv", "table"})
    private String machine;

    private final UnsafeBuffer payload = new UnsafeBuffer(new byte[SoleReplica.BLOCK_LENGTH + 1024]);
    private final UnsafeBuffer key = new UnsafeBuffer(new byte[Long.BYTES]);
    private final UnsafeBuffer value = new UnsafeBuffer(new byte[LENGTH]);
    private SoleReplica sole;
    private long sessionId;
    private long sequence;

    /** Opens one session, and stores every key. */
    @Setup
    public void open()
    {
        sole = new SoleReplica(1);
        sole.newReplica(switch (machine)
        {
            case "kv" -> new KvStateMachine();
            case "table" -> new Transfers();
            default -> (header, buffer, offset, length, reply) -> reply.put(buffer, offset, length);
        }).start();
        sole.lead();
        sessionId = sole.open(CLIENT_ID);
        // A new session may have only a few commands in flight, and one more for each that was applied.
        while (sequence < BATCH)
        {
            propose(1);
            sole.settle();
        }
        while (sequence < KEYS)
        {
            propose();
            apply();
        }
    }

    @TearDown
    public void close()
    {
        sole.close();
    }

    /** Puts a batch into the log. */
    @Setup(Level.Invocation)
    public void propose()
    {
        propose(BATCH);
    }

    private void propose(final int count)
    {
        sole.makeRoom();
        sole.begin();
        for (int i = 0; i < count; i++)
        {
            sequence++;
            final int length = encode();
            if (sole.propose(CLIENT_ID, sessionId, sequence, sequence - i, payload, length) <= 0)
            {
                throw new IllegalStateException("not taken: " + sequence);
            }
        }
    }

    private int encode()
    {
        if ("table".equals(machine))
        {
            return Transfers.encode(payload, SoleReplica.BLOCK_LENGTH, sequence % KEYS, (sequence + KEYS / 2) % KEYS);
        }
        // The step is coprime to the number of keys, so that consecutive commands do not hit neighbours in the tree.
        key.putLong(0, sequence * 7_919 % KEYS);
        return "kv".equals(machine) ?
            KvCodec.encodePut(payload, SoleReplica.BLOCK_LENGTH, key, 0, Long.BYTES, value, 0, LENGTH) : LENGTH;
    }

    @Benchmark
    @OperationsPerInvocation(BATCH)
    public long apply()
    {
        final long before = sole.committed();
        while (sole.committed() < before + BATCH)
        {
            sole.replica().doWork();
        }
        return sole.committed();
    }
}
