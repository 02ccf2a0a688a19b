package io.ukehi.node;

import io.ukehi.internal.Setting;
import io.ukehi.internal.consensus.RaftConfig;
import io.ukehi.internal.records.IdentityFile;
import io.ukehi.internal.replica.SnapshotPolicy;
import io.ukehi.internal.snapshot.SnapshotConfig;
import io.ukehi.internal.transport.PeerEndpoint;
import io.ukehi.log.CorruptionPolicy;
import io.ukehi.log.Durability;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.agrona.BitUtil;
import org.agrona.Strings;

/** What a member stores: the part of {@link NodeContext} about the log and snapshots. */
abstract sealed class StorageSettings extends ReplicationSettings permits NodeContext
{
    public static final String DATA_DIR_PROP_NAME = "ukehi.data.dir";
    static final Setting<String> DATA_DIR = ALL.text(DATA_DIR_PROP_NAME, null);

    /**
     * Directory on a local disk; {@code ukehi-data/node-ID} if not set. Created if necessary, locked while the node
     * runs.
     */
    public NodeContext dataDirectoryName(final String value)
    {
        return set(DATA_DIR, value);
    }

    public String dataDirectoryName()
    {
        return settings.get(DATA_DIR);
    }

    public static final String DURABILITY_PROP_NAME = "ukehi.durability";
    static final Setting<Durability> DURABILITY = ALL.choice(DURABILITY_PROP_NAME, Durability.BATCH);

    /**
     * When an entry counts as durable. ASYNC: the operating system has it; it survives the process but not the machine.
     * BATCH: forced to disk together with others, by a separate thread. EVERY: the node forces each batch before it
     * continues.
     */
    public NodeContext durability(final Durability value)
    {
        return set(DURABILITY, value);
    }

    public Durability durability()
    {
        return settings.get(DURABILITY);
    }

    public static final String FORCE_PAUSE_PROP_NAME = "ukehi.force.pause";
    static final Setting<Long> FORCE_PAUSE = ALL.time(FORCE_PAUSE_PROP_NAME, 0, 0, 10 * MS);

    /**
     * With BATCH: pause after a force of the log during which more entries came. Batches are then fewer and larger, for
     * members that share a disk, and for disks with few operations per second.
     */
    public NodeContext forcePauseNs(final long value)
    {
        return set(FORCE_PAUSE, value);
    }

    public long forcePauseNs()
    {
        return settings.get(FORCE_PAUSE);
    }

    public static final String CORRUPTION_POLICY_PROP_NAME = "ukehi.corruption.policy";
    static final Setting<CorruptionPolicy> CORRUPTION_POLICY = ALL.choice(
        CORRUPTION_POLICY_PROP_NAME, CorruptionPolicy.TRUNCATE_TO_LAST_GOOD);

    /** What a start does with damaged data. */
    public NodeContext corruptionPolicy(final CorruptionPolicy value)
    {
        return set(CORRUPTION_POLICY, value);
    }

    public CorruptionPolicy corruptionPolicy()
    {
        return settings.get(CORRUPTION_POLICY);
    }

    public static final String REPAIR_TIMEOUT_PROP_NAME = "ukehi.repair.timeout";
    static final Setting<Long> REPAIR_TIMEOUT = ALL.time(REPAIR_TIMEOUT_PROP_NAME, 30 * SECOND, 1);

    /** How long a reader waits for other members to repair a damaged entry before the node stops. */
    public NodeContext repairTimeoutNs(final long value)
    {
        return set(REPAIR_TIMEOUT, value);
    }

    public long repairTimeoutNs()
    {
        return settings.get(REPAIR_TIMEOUT);
    }

    public static final String SLOW_DISK_THRESHOLD_PROP_NAME = "ukehi.slow.disk.threshold";
    static final Setting<Long> SLOW_DISK_THRESHOLD = ALL.time(SLOW_DISK_THRESHOLD_PROP_NAME, 250 * MS, 0);

    /** A leader's disk is slow if an entry takes longer to become durable. 0: never. */
    public NodeContext slowDiskThresholdNs(final long value)
    {
        return set(SLOW_DISK_THRESHOLD, value);
    }

    public long slowDiskThresholdNs()
    {
        return settings.get(SLOW_DISK_THRESHOLD);
    }

