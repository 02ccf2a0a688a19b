package io.ukehi.sim.world;

import static io.ukehi.sim.environment.SimClock.MS;
import static io.ukehi.sim.environment.SimClock.US;

import io.ukehi.codecs.entry.SessionCommandEntryDecoder;
import io.ukehi.fencing.FencingToken;
import io.ukehi.internal.consensus.RaftConfig;
import io.ukehi.internal.log.LogConfig;
import io.ukehi.internal.raft.Configuration;
import io.ukehi.internal.replica.SessionLimits;
import io.ukehi.internal.replica.SnapshotPolicy;
import io.ukehi.internal.snapshot.SnapshotConfig;
import io.ukehi.internal.statemachine.Pushes;
import io.ukehi.log.CorruptionPolicy;
import io.ukehi.log.Durability;
import io.ukehi.sim.FaultKind;
import io.ukehi.sim.SimRandom;
import io.ukehi.sim.environment.SimAddresses;
import io.ukehi.sim.environment.SmallStorage;
import java.util.stream.IntStream;

/**
 * The settings of a simulated cluster, chosen at random from its seed: size, timeouts, lengths (small, so that limits
 * are often reached), load, and how often each fault happens.
 */
final class SimSettings
{
    private static final int MAX_SIZE = 7;
    /** The most users that send bursts: two with keys, and three with names. */
    private static final int MAX_BURST_USERS = 5;
    /** The time that the bursts of all users together may need: half of a client's default timeout. */
    private static final long BURSTS_NS = 15_000 * MS;
    private static final int SNAPSHOT_CHUNK_LENGTH = 512;
    private static final int HOARDED_ENTRIES = 1_000;
    private static final int SHORT_TAIL = 4;
    private static final int MAX_VALUE_LENGTH = 800;
    /** Several sectors, and half of what the shortest segment holds. */
    private static final int MAX_BLOCK_LENGTH = 2048;
    private static final int MUCH_LENGTH = 32 * 1024;
    private static final int MUCH_COUNT = 64;
    private static final long NEVER_NS = 1_000_000 * MS;

    /** Nodes there are, members or not. */
    final int size;
    /** Voters at first: those with the lowest ids. */
    final int members;
    /** Whether members come and go. */
    final boolean isChanging;
    final Durability durability;
    final long electionMinNs;
    final long electionMaxNs;
    final long heartbeatNs;
    /** A node without anything to do has a cycle at least this often. */
    final long idleNs;
    final long cycleDelayNs;
    final long minDelayNs;
    final long maxDelayNs;
    final long flushDelayNs;
    final boolean isFifo;
    final int driftPerMillion;
    final int maxAppendBytes;
    final int maxInflightBytes;
    private final int inflightMessages;
    final int segmentLength;
    final int maxValueLength;
    final int allocationSliceLength;
    final int applyLimit;
    final int pendingLimit;
    final int pendingLength;
    /** Higher for far members: a term must outlast some round trips, or no read can be confirmed in it. */
    final long maxTokenSequence;
    final int clients;
    final int keys;
    final long thinkNs;
    final long requestTimeoutNs;
    final double lossRate;
    final double duplicateRate;
    final double replayRate;
    final double corruptionRate;
    final double lateRate;
    final double backPressureRate;
    final double clientLossRate;
    /** Mean time between two faults of the kinds below. */
    final long faultIntervalNs;
    final int networkWeight;
    final int crashWeight;
    final int diskWeight;
    final int orderWeight;
    final int plotWeight;
    final boolean isDamaging;
    /** Users that never wait. */
    final int senders;
    /** Commands that one of them may have in flight. */
    final int sessionWindow;
    final Bursts bursts;
    /** How often a user rests, at times for longer than its session lives. */
    final double absenceRate;
    final SessionLimits sessionLimits;
    /** Whether a node may start with a lower limit for commands than the others have. */
    final boolean hasShortLimits;
    /** Whether each start of a node has room for another small number of timers. */
    final boolean hasFewTimers;
    /** Whether users ask for {@link LongReplies}, and each start of a node has room for another few of them. */
    final boolean hasLongReplies;
    /** Whether programs send commands with request keys, and whether named senders do. */
    final boolean hasKeys;
    final boolean hasNames;
    final int readers;
    final boolean isReadLease;
    /** Readers that know no other way than by lease: the first ones. */
    final int leaseReaders;
    /** How long a reader waits for an answer. */
    final long readTimeoutNs;
    final CorruptionPolicy corruptionPolicy;
    /** How the faults end: with one of the two kinds that strike many disks at once, or null. */
    final FaultKind finale;
    /** Null in worlds without snapshots. The observers of damage cannot tell what is lost of a log below one. */
    final SnapshotPolicy snapshots;
    /** Members that keep all of their logs for long: a bit for each, by its id. */
    final int hoarders;
    /**
     * Whether more than a segment may be on its way to a peer, or in vain in the log of a lonely leader, and faults
     * leave time for that.
     */
    final boolean isMuch;
    /**
     * Whether snapshots are taken when an operator asks for one, and at no other time. Nothing of the log is kept below
     * one then, and much may be on its way to a peer that answers late.
     */
    final boolean isOnRequest;
    /** A node's default policy, scaled down, which the members use in place of {@link #snapshots}; or null. */
    final SnapshotPolicy byBytes;
    final int snapshotRetention;
    final long snapshotBytesPerSecond;
    /** Longest constant delay between two nodes, one way; 0 if all are at one site. */
    final long farNs;

