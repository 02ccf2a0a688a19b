package io.ukehi.kv;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.ukehi.internal.observe.Lookahead;
import io.ukehi.internal.assertion.Invariant;
import io.ukehi.internal.assertion.SingleStart;
import io.ukehi.internal.observe.StateObserver;
import io.ukehi.internal.settings.Settings;
import io.ukehi.internal.table.Arena;
import io.ukehi.internal.table.MemoryRule;
import io.ukehi.internal.table.SnapshotWalk;
import io.ukehi.internal.table.Tree;
import io.ukehi.internal.table.TreeRecord;
import io.ukehi.statemachine.CommandHeader;
import io.ukehi.statemachine.Reply;
import io.ukehi.statemachine.Services;
import io.ukehi.statemachine.SessionEnd;
import io.ukehi.statemachine.SnapshotLoader;
import io.ukehi.statemachine.SnapshotTask;
import io.ukehi.statemachine.StateMachine;
import java.util.Arrays;
import java.util.concurrent.Future;
import java.util.function.Function;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A replicated map from keys to values, which is ordered by the bytes of the keys and kept off the heap.
 * {@link KvCodec} describes its commands and replies.
 * <p>
 * Commands come from clients. Every replica answers an invalid one, or one with a key or value that is too long, in the
 * same way, and changes nothing. The size of the store is limited: a command that would make it larger is refused with
 * {@link KvStatus#FULL}, while reads and deletes continue. The limit applies to {@link #usedBytes()}, which depends on
 * the content alone, so that all replicas refuse the same command. The members agree on one limit, which follows the
 * voters' capacities. The real memory ({@link #memoryBytes()}) is usually a little more, and at most twice
 * the limit plus 10 MiB. That includes the old values that a snapshot still needs: commands wait if there is no room
 * for more of them. A hash index of the used keys takes up to an eighth of the limit in native memory.
 * <p>
 * A node that runs the store must allow replies of {@link KvCodec#MAX_REPLY_LENGTH}. All methods are called by the
 * duty-cycle thread. A command takes O(log n) time plus the time to copy its bytes, or for a scan those of its reply.
 * Nothing is allocated on the heap, except a few objects for each 2 MiB by which the store grows.
 */
public final class KvStateMachine implements StateMachine
{
    /** The limit of a store that may grow without bound. */
    public static final long UNBOUNDED = Long.MAX_VALUE;

    /**
     * Bytes that an entry counts in addition to key and value: about the length of its header and its slot. If the key
     * expires, its length and this number count twice.
     */
    public static final int ENTRY_OVERHEAD = MemoryRule.RECORD_OVERHEAD;

    /** First state machine version with WATCH, TXN and keys that expire. */
    static final int WATCH_RULES = 1;
    /** First state machine version with the condition {@link KvCodec#EXPECT_NO_LOCK}. */
    static final int NO_LOCK_RULES = 2;
    /**
     * First state machine version in which a lock lasts for its whole lease, is a key that expires then, and is safe
     * from other writes. Each key is then gone from the moment of its expiry, however late its timer is.
     */
    static final int WHOLE_LEASE_RULES = 3;

    /** So many expired keys make room for the longest command. A store far above a lowered limit waits for timers. */
    private static final int MAX_REMOVALS = KvCodec.MAX_COMMAND_LENGTH / ENTRY_OVERHEAD;

    // Digest of an empty store. It must not be 0, which means "no digest".
    private static final long EMPTY_DIGEST = 0x756B_6568_692D_6B76L;

    /** Number of stores that share the memory of the process; 0 if the program has given a limit. */
    private final int stores;
    private final SingleStart starts = new SingleStart();
    private long capacity;
    private long maxUsedBytes;
    private final Arena arena = newArena();
    private final Tree tree = new Tree(arena);
    private final KvFinder finder = new KvFinder(arena, tree);
    private final KvCommandDecoder command = new KvCommandDecoder();
    private final KvLocks locks = new KvLocks(arena);
    private final KvLockCommands lockCommands = new KvLockCommands(this, locks, command);
    private final KvReads reads = new KvReads(this, command);
    private final KvChanges changes = new KvChanges();
    // For watches of clients that may only read. No part of the replicated state.
    private volatile Function<byte[], Future<?>> watchStarter;
    private Future<?> watchStart;
    private boolean wasWatchRefused;
    private final SnapshotWalk walk = new SnapshotWalk(arena, tree, null);
    private final KvSnapshot snapshot = new KvSnapshot(this, walk);
    private final KvTransactions transactions = new KvTransactions(this, command);
    private final KvExpiry expiry = new KvExpiry(this);
    private final KvBlocks blocks = new KvBlocks(tree, finder, locks, expiry, walk);
    private int versionInForce;
    /** Whether the present command was refused for want of room. */
    private boolean isFull;
    private long usedBytes = 0;
    private long hashSum = 0;
    /** Highest version of any record that was ever written. */
    private long lastVersion = 0;

    /**
     * Creates a store that may use all direct memory of this process, or its share if the member has several groups.
     */
    public KvStateMachine()
    {
        this(1, UNBOUNDED);
    }

    /**
     * Creates a store with a given limit.
     *
     * @param maxUsedBytes the limit of {@link #usedBytes()}, 0 or more. {@link #UNBOUNDED} sets no limit, but then a
     *                     node stops when it runs out of memory. The voters agree on one limit. If a cluster
     *                     is upgraded from a version whose members do not agree on a limit, all members must have the
     *                     same limit until each has taken a snapshot after the upgrade.
     */
    public KvStateMachine(final long maxUsedBytes)
    {
        this(0, maxUsedBytes);
    }

    /** A program may create its store before anything else of Ukehi. */
    private static Arena newArena()
    {
        Settings.checkJvm();
        return new Arena();
    }

    private KvStateMachine(final int stores, final long maxUsedBytes)
    {
        if (maxUsedBytes < 0)
        {
            throw new IllegalArgumentException("maxUsedBytes must not be negative: " + maxUsedBytes);
        }
        this.stores = stores;
        this.capacity = 0 == stores ? maxUsedBytes : MemoryRule.capacity(MemoryRule.direct() / stores, 0);
        this.maxUsedBytes = maxUsedBytes;
        finder.cache.limitBy(capacity);
    }

    /**
     * Creates one of several stores that share the direct memory of this process, as when a whole cluster runs in it.
     *
     * @param stores the number of stores, 1 or more.
     */
    public static KvStateMachine oneOf(final int stores)
    {
        if (stores < 1)
        {
            throw new IllegalArgumentException("stores must be 1 or more: " + stores);
        }
        return new KvStateMachine(stores, UNBOUNDED);
    }

    @Override
    public int maxReplyLength()
    {
        return KvCodec.MAX_REPLY_LENGTH;
    }

    @Override
    public void onMemoryPlan(final int groups, final long nodeBytes)
    {
        // A second node that gets this store must not change the plan of the first.
        if (stores > 0 && !starts.isStarted())
        {
            capacity = MemoryRule.capacity(MemoryRule.direct() / Math.max(stores, groups), nodeBytes);
            finder.cache.limitBy(capacity);
        }
    }

    @Override
    public int rulesVersion()
    {
        return WHOLE_LEASE_RULES;
    }

    @Override
    public void onRulesVersion(final int version)
    {
        versionInForce = version;
    }

    @Override
    public void onStart(final Services services)
    {
        starts.start();
        changes.start(services);
        if (services instanceof final Lookahead.Host host)
        {
            host.lookAheadWith(finder);
        }
        if (services instanceof final StateObserver observer)
        {
            observer.onStart(new KvView(this));
        }
        expiry.start(services);
    }

    @Override
    public long stateCapacity()
    {
        return capacity;
    }

    @Override
    public long stateSize()
    {
        return usedBytes;
    }

    @Override
    public void onStateLimit(final long maxBytes)
    {
        maxUsedBytes = maxBytes;
    }

    @Override
    public void onCommand(
        final CommandHeader header, final DirectBuffer buffer, final int offset, final int length, final Reply reply)
    {
        int status = command.wrap(buffer, offset, length);
        if (!command.isKnownIn(header.rulesVersion()))
        {
            // Members that do not know this command give the same answer.
            status = KvStatus.MALFORMED;
        }
        if (KvStatus.OK != status)
        {
            answer(reply, status, KvCodec.NO_VERSION);
            return;
        }
        expiry.beginCommand(header);
        execute(header, buffer, offset, length, reply);
        // A refused command has changed nothing, so it can run again when expired keys have made room.
        for (int count = 1; isFull && count <= MAX_REMOVALS && expiry.removeExpired(count); count *= 2)
        {
            command.wrap(buffer, offset, length);
            execute(header, buffer, offset, length, reply);
        }
        expiry.setTimer();
        walk.discard(SnapshotWalk.DISCARDS_PER_CHANGE);
        arena.compact(blocks);
    }

    private void execute(
        final CommandHeader header, final DirectBuffer buffer, final int offset, final int length, final Reply reply)
    {
        isFull = false;
        switch (command.op)
        {
            case KvCodec.OP_PUT -> store(locate(), header, reply);
            case KvCodec.OP_GET -> reads.onGet(reply);
            case KvCodec.OP_DELETE -> onDelete(header, reply);
            case KvCodec.OP_CAS -> onCas(header, reply);
            case KvCodec.OP_SCAN -> reads.onScan(header.index(), reply);
            case KvCodec.OP_ACQUIRE -> lockCommands.onAcquire(header, reply);
            case KvCodec.OP_RENEW -> lockCommands.onRenew(header, reply);
            case KvCodec.OP_RELEASE -> lockCommands.onRelease(header, reply);
            case KvCodec.OP_DIGEST -> answer(reply, KvStatus.OK, stateDigest());
            case KvCodec.OP_WATCH -> onWatch(header, reply);
            case KvCodec.OP_TXN -> transactions.onTransaction(header, buffer, offset, length, reply);
            case KvCodec.OP_EXPIRY -> answer(reply, KvStatus.MALFORMED, KvCodec.NO_VERSION);
            default -> throw new IllegalStateException("the decoder has accepted the unknown operation " + command.op);
        }
    }

    /** Frees some of the old values that an abandoned snapshot has left. */
    @Override
    public int doBackgroundWork(final long nowNs)
    {
        return walk.discard(SnapshotWalk.DISCARDS_PER_CYCLE) > 0 ? 1 : NO_BACKGROUND_WORK;
    }

    /** Removes a key that has expired. */
    @Override
    public void onTimer(final CommandHeader header, final long timerId)
    {
        expiry.onTimer();
    }

    /** Answers GET, SCAN, DIGEST and EXPIRY. Other operations would change the state, so they are malformed here. */
    @Override
    public boolean onQuery(
        final long index, final DirectBuffer buffer, final int offset, final int length, final Reply reply)
    {
        final int status = command.wrap(buffer, offset, length);
        if (KvStatus.OK != status)
        {
            answer(reply, status, KvCodec.NO_VERSION);
            return true;
        }
        expiry.beginQuery(versionInForce);
        switch (command.op)
        {
            case KvCodec.OP_GET -> reads.onGet(reply);
            case KvCodec.OP_SCAN -> reads.onScan(index, reply);
            case KvCodec.OP_DIGEST -> answer(reply, KvStatus.OK, stateDigest());
            case KvCodec.OP_EXPIRY -> reads.onExpiry(reply);
            case KvCodec.OP_WATCH -> onWatchQuery(index, reply);
            default -> answer(reply, KvStatus.MALFORMED, KvCodec.NO_VERSION);
        }
        return true;
    }

    /** Only a wrapper calls this. It does not tell why the session has ended, so every lease lasts. */
    @Override
    public void onSessionClosed(final long sessionId, final long clusterTimeNs)
    {
        onSessionClosed(sessionId, clusterTimeNs, SessionEnd.EXPIRED);
    }

    /** Unless the client has closed the session, its program may still rely on its locks, so those stay. */
    @Override
    public void onSessionClosed(final long sessionId, final long clusterTimeNs, final SessionEnd reason)
    {
        lockCommands.onSessionClosed(sessionId, SessionEnd.CLOSED_BY_CLIENT != reason);
        expiry.setTimer();
    }

    /**
     * Returns the sum of the 64-bit hashes of all entries, each over the key, its value and the time at which it
     * expires. The sum is equal on replicas with equal content, regardless of their history. It leaves out versions,
     * which follow from the log. It is never 0, and takes constant time.
     */
    @Override
    public long stateDigest()
    {
        final long digest = EMPTY_DIGEST + hashSum;
        return 0 == digest ? EMPTY_DIGEST : digest;
    }

    @Override
    public SnapshotTask onTakeSnapshot()
    {
        snapshot.begin(lastVersion);
        return snapshot;
    }

    /** Returns true, except while the old values that a snapshot still needs fill the memory. */
    @Override
    public boolean isAppliedDuringSnapshot()
    {
        return !walk.hasKept() || MemoryRule.hasRoom(arena.allocatedBytes(), capacity);
    }

    @Override
    public SnapshotLoader onLoadSnapshot()
    {
        walk.forget();
        arena.clear();
        finder.cache.clear();
        arena.beginLoading(capacity);
        tree.reset();
        locks.reset();
        expiry.reset();
        usedBytes = 0;
        hashSum = 0;
        lastVersion = 0;
        return new SnapshotLoader()
        {
            @Override
            public void onRecord(final DirectBuffer buffer, final int offset, final int length)
            {
                snapshot.load(buffer, offset, length);
                arena.compact(blocks);
            }

            @Override
            public boolean isReady()
            {
                return !arena.isAwaitingMemory();
            }

            @Override
            public void onEnd()
            {
                arena.endLoading();
                expiry.onLoaded();
            }
        };
    }

    /** Counts a record that was loaded and is in the tree. */
    void onLoaded(final long record, final long hash, final long version)
    {
        locks.onWritten(record);
        expiry.onWritten(record);
        hashSum += hash;
        usedBytes += usedBytesOf(record);
        lastVersion = Math.max(lastVersion, version);
    }

    /** Frees the memory. */
    @Override
    public void onStop()
    {
        if (starts.stop())
        {
            walk.forget();
            finder.cache.clear();
            arena.close();
        }
    }

    /** Returns the number of keys that take memory. An expired key does so until it is removed, a moment later. */
    public long size()
    {
        return tree.size();
    }

    /**
     * Returns the bytes of all keys and values, plus {@link #ENTRY_OVERHEAD} for each pair. The limit applies to this
     * number.
     */
    public long usedBytes()
    {
        return usedBytes;
    }

    /** Returns the bytes of direct memory that the store uses. The number may differ between replicas. */
    public long memoryBytes()
    {
        return arena.capacity();
    }

    Arena arena()
    {
        return arena;
    }

    Tree tree()
    {
        return tree;
    }

    /** Members of versions without watches answer in the same way, and change nothing. */
    private void onWatch(final CommandHeader header, final Reply reply)
    {
        final boolean isDone = header.rulesVersion() >= WATCH_RULES && changes.begin();
        wasWatchRefused = !isDone;
        answer(reply, isDone ? KvStatus.OK : KvStatus.MALFORMED, isDone ? header.index() : KvCodec.NO_VERSION);
    }

    /** A client that may not send the command asks whether the changes are published. */
    private void onWatchQuery(final long index, final Reply reply)
    {
        final Function<byte[], Future<?>> submit = watchStarter;
        if (changes.isKnownToBePublished || null == submit || wasWatchRefused)
        {
            wasWatchRefused = false;
            answer(reply, changes.isKnownToBePublished ? KvStatus.OK : KvStatus.MALFORMED, index);
            return;
        }
        // The client asks again and again while the command is in flight.
        if (null == watchStart || watchStart.isDone())
        {
            final ExpandableArrayBuffer watch = new ExpandableArrayBuffer();
            final int length = KvCodec.encodeWatch(watch, 0);
            watchStart = submit.apply(Arrays.copyOf(watch.byteArray(), length));
        }
        answer(reply, KvStatus.NOT_FOUND, index);
    }

    /**
     * Lets clients with the role read open the store's first watch. That takes a command, which they may not send, so
     * the member sends it for them. Any thread may call this.
     *
     * @param submit the {@code submit} of this store's node. It is called on the node's thread, and must not wait.
     */
    public void startWatchesWith(final Function<byte[], Future<?>> submit)
    {
        watchStarter = submit;
    }

    private void onDelete(final CommandHeader header, final Reply reply)
    {
        final long record = locate();
        if (Arena.NULL == record || command.isBreakingLock() && !locks.isLock(record))
        {
            answer(reply, KvStatus.NOT_FOUND, KvCodec.NO_VERSION);
            return;
        }
        if (!command.isBreakingLock() && isProtected(record, header))
        {
            answer(reply, KvStatus.HELD, KvCodec.NO_VERSION);
            return;
        }
        answer(reply, KvStatus.OK, TreeRecord.version(arena.chunk(record), Arena.offset(record)));
        remove(record);
    }

    private void onCas(final CommandHeader header, final Reply reply)
    {
        final long record = locate();
        if (isExpected(record, command.expectation, command.expectedOffset, command.expectedLength))
        {
            store(record, header, reply);
        }
        else if (Arena.NULL == record)
        {
            answer(reply, KvStatus.CAS_MISMATCH, KvCodec.NO_VERSION);
        }
        else
        {
            reads.answerWithValue(reply, KvStatus.CAS_MISMATCH, record);
        }
    }

    /** The record of the command's key, unless it has expired. */
    long locate()
    {
        final long record = finder.find(command.buffer, command.keyOffset, command.keyLength);
        if (!expiry.isExpired(record))
        {
            return record;
        }
        if (!expiry.isCommand())
        {
            return Arena.NULL;
        }
        remove(record);
        return finder.find(command.buffer, command.keyOffset, command.keyLength);
    }

    boolean isExpired(final long record)
    {
        return expiry.isExpired(record);
    }

    /** Whether a record is a held lock, which writes and deletions must leave alone. */
    boolean isProtected(final long record, final CommandHeader header)
    {
        return Arena.NULL != record && locks.isLock(record) && header.rulesVersion() >= WHOLE_LEASE_RULES &&
            header.clusterTimeNs() < locks.leaseEndNs(record);
    }

    /** Whether a record is what a command expects: a kind of condition, and a value or version in the command. */
    boolean isExpected(final long record, final int expectation, final int expectedOffset, final int expectedLength)
    {
        if (KvCodec.EXPECT_NO_LOCK == expectation)
        {
            return Arena.NULL == record || !locks.isLock(record);
        }
        if (KvCodec.EXPECT_ABSENT == expectation || Arena.NULL == record)
        {
            return KvCodec.EXPECT_ABSENT == expectation && Arena.NULL == record;
        }
        final UnsafeBuffer chunk = arena.chunk(record);
        final int offset = Arena.offset(record);
        if (KvCodec.EXPECT_VERSION == expectation)
        {
            return TreeRecord.version(chunk, offset) == command.buffer.getLong(expectedOffset, LITTLE_ENDIAN);
        }
        return 0 == TreeRecord.compare(
            chunk, TreeRecord.valueOffset(chunk, offset), TreeRecord.valueLength(chunk, offset),
            command.buffer, expectedOffset, expectedLength);
    }

    /** Sets the value of the key just located to that of the command. The key has the given record or none. */
    private void store(final long oldRecord, final CommandHeader header, final Reply reply)
    {
        if (isProtected(oldRecord, header))
        {
            answer(reply, KvStatus.HELD, KvCodec.NO_VERSION);
            return;
        }
        final long index = header.index();
        final boolean isDone = set(
            oldRecord, index, command.buffer, command.valueOffset, command.valueLength);
        answer(reply, isDone ? KvStatus.OK : KvStatus.FULL, isDone ? index : KvCodec.NO_VERSION);
    }

    /**
     * Sets the value of the key just located, which has the given record or none. Returns false if the store is full.
     */
    boolean set(
        final long oldRecord, final long index, final DirectBuffer value, final int valueOffset, final int valueLength)
    {
        final long oldBytes = Arena.NULL == oldRecord ? 0 : usedBytesOf(oldRecord);
        final boolean hasRoom = hasRoomFor(usedBytes(command.keyLength, valueLength, 0 != command.expiryNs) - oldBytes);
        if (hasRoom)
        {
            replace(oldRecord, index, value, valueOffset, valueLength);
        }
        return hasRoom;
    }

    /** Whether the store may grow by so many bytes. It may always shrink, even if it exceeds a lowered limit. */
    boolean hasRoomFor(final long growth)
    {
        isFull = growth > 0 && usedBytes > maxUsedBytes - growth;
        return !isFull;
    }

    /** As {@link #set}, for a store that has room. */
    void replace(
        final long oldRecord, final long index, final DirectBuffer value, final int valueOffset, final int valueLength)
    {
        final long oldBytes = Arena.NULL == oldRecord ? 0 : usedBytesOf(oldRecord);
        if (Arena.NULL != oldRecord)
        {
            locks.onRemoved(oldRecord);
            expiry.onRemoved(oldRecord);
        }
        final int length = TreeRecord.length(command.keyLength, valueLength, 0 != command.expiryNs);
        if (Arena.NULL == oldRecord)
        {
            final long record = arena.allocate(length);
            write(record, index, value, valueOffset, valueLength);
            tree.insert(record);
        }
        else if (Arena.isSameBlock(length, TreeRecord.length(arena, oldRecord)) && !walk.isNeeded(oldRecord))
        {
            hashSum -= TreeRecord.hash(arena.chunk(oldRecord), Arena.offset(oldRecord));
            usedBytes -= oldBytes;
            write(oldRecord, index, value, valueOffset, valueLength);
        }
        else
        {
            final long record = arena.allocate(length);
            write(record, index, value, valueOffset, valueLength);
            finder.replace(oldRecord, record);
            release(oldRecord);
        }
    }

    /** Removes a record of the tree. */
    void remove(final long record)
    {
        locks.onRemoved(record);
        expiry.onRemoved(record);
        changes.onRemoved(arena, record);
        finder.remove(record);
        release(record);
    }

    /** Fills a block with the command's key and a value, and counts it. */
    private void write(
        final long record, final long index, final DirectBuffer value, final int valueOffset, final int valueLength)
    {
        final int keyLength = command.keyLength;
        final UnsafeBuffer chunk = arena.chunk(record);
        final int offset = Arena.offset(record);
        final int keyOffset = offset + TreeRecord.KEY_OFFSET;
        TreeRecord.putLengths(chunk, offset, keyLength, valueLength, command.expiryNs);
        chunk.putLong(offset + TreeRecord.VERSION_OFFSET, index);
        chunk.putBytes(keyOffset, command.buffer, command.keyOffset, keyLength);
        chunk.putBytes(keyOffset + keyLength, value, valueOffset, valueLength);
        final long hash = TreeRecord.hashOf(chunk, offset);
        chunk.putLong(offset + TreeRecord.HASH_OFFSET, hash);
        hashSum += hash;
        usedBytes += usedBytesOf(record);
        lastVersion = index;
        locks.onWritten(record);
        expiry.onWritten(record);
        changes.onWritten(chunk, keyOffset, keyLength, valueLength);
    }

    /** No longer counts a record, and frees its block unless a snapshot still needs it. */
    private void release(final long record)
    {
        hashSum -= TreeRecord.hash(arena.chunk(record), Arena.offset(record));
        usedBytes -= usedBytesOf(record);
        Invariant.check(usedBytes >= 0, "no more is taken out than was put in", usedBytes);
        walk.release(record);
    }

    long usedBytesOf(final long record)
    {
        final UnsafeBuffer chunk = arena.chunk(record);
        final int offset = Arena.offset(record);
        return usedBytes(TreeRecord.keyLength(chunk, offset), TreeRecord.valueLength(chunk, offset),
            TreeRecord.isExpiring(chunk, offset));
    }

    /** What a key and its value count. One that expires is also in an index. */
    static long usedBytes(final int keyLength, final int valueLength, final boolean isExpiring)
    {
        return valueLength + (isExpiring ? 2L : 1L) * (keyLength + ENTRY_OVERHEAD);
    }

    int valueLength(final long record)
    {
        return TreeRecord.valueLength(arena.chunk(record), Arena.offset(record));
    }

    void answer(final Reply reply, final int status, final long version)
    {
        final MutableDirectBuffer buffer = reply.buffer(KvCodec.REPLY_HEADER_LENGTH);
        KvCodec.putReplyHeader(buffer, status, command.op, 0, 0, version);
        reply.length(KvCodec.REPLY_HEADER_LENGTH);
    }

    /** Answers with a cluster time as the value. */
    void answer(final Reply reply, final int status, final long version, final long timeNs)
    {
        final MutableDirectBuffer buffer = reply.buffer(KvCodec.LOCK_REPLY_LENGTH);
        KvCodec.putReplyHeader(buffer, status, command.op, 0, Long.BYTES, version);
        buffer.putLong(KvCodec.REPLY_HEADER_LENGTH, timeNs, LITTLE_ENDIAN);
        reply.length(KvCodec.LOCK_REPLY_LENGTH);
    }
}
