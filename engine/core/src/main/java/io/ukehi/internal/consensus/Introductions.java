package io.ukehi.internal.consensus;

import io.ukehi.internal.assertion.CoverageMark;
import io.ukehi.internal.raft.Introduction;
import io.ukehi.internal.raft.PeerHandler;
import java.nio.charset.StandardCharsets;

/**
 * Sends and receives the messages in which members describe themselves, and keeps their content in {@link Peers}. A
 * node accepts other messages only from a peer that has introduced itself with its latest {@link RunIds run id}. It
 * drops messages from another cluster, and reports that once.
 */
final class Introductions
{
    /** Smaller differences between clocks are ignored, because the messages may have been delayed. */
    private static final long CLOCK_TOLERANCE_NS = 5_000_000_000L;

    private final RaftState state;
    private final RunIds runIds;
    private final OlderCopies copies;
    private final byte[] ownAddress;
    private final Introduction own = new Introduction();

    Introductions(final RaftState state, final RunIds runIds, final OlderCopies copies)
    {
        this.state = state;
        this.runIds = runIds;
        this.copies = copies;
        this.ownAddress = state.config.address.getBytes(StandardCharsets.US_ASCII);
        // A member introduces itself while it loads and replays its state.
        own.isOccupied = true;
    }

    /** See {@link PeerHandler#isAdmitted}. */
    boolean isAdmitted(final int fromId, final long identity, final long runId)
    {
        final Peer peer = state.peers.of(fromId);
        if (isForeign(identity))
        {
            reportForeign(peer, identity, peer.address);
            return false;
        }
        if (runId != peer.runId || !peer.isIntroduced)
        {
            // After its own start this node needs the peer's introduction first.
            introduceSoon(peer);
            return false;
        }
        peer.isHeard = true;
        peer.heardNs = state.nowNs();
        return true;
    }

    boolean isForeign(final long identity)
    {
        return 0 != identity && 0 != state.identity() && identity != state.identity();
    }

    private void reportForeign(final Peer peer, final long identity, final String address)
    {
        peer.isForeign = true;
        if (identity != peer.foreignIdentity)
        {
            CoverageMark.FOREIGN_CLUSTER.hit();
            peer.foreignIdentity = identity;
            state.cluster.onForeignCluster(peer.id, identity, address);
        }
    }

    /** Handles an introduction. Returns false if its sender is not accepted. */
    boolean onIntroduction(final Peer peer, final Introduction introduction)
    {
        if (isForeign(introduction.identity))
        {
            reportForeign(peer, introduction.identity, introduction.addressText());
            return false;
        }
        if (runIds.hearOfSelf(peer, introduction))
        {
            introduceSoon(peer);
        }
        final boolean isNextRun = introduction.runId != peer.runId;
        if (!runIds.accept(peer, introduction))
        {
            introduceSoon(peer);
            return false;
        }
        remember(peer, introduction);
        final boolean knowsThisRun = introduction.knownRunId == state.config.runId;
        peer.isSaidAsMember =
            0 == peer.membersSentCount || knowsThisRun && introduction.heardCount > peer.membersSentCount;
        if (state.roundTrips.onIntroduction(peer.id, introduction, knowsThisRun, state.nowNs()))
        {
            compareClocks(peer, introduction);
        }
        compareLengths(peer, introduction.maxCommandLength);
        if (!state.isLeader())
        {
            state.clusterClock.onTold(
                introduction.clusterTimeTerm, introduction.clusterTimeNs, peer.id == state.leaderId());
        }
        // An answer is lost if its stream is not set up yet. It counts what it answers, so it causes no further one.
        if (isNextRun || !knowsThisRun || 0 == introduction.heardCount)
        {
            // A restarted peer accepts no message before it knows this node's run id, and it waits for this answer
            // before it votes.
            peer.isTold &= !isNextRun;
            introduceSoon(peer);
        }
        if (knowsThisRun)
        {
            copies.onAnswer(peer.id, introduction, peer.hasKeptRunning);
        }
        return true;
    }

    private void remember(final Peer peer, final Introduction introduction)
    {
        peer.isHeard = true;
        peer.heardNs = state.nowNs();
        peer.isIntroduced = true;
        peer.isForeign = false;
        peer.isNew = introduction.isNew;
        peer.logId = introduction.logId;
        peer.membersDigest = introduction.membersDigest;
        peer.stateCapacity = introduction.stateCapacity;
        peer.timerCapacity = introduction.timerCapacity;
        peer.replyCapacity = introduction.replyCapacity;
        peer.keyCapacity = introduction.keyCapacity;
        peer.keyRetentionNs = introduction.keyRetentionNs;
        peer.rulesVersion = introduction.rulesVersion;
        peer.lowestRulesVersion = introduction.lowestRulesVersion;
        peer.priority = introduction.priority;
        peer.isDiskFull = introduction.isDiskFull;
        peer.limitCauses = introduction.limitCauses;
        peer.isDiskSlow = introduction.isDiskSlow;
        peer.isOccupied = introduction.isOccupied;
        if (!introduction.isClaimed && !introduction.isAt(peer.address))
        {
            peer.address = introduction.addressText();
        }
    }

