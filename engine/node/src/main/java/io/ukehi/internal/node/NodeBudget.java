package io.ukehi.internal.node;

import io.ukehi.internal.aeron.SharedMemory;
import io.ukehi.internal.aeron.stream.ClientStreams;
import io.ukehi.internal.bounded.BufferPool;
import io.ukehi.internal.bounded.StateMemory;
import io.ukehi.internal.connection.MessageSender;
import io.ukehi.internal.connection.TermLengths;
import io.ukehi.internal.os.MachineLimits;
import io.ukehi.internal.replica.BackupStream;
import io.ukehi.internal.replica.ReplicaLimits;
import io.ukehi.internal.replica.Room;
import io.ukehi.internal.replica.RoomPlan;
import io.ukehi.internal.replica.Streams;
import io.ukehi.internal.settings.KeyRoom;
import io.ukehi.internal.shm.DriverDirectory;
import io.ukehi.internal.statemachine.EventJournal;
import io.ukehi.internal.statemachine.Keys;
import io.ukehi.internal.statemachine.Pushes;
import io.ukehi.internal.statemachine.Timers;
import io.ukehi.internal.tcp.TcpLimits;
import io.ukehi.internal.transport.ClientFrontendConfig;
import io.ukehi.node.DriverMode;
import io.ukehi.node.NodeContext;
import io.ukehi.statemachine.Services;
import java.io.File;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.agrona.ErrorHandler;

/**
 * Decides at the start how much memory a node may take for what, from its settings and from what the machine or
 * container gives. The parts that serve clients stay within these shares, so a node that has started does not run out.
 * Lengths are in bytes. The lengths of heap and direct memory apply to one group, and the others to the whole process.
 */
public final class NodeBudget
{
    /** Leaves a place for the timer {@link Services#SPARE_TIMER_ID}. */
    public static final int MAX_TIMER_LIMIT = Services.MAX_TIMERS - 1;

    private static final long MIB = 1 << 20;

    /** Two for queries of clients, and one for those of the embedding program. */
    private static final int READ_QUEUES = 3;
    /** Buffers through which the node reads its log, each for the longest command. */
    private static final int LOG_READERS = 8;
    private static final int SEGMENTS_IN_MEMORY = 3;
    /** Compiled code, classes, stacks and the garbage collector's own tables. */
    private static final long JVM_LENGTH = 128 * MIB;

    /** A snapshot copies the kept replies into one array. */
    private static final long MAX_KEPT_REPLIES_LENGTH = 1 << 30;

    /** Each reader of a snapshot has up to three buffers for a record, and the other sources share three. */
    private static final int SOURCE_BUFFERS = 3 * (BackupStream.LIMIT + 1);

    /** The note beside a snapshot has the journal of events with its names. It is on the heap until it is written. */
    private static final long NOTE_LENGTH = EventJournal.MAX_LENGTH + MIB;

    /** The tables of skipped commands, of topics and of senders' names, and the journal of events with its names. */
    private static final long TABLES_LENGTH = 47 * MIB / 4 + EventJournal.MAX_LENGTH + MIB;

    /** A subscription with the longest filter. */
    private static final long SUBSCRIPTION_LENGTH = 9 * 1024;
    /** Aeron's objects for a stream, and the buffer in which its short messages are assembled. */
    private static final long STREAM_LENGTH = 4 * 1024 + MessageSender.SHORT_LENGTH;
    /** A client's two streams, its outbox with 256 open queries, its first subscriptions, its session and keys. */
    private static final long CLIENT_LENGTH =
        3 * STREAM_LENGTH + 28 * 1024 + Streams.FIRST_OF_CLIENT * SUBSCRIPTION_LENGTH + 8 * 1024;

    /** Bytes before and after a long command or message in the record that a subscriber gets. */
    private static final int RECORD_OVERHEAD = 512;

    /**
     * The longest term buffer. The driver pauses while it frees a stream, which takes some milliseconds at this length.
     */
    private static final int MAX_TERM_LENGTH = 64 * 1024 * 1024;

    /**
     * For all groups. A container without a limit sees the memory of its whole host, which is not its own. And all
     * members have the same keys, so they would run out together.
     */
    private static final long MAX_DEFAULT_KEYS_LIMIT = 2048 * MIB;

