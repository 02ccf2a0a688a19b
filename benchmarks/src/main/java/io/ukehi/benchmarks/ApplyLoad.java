package io.ukehi.benchmarks;

import io.ukehi.benchmarks.apply.Commands;
import io.ukehi.benchmarks.apply.Workload;
import io.ukehi.internal.protocol.EntryType;
import io.ukehi.internal.snapshot.SnapshotConfig;
import io.ukehi.internal.snapshot.SnapshotStore;
import io.ukehi.statemachine.StateMachine;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.function.IntToLongFunction;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Applies the commands of a {@link Workload} through a {@link SoleReplica}, and counts only the CPU time of its duty
 * cycles. {@link ApplyBenchmark} calls it from another class loader, and so only through interfaces of the JDK.
 */
public final class ApplyLoad implements IntToLongFunction, AutoCloseable
{
    static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();

    private static final int BATCH = 256;
    private static final int IN_FLIGHT = 4096;
    /** Of cluster time. So the table of request keys has 200,000 keys, and forgets as many as it gets. */
    private static final long COMMAND_NS = SoleReplica.KEY_RETENTION_NS / 200_000;
    private static final long CLIENT_ID = 7;

    private final Workload workload;
    private final Commands commands;
    private final StateMachine machine;
    private final UnsafeBuffer payload = new UnsafeBuffer(new byte[4096]);
    private final MemoryStorage snapshotFiles = new MemoryStorage();
    private final SnapshotStore store =
        SnapshotStore.open(snapshotFiles, new SnapshotConfig(1, 0, SnapshotConfig.CHUNK_LENGTH_DEFAULT, 1));
    private final SoleReplica sole = new SoleReplica(1).likeAMember();
    private final SnapshotChecksum snapshots = new SnapshotChecksum(SnapshotConfig.CHUNK_LENGTH_DEFAULT);
    private final long sessionId;
    private long sequence;
    private long snapshotIndex;
    private long digests;

    private ApplyLoad(final Workload workload)
    {
        this.workload = workload;
        commands = workload.commands();
        machine = commands.machines().get();
        sole.newReplica(machine, store).start();
        sole.lead();
        sessionId = sole.open(CLIENT_ID);
        while (sequence < Math.max(2 * BATCH, workload.firstCommands()))
        {
            // A new session may have only a few commands in flight.
            applyBatch(sequence < 2 * BATCH ? 1 : BATCH);
        }
    }

    /** Returns the load with a name, which has filled its tables. Its text tells its results so far. */
    public static IntToLongFunction of(final String name)
    {
        final Workload workload = Workload.valueOf(name);
        return Workload.LEDGER == workload ? new LedgerBenchmark.Loop(workload.rows()) : new ApplyLoad(workload);
    }

    /** Applies so many commands, and returns the CPU time in nanoseconds. */
    @Override
    public long applyAsLong(final int count)
    {
        if (workload.hasSnapshots())
        {
            sole.replica().takeSnapshot();
        }
        long ns = 0;
        for (int i = 0; i < count; i += BATCH)
        {
            ns += applyBatch(BATCH);
        }
        // A release may need more or fewer cycles for a snapshot, but must take the next one at the same index.
        while (workload.hasSnapshots() && snapshotIndex == sole.replica().snapshotIndex())
        {
            final long beginNs = THREADS.getCurrentThreadCpuTime();
            sole.replica().doWork();
            ns += THREADS.getCurrentThreadCpuTime() - beginNs;
            store.worker().doWork();
        }
        snapshotIndex = sole.replica().snapshotIndex();
        snapshots.add(snapshotFiles, snapshotIndex);
        return ns;
    }

    private long applyBatch(final int count)
    {
        sole.begin(count * COMMAND_NS);
        final long firstUnanswered = Math.max(1, sequence - IN_FLIGHT);
        for (int i = 0; i < count; i++)
        {
            propose(firstUnanswered);
        }
        final long beginNs = THREADS.getCurrentThreadCpuTime();
        sole.applyAll();
        final long ns = THREADS.getCurrentThreadCpuTime() - beginNs;
        digests = 31 * digests + machine.stateDigest();
        sole.makeRoom();
        for (int work = 1; work > 0;)
        {
            work = store.worker().doWork();
        }
        return ns;
    }

    private void propose(final long firstUnanswered)
    {
        int end = SoleReplica.BLOCK_LENGTH;
        if (workload.isKeyed())
        {
            final String key = Commands.keyOf(workload.keyNumberOf(sequence));
            payload.putByte(end, (byte)key.length());
            end += 1 + payload.putStringWithoutLengthAscii(end + 1, key);
        }
        end += commands.writer().encode(sequence++, payload, end);
        final int type = workload.isKeyed() ? EntryType.KEYED_COMMAND : EntryType.SESSION_COMMAND;
        if (sole.propose(type, CLIENT_ID, sessionId, sequence, firstUnanswered, payload,
            end - SoleReplica.BLOCK_LENGTH) <= 0)
        {
            throw new IllegalStateException("command " + sequence + " is not taken");
        }
    }

    @Override
    public String toString()
    {
        return String.format("digests %016x and %016x, replies %016x, snapshots %08x",
            digests, sole.replica().stateDigest(), sole.replyHash(), snapshots.value());
    }

    @Override
    public void close()
    {
        sole.close();
        snapshotFiles.close();
    }
}