    SimSettings(final SimRandom random, final Bursts bursts)
    {
        this.bursts = bursts;
        isChanging = 0 == random.nextInt(3);
        members = isChanging ? random.between(1, 4) :
            new int[]{1, 2, 3, 3, 3, 3, 4, 5, 5, 5, 6, 7}[random.nextInt(12)];
        size = isChanging ? Math.min(MAX_SIZE, members + random.between(1, 4)) : members;
        durability = durability(random, isChanging);
        electionMinNs = random.between(60 * MS, 300 * MS);
        electionMaxNs = electionMinNs + random.between(electionMinNs / 5, 2 * electionMinNs);
        heartbeatNs = electionMinNs / random.between(2, 8);
        idleNs = heartbeatNs / random.between(1, 4);
        cycleDelayNs = random.nextBoolean() ? 0 : random.between(10 * US, 2 * MS);
        minDelayNs = random.between(20 * US, 2 * MS);
        maxDelayNs = maxDelayNs(random);
        flushDelayNs = random.between(20 * US, 20 * US + random.nextLong(10 * MS));
        isFifo = 0 == random.nextInt(3);
        driftPerMillion = random.nextBoolean() ? 0 : random.between(100, 30_000);
        allocationSliceLength = random.between(512, 16 * 1024);
        applyLimit = bursts.widen(random.between(1, random.nextBoolean() ? 4 : 64), 1);
        final long tokens = 0 == random.nextInt(4) ? random.between(2, 60) : FencingToken.MAX_PART;
        keys = random.between(1, 6);
        farNs = 0 == random.nextInt(10) ? 1 + random.nextLong(electionMinNs) : 0;
        maxTokenSequence = farNs > 0 ? Math.max(30, tokens) : tokens;
        requestTimeoutNs = 8 * farNs + random.between(electionMinNs / 2, 4 * electionMaxNs);
        lossRate = random.rate(3, 0.4);
        duplicateRate = random.rate(3, 0.4);
        replayRate = random.rate(3, 0.3);
        corruptionRate = random.rate(3, 0.1);
        lateRate = random.rate(3, 0.1);
        backPressureRate = random.rate(3, 0.3);
        clientLossRate = random.rate(3, 0.2);
        networkWeight = random.nextInt(4);
        crashWeight = random.nextInt(4);
        diskWeight = random.nextInt(4);
        orderWeight = isChanging ? random.between(1, 4) : random.nextInt(3);
        plotWeight = random.nextInt(5);
        isDamaging = !isChanging && 0 == random.nextInt(4);
        senders = random.between(1, 3);
        sessionWindow = random.between(1, 6);
        absenceRate = random.rate(2, 0.2);
        sessionLimits = sessionLimits(random, senders + 1);
        readers = random.between(1, 4);
        isReadLease = random.nextBoolean();
        leaseReaders = isReadLease ? random.nextInt(readers + 1) : 0;
        readTimeoutNs = random.nextBoolean() ? requestTimeoutNs : shortReadTimeoutNs(random);
        corruptionPolicy = corruptionPolicy(random);
        finale = isChanging ? null : finale(random);
        snapshots = isDamaging || null != finale ? null : snapshotPolicy(random);
        isMuch = isLogShort() && random.nextInt(3) > 0;
        maxValueLength = maxValueLength(random);
        hoarders = random.nextBoolean() ? 0 : random.nextInt(1 << MAX_SIZE + 1);
        segmentLength = segmentLength(random);
        snapshotRetention = random.between(1, 3);
        snapshotBytesPerSecond = random.between(20_000, 10_000_000);
        clients = random.between(isMuch ? 8 : 1, 16);
        thinkNs = random.nextLong(1 + random.nextLong(isMuch ? MS : 10 * MS));
        faultIntervalNs = faultIntervalNs(random);
        maxAppendBytes = isMuch ? MUCH_LENGTH : random.between(64, 64 + random.nextInt(4096));
        maxInflightBytes = maxAppendBytes * random.between(1, 8);
        inflightMessages = random.between(1, 32);
        pendingLimit = bursts.widen(isMuch ? MUCH_COUNT : random.between(1, 64), 1);
        pendingLength = bursts.widen(isMuch ? MUCH_LENGTH : random.between(1, 1 + random.nextInt(10_000)), 100);
        isOnRequest = isMuch && size > 2 && random.nextBoolean();
        hasShortLimits = 0 == random.nextInt(8);
        hasFewTimers = 0 == random.nextInt(4);
        hasLongReplies = 0 == random.nextInt(3) && hasTimeForLongReplies();
        hasKeys = 0 == random.nextInt(5);
        hasNames = 0 == random.nextInt(5);
        byBytes = null == snapshots || isOnRequest || random.nextInt(5) > 1 ? null : scaledPolicy(random);
    }