    /** On a large machine, clients may use this much shared memory, however few clients the settings allow. */
    private static final long AMPLE_STREAMS_LENGTH = 1024 * MIB;

    /**
     * What the machine or container gives the process.
     *
     * @param sharedFree free bytes where the media driver will have its files.
     * @param disk       size of the data directory's file system; {@link Long#MAX_VALUE} if it does not say.
     */
    public record Machine(long heap, long memory, long sharedFree, long disk)
    {
        public static Machine of(final NodeContext context)
        {
            final String name = context.aeronDirectoryName();
            return new Machine(Runtime.getRuntime().maxMemory(), MachineLimits.memoryBytes(),
                DriverDirectory.usableLength(PartSettings.of(context).isAeronDirectoryOwn ?
                DriverDirectory.choose(name, context.sharedMemoryLength()) : name),
                diskOf(new File(context.dataDirectoryName()).getAbsoluteFile()));
        }

        /** The directory may not exist yet. */
        private static long diskOf(final File directory)
        {
            if (!directory.exists() && null != directory.getParentFile())
            {
                return diskOf(directory.getParentFile());
            }
            return 0 == directory.getTotalSpace() ? Long.MAX_VALUE : directory.getTotalSpace();
        }
    }

    public final int clients;
    final int timerLimit;
    public final long keptRepliesLength;
    public final RoomPlan plan;
    /** The capacities on the disk as it is at the start. */
    final Room room;
    final long diskShare;
    public final long requestPoolLength;
    public final long replyPoolLength;
    public final long subscriberPoolLength;
    /**
     * Shared memory for the streams to and from clients; 0 with an external media driver, whose memory is not this
     * node's.
     */
    final long streamsLength;

    private final NodeContext context;
    private final Machine machine;
    private final long driverLength;
    private final long membersLength;

    public NodeBudget(final NodeContext context, final Machine machine)
    {
        this.context = context;
        this.machine = machine;
        final long heap = machine.heap / context.groups();
        final PartSettings parts = PartSettings.of(context);
        final ClientFrontendConfig frontend = parts.frontendConfig();

        final boolean isExternal = DriverMode.EXTERNAL == context.driverMode();
        final long lengthPerPeer = context.groups() * parts.peersContext().lengthPerPeer();
        driverLength = isExternal ? 0 : SharedMemory.driverLength(context.groups() * context.sessionLimit());
        membersLength = isExternal ? 0 : SharedMemory.membersLength(parts.driverSettings(), lengthPerPeer);
        final long leastKeysLimit = 0 != context.keysLimit() ? context.keysLimit() : Math.max(1, heap / 16 / MIB) * MIB;
        final long spare = machine.memory - lengthWithoutClients(leastKeysLimit);
        final boolean isKeysLimitSet = 0 != context.keysLimit();
        // No capacity may depend on the number of members, or a cluster would refuse a host like its own.
        final long usualMembersLength = isExternal ? 0 : SharedMemory.USUAL_PEERS * lengthPerPeer;
        final long keys = isKeysLimitSet ? leastKeysLimit :
            keysLimitIn(spare + membersLength - usualMembersLength, leastKeysLimit, usualMembersLength);
        final long forStreams = Math.min(spare / 2, machine.memory - lengthWithoutClients(keys));
        streamsLength = isExternal ? 0 : streamsLength(lengthPerPeer, forStreams);
        final long byStreams = isExternal ? Long.MAX_VALUE : ClientStreams.placesIn(streamsLength) / context.groups();
        final int byHeap = Math.clamp(heap / 4 / CLIENT_LENGTH, 1, context.sessionLimit());
        clients = Math.clamp(byStreams, 1, byHeap);

        // No capacity may depend on the free shared memory.
        final long rest = Math.max(heap / 8, heap - fixedHeapLength() - heapForClients(byHeap));
        keptRepliesLength = Math.min(MAX_KEPT_REPLIES_LENGTH, rest / 8);
        timerLimit = 0 != context.timerLimit() ? context.timerLimit() :
            Math.clamp(rest / 4 / Timers.MAX_HEAP_LENGTH, 1, MAX_TIMER_LIMIT);
        requestPoolLength = poolLength(rest, frontend.maxRequestLength());
        replyPoolLength = poolLength(rest, frontend.maxReplyMessageLength());
        subscriberPoolLength = poolLength(rest, RECORD_OVERHEAD + longestMessage());

        plan = new RoomPlan(new Room(context.stateMachine().stateCapacity(), timerLimit, keptRepliesLength, keys),
            0 != context.timerLimit(), isKeysLimitSet, context.pushRetention(), NOTE_LENGTH, context.segmentLength(),
            context.groups(), parts.reservedDisk);
        room = plan.on(machine.disk);
        diskShare = plan.shareOf(machine.disk);
    }