    public static final String SLOW_DISK_TIMEOUT_PROP_NAME = "ukehi.slow.disk.timeout";
    static final Setting<Long> SLOW_DISK_TIMEOUT = ALL.time(SLOW_DISK_TIMEOUT_PROP_NAME, 5 * SECOND, 1);

    /** A leader whose disk is slow for so long hands over leadership. */
    public NodeContext slowDiskTimeoutNs(final long value)
    {
        return set(SLOW_DISK_TIMEOUT, value);
    }

    public long slowDiskTimeoutNs()
    {
        return settings.get(SLOW_DISK_TIMEOUT);
    }

    /** A node holds three segments in memory. Longer ones take longer to touch for the first time. */
    private static final int SEGMENT_LENGTH_DEFAULT = 16 * 1024 * 1024;

    public static final String SEGMENT_LENGTH_PROP_NAME = "ukehi.segment.length";
    static final Setting<Long> SEGMENT_LENGTH = ALL.size(
        SEGMENT_LENGTH_PROP_NAME, SEGMENT_LENGTH_DEFAULT, 4096, Integer.MAX_VALUE);

    /**
     * Length of a log file: a multiple of 4096 that holds the longest command. If it is not set and the longest command
     * needs more, it is 32 MiB. Two files are prepared at any time, and up to eight old ones are kept for reuse.
     */
    public NodeContext segmentLength(final int value)
    {
        return set(SEGMENT_LENGTH, value);
    }

    public int segmentLength()
    {
        return settings.intOf(SEGMENT_LENGTH);
    }

    public static final String SNAPSHOT_ENTRIES_PROP_NAME = "ukehi.snapshot.entries";
    static final Setting<Long> SNAPSHOT_ENTRIES = ALL.number(
        SNAPSHOT_ENTRIES_PROP_NAME, SnapshotPolicy.ENTRIES_DEFAULT, 0, Long.MAX_VALUE);

    /**
     * A snapshot is due at multiples of this number of entries, or less often if {@code ukehi.snapshot.log.percent}
     * says so. 0: not by entries.
     */
    public NodeContext snapshotEntries(final long value)
    {
        return set(SNAPSHOT_ENTRIES, value);
    }

    public long snapshotEntries()
    {
        return settings.get(SNAPSHOT_ENTRIES);
    }

    public static final String SNAPSHOT_LENGTH_PROP_NAME = "ukehi.snapshot.length";
    static final Setting<Long> SNAPSHOT_LENGTH = ALL.size(SNAPSHOT_LENGTH_PROP_NAME, 0, 0, Integer.MAX_VALUE);

    /** A snapshot is due after so many bytes of applied log. 0: not by length. */
    public NodeContext snapshotLength(final int value)
    {
        return set(SNAPSHOT_LENGTH, value);
    }

    public int snapshotLength()
    {
        return settings.intOf(SNAPSHOT_LENGTH);
    }

    public static final String SNAPSHOT_INTERVAL_PROP_NAME = "ukehi.snapshot.interval";
    static final Setting<Long> SNAPSHOT_INTERVAL = ALL.time(SNAPSHOT_INTERVAL_PROP_NAME, 0, 0);

    /** A snapshot is due after this time. 0ns: not by time. */
    public NodeContext snapshotIntervalNs(final long value)
    {
        return set(SNAPSHOT_INTERVAL, value);
    }

    public long snapshotIntervalNs()
    {
        return settings.get(SNAPSHOT_INTERVAL);
    }

    public static final String SNAPSHOT_MIN_ENTRIES_PROP_NAME = "ukehi.snapshot.min.entries";
    static final Setting<Long> SNAPSHOT_MIN_ENTRIES = ALL.number(SNAPSHOT_MIN_ENTRIES_PROP_NAME, 1, 0, Long.MAX_VALUE);

    /** No snapshot is due with fewer new entries. */
    public NodeContext snapshotMinEntries(final long value)
    {
        return set(SNAPSHOT_MIN_ENTRIES, value);
    }

    public long snapshotMinEntries()
    {
        return settings.get(SNAPSHOT_MIN_ENTRIES);
    }

    public static final String SNAPSHOT_LOG_PERCENT_PROP_NAME = "ukehi.snapshot.log.percent";
    static final Setting<Long> SNAPSHOT_LOG_PERCENT = ALL.number(
        SNAPSHOT_LOG_PERCENT_PROP_NAME, SnapshotPolicy.LOG_PERCENT_DEFAULT, 0, SnapshotPolicy.MAX_LOG_PERCENT);