    /** The most commands in a burst; 0 without bursts. A slow cluster gets short bursts, or calls would time out. */
    int burstLength()
    {
        return (int)Math.min(bursts.length, Math.max(4, commitsWithin(BURSTS_NS) / MAX_BURST_USERS));
    }

    /** About how many commands the cluster commits in a time, if its smallest limit is full in each round trip. */
    private long commitsWithin(final long timeNs)
    {
        final int windowBytes = Math.min(
            Math.min(pendingLength, maxInflightBytes),
            Math.min(sessionLimits.inflightBytes(), sessionLimits.replyBytesLimit()));
        final int window = Math.clamp(windowBytes / 100, 1, Math.min(pendingLimit, sessionLimits.replyLimit()));
        return window * timeNs / (2 * farNs + minDelayNs + maxDelayNs + flushDelayNs);
    }

    /** The unit of the kept log is mostly far below a segment, or no member would need a snapshot in so short a run. */
    private SnapshotPolicy scaledPolicy(final SimRandom random)
    {
        return SmallStorage.defaultPolicy(random.between(2, 120), random.between(500, segmentLength),
            snapshots.sliceLength(), segmentLength >> random.nextInt(8), 20_000L << random.nextInt(8));
    }

    /** Twice the drift is what two clocks may differ by; a little more than that must do. */
    private long readLeaseMarginNs()
    {
        return electionMinNs * driftPerMillion * 9 / 4_000_000 + MS;
    }

    /** Only whole segments are given up below a snapshot. */
    private int segmentLength(final SimRandom random)
    {
        return 4096 * random.between(2, isMuch ? 2 : null != snapshots || random.nextBoolean() ? 3 : 8);
    }

    /** Snapshots have the kept replies. */
    private boolean hasTimeForLongReplies()
    {
        return null == snapshots || snapshotBytesPerSecond > 1_000_000;
    }

    /** The constant delay between two nodes, which differs from pair to pair. */
    long distanceNs(final int one, final int other)
    {
        return 0 == farNs ? 0 : Math.floorMod(SimRandom.mix(farNs + (1L << one | 1L << other)), farNs);
    }

    private SessionLimits sessionLimits(final SimRandom random, final int clients)
    {
        return new SessionLimits(
            random.nextInt(5) > 0 ? 4 * clients + 4 : random.between(1, 2 * clients),
            random.between(2_000 * MS, 4_000 * MS), bursts.widen(random.between(1, 8), 1),
            bursts.widen(random.between(1, 1 + random.nextInt(1_000)), 100),
            bursts.widen(random.between(1, 1 + random.nextInt(1_000)), 100),
            random.nextBoolean() ? Pushes.LIMIT_DEFAULT : random.nextInt(3_000), Long.MAX_VALUE);
    }

