package io.ukehi.internal.replica;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.codecs.client.Consistency;
import io.ukehi.codecs.client.SourceKind;
import io.ukehi.codecs.client.StreamCode;
import io.ukehi.internal.bounded.BufferPool;
import io.ukehi.internal.consensus.RaftConfig;
import io.ukehi.internal.log.HardStateFile;
import io.ukehi.internal.log.LogConfig;
import io.ukehi.internal.log.SegmentedLog;
import io.ukehi.internal.protocol.EntryType;
import io.ukehi.internal.raft.AckKind;
import io.ukehi.internal.raft.Blocks;
import io.ukehi.internal.raft.Configuration;
import io.ukehi.internal.raft.DoubtStore;
import io.ukehi.internal.raft.Messages;
import io.ukehi.internal.raft.RecordingSender;
import io.ukehi.internal.raft.SnapshotSink;
import io.ukehi.internal.snapshot.SnapshotConfig;
import io.ukehi.internal.snapshot.SnapshotException;
import io.ukehi.internal.snapshot.SnapshotStore;
import io.ukehi.internal.statemachine.AppliedListener;
import io.ukehi.internal.statemachine.CommandApplier;
import io.ukehi.internal.statemachine.SessionState;
import io.ukehi.kv.KvCodec;
import io.ukehi.kv.KvStateMachine;
import io.ukehi.log.Durability;
import io.ukehi.log.StorageException;
import io.ukehi.log.StorageFullException;
import io.ukehi.raft.Role;
import io.ukehi.sim.SimDisk;
import io.ukehi.sim.Violation;
import io.ukehi.statemachine.CommandHeader;
import io.ukehi.statemachine.ForwardingStateMachine;
import io.ukehi.statemachine.Reply;
import io.ukehi.statemachine.SnapshotLoader;
import io.ukehi.statemachine.SnapshotTask;
import io.ukehi.statemachine.SnapshotWriter;
import io.ukehi.statemachine.StateMachine;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import java.util.stream.LongStream;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A group of one on a simulated disk: snapshots taken, the log given up below them, and starts from both. */
class ReplicaSnapshotTest
{
    private static final long MS = 1_000_000;
    private static final SnapshotPolicy POLICY = SnapshotPolicy.BY_HAND.withEntries(100).keeping(40, 200)
        .withSliceLength(2000);

    private SimDisk disk = new SimDisk();
    private StateMachine machine = new KvStateMachine();
    private SnapshotPolicy policy = POLICY;
    private SegmentedLog wal;
    private SnapshotStore store;
    private Replica replica;
    private long nowNs;
    private int shutOutCount;
    private long commandCount;
    private int applyLimit = ReplicaLimits.APPLY_LIMIT_DEFAULT;

    private void start()
    {
        final HardStateFile hardState = HardStateFile.open(disk);
        open();
        final long snapshotIndex = SnapshotStart.reconcile(store, wal);
        final RaftConfig config = new RaftConfig(1, 1)
            .committedTo(Math.max(snapshotIndex, wal.recovery().commitIndex()));
        if (snapshotIndex > 0)
        {
            final byte[] members = store.newest().members();
            config.configuration(Configuration.decode(new UnsafeBuffer(members), 0, members.length), snapshotIndex);
        }
        replica = new Replica(config, wal, hardState, DoubtStore.NONE,
            store, policy,
            new RecordingSender(1),
            machine, new ReplicaLimits(1024).withApplyLimit(applyLimit), new Listener());
        replica.start();
    }

    private void restart(final boolean isPowerCut)
    {
        replica.stop();
        disk = isPowerCut ? disk.afterPowerCut(new SplittableRandom(3)) : disk.afterKill();
        machine = machine instanceof KvStateMachine ? new KvStateMachine() : new Unsliced();
        start();
    }

    private void cycle()
    {
        nowNs += MS;
        replica.onCycle(nowNs, nowNs);
        replica.doWork();
        wal.flusher().doWork();
        store.worker().doWork();
    }

    private void lead()
    {
        for (int i = 0; i < 20_000 && Role.LEADER != replica.raft().role(); i++)
        {
            cycle();
        }
        assertEquals(Role.LEADER, replica.raft().role());
    }