    /**
     * No snapshot is due by entries before the log since the last one has this percentage of that snapshot's size. At
     * 100, snapshots write no more than the log does. 0: no such condition.
     */
    public NodeContext snapshotLogPercent(final long value)
    {
        return set(SNAPSHOT_LOG_PERCENT, value);
    }

    public long snapshotLogPercent()
    {
        return settings.get(SNAPSHOT_LOG_PERCENT);
    }

    public static final String SNAPSHOT_LOG_MAX_PROP_NAME = "ukehi.snapshot.log.max";
    static final Setting<Long> SNAPSHOT_LOG_MAX = ALL.size(
        SNAPSHOT_LOG_MAX_PROP_NAME, SnapshotPolicy.MAX_LOG_BYTES_DEFAULT, 1, Integer.MAX_VALUE);

    /** So much log since the last snapshot is always enough. */
    public NodeContext snapshotLogMax(final int value)
    {
        return set(SNAPSHOT_LOG_MAX, value);
    }

    public int snapshotLogMax()
    {
        return settings.intOf(SNAPSHOT_LOG_MAX);
    }

    public static final String SNAPSHOT_WRITE_RATE_PROP_NAME = "ukehi.snapshot.write.rate";
    static final Setting<Long> SNAPSHOT_WRITE_RATE = ALL.size(
        SNAPSHOT_WRITE_RATE_PROP_NAME, SnapshotPolicy.WRITE_RATE_DEFAULT,
        SnapshotConfig.CHUNK_LENGTH_DEFAULT, Integer.MAX_VALUE);

    /** Highest rate of writing a snapshot, per second. */
    public NodeContext snapshotWriteRate(final int value)
    {
        return set(SNAPSHOT_WRITE_RATE, value);
    }

    public int snapshotWriteRate()
    {
        return settings.intOf(SNAPSHOT_WRITE_RATE);
    }

    public static final String SNAPSHOT_RETENTION_PROP_NAME = "ukehi.snapshot.retention";
    static final Setting<Long> SNAPSHOT_RETENTION = ALL.number(
        SNAPSHOT_RETENTION_PROP_NAME, SnapshotConfig.RETENTION_DEFAULT, 1, 100);

    /** Snapshots kept. */
    public NodeContext snapshotRetention(final int value)
    {
        return set(SNAPSHOT_RETENTION, value);
    }

    public int snapshotRetention()
    {
        return settings.intOf(SNAPSHOT_RETENTION);
    }

    public static final String SNAPSHOT_TAIL_ENTRIES_PROP_NAME = "ukehi.snapshot.tail.entries";
    static final Setting<Long> SNAPSHOT_TAIL_ENTRIES = ALL.number(
        SNAPSHOT_TAIL_ENTRIES_PROP_NAME, SnapshotPolicy.TAIL_ENTRIES_DEFAULT, 0, Long.MAX_VALUE);

    /**
     * Log entries kept below the newest snapshot, for followers that are slightly behind, and so that a start can use
     * an older snapshot. The log is removed by whole files.
     */
    public NodeContext snapshotTailEntries(final long value)
    {
        return set(SNAPSHOT_TAIL_ENTRIES, value);
    }

    public long snapshotTailEntries()
    {
        return settings.get(SNAPSHOT_TAIL_ENTRIES);
    }

    public static final String SNAPSHOT_LAG_ENTRIES_PROP_NAME = "ukehi.snapshot.lag.entries";
    static final Setting<Long> SNAPSHOT_LAG_ENTRIES = ALL.number(
        SNAPSHOT_LAG_ENTRIES_PROP_NAME, SnapshotPolicy.LAG_ENTRIES_DEFAULT, 0, Long.MAX_VALUE);

    /**
     * Most entries that a leader keeps below the newest snapshot for a follower that is further behind; at least those
     * of the tail.
     */
    public NodeContext snapshotLagEntries(final long value)
    {
        return set(SNAPSHOT_LAG_ENTRIES, value);
    }

    public long snapshotLagEntries()
    {
        return settings.get(SNAPSHOT_LAG_ENTRIES);
    }