    /** Of a node that has so many bytes for kept replies. */
    SessionLimits sessionLimits(final long keptRepliesBytes)
    {
        return new SessionLimits(
            sessionLimits.sessionLimit(), sessionLimits.timeoutNs(), sessionLimits.replyLimit(),
            sessionLimits.replyBytesLimit(), sessionLimits.inflightBytes(), sessionLimits.pushRetention(),
            keptRepliesBytes);
    }

    private static CorruptionPolicy corruptionPolicy(final SimRandom random)
    {
        return random.nextBoolean() ? CorruptionPolicy.ALERT_AND_CONTINUE :
            CorruptionPolicy.values()[random.nextInt(CorruptionPolicy.values().length)];
    }

    private long shortReadTimeoutNs(final SimRandom random)
    {
        return 8 * farNs + random.between(electionMinNs / 8, electionMinNs);
    }

    /** Now and then elections are over before all have heard of them. */
    private long maxDelayNs(final SimRandom random)
    {
        final long mostDelayNs = 0 == random.nextInt(6) ? 2 * electionMaxNs : electionMinNs / 4;
        return minDelayNs + random.nextLong(1 + random.nextLong(mostDelayNs));
    }

    private int maxValueLength(final SimRandom random)
    {
        return isLogShort() ? random.between(200, MAX_VALUE_LENGTH) : random.between(8, 8 + random.nextInt(400));
    }

    /** Time between two introductions to each peer. */
    long introductionNs()
    {
        return 2 * heartbeatNs;
    }

    /** How long new members wait for silent ones before a cluster begins. */
    long bootstrapNs()
    {
        return 10 * electionMaxNs;
    }

    /** Appends that may be on their way to a peer. */
    int maxInflightMessages()
    {
        return isOnRequest ? MUCH_COUNT : inflightMessages;
    }

    /** Whether so little of the log is kept below a snapshot that few entries, if they are long, are much of it. */
    boolean isLogShort()
    {
        return null != snapshots && snapshots.lagEntries() < 2 * SHORT_TAIL;
    }

    private static Durability durability(final SimRandom random, final boolean isChanging)
    {
        return switch (random.nextInt(6))
        {
            // What is promised where nothing is synced, or is damaged, is a matter of how many nodes there are.
            case 0 -> isChanging ? Durability.BATCH : Durability.ASYNC;
            case 1 -> Durability.EVERY;
            default -> Durability.BATCH;
        };
    }

    /** In some worlds leaders live long enough for much to be committed. */
    private long faultIntervalNs(final SimRandom random)
    {
        if (isMuch)
        {
            return random.between(electionMinNs, 6 * electionMinNs);
        }
        return 0 == random.nextInt(3) ?
            random.between(2 * electionMinNs, 20 * electionMinNs) :
            random.between(electionMinNs / 10, 4 * electionMinNs);
    }

    private static FaultKind finale(final SimRandom random)
    {
        return switch (random.nextInt(8))
        {
            case 0 -> FaultKind.MAJORITY_STRUCK;
            case 1, 2 -> FaultKind.MINORITY_STRUCK;
            default -> null;
        };
    }

    private static SnapshotPolicy snapshotPolicy(final SimRandom random)
    {
        // Mostly the log keeps so little that a node needs a snapshot after a short absence.
        final boolean isShort = random.nextInt(3) > 0;
        final int tail = random.nextInt(1 + random.nextInt(isShort ? SHORT_TAIL : 60));
        final SnapshotPolicy policy = SnapshotPolicy.BY_HAND
            .withEntries(random.nextInt(4) > 0 ? random.between(2, isShort ? 30 : 120) : 0)
            .withIntervalNs(random.between(100 * MS, 4_000 * MS)).withMinEntries(1)
            .keeping(tail, tail + random.nextInt(isShort ? SHORT_TAIL : 60))
            .withSliceLength(random.between(100, 4000))
            .amortized(
                isShort || random.nextBoolean() ? 0 : random.between(1, 200), random.between(2_000, 100_000))
            .paced(random.between(200_000, 100_000_000));
        return random.nextInt(6) > 0 ? policy : null;
    }