    /**
     * The keys get up to a quarter of the machine's memory, so that a larger heap or state seldom lowers their limit.
     * That is a power of two, so that similar machines have the same one. They leave the clients' streams a quarter of
     * the memory that nothing else needs.
     */
    private long keysLimitIn(final long spare, final long least, final long forMembers)
    {
        // A state machine that names no capacity may still fill the direct memory, by default as much as the heap.
        final long free = spare - (Long.MAX_VALUE == context.stateMachine().stateCapacity() ? machine.heap : 0);
        final long assigned = Math.max(0, context.sharedMemoryLimit() - driverLength - forMembers);
        final long further = Keys.limitFor(Math.max(0, free - Math.max(free / 4, assigned))) / context.groups();
        final long share = Math.min(MAX_DEFAULT_KEYS_LIMIT, Keys.limitFor(machine.memory / 4)) / context.groups();
        return Long.MAX_VALUE == machine.memory ?
            least : Math.clamp(Long.highestOneBit(share), least, least + further / MIB * MIB);
    }

    /** A pool holds at least two long messages, so that one slow client does not hold up all others. */
    private static long poolLength(final long heap, final int longestMessage)
    {
        return Math.max(heap / 40, 2L * BufferPool.capacityFor(longestMessage));
    }

    private long streamsLength(final long lengthPerPeer, final long memory)
    {
        final long least = ClientStreams.lengthFor(context.groups());
        if (0 != context.sharedMemoryLimit())
        {
            return Math.max(least, context.sharedMemoryLimit() - driverLength - membersLength);
        }
        final long free = machine.sharedFree - driverLength - membersLength;
        // A member that restarts has its old and its new streams for some seconds.
        final long byDirectory = free - (0 == membersLength ? free / 16 : Math.min(lengthPerPeer, free / 4));
        final long byMemory = Math.max(SharedMemory.CLIENTS_LENGTH, memory);
        final long busyClientLength = 2 * TermLengths.streamLength(TermLengths.LONG);
        final long wanted = 2L * context.groups() * context.sessionLimit() * busyClientLength;
        return Math.max(least, Math.min(Math.min(byDirectory, byMemory), Math.max(AMPLE_STREAMS_LENGTH, wanted)));
    }

    /** Bytes of direct memory that a node needs without its state machine. */
    public static long directLength(final NodeContext context)
    {
        return CommandRing.ringLength(context.commandQueueLength(), context.maxCommandLength()) +
            Pushes.directLength(context.pushRetention(), context.maxReplyLength()) + context.maxReplyLength() +
            READ_QUEUES * ReplicaLimits.READ_QUEUE_LENGTH_DEFAULT + LOG_READERS * context.maxCommandLength();
    }

    private int longestMessage()
    {
        return Math.max(context.maxCommandLength(), context.maxReplyLength());
    }

    /** The heap that the settings decide: messages for snapshots, subscriptions, and requests that wait. */
    private long fixedHeapLength()
    {
        final long slowAnswers = context.maxReplyLength();
        final long embeddedReply = context.maxReplyLength();
        return 2L * context.pushRetention() + Streams.LIMIT * SUBSCRIPTION_LENGTH +
            ClientFrontendConfig.HELD_QUERIES_LENGTH + (long)SOURCE_BUFFERS * longestMessage() + TABLES_LENGTH +
            NOTE_LENGTH + ReplicaLimits.pendingHeapLength(context.pendingLimit()) + slowAnswers + embeddedReply;
    }