    private void put(final int count)
    {
        final UnsafeBuffer command = new UnsafeBuffer(new byte[512]);
        for (int i = 0; i < count; i++)
        {
            commandCount++;
            final byte[] key = ("key-" + commandCount % 70).getBytes(US_ASCII);
            final UnsafeBuffer value = new UnsafeBuffer(new byte[(int)(commandCount % 90)]);
            command.setMemory(0, 16, (byte)0);
            final int length = 16 + KvCodec.encodePut(
                command, 16, new UnsafeBuffer(key), 0, key.length, value, 0, value.capacity());
            while (replica.propose(command, 0, length) < 0)
            {
                cycle();
            }
            cycle();
        }
        settle();
    }

    private void settle()
    {
        for (int i = 0; i < 5000 && replica.appliedIndex() < wal.lastIndex(); i++)
        {
            cycle();
        }
        for (int i = 0; i < 50; i++)
        {
            cycle();
        }
        assertEquals(wal.lastIndex(), replica.appliedIndex());
    }

    @Test
    void shouldEndACycleWithAFrameOnlyForASnapshot()
    {
        policy = SnapshotPolicy.BY_HAND;
        applyLimit = 7;
        start();
        lead();
        settle();
        final long before = wal.lastIndex();
        for (int i = 0; i < 20; i++)
        {
            final List<byte[]> commands = Collections.nCopies(10, new byte[1]);
            assertTrue(replica.propose(Blocks.of(EntryType.COMMAND, 0, 0, 0, commands)) > 0);
        }
        while (replica.appliedIndex() == before)
        {
            cycle();
        }
        cycle();
        cycle();
        assertEquals(before + 21, replica.appliedIndex());

        replica.takeSnapshot();
        settle();
        assertEquals(before + 30, replica.snapshotIndex());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldGiveThePlaceOfAStalledReaderOfTheSnapshotToAnother(final boolean isConnectionFull)
    {
        start();
        lead();
        put(150);
        final Set<Long> refused = new HashSet<>();
        final Streams streams = new Streams(new StreamSink()
        {
            @Override
            public int send(
                final long clientId, final long subscriptionId, final long sentBefore, final long history,
                final long position, final int remaining, final StreamCode code, final DirectBuffer buffer,
                final int offset, final int length)
            {
                refused.add(StreamCode.TOO_MANY == code ? clientId : 0);
                return hasRoom(clientId) ? SENT : LATER;
            }

            @Override
            public boolean hasRoom(final long clientId)
            {
                return !isConnectionFull || clientId > BackupStream.LIMIT;
            }

            @Override
            public boolean isConnected(final long clientId)
            {
                return true;
            }
        }, new BufferPool(Long.MAX_VALUE));
        streams.source(SourceKind.SNAPSHOT, new BackupStream(replica, new ReadRate(1 << 30, new AtomicLong())));
        final LongConsumer subscribe = clientId ->
        {
            final int credit = isConnectionFull ? 1 : 0;
            streams.onSubscribe(clientId, 1, SourceKind.SNAPSHOT, 0, 0, credit, new UnsafeBuffer(), 0, 0);
            streams.doWork(nowNs);
        };
        LongStream.rangeClosed(1, BackupStream.LIMIT + 1).forEach(subscribe);
        assertEquals(BackupStream.LIMIT, streams.count());

        nowNs += BackupStream.STALL_TIMEOUT_NS;
        streams.doWork(nowNs);
        assertEquals(BackupStream.LIMIT, streams.count(), "nobody wants a place");
        LongStream.of(98, 99).forEach(subscribe);
        assertTrue(refused.contains(1L) && !refused.contains(99L), refused::toString);
    }

    private long segments()
    {
        return Arrays.stream(disk.list()).filter(name -> name.endsWith(".seg")).count();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldReplaceADamagedSnapshotAlthoughNoCommandComes(final boolean isMissing)
    {
        final List<Throwable> errors = new ArrayList<>();
        start();
        store.errorHandler(errors::add);
        lead();
        put(50);
        replica.takeSnapshot();
        settle();
        final long index = wal.lastIndex();
        assertEquals(index, replica.snapshotIndex());
        final String part = Arrays.stream(disk.list()).filter(name -> name.contains(".part-")).toList().getLast();
        disk.flipBit(part, 0, 0);
        if (isMissing)
        {
            disk.lose(part);
        }
        disk.capacity(disk.allocated());
        try (StateRecords records = replica.readSnapshot())
        {
            settle();
            assertThrows(SnapshotException.class, records::read);
        }
        // The pause between two attempts grows to a minute.
        for (int i = 0; i < 12; i++)
        {
            nowNs += 60_000 * MS;
            settle();
        }
        assertEquals(index, replica.snapshotIndex(), "it stays while there is no room for another");

        disk.capacity(SimDisk.UNBOUNDED);
        for (int i = 0; i < 3; i++)
        {
            nowNs += 1000 * MS;
            settle();
        }
        assertEquals(index + 1, replica.snapshotIndex());
        assertEquals(List.of(SnapshotException.class, StorageFullException.class),
            errors.stream().map(Object::getClass).toList());
    }

    @Test
    void shouldTakeASnapshotAtEachMultipleAndGiveUpTheLogBelow()
    {
        start();
        lead();
        put(99);
        assertEquals(100, replica.snapshotIndex());
        assertTrue(wal.firstIndex() <= 61, "the tail is kept: " + wal.firstIndex());
        put(500);
        assertEquals(600, replica.snapshotIndex());
        assertTrue(wal.firstIndex() > 400 && wal.firstIndex() <= 561, "first index " + wal.firstIndex());
        assertEquals(2, store.count());
        assertTrue(segments() < 8, "files of the log: " + segments());
    }

    @ParameterizedTest
    @CsvSource({"0, 0", "60, 60", "1000000, 100"})
    void shouldWaitForALoaderButNotForLong(final int readyMs, final int waitedMs)
    {
        machine = new Unsliced();
        start();
        lead();
        put(150);
        replica.stop();
        disk = disk.afterKill();
        final long[] askedNs = {0};
        final long[] loadedNs = {0};
        machine = new Unsliced()
        {
            @Override
            public SnapshotLoader onLoadSnapshot()
            {
                final SnapshotLoader plain = super.onLoadSnapshot();
                return new SnapshotLoader()
                {
                    @Override
                    public boolean isReady()
                    {
                        askedNs[0] = 0 == askedNs[0] ? nowNs : askedNs[0];
                        return nowNs - askedNs[0] >= readyMs * MS;
                    }

                    @Override
                    public void onRecord(final DirectBuffer buffer, final int offset, final int length)
                    {
                        loadedNs[0] = 0 == loadedNs[0] ? nowNs : loadedNs[0];
                        plain.onRecord(buffer, offset, length);
                    }
                };
            }
        };
        start();
        lead();
        settle();

        assertEquals(waitedMs * MS, loadedNs[0] - askedNs[0], 2 * MS);
        assertEquals(151, replica.stateDigest());
    }

    @Test
    void shouldStartFromTheSnapshotAndTheLogAfterIt()
    {
        start();
        lead();
        put(730);
        final long digest = replica.stateDigest();
        final long last = wal.lastIndex();
        for (final boolean isPowerCut : new boolean[]{false, true})
        {
            restart(isPowerCut);
            assertEquals(0, replica.appliedIndex());
            assertTrue(replica.isRecovering());
            lead();
            settle();
            assertTrue(replica.appliedIndex() > last);
            assertEquals(digest, replica.stateDigest());
        }
        put(300);
        assertEquals(1000, replica.snapshotIndex());
    }

    @Test
    void shouldFallBackToAnOlderSnapshotWhenTheNewestIsDamagedAndTheLogCoversTheRest()
    {
        policy = SnapshotPolicy.BY_HAND.withEntries(100).keeping(200, 200).withSliceLength(2000);
        start();
        lead();
        put(330);
        final long digest = replica.stateDigest();
        final String part = Arrays.stream(disk.list())
            .filter(name -> name.contains("300-") && name.contains("part-00000")).findFirst().orElseThrow();
        disk.flipBit(part, 50, 1);
        restart(false);
        assertEquals(200, replica.snapshotIndex());
        lead();
        settle();
        assertEquals(digest, replica.stateDigest());
    }

    @Test
    void shouldRefuseToStartWhenEntriesAreMissingBetweenSnapshotAndLog()
    {
        start();
        lead();
        put(730);
        Arrays.stream(disk.list()).filter(name -> name.endsWith(".manifest")).toList().forEach(disk::lose);
        assertThrows(StorageException.class, () -> restart(false));
    }

    /** The log of this disk beside the snapshots of another. */
    private SimDisk beside(final SimDisk other)
    {
        final SimDisk mixed = disk.afterKill();
        for (final String name : other.list())
        {
            if (name.startsWith("snapshot-"))
            {
                mixed.put(name, other.contents(name));
            }
        }
        return mixed;
    }

    private void begin(final SnapshotPolicy newPolicy)
    {
        disk = new SimDisk();
        machine = new KvStateMachine();
        policy = newPolicy;
        commandCount = 0;
        start();
        lead();
    }

    /** A disk with a snapshot at 200 of term 1 beside a log with so many commands of term 2. */
    private SimDisk twoHistories(final int otherCount)
    {
        begin(POLICY);
        put(250);
        final SimDisk first = disk.afterKill();
        begin(SnapshotPolicy.BY_HAND);
        restart(false);
        lead();
        put(otherCount);
        return beside(first);
    }

    /**
     * Reconciles a snapshot with a log of another history, as a member does that was killed after a received snapshot
     * had become durable, and before its log was replaced. This also hunts a planted fault, because few random worlds
     * kill a member at that moment.
     */
    static void simulate(final long seed)
    {
        new ReplicaSnapshotTest().startBesideAnotherHistory(new SplittableRandom(seed).nextInt(1, 400));
    }

    private void startBesideAnotherHistory(final int otherCount)
    {
        disk = twoHistories(otherCount);
        open();
        assertEquals(200, SnapshotStart.reconcile(store, wal));
        if (201 != wal.firstIndex() || 200 != wal.lastIndex())
        {
            throw new Violation("a snapshot replaces a log of another history, which ends at " + wal.lastIndex());
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {150, 250})
    void shouldReplaceALogOfAnotherHistoryWhateverItsLength(final int otherCount)
    {
        startBesideAnotherHistory(otherCount);
    }

    private void open()
    {
        wal = SegmentedLog.open(disk, new LogConfig().segmentLength(8192).maxPayloadLength(2000)
            .durability(Durability.BATCH).logId(5).bootId(1), () -> nowNs);
        store = SnapshotStore.open(disk, new SnapshotConfig(1, 1, 512, 2));
    }

    /** Lets the newest snapshot be offered, which is there already, and installed. */
    private void installNewest()
    {
        open();
        final CommandApplier applier = new CommandApplier(wal, new KvStateMachine(), null, 1024);
        final SnapshotExchange exchange =
            new ReplicaSnapshots(store, policy, 1, wal, applier, replica.checks(), null, new Listener()).exchange;
        final UnsafeBuffer offer = new UnsafeBuffer(new byte[4096]);
        final int length = store.newest().encode(offer, 0);
        assertTrue(exchange.begin(exchange.read(offer, 0, length)));
        assertEquals(SnapshotSink.State.DURABLE, exchange.state());
        assertTrue(exchange.install());
    }

    /** The leader dies during a transfer, and the next one still has the entries. */
    @Test
    void shouldTakeSnapshotsAgainWhenItsLogHasPassedAnUnfinishedTransfer()
    {
        begin(POLICY);
        put(250);
        final UnsafeBuffer offer = new UnsafeBuffer(new byte[4096]);
        final int length = store.newest().encode(offer, 0);
        disk = new SimDisk();
        machine = new KvStateMachine();
        begin(POLICY);
        final SnapshotExchange exchange = replica.snapshots.exchange;
        assertTrue(exchange.begin(exchange.read(offer, 0, length)));

        put(150);
        assertEquals(SnapshotSink.State.RECEIVING, exchange.state());
        put(300);
        assertEquals(400, replica.snapshotIndex());
        assertEquals(SnapshotSink.State.IDLE, exchange.state());
        assertTrue(Arrays.stream(disk.list()).noneMatch(name -> name.endsWith(".offer")), "its files are removed");
    }

    @Test
    void shouldReplaceALogOfAnotherHistoryWhenASnapshotIsInstalled()
    {
        disk = twoHistories(250);
        installNewest();
        assertEquals(201, wal.firstIndex());
        assertEquals(200, wal.lastIndex());
    }

    @Test
    void shouldKeepALogThatHoldsTheLastEntryOfASnapshotThatIsInstalled()
    {
        begin(POLICY);
        put(250);
        final long lastIndex = wal.lastIndex();
        disk = disk.afterKill();
        installNewest();
        assertEquals(lastIndex, wal.lastIndex());
    }

    @Test
    void shouldReplaceALogThatEndsBeforeTheSnapshot()
    {
        begin(POLICY);
        put(250);
        final SimDisk complete = disk.afterKill();
        // The log of an earlier time beside the snapshot of a later one.
        begin(POLICY);
        put(50);
        disk = beside(complete);
        machine = new KvStateMachine();
        start();
        assertEquals(201, wal.firstIndex());
        assertEquals(200, wal.lastIndex());
        lead();
        put(10);
        assertEquals(wal.lastIndex(), replica.appliedIndex());
    }

    @Test
    void shouldTakeOneByHandWhenThePolicyIsOff()
    {
        policy = SnapshotPolicy.BY_HAND;
        start();
        lead();
        put(300);
        assertEquals(0, replica.snapshotIndex());
        assertTrue(replica.takeSnapshot());
        settle();
        assertEquals(wal.lastIndex(), replica.snapshotIndex());
    }

    @Test
    void shouldTakeOneByBytesAndByTime()
    {
        policy = SnapshotPolicy.BY_HAND.withBytes(20_000).keeping(10, 10).withSliceLength(2000);
        start();
        lead();
        put(200);
        final long byBytes = replica.snapshotIndex();
        assertTrue(byBytes > 100, "by bytes at " + byBytes);
        policy = SnapshotPolicy.BY_HAND.withIntervalNs(30_000 * MS).withMinEntries(5).keeping(10, 10)
            .withSliceLength(2000);
        restart(false);
        lead();
        replica.takeSnapshot();
        settle();
        put(3);
        final long before = replica.snapshotIndex();
        nowNs += 30_000 * MS;
        settle();
        assertEquals(before, replica.snapshotIndex(), "not for a few entries");
        put(300);
        assertTrue(replica.snapshotIndex() > before);
    }

    @Test
    void shouldGoOnWithoutSnapshotsWhenTheDiskIsFull()
    {
        start();
        lead();
        put(150);
        disk.capacity(disk.allocated() + 16 * 1024);
        put(60);
        assertEquals(100, replica.snapshotIndex());
        disk.capacity(SimDisk.UNBOUNDED);
        put(100);
        assertEquals(300, replica.snapshotIndex());
    }

    @Test
    void shouldApplyNothingWhileAStateMachineThatCannotSliceIsWritten()
    {
        machine = new Unsliced();
        policy = SnapshotPolicy.BY_HAND.withEntries(100).keeping(40, 200).withSliceLength(60);
        start();
        lead();
        put(98);
        boolean wasHeld = false;
        for (int i = 0; i < 400; i++)
        {
            final UnsafeBuffer command = new UnsafeBuffer(new byte[24]);
            replica.propose(command, 0, 24);
            cycle();
            wasHeld |= replica.raft().commitIndex() > replica.appliedIndex() + 5;
        }
        assertTrue(wasHeld, "commands waited while the state was written");
        settle();
        final long digest = replica.stateDigest();
        assertTrue(replica.snapshotIndex() >= 100);
        restart(false);
        lead();
        settle();
        assertEquals(digest, replica.stateDigest());
    }

    @Test
    void shouldTakeNoneWhenTheStateMachineHasNone()
    {
        machine = new StateMachine()
        {
            @Override
            public void onCommand(
                final CommandHeader header, final DirectBuffer buffer, final int offset, final int length,
                final Reply reply)
            {
            }
        };
        start();
        lead();
        put(250);
        assertEquals(0, replica.snapshotIndex());
        assertFalse(Arrays.stream(disk.list()).anyMatch(name -> name.startsWith("snapshot-")));
    }

    /** Counts commands, and writes the count many times over from the live state. */
    private static class Unsliced implements StateMachine
    {
        private static final int COPIES = 40;

        private final UnsafeBuffer record = new UnsafeBuffer(new byte[8]);
        private long count;

        @Override
        public void onCommand(
            final CommandHeader header, final DirectBuffer buffer, final int offset, final int length,
            final Reply reply)
        {
            count++;
        }

        @Override
        public long stateDigest()
        {
            return 1 + count;
        }

        @Override
        public SnapshotTask onTakeSnapshot()
        {
            return new SnapshotTask()
            {
                private int written;

                @Override
                public boolean doWork(final SnapshotWriter writer)
                {
                    record.putLong(0, count);
                    while (written < COPIES && writer.write(record, 0, 8))
                    {
                        written++;
                    }
                    return COPIES == written;
                }
            };
        }

        @Override
        public SnapshotLoader onLoadSnapshot()
        {
            count = -1;
            return (buffer, offset, length) ->
            {
                final long found = buffer.getLong(offset);
                assertTrue(count < 0 || found == count, "the state did not change while it was written");
                count = found;
            };
        }
    }

    private final class Listener extends IgnoringListener
    {
        @Override
        public void onShutOut(final SessionState session)
        {
            shutOutCount++;
        }

        @Override
        public void onRefused(final int fromId, final String reason)
        {
            throw new AssertionError(reason);
        }
    }

    private KvStateMachine freezeSmallStore()
    {
        final KvStateMachine small = new KvStateMachine(9000);
        machine = small;
        policy = SnapshotPolicy.BY_HAND.keeping(40, 200).withSliceLength(16);
        start();
        lead();
        put(70);
        replica.takeSnapshot();
        return small;
    }

    private void proposeNewValue(final int number)
    {
        final UnsafeBuffer command = new UnsafeBuffer(new byte[512]);
        final UnsafeBuffer key = new UnsafeBuffer(("key-" + number).getBytes(US_ASCII));
        replica.propose(command, 0, 16 + KvCodec.encodePut(command, 16, key, 0, key.capacity(), command, 400, 50));
    }

    @Test
    void shouldGiveATaskThatBearsNoRefusalAllTheTimeAtItsNextAttempt()
    {
        final List<Boolean> writes = new ArrayList<>();
        policy = SnapshotPolicy.BY_HAND;
        machine = new ForwardingStateMachine(machine)
        {
            @Override
            public SnapshotTask onTakeSnapshot()
            {
                return writer ->
                {
                    for (int i = 0; i < 3; i++)
                    {
                        nowNs += 10 * MS;
                        writes.add(writer.write(new UnsafeBuffer(new byte[i + 1]), 0, i + 1));
                        if (!writes.getLast())
                        {
                            throw new IllegalStateException("so few bytes always have room");
                        }
                    }
                    return true;
                };
            }
        };
        start();
        replica.timedBy(() -> nowNs, MS);
        lead();
        put(1);
        for (int i = 0; i < 100_000 && 0 == replica.snapshotIndex(); i++)
        {
            replica.takeSnapshot();
            cycle();
        }
        assertEquals(List.of(true, true, false, true, true, true), writes);
        assertTrue(replica.snapshotIndex() > 0);
    }

    @Test
    void shouldLetCommandsWaitWhenOldValuesFillTheMemory()
    {
        final KvStateMachine small = freezeSmallStore();
        int waits = 0;
        for (int i = 69; i >= 0; i--)
        {
            proposeNewValue(i);
            final boolean isFull = !small.isAppliedDuringSnapshot();
            final long before = replica.appliedIndex();
            cycle();
            assertTrue(!isFull || before == replica.appliedIndex());
            waits += isFull ? 1 : 0;
        }
        assertTrue(waits > 0);
        settle();
    }

    @Test
    void shouldEndABatchAtTheCommandThatFillsTheMemoryOfAFrozenState()
    {
        final KvStateMachine small = freezeSmallStore();
        for (int i = 69; i >= 0; i--)
        {
            proposeNewValue(i);
        }
        for (int i = 0; i < 100 && small.isAppliedDuringSnapshot(); i++)
        {
            cycle();
        }
        assertFalse(small.isAppliedDuringSnapshot());
        assertTrue(replica.appliedIndex() < replica.raft().commitIndex(), "the rest of the batch waits");
        settle();
    }

    private RewritingTimers pauseBetweenTimers()
    {
        final RewritingTimers timers = new RewritingTimers();
        machine = timers;
        policy = SnapshotPolicy.BY_HAND.keeping(40, 200).withSliceLength(200);
        start();
        lead();
        while (replica.gate().open(1) < 0)
        {
            cycle();
        }
        assertTrue(replica.propose(new UnsafeBuffer(new byte[16]), 0, 16) > 0);
        while (0 == replica.timerCount())
        {
            cycle();
        }
        replica.takeSnapshot();
        while (timers.firedAt.isEmpty())
        {
            cycle();
        }
        assertEquals(0, timers.firedWithoutRoom, "timers that have fired although the memory was full");
        assertTrue(timers.firedAt.size() < RewritingTimers.ROWS);
        return timers;
    }

    @Test
    void shouldLetTheTimersOfAnEntryWaitWhenTheyFillTheMemoryOfAFrozenState()
    {
        final RewritingTimers timers = pauseBetweenTimers();
        final long index = replica.appliedIndex() + 1;
        final UnsafeBuffer query = new UnsafeBuffer(new byte[1]);
        replica.query(1, 1, Consistency.STALE, Long.MAX_VALUE, query, 0, 1);
        replica.answer(1, 2, Consistency.STALE, query);
        assertEquals(0, replica.stateDigest(), "no other member has this state");
        replica.takeSnapshot();
        for (int i = 0; i < 5000 && replica.snapshotIndex() < index; i++)
        {
            cycle();
        }

        assertEquals(index, replica.snapshotIndex());
        assertEquals(0, timers.firedWithoutRoom);
        assertEquals(Collections.nCopies(RewritingTimers.ROWS, index), timers.firedAt);
        assertEquals(List.of(RewritingTimers.ROWS), timers.queried, "no query sees a part of an entry");
    }

    @Test
    void shouldTellAClosedSessionItsLastMessageOnlyAfterThePausedEntry()
    {
        final RewritingTimers timers = pauseBetweenTimers();
        replica.gate().doWork(nowNs, clientId -> true);
        assertEquals(0, shutOutCount);

        while (timers.firedAt.size() < RewritingTimers.ROWS)
        {
            cycle();
        }
        assertEquals(1, shutOutCount);
    }

    /** The bytes of the log decide at which index the members take their next snapshot. */
    @Test
    void shouldReachTheSameStateAndCountTheSameBytesWhenAnEntryHasPaused()
    {
        pauseBetweenTimers();
        final CommandApplier paused = applyLog(true);
        paused.frozen(false);
        paused.apply(wal.lastIndex(), 1024);
        final CommandApplier calm = applyLog(false);
        assertEquals(calm.stateDigest(), paused.stateDigest());
        assertEquals(calm.appliedBytes(), paused.appliedBytes());

        final CommandApplier replaced = applyLog(true);
        replaced.load();
        assertFalse(replaced.isBetweenTimers(), "a leader's snapshot ends the pause");
    }

    /** Applies the log again. Its last entry fires the timers. */
    private CommandApplier applyLog(final boolean isFrozen)
    {
        final AppliedListener deaf = (AppliedListener)Proxy.newProxyInstance(
            getClass().getClassLoader(), new Class<?>[]{AppliedListener.class}, (proxy, method, arguments) -> null);
        final CommandApplier applier = new CommandApplier(wal, new RewritingTimers(), deaf, 1024);
        applier.start();
        applier.apply(wal.lastIndex() - 1, 1024);
        if (isFrozen)
        {
            applier.freeze();
            applier.frozen(true);
        }
        applier.apply(wal.lastIndex(), 1024);
        assertEquals(isFrozen, applier.isBetweenTimers());
        return applier;
    }

    @Test
    void shouldOverwriteADamagedSnapshotWhenNothingCanBeCommittedWithoutIt()
    {
        start();
        lead();
        put(50);
        replica.takeSnapshot();
        settle();
        final long index = replica.snapshotIndex();
        replica.raft().changeConfiguration(replica.raft().configuration().plusVoter(2, ""));
        disk.flipBit(Arrays.stream(disk.list()).filter(name -> name.contains(".part-")).toList().getLast(), 0, 0);

        boolean wasDamaged = false;
        try (StateRecords records = replica.readSnapshot())
        {
            for (int round = 1; round <= 1_000 && (!wasDamaged || store.isNewestDamaged()); round++)
            {
                replica.raft().step(Messages.ack(2, AckKind.ACCEPTED, replica.raft().term(), 0, round, 1, 0, 0, 0, 0));
                nowNs += 20 * MS;
                cycle();
                wasDamaged |= store.isNewestDamaged();
            }
            assertThrows(SnapshotException.class, records::read);
        }

        assertFalse(store.isNewestDamaged());
        assertEquals(index, SnapshotStore.open(disk, store.config()).newest().index());
    }
}