    /** When a node takes snapshots, and how much log it keeps below one. */
    SnapshotPolicy snapshotsOf(final int id)
    {
        if (null == snapshots)
        {
            return SnapshotPolicy.BY_HAND;
        }
        if (null != byBytes)
        {
            return byBytes;
        }
        if (isOnRequest)
        {
            return snapshots.withEntries(0).withBytes(0).withIntervalNs(NEVER_NS).keeping(0, 0);
        }
        return 0 == (hoarders >> id & 1) ? snapshots : snapshots.keeping(HOARDED_ENTRIES, HOARDED_ENTRIES);
    }

    /**
     * Whether members without faults hear their leader in time, keep their term, and apply at once what is committed:
     * they wait neither for a snapshot nor for a repair.
     */
    boolean isPunctual()
    {
        // A leader at rest sends fewer heartbeats.
        return heartbeatNs * 3 / 2 + idleNs + 2 * (maxDelayNs + farNs) < electionMinNs * 3 / 4 &&
            FencingToken.MAX_PART == maxTokenSequence && null == snapshots && !isDamaging && null == finale;
    }

    /** Whether a term has enough tokens for a silent session to expire, whose time stands still between terms. */
    boolean hasLastingTerms()
    {
        return maxTokenSequence >= 30;
    }

    /** Whether a node that finds damage goes on, and is repaired by the others. */
    boolean isDamageRepaired()
    {
        return CorruptionPolicy.REFUSE_START != corruptionPolicy;
    }

    @Override
    public String toString()
    {
        return size + " nodes" + (isChanging ? ", members at first " + members : "") + ", " + durability +
            (farNs > 0 ? ", up to " + farNs / MS + " ms apart" : "") +
            (isDamaging ? ", damage: " + corruptionPolicy : "") +
            ", election " + electionMinNs / MS + "-" + electionMaxNs / MS +
            " ms, heartbeat " + heartbeatNs / MS + " ms, delay " + minDelayNs / US + "-" + maxDelayNs / US +
            " us" + (isFifo ? " in order" : "") + ", flush " + flushDelayNs / US + " us, segments of " +
            segmentLength + ", appends of " + maxAppendBytes + " x" + maxInflightMessages() + ", " + clients +
            " clients on " + keys + " keys, sessions of " + sessionLimits.timeoutNs() / MS + " ms" +
            (null == byBytes ? "" : ", snapshots by bytes") +
            (0 == bursts.length ? "" : ", bursts of up to " + burstLength());
    }

    RaftConfig raftConfig(final int id, final SimRandom ofNode)
    {
        final RaftConfig config = new RaftConfig(id);
        config.configuration = id > members ? Configuration.NONE :
                Configuration.ofVoters(IntStream.rangeClosed(1, members).toArray());
        config.electionTimeoutMinNs = electionMinNs;
        config.electionTimeoutMaxNs = electionMaxNs;
        config.heartbeatIntervalNs = heartbeatNs;
        config.maxAppendBytes = maxAppendBytes;
        config.maxInflightBytes = maxInflightBytes;
        config.maxInflightMessages = maxInflightMessages();
        config.randomSeed = ofNode.nextLong();
        config.runId = ofNode.nextLong() | 1;
        config.newIdentity = ofNode.nextLong() | 1;
        config.bootstrapTimeoutNs = bootstrapNs();
        config.witnessTimeoutNs = 8 * introductionNs();
        config.isWitnessRequired = false;
        config.introductionIntervalNs = introductionNs();
        config.address = "node" + id + ":1";
        config.clientPort = 2;
        config.isReadLease = isReadLease;
        config.readLeaseMarginNs = readLeaseMarginNs();
        config.snapshotBytesPerSecond = snapshotBytesPerSecond;
        return config;
    }

    SnapshotConfig snapshotConfig()
    {
        return new SnapshotConfig(
            SimAddresses.CLUSTER_ID, SimFrontend.GROUP_ID, SNAPSHOT_CHUNK_LENGTH, snapshotRetention, null == byBytes);
    }

    LogConfig logConfig(final int maxCommandLength, final long bootId)
    {
        return new LogConfig()
            .segmentLength(segmentLength)
            .pageLength(segmentLength < 32 * 1024 ? 1024 : 4096)
            .maxPayloadLength(Math.max(MAX_BLOCK_LENGTH, SessionCommandEntryDecoder.BLOCK_LENGTH + maxCommandLength))
            .allocationSliceLength(allocationSliceLength)
            .durability(durability)
            .corruptionPolicy(corruptionPolicy)
            .hasPeers(size > 1)
            .bootId(bootId);
    }
}