    private void compareLengths(final Peer peer, final int length)
    {
        final int ownLength = state.config.maxCommandLength;
        if (length != peer.maxCommandLength)
        {
            if (length != ownLength && 0 != length && 0 != ownLength)
            {
                state.cluster.onCommandLengthDifference(peer.id, length, ownLength);
            }
            peer.maxCommandLength = length;
            state.clusterLimits.onCommandLength();
        }
    }

    private void compareClocks(final Peer peer, final Introduction introduction)
    {
        if (0 == introduction.epochNs || 0 == state.epochNs())
        {
            // One of the two nodes has not read its clock yet.
            return;
        }
        peer.epochDifferenceNs = introduction.epochNs - state.epochNs();
        // The immediate answer to a member that replays its log returns no time, and may wait until the replay ends.
        // It is good enough for the median, but not for an alarm.
        if (0 != introduction.echoNs)
        {
            final boolean isOff = Math.abs(peer.epochDifferenceNs) > CLOCK_TOLERANCE_NS;
            if (isOff && !peer.isClockOff)
            {
                state.cluster.onClockDifference(peer.id, peer.epochDifferenceNs);
            }
            peer.isClockOff = isOff;
        }
        state.wallCorrectionNs = state.peers.middleDifferenceNs();
    }

    /** Sends an additional introduction, because one of the two nodes does not know the other's run id. */
    private void introduceSoon(final Peer peer)
    {
        if (!peer.isTold || state.nowNs() - peer.toldNs >= state.config.heartbeatIntervalNs)
        {
            peer.isTold = true;
            peer.toldNs = state.nowNs();
            introduce(peer.id, false);
        }
    }

    void occupied(final boolean isOccupied)
    {
        if (isOccupied != own.isOccupied)
        {
            own.isOccupied = isOccupied;
            introduceToAll();
        }
    }

    boolean isOtherVoterOccupied(final boolean isAbsenceCounted)
    {
        boolean isOccupied = false;
        for (int i = 0; i < state.membership.peerCount(); i++)
        {
            final Peer peer = state.peers.of(state.membership.peer(i));
            isOccupied |= state.membership.isVoter(i) && (state.isPresent(peer) ? peer.isOccupied : isAbsenceCounted);
        }
        return isOccupied;
    }

    /** Tells all peers of a change now. */
    void introduceToAll()
    {
        for (int i = 0; i < state.membership.peerCount(); i++)
        {
            introduce(state.membership.peer(i), false);
        }
    }

    /**
     * Sends an introduction.
     *
     * @param toId       member id of the receiver; negative for another node that uses the id.
     * @param isPeriodic whether it is sent only because its time has come.
     * @return false if it was not sent.
     */
    boolean introduce(final int toId, final boolean isPeriodic)
    {
        final Peer peer = state.peers.of(Math.abs(toId));
        own.isRoutine = isPeriodic;
        own.identity = state.identity();
        runIds.stamp(peer, own);
        own.logId = state.config.logId;
        own.epochNs = state.epochNs();
        state.roundTrips.stamp(toId, own, state.nowNs());
        own.clusterTimeNs = state.clusterClock.timeNs();
        own.clusterTimeTerm = state.clusterClock.term();
        own.membersDigest = 0 == state.membership.index() ? state.membership.digest() : 0;
        own.priority = state.config.priority;
        own.clientPort = state.config.clientPort;
        own.stateCapacity = state.config.stateCapacity;
        own.timerCapacity = state.config.timerCapacity;
        own.replyCapacity = state.config.replyCapacity;
        own.keyCapacity = state.config.keys.limit();
        own.limitCauses = state.config.limitCauses;
        own.keyRetentionNs = state.config.keys.retentionNs();
        own.maxCommandLength = state.config.maxCommandLength;
        own.rulesVersion = state.config.rulesVersion;
        own.lowestRulesVersion = state.config.lowestRulesVersion;
        own.isDiskFull = state.log.isFull();
        own.isDiskSlow = state.disk.isSlow();
        own.term = state.term();
        own.lastIndex = state.log.lastIndex();
        own.lastTerm = state.log.lastTerm();
        own.isDoubtful = copies.isDoubtful();
        own.isCopy = copies.isCopyWithoutTerm();
        own.isLogShort = peer.isLogShort;
        own.isNew = 0 == state.log.lastIndex() && 0 == state.identity();
        own.isClaimed = peer.isClaimed;
        if (peer.isClaimed)
        {
            own.address.wrap((toId < 0 ? peer.address : peer.otherAddress).getBytes(StandardCharsets.US_ASCII));
        }
        else
        {
            own.address.wrap(ownAddress);
        }
        return state.sender.sendIntroduction(toId, own);
    }
}