    public static final String SNAPSHOT_TRANSFER_RATE_PROP_NAME = "ukehi.snapshot.transfer.rate";
    static final Setting<Long> SNAPSHOT_TRANSFER_RATE = ALL.size(
        SNAPSHOT_TRANSFER_RATE_PROP_NAME, SnapshotPolicy.TRANSFER_RATE_DEFAULT,
        SnapshotConfig.CHUNK_LENGTH_DEFAULT, Integer.MAX_VALUE);

    /** Highest rate of sending a snapshot to a follower, per second. */
    public NodeContext snapshotTransferRate(final int value)
    {
        return set(SNAPSHOT_TRANSFER_RATE, value);
    }

    public int snapshotTransferRate()
    {
        return settings.intOf(SNAPSHOT_TRANSFER_RATE);
    }

    StorageSettings(final Map<String, String> environment)
    {
        super(environment);
    }

    final void concludeStorage(final List<String> problems)
    {
        if (Strings.isEmpty(dataDirectoryName()))
        {
            dataDirectoryName("ukehi-data" + File.separator + "node-" + memberId());
        }
        if (groups() > 1)
        {
            dataDirectoryName(dataDirectoryName() + File.separator + "group-" + groupId());
        }
        final Path directory = Path.of(dataDirectoryName());
        settings.check(!Files.exists(directory) || Files.isDirectory(directory), DATA_DIR,
            "a directory, or nothing yet", problems);
        concludeMembers(Files.exists(directory.resolve(IdentityFile.FILE_NAME)), problems);
        final long least = BitUtil.align(Math.clamp(maxCommandLength(), 1, MAX_LENGTH) + 8192L, 4096);
        if (!settings.isSet(SEGMENT_LENGTH) && segmentLength() < least)
        {
            segmentLength(2 * SEGMENT_LENGTH_DEFAULT);
        }
        settings.check(segmentLength() >= least && 0 == (segmentLength() & 4095), SEGMENT_LENGTH,
            "a multiple of 4096, " + least + " or more, to hold the longest command", problems);
        settings.check(snapshotLagEntries() >= snapshotTailEntries(), SNAPSHOT_LAG_ENTRIES,
            SNAPSHOT_TAIL_ENTRIES_PROP_NAME + " (" + snapshotTailEntries() + ") or more", problems);
    }

    /** The settings of the consensus rules, without what the member finds in its data directory or draws. */
    final RaftConfig raftConfig()
    {
        final RaftConfig config = new RaftConfig(memberId());
        config.address = new PeerEndpoint(memberId(), own().host(), own().peerPort()).address();
        config.clientPort = own().clientPort();
        config.maxCommandLength = maxCommandLength();
        config.bootstrapTimeoutNs = bootstrapTimeoutNs();
        config.witnessTimeoutNs = witnessTimeoutNs();
        config.isWitnessRequired = witnessRequired();
        config.priority = leaderPriority();
        config.turn = groups() > 1 ? groupId() : -1;
        config.demotionTimeoutNs = demotionTimeoutNs();
        config.minVoters = demotionMinVoters();
        config.electionTimeoutMinNs = electionTimeoutMinNs();
        config.electionTimeoutMaxNs = electionTimeoutMaxNs();
        config.heartbeatIntervalNs = heartbeatIntervalNs();
        config.snapshotBytesPerSecond = snapshotTransferRate();
        config.maxAppendBytes = maxAppendLength();
        config.maxInflightBytes = maxInflightLength();
        config.maxInflightMessages = maxInflightMessages();
        config.isReadLease = readLease();
        config.readLeaseMarginNs = readLeaseMarginNs();
        config.repairTimeoutNs = repairTimeoutNs();
        config.slowDiskThresholdNs = slowDiskThresholdNs();
        config.slowDiskTimeoutNs = slowDiskTimeoutNs();
        return config;
    }

    final SnapshotPolicy snapshotPolicy()
    {
        return new SnapshotPolicy(
            snapshotEntries(), snapshotLength(), snapshotIntervalNs(),
            snapshotMinEntries(), snapshotTailEntries(), snapshotLagEntries(),
            SnapshotPolicy.SLICE_LENGTH_DEFAULT)
            .amortized((int)snapshotLogPercent(), snapshotLogMax())
            .paced(snapshotWriteRate());
    }
}
