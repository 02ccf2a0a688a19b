package io.ukehi.internal.consensus;

import io.ukehi.internal.assertion.Invariant;
import io.ukehi.internal.protocol.EntryType;
import io.ukehi.internal.raft.AckKind;
import io.ukehi.internal.raft.ClusterListener;
import io.ukehi.internal.raft.ClusterMemory;
import io.ukehi.internal.raft.Configuration;
import io.ukehi.internal.raft.EntryCursor;
import io.ukehi.internal.raft.Findings;
import io.ukehi.internal.raft.HardStateStore;
import io.ukehi.internal.raft.Message;
import io.ukehi.internal.raft.PeerSender;
import io.ukehi.internal.raft.RaftEvents;
import io.ukehi.internal.raft.RaftListener;
import io.ukehi.internal.raft.RaftLog;
import io.ukehi.internal.raft.SnapshotSink;
import io.ukehi.internal.raft.SnapshotSource;
import io.ukehi.raft.Role;

/**
 * The common state of all parts of the consensus algorithm: the fields of Raft figure 2 that belong to no single role,
 * and the time of the cycle. Every change of term, vote, role and commit index goes through here, where its invariants
 * are checked:
 * <ul>
 *   <li>the term never falls, and neither does the commit index;</li>
 *   <li>a vote is given once a term and never changed (section 5.2);</li>
 *   <li>term and vote are durable before the method that sets them returns, so before anything is said under them;</li>
 *   <li>commit index &lt;= last index.</li>
 * </ul>
 */
final class RaftState
{
    private static final int SCAN_LENGTH = 64 * 1024;

    final int nodeId;
    final RaftConfig config;
    final Membership membership;
    final RaftLog log;
    final PeerSender sender;
    private final Message message = new Message();
    final ClusterClock clusterClock = new ClusterClock();
    final ListeningClock listening;
    final RoundTrips roundTrips;
    final Peers peers;
    final ClusterLimits clusterLimits;
    final LimitReports limitReports;
    final DiskWatch disk;
    final Findings findings = new Findings();
    final Readiness readiness = new Readiness();
    /** As {@link Raft#hasSubscribers}. */
    boolean hasSubscribers;
    /** Correction of this node's wall clock, towards the median of all members. */
    long wallCorrectionNs;
    /** Bytes of chunks sent to all peers. */
    long snapshotBytesSent;
    long snapshotBytesPerSecond;
    /** Null if a node has no snapshots. */
    SnapshotSource snapshotSource;
    /** Null if a node has no snapshots. */
    SnapshotSink snapshotSink;
    /** Called for a change of role before the node's listener. */
    Runnable onRoleChange;
    ClusterMemory memory = ClusterMemory.NONE;
    ClusterListener cluster = ClusterListener.NOBODY;
    private final HardStateStore hardState;
    final RaftListener listener;
    final RaftEvents events;
    private long nowNs;
    private long epochNs;
    /** When the wall clock last jumped forward, by the monotonic clock. */
    private long jumpNs;
    private boolean hasJumped;
    private long term;
    private int votedFor;
    private Role role = Role.FOLLOWER;
    private int leaderId = RaftListener.NO_LEADER;
    private long commitIndex;
    private long identity;
    /** The configuration whose limits were last reviewed. */
    private Configuration limits = Configuration.NONE;
    private long damageSinceNs;
    private long damageNs;
    private boolean isBlockedByDamage;

    RaftState(
        final RaftConfig config,
        final RaftLog log,
        final HardStateStore hardState,
        final PeerSender sender,
        final RaftListener listener,
        final RaftEvents events)
    {
        this.nodeId = config.nodeId;
        this.config = config;
        this.snapshotBytesPerSecond = config.snapshotBytesPerSecond;
        this.listening = new ListeningClock(config.heartbeatIntervalNs, config.electionTimeoutMinNs);
        this.membership = new Membership(
            config.nodeId, config.logId, config.configuration, config.configurationIndex);
        this.roundTrips = new RoundTrips(membership, 2 * config.electionTimeoutMinNs);
        this.peers = new Peers(membership, config.introductionIntervalNs);
        this.clusterLimits = new ClusterLimits(config, membership, peers);
        this.limitReports = new LimitReports(config.nodeId, membership, peers, clusterLimits, this::isLeader);
        this.disk = new DiskWatch(config, log);
        this.log = log;
        this.hardState = hardState;
        this.sender = sender;
        this.listener = listener;
        this.events = events;
        this.term = hardState.term();
        this.votedFor = hardState.votedFor();
        this.commitIndex = config.initialCommitIndex;
        Invariant.check(commitIndex <= log.lastIndex(), "what is committed is in the log", commitIndex);
        if (log.lastTerm() > term)
        {
            // A term is durable before any of its entries is written. So one of the two files is wrong.
            throw new IllegalStateException("the log of member " + nodeId + " has an entry of term " + log.lastTerm() +
                ", but its file \"hard-state\" has only term " + term + ". They are from different times, as after a " +
                "restore of single files. Empty the data directory before you put a whole copy back, or replace " +
                "the member");
        }
        findConfigurations();
    }