    /** The rings of the kept replies have some slack, and a snapshot copies them. */
    private long heapForReplies()
    {
        return keptRepliesLength * 9 / 4 + 2L * context.maxReplyLength();
    }

    private long heapForClients(final int count)
    {
        final int places = count + ClientFrontendConfig.SPARE_PLACES;
        return places * CLIENT_LENGTH + ClientStreams.streamsFor(0) * STREAM_LENGTH;
    }

    private long heapForTimers()
    {
        return (long)timerLimit * Timers.MAX_HEAP_LENGTH;
    }

    private long heapForLongMessages()
    {
        return requestPoolLength + replyPoolLength + subscriberPoolLength;
    }

    /** Most heap that one group takes without its state machine. */
    long heapLength()
    {
        return heapForClients(clients) + heapForLongMessages() + heapForReplies() + heapForTimers() +
            fixedHeapLength();
    }

    /** A state that has a limit needs as much again for the values that a snapshot has not written yet. */
    private long stateLength()
    {
        final long capacity = context.stateMachine().stateCapacity();
        return Long.MAX_VALUE == capacity ? 0 : 2 * capacity;
    }

    private long logLength()
    {
        return (long)SEGMENTS_IN_MEMORY * context.segmentLength();
    }

    /** The store and the tables have a hash index, and the tables also copy rows for a snapshot. */
    private long indexLength()
    {
        final long capacity = context.stateMachine().stateCapacity();
        return Long.MAX_VALUE == capacity ? 0 : StateMemory.cacheLength(capacity) + StateMemory.copiesLength(capacity);
    }

    private long keysLength(final long limit)
    {
        return Keys.memoryLength(limit, context.maxReplyLength());
    }

    private long lengthWithoutClients(final long limitOfKeys)
    {
        final long ofGroup =
            directLength(context) + stateLength() + indexLength() + logLength() + keysLength(limitOfKeys);
        return machine.heap + context.groups() * ofGroup + JVM_LENGTH + driverLength + membersLength;
    }

    /** Most memory that the process takes. */
    public long totalLength()
    {
        return lengthWithoutClients(room.keys()) + streamsLength;
    }

    /** Null with an external media driver. */
    public ClientStreams newClientStreams(final ErrorHandler errors)
    {
        return 0 == streamsLength ? null : new ClientStreams(
            streamsLength, driverLength, context.groups() * clients,
            Math.max(MAX_TERM_LENGTH, PartSettings.of(context).peersContext().bulkTermLength()),
            reason -> errors.onError(new IllegalStateException("member " + context.memberId() + " " + reason)));
    }

    /** A line for each kind of resource. */
    public List<String> describe()
    {
        final String each = 1 == context.groups() ? "" : " for each group";
        final long heap = machine.heap / context.groups();
        final List<String> lines = new ArrayList<>(List.of(
            "takes " + clientsText() + each + ", and at most " + mib(totalLength()) + " MiB of memory",
            "heap" + each + ": " + mib(heapLength()) + " of " + mib(heap) +
            " MiB (clients " + mib(heapForClients(clients)) + ", long messages " + mib(heapForLongMessages()) +
            ", kept replies " + mib(heapForReplies()) + ", " + timerLimit + " timers " + mib(heapForTimers()) +
            ", other " + mib(fixedHeapLength()) + ")" +
            (heapLength() < heap ? ", and the rest is the state machine's" : ""),
            "direct memory" + each + ": " + mib(directLength(context) + stateLength()) + " MiB (queues " +
            mib(directLength(context)) + ", state " + mib(stateLength()) + "), and beside it " + mib(logLength()) +
                " MiB for the log, up to " + mib(indexLength()) + " MiB for the state's index and copies, and up to " +
                mib(keysLength(room.keys())) + " MiB for " + mib(room.keys()) + " MiB of request keys",
            0 == streamsLength ? "shared memory: the external media driver decides" :
            "shared memory: " + mib(sharedLength()) + " MiB (media driver " + mib(driverLength) + ", members " +
            mib(membersLength) + ", clients " + mib(streamsLength) + ")",
            "TCP ports: at most " + TcpLimits.MACHINE.threads(true, true) + " threads and " +
            TcpLimits.MACHINE.descriptors(true, true) + " descriptors",
            "request keys" + each + ": room for " + KeyRoom.describe(Keys.limitOfCommands(room.keys()),
            TimeUnit.NANOSECONDS.toSeconds(context.keysRetentionNs()), KeyRoom.USUAL_KEY_LENGTH)));
        if (!room.equals(plan.inMemory()))
        {
            lines.add("disk: " + describeDisk() + each);
        }
        return List.copyOf(lines);
    }