    /** A configuration of the log is in force whether or not it is committed (thesis 4.1), so after a restart too. */
    private void findConfigurations()
    {
        findings.reset(membership.index());
        readConfigurations(Math.max(log.firstIndex(), membership.index() + 1));
        // The replay must pass every result of the log, and cannot wait for a leader to commit a failure on the way.
        commitIndex = Math.max(commitIndex, findings.provenIndex());
        membership.onCommitted(commitIndex);
    }

    /** Entries after repaired damage are part of the log again. */
    void onJoined(final long fromIndex)
    {
        readConfigurations(fromIndex);
        announceMembers();
    }

    private void readConfigurations(final long fromIndex)
    {
        final EntryCursor entries = log.newCursor();
        long index = log.nextNoted(fromIndex);
        while (index <= log.lastIndex())
        {
            final int length = log.read(index, log.lastIndex(), SCAN_LENGTH, entries);
            Invariant.check(length > 0, "what the log holds can be read", index);
            index = log.nextNoted(index + entries.count());
            while (entries.next())
            {
                onEntry(entries);
            }
        }
    }

    /** An entry has come into the log: if it is a configuration, it is in force from now on. True if it is one. */
    boolean onEntry(final EntryCursor entry)
    {
        if (EntryType.CONFIGURATION != entry.type())
        {
            findings.onEntry(entry.type(), entry.index(), entry.buffer(), entry.bodyOffset(), entry.bodyLength());
            return false;
        }
        final Configuration configuration = Configuration.decode(
            entry.buffer(), entry.bodyOffset(), entry.bodyLength());
        Invariant.check(null != configuration, "a configuration can be read", entry.index());
        membership.onAppended(entry.index(), configuration);
        return true;
    }

    /** Tells the surrounding node who the members are now. */
    void announceMembers()
    {
        peers.onMembers();
        events.onConfiguration(membership.current(), membership.index());
    }

    /** Truncates the log, and drops the configurations and findings of the removed entries. */
    void truncateFrom(final long index)
    {
        log.truncateFrom(index);
        findings.onTruncated(index);
        if (membership.onTruncated(index))
        {
            announceMembers();
        }
    }

    /** A message of this node in its term, for the caller to complete and send. There is one at a time. */
    Message message(final Message.Type type, final int toId)
    {
        message.type = type;
        message.peerId = toId;
        message.term = term;
        message.length = 0;
        message.isRoutine = false;
        return message;
    }

    /** An answer to a leader, with 0 where the caller sets nothing. */
    Message ack(final AckKind kind, final int toId)
    {
        message(Message.Type.ACK, toId).ackKind = kind;
        message.runId = config.runId;
        message.lastIndex = log.lastIndex();
        message.sequence = 0;
        message.heartbeatSequence = 0;
        message.matchIndex = 0;
        message.conflictIndex = 0;
        message.conflictTerm = 0;
        message.appliedIndex = readiness.appliedIndex;
        message.pace = readiness.pace;
        message.hasSubscribers = hasSubscribers;
        return message;
    }

    /** Asks a member for committed entries; see {@link Message.Type#REPAIR_REQUEST}. */
    void askForEntries(final int toId, final long fromIndex, final long toIndex)
    {
        message(Message.Type.REPAIR_REQUEST, toId).fromIndex = fromIndex;
        message.toIndex = toIndex;
        message.runId = config.runId;
        sender.send(message);
    }

    void time(final long newNowNs, final long newEpochNs)
    {
        if (newEpochNs - epochNs - (newNowNs - nowNs) > config.leaseMarginNs() / 2)
        {
            hasJumped = true;
            jumpNs = newNowNs;
        }
        nowNs = newNowNs;
        epochNs = newEpochNs;
        listening.onCycle(newNowNs);
        final boolean isFollowing = RaftListener.NO_LEADER != leaderId && nodeId != leaderId;
        clusterClock.onCycle(newNowNs, isFollowing ? term() : 0, log.lastTerm(), log.lastClusterTimeNs());
    }

    long nowNs()
    {
        return nowNs;
    }

    /** The longest election timeout, which allows for the distance to the other voters. */
    long longestTimeoutNs()
    {
        return config.electionTimeoutMaxNs + 4 * roundTrips.ofVotersNs();
    }

    /**
     * Time after which a message to a peer counts as lost. A long one needs several of the transport's windows, and
     * each takes a round trip.
     */
    long resendTimeoutNs(final int peerId)
    {
        return 2 * config.heartbeatIntervalNs + 4 * roundTrips.ofNs(peerId);
    }

    /** Time since a monotonic time; {@link Long#MAX_VALUE} if the wall clock has jumped forward since. */
    long ageNs(final long sinceNs)
    {
        return hasJumped && sinceNs - jumpNs < 0 ? Long.MAX_VALUE : nowNs - sinceNs;
    }

    /** The time of day by the median of the members' clocks. */
    long wallNs()
    {
        return epochNs + wallCorrectionNs;
    }

    long epochNs()
    {
        return epochNs;
    }

    long term()
    {
        return term;
    }

    int votedFor()
    {
        return votedFor;
    }

    Role role()
    {
        return role;
    }

    int leaderId()
    {
        return leaderId;
    }

    boolean hasLeader()
    {
        return RaftListener.NO_LEADER != leaderId;
    }

    boolean isLeader()
    {
        return Role.LEADER == role;
    }

    /** Whether the present configuration and an entry of this term are committed. */
    boolean isSettled()
    {
        return membership.index() <= commitIndex && log.termAt(commitIndex) == term;
    }

    boolean isPresent(final Peer peer)
    {
        return peers.isPresent(peer, nowNs);
    }

    long commitIndex()
    {
        return commitIndex;
    }

    /** Moves to a higher term, durably, with or without a vote in it. The role is the caller's to set next. */
    void moveToTerm(final long newTerm, final int vote)
    {
        Invariant.check(newTerm > term, "the term never falls", newTerm, term);
        if (newTerm > RaftConfig.MAX_TERM)
        {
            throw new IllegalStateException("the cluster has used up its terms: a fencing token has no room for term " +
                newTerm + ". Copy the data to a new cluster through its clients, and reset the guards of its tokens");
        }
        hardState.store(newTerm, vote);
        term = newTerm;
        votedFor = vote;
    }

    /** Gives this term's vote, durably; giving it again to the same candidate changes nothing. */
    void vote(final int candidateId)
    {
        if (votedFor != candidateId)
        {
            Invariant.check(HardStateStore.NO_VOTE == votedFor, "one vote a term", term, votedFor);
            hardState.store(term, candidateId);
            votedFor = candidateId;
        }
    }

    void become(final Role newRole, final int newLeaderId)
    {
        role = newRole;
        leaderId = newLeaderId;
        onRoleChange.run();
        listener.onRoleChange(newRole, term, newLeaderId);
    }

    void commitTo(final long index)
    {
        Invariant.check(index <= log.lastIndex(), "what is committed is in the log", index, log.lastIndex());
        if (index > commitIndex)
        {
            commitIndex = index;
            log.onCommit(index);
            membership.onCommitted(index);
            learnIdentity();
            learnLimits();
        }
    }

    /**
     * Records the identity of the cluster from its committed configuration, durably, before any message contains it.
     */
    private void learnIdentity()
    {
        final long committed = membership.committedIdentity();
        // Before the recovery of a quorum the log has the old identity. No entry of the present term is so old.
        if (committed != identity && 0 != committed && (!config.isRecovered || log.termAt(commitIndex) == term()))
        {
            memory.identity(committed);
            identity = committed;
            sender.setSenderIds(identity, config.runId);
        }
    }

    private void learnLimits()
    {
        if (limits != membership.committed())
        {
            limits = membership.committed();
            limitReports.review(cluster);
        }
    }

    /** Sets the directory's record of the cluster, before any message is sent. */
    void cluster(final ClusterMemory newMemory, final ClusterListener newListener)
    {
        memory = newMemory;
        peers.memory = newMemory;
        cluster = newListener;
        identity = memory.identity();
        learnIdentity();
        limitReports.review(cluster);
        sender.setSenderIds(identity, config.runId);
    }

    /** Identity of the cluster that this member belongs to; 0 if it belongs to none, or to one without. */
    long identity()
    {
        return identity;
    }

    /** A damaged entry is needed, and cannot be read in this cycle. */
    void onDamagedRead()
    {
        if (!isBlockedByDamage || nowNs - damageNs > config.electionTimeoutMaxNs)
        {
            damageSinceNs = nowNs;
        }
        isBlockedByDamage = true;
        damageNs = nowNs;
    }

    /** Time for which a damaged entry has been needed without a break, in nanoseconds. */
    long blockedByDamageNs()
    {
        return isBlockedByDamage ? damageNs - damageSinceNs : 0;
    }

    void announceDamage(final long index)
    {
        isBlockedByDamage = false;
        events.onDamage(index);
    }
}