    private String describeDisk()
    {
        return mib(machine.disk) + " MiB, which holds snapshots of only " +
            (Long.MAX_VALUE == room.state() ? "" : mib(room.state()) + " MiB of state, ") + mib(room.keys()) +
            " MiB of request keys, " + mib(room.replies()) + " MiB of replies and " + room.timers() + " timers";
    }

    private String clientsText()
    {
        return clients + (1 == clients ? " client" : " clients");
    }

    private long sharedLength()
    {
        return driverLength + membersLength + streamsLength;
    }

    /** What does not fit, each with its remedy. */
    public List<String> warnings()
    {
        final List<String> warnings = new ArrayList<>();
        final boolean isLimited = 0 != context.sharedMemoryLimit() && 0 != streamsLength;
        final String limit = NodeContext.SHARED_MEMORY_LIMIT_PROP_NAME;
        if (totalLength() > machine.memory)
        {
            warnings.add("may take " + mib(totalLength()) + " MiB of memory, and its machine or container has " +
                mib(machine.memory) + " MiB, so the kernel may kill it under load. Give it more memory, or lower " +
                (0 != context.keysLimit() ? NodeContext.KEYS_LIMIT_PROP_NAME + ", " : "") +
                (isLimited ? limit + ", " : "") + "-Xmx and -XX:MaxDirectMemorySize (in UKEHI_JAVA_OPTS)");
        }
        if (isLimited && sharedLength() > machine.sharedFree)
        {
            warnings.add("may take " + mib(sharedLength()) + " MiB of shared memory, and " + mib(machine.sharedFree) +
                " MiB are free, so it may crash when its clients fill them. Give it more shared memory " +
                "(--shm-size), or lower " + limit);
        }
        if (context.groups() * heapLength() > machine.heap)
        {
            warnings.add("may need " + mib(context.groups() * heapLength()) + " MiB of heap, and has " +
                mib(machine.heap) + " MiB, so it may run out of memory under load. Raise -Xmx, or lower " +
                (context.groups() > 1 ? NodeContext.GROUPS_PROP_NAME + ", " : "") +
                (0 != context.timerLimit() ? NodeContext.TIMER_LIMIT_PROP_NAME + ", " : "") +
                NodeContext.PUSH_RETENTION_PROP_NAME + ", or the longest command and reply");
        }
        if (room.keys() < context.keysLimit() || room.timers() < context.timerLimit())
        {
            warnings.add("has a disk of " + describeDisk() + ". Give it a larger disk, or lower " +
                (room.keys() < context.keysLimit() ?
                NodeContext.KEYS_LIMIT_PROP_NAME : NodeContext.TIMER_LIMIT_PROP_NAME));
        }
        if (clients < context.sessionLimit())
        {
            final boolean isHeap = clients >= machine.heap / context.groups() / 4 / CLIENT_LENGTH;
            final long wanted =
                driverLength + membersLength + ClientStreams.lengthFor(context.groups() * context.sessionLimit());
            warnings.add("has memory for " + clientsText() + " instead of " + context.sessionLimit() + ". " +
                (isHeap ? "Give it more heap (-Xmx)" : !isLimited ? "Give it more shared memory (--shm-size)" :
                "Raise " + limit + " from " + context.sharedMemoryLimit() + " bytes to " + (mib(wanted) + 1) + "m") +
                ", or lower " + NodeContext.SESSION_LIMIT_PROP_NAME);
        }
        return warnings;
    }

    private static long mib(final long length)
    {
        return (length + MIB / 2) / MIB;
    }
}
