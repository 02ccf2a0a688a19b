package io.ukehi.internal.consensus;

import io.ukehi.internal.CoverageMark;
import io.ukehi.internal.raft.ClaimedMemberException;
import io.ukehi.internal.raft.Configuration;
import io.ukehi.internal.raft.Introduction;
import io.ukehi.internal.raft.PeerHandler;
import io.ukehi.raft.Role;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.agrona.collections.Int2ObjectHashMap;

/**
 * Decides from which process messages of a member are accepted: one of this cluster, with the latest life of its data
 * directory.
 * <p>
 * Raft relies on a member to remember its votes and acknowledgements. A data directory that is replaced by an older
 * copy has forgotten some, and a copy that runs beside its original votes twice. Neither node can notice that itself.
 * So each start on a directory is a life with a random number, which all messages carry. A directory stores its latest
 * lives, and members store the latest life that they have heard of each other. With this
 * <ul>
 *   <li>a new life replaces the known one if its directory has had that one, and the known one has been silent for
 *   long;</li>
 *   <li>messages of any other life are dropped. That node learns which life is known. If its directory never had that
 *   one, the directory is an <b>older copy</b>, and the node puts itself in {@link Doubt}. Then its messages are
 *   accepted;</li>
 *   <li>if both lives answer, two nodes <b>claim</b> one id. The later one is told, and stops.</li>
 * </ul>
 * An image of a running member has had the known life. A leader recognizes it by a log that ends before what that life
 * acknowledged. {@link Witnesses} keep a copy from voting while the members that could recognize it are down.
 * <p>
 * Messages from another cluster are dropped, and both sides report it once. Messages of an older version without lives,
 * whose life is 0, are accepted from the same cluster.
 */
final class Lives
{
    /** A member that is silent for longer than this percentage of the interval between introductions has gone. */
    private static final int SILENCE_PERCENT = 250;
    /** Smaller differences between clocks are ignored, because the messages may have been delayed. */
    private static final long CLOCK_TOLERANCE_NS = 5_000_000_000L;

    /** What is known of the node that uses a member id. */
    static final class Peer
    {
        final int id;
        /** The accepted life, 0 if there is none yet, and its number. */
        long life;
        long number;
        /** Whether this directory knew that life before this node's start. */
        boolean hasKeptRunning = true;
        /** Highest committed entry that this life has acknowledged to this node as its leader. */
        long acknowledgedIndex;
        /** Whether this life began without entries that the one before had acknowledged. */
        boolean isLogShort;
        /** Whether and when this node has heard it since its own start. */
        boolean isHeard;
        long heardNs;
        /** Introductions sent to this member id, and the highest count heard of the life that is known. */
        long sentCount;
        long heardCount;
        /**
         * Another life with the same id, 0 if there is none, and the number of introductions sent before it appeared.
         */
        long otherLife;
        long otherNumber;
        /** Whether its directory has had the known life, or it is in doubt about that life's entries. */
        boolean isOtherSettled;
        long otherSentCount;
        String otherAddress = "";
        /** Whether each of the two has answered a message that was sent after the other one appeared. */
        boolean isFirstAlive;
        boolean isOtherAlive;
        /** Whether both have answered, and so run at the same time. */
        boolean isClaimed;
        /** The content of its last introduction in the present life. */
        boolean isIntroduced;
        boolean isNew;
        boolean isOlderVersion;
        long logId;
        /** Index of the configuration that was in force here at that time. */
        long membersIndex;
        long membersDigest;
        int clientPort;
        long stateCapacity = Configuration.NO_STATE_LIMIT;
        int maxCommandLength;
        int rulesVersion;
        boolean isDiskFull;
        boolean isDiskSlow;
        String address = "";
        /** Identity of another cluster under this id, which was reported. */
        long foreignIdentity;
        boolean isClockOff;
        long epochDifferenceNs;
        boolean isTold;
        long toldNs;
        /** The life of this node that the peer knows, and that is settled; see {@link Introduction}. */
        long settledLife;

        Peer(final int id)
        {
            this.id = id;
        }
    }

    private final RaftState state;
    private final Doubt doubt;
    private final Witnesses witnesses;
    private final DiskWatch disk;
    private final Int2ObjectHashMap<Peer> peers = new Int2ObjectHashMap<>();
    private final Introduction own = new Introduction();
    private long number;
    /** The life before this one on this directory. Most peers know it. */
    private long lifeBefore;
    /** Address of the last node that used this one's id. */
    private String claimantAddress = "";
    private boolean isLengthNews = true;
    /** Of the configuration for which the length was agreed. */
    private long lengthIndex;
    private int agreedCommandLength;

    Lives(final RaftState state, final Doubt doubt, final Witnesses witnesses, final DiskWatch disk)
    {
        this.state = state;
        this.doubt = doubt;
        this.witnesses = witnesses;
        this.disk = disk;
    }

    /** Begins this life. It is durable before any message is sent. */
    void begin()
    {
        number = state.memory.lifeNumber() + 1;
        lifeBefore = state.memory.ownLife(number - 1);
        state.memory.beginLife(number, state.config.incarnation);
    }

    /**
     * Whether a member has the log that the configuration names for it. If not, it has lost its votes and
     * acknowledgements, perhaps without knowing it. So its messages do not count.
     */
    boolean hasItsLog(final int id)
    {
        final long known = state.membership.current().logId(id);
        final long told = of(id).logId;
        return Configuration.NO_LOG == known || Configuration.NO_LOG == told || known == told;
    }

    /** A peer by its member id; created if it is unknown. */
    Peer of(final int id)
    {
        Peer peer = peers.get(id);
        if (null == peer)
        {
            peer = new Peer(id);
            peer.life = state.memory.lifeOf(id);
            peer.number = state.memory.lifeNumberOf(id);
            peers.put(id, peer);
        }
        return peer;
    }

    /** Whether the accepted node of a member was heard recently. */
    boolean isPresent(final Peer peer)
    {
        return peer.isHeard && state.nowNs() - peer.heardNs <= silenceNs();
    }

    private long silenceNs()
    {
        return state.config.introductionIntervalNs / 100 * SILENCE_PERCENT;
    }

    /** See {@link PeerHandler#isAdmitted}. */
    boolean isAdmitted(final int fromId, final long identity, final long life)
    {
        final Peer peer = of(fromId);
        if (isForeign(identity))
        {
            reportForeign(peer, identity, peer.address);
            return false;
        }
        if (0 != life && (life != peer.life || !peer.isIntroduced))
        {
            // After its own start this node needs the peer's introduction first.
            introduceSoon(peer);
            return false;
        }
        peer.isHeard = true;
        peer.heardNs = state.nowNs();
        return true;
    }

    private boolean isForeign(final long identity)
    {
        return 0 != identity && 0 != state.identity() && identity != state.identity();
    }

    private void reportForeign(final Peer peer, final long identity, final String address)
    {
        if (identity != peer.foreignIdentity)
        {
            CoverageMark.FOREIGN_CLUSTER.hit();
            peer.foreignIdentity = identity;
            state.cluster.onForeignCluster(peer.id, identity, address);
        }
    }

    /** Whether the other life of a member may replace the known one. */
    private boolean mayFollow(final Peer peer)
    {
        return 0 == peer.life || (peer.isOtherSettled && !isPresent(peer));
    }

    private void takeOver(final Peer peer, final Introduction introduction)
    {
        state.memory.lifeOf(peer.id, peer.otherLife, peer.otherNumber);
        peer.life = peer.otherLife;
        peer.number = peer.otherNumber;
        peer.heardCount = 0;
        peer.otherLife = 0;
        peer.isClaimed = false;
        peer.isIntroduced = false;
        peer.foreignIdentity = 0;
        peer.hasKeptRunning = false;
        // A member of an older version tells neither its term nor its log.
        peer.isLogShort = introduction.term > 0 && introduction.lastIndex < peer.acknowledgedIndex;
        peer.acknowledgedIndex = 0;
    }

    /**
     * Handles an introduction.
     *
     * @return the known member; null if the node is not accepted.
     */
    Peer onIntroduction(final int fromId, final Introduction introduction)
    {
        final Peer peer = of(fromId);
        if (isForeign(introduction.identity))
        {
            reportForeign(peer, introduction.identity, introduction.addressText());
            return null;
        }
        hearOfSelf(peer, introduction);
        final boolean isNextLife = 0 != introduction.life && introduction.life != peer.life;
        if (isNextLife)
        {
            hearOfOther(peer, introduction);
            if (!mayFollow(peer))
            {
                introduceSoon(peer);
                return null;
            }
            takeOver(peer, introduction);
        }
        peer.heardCount = Math.max(peer.heardCount, introduction.count);
        peer.isFirstAlive |= isAnswer(peer, introduction);
        checkClaim(peer);
        peer.isHeard = true;
        peer.heardNs = state.nowNs();
        peer.isIntroduced = true;
        peer.isOlderVersion = 0 == introduction.life;
        peer.isNew = introduction.isNew;
        peer.logId = introduction.logId;
        peer.membersIndex = state.membership.index();
        peer.membersDigest = introduction.membersDigest;
        peer.clientPort = introduction.clientPort;
        peer.stateCapacity = introduction.stateCapacity;
        peer.rulesVersion = introduction.rulesVersion;
        peer.isDiskFull = introduction.isDiskFull;
        peer.isDiskSlow = introduction.isDiskSlow;
        if (!introduction.isClaimed && !introduction.isAt(peer.address))
        {
            peer.address = introduction.addressText();
        }
        final boolean knowsThisLife = 0 == introduction.life || introduction.knownLife == state.config.incarnation;
        if (state.roundTrips.onIntroduction(fromId, introduction, knowsThisLife, state.nowNs()))
        {
            compareClocks(peer, introduction);
        }
        compareLengths(peer, introduction.maxCommandLength);
        if (Role.LEADER != state.role())
        {
            state.clusterClock.onTold(
                introduction.clusterTimeTerm, introduction.clusterTimeNs, fromId == state.leaderId());
        }
        if (isNextLife || !knowsThisLife)
        {
            // A new life accepts no message before it knows this node's, and it waits for this answer before it votes.
            peer.isTold &= !isNextLife;
            introduceSoon(peer);
        }
        if (knowsThisLife)
        {
            witnesses.onAnswer(fromId, introduction, peer.hasKeptRunning);
        }
        return peer;
    }

    /** Handles an introduction of another life than the known one. */
    private void hearOfOther(final Peer peer, final Introduction introduction)
    {
        if (introduction.life != peer.otherLife)
        {
            peer.otherLife = introduction.life;
            peer.otherSentCount = peer.sentCount;
            peer.isFirstAlive = false;
            peer.isOtherAlive = false;
            peer.isClaimed = false;
        }
        peer.otherNumber = introduction.lifeNumber;
        peer.isOtherSettled = introduction.settledLife == peer.life;
        peer.otherAddress = introduction.addressText();
        peer.isOtherAlive |= isAnswer(peer, introduction);
        checkClaim(peer);
    }

    /** Whether the introduction was sent after the other life appeared. Introductions may be late or repeated. */
    private boolean isAnswer(final Peer peer, final Introduction introduction)
    {
        return introduction.knownLife == state.config.incarnation && introduction.heardCount > peer.otherSentCount;
    }

    private void checkClaim(final Peer peer)
    {
        if (0 != peer.otherLife && !peer.isClaimed && peer.isFirstAlive && peer.isOtherAlive)
        {
            CoverageMark.MEMBER_CLAIMED.hit();
            peer.isClaimed = true;
            state.cluster.onClaimed(peer.id, peer.address, peer.otherAddress);
        }
    }

    /** Handles what a peer knows about this node. */
    private void hearOfSelf(final Peer peer, final Introduction introduction)
    {
        final long known = introduction.knownLife;
        if (introduction.isClaimed)
        {
            final String address = introduction.addressText();
            if (known != state.config.incarnation)
            {
                throw new ClaimedMemberException(state.nodeId, peer.id, address);
            }
            if (!address.equals(claimantAddress))
            {
                claimantAddress = address;
                state.cluster.onClaimed(state.nodeId, state.config.addressText(), address);
            }
        }
        else if (known == state.config.incarnation)
        {
            if (introduction.isLogShort && doubt.onShortLog())
            {
                state.cluster.onOlderCopy(peer.id);
            }
        }
        else if (0 != known && known != peer.settledLife)
        {
            if (!isOnDirectory(known, introduction.knownLifeNumber) && doubt.onOlderCopy())
            {
                CoverageMark.OLDER_COPY.hit();
                state.cluster.onOlderCopy(peer.id);
            }
            if (introduction.knownLifeNumber >= number)
            {
                number = introduction.knownLifeNumber + 1;
                state.memory.beginLife(number, state.config.incarnation);
            }
            peer.settledLife = known;
            introduceSoon(peer);
        }
    }

    /** Whether this directory has had a life. Very old ones are no longer stored, and are accepted. */
    private boolean isOnDirectory(final long life, final long lifeNumber)
    {
        final long there = state.memory.ownLife(lifeNumber);
        return lifeNumber < number && (0 == there || there == life);
    }

    /**
     * Longest command that all members accept, as far as known, in bytes. A leader accepts no longer one, so that the
     * limit does not depend on the leader, and every command fits into every log.
     */
    int maxCommandLength()
    {
        if (isLengthNews || lengthIndex != state.membership.index())
        {
            isLengthNews = false;
            lengthIndex = state.membership.index();
            agreedCommandLength = state.config.maxCommandLength;
            for (final int id : state.membership.current().members())
            {
                final int length = of(id).maxCommandLength;
                agreedCommandLength = 0 == length ? agreedCommandLength : Math.min(agreedCommandLength, length);
            }
        }
        return agreedCommandLength;
    }

    private void compareLengths(final Peer peer, final int maxCommandLength)
    {
        final int own = state.config.maxCommandLength;
        if (maxCommandLength != peer.maxCommandLength && maxCommandLength != own && 0 != maxCommandLength && 0 != own)
        {
            state.cluster.onCommandLengthDifference(peer.id, maxCommandLength, own);
        }
        isLengthNews |= maxCommandLength != peer.maxCommandLength;
        peer.maxCommandLength = maxCommandLength;
    }

    private void compareClocks(final Peer peer, final Introduction introduction)
    {
        if (0 == introduction.epochNs || 0 == state.epochNs())
        {
            // One of the two nodes has not read its clock yet.
            return;
        }
        peer.epochDifferenceNs = introduction.epochNs - state.epochNs();
        final boolean isOff = Math.abs(peer.epochDifferenceNs) > CLOCK_TOLERANCE_NS;
        if (isOff && !peer.isClockOff)
        {
            state.cluster.onClockDifference(peer.id, peer.epochDifferenceNs);
        }
        peer.isClockOff = isOff;
        state.wallCorrectionNs = middleDifferenceNs();
    }

    /** Difference between the median of all known clocks, this node's included, and this node's clock. */
    private long middleDifferenceNs()
    {
        final long[] differences = new long[1 + peers.size()];
        int count = 1;
        for (final Peer peer : peers.values())
        {
            if (peer.isIntroduced && !peer.isOlderVersion)
            {
                differences[count++] = peer.epochDifferenceNs;
            }
        }
        Arrays.sort(differences, 0, count);
        return differences[(count - 1) / 2];
    }

    /** Sends an additional introduction, because one of the two nodes does not know the other's present life. */
    private void introduceSoon(final Peer peer)
    {
        if (!peer.isTold || state.nowNs() - peer.toldNs >= state.config.heartbeatIntervalNs)
        {
            peer.isTold = true;
            peer.toldNs = state.nowNs();
            introduce(peer.id);
        }
    }

    /** Tells all peers of a change now. */
    void introduceToAll()
    {
        for (int i = 0; i < state.membership.peerCount(); i++)
        {
            introduce(state.membership.peer(i));
        }
    }

    /**
     * Sends an introduction.
     *
     * @param toId member id of the receiver; negative for another node that uses the id.
     * @return false if it was not sent.
     */
    boolean introduce(final int toId)
    {
        final Peer peer = of(Math.abs(toId));
        own.identity = state.identity();
        own.life = state.config.incarnation;
        own.lifeNumber = number;
        own.knownLife = peer.life;
        own.knownLifeNumber = peer.number;
        own.settledLife = 0 == peer.settledLife ? lifeBefore : peer.settledLife;
        own.count = ++peer.sentCount;
        own.heardCount = peer.heardCount;
        own.logId = state.config.logId;
        own.epochNs = state.epochNs();
        state.roundTrips.stamp(toId, own, state.nowNs());
        own.clusterTimeNs = state.clusterClock.timeNs();
        own.clusterTimeTerm = state.clusterClock.term();
        own.membersDigest = 0 == state.membership.index() ? state.membership.digest() : 0;
        own.priority = state.config.priority;
        own.clientPort = state.config.clientPort;
        own.stateCapacity = state.config.stateCapacity;
        own.maxCommandLength = state.config.maxCommandLength;
        own.rulesVersion = state.config.rulesVersion;
        own.isDiskFull = state.log.isFull();
        own.isDiskSlow = disk.isSlow();
        own.term = state.term();
        own.lastIndex = state.log.lastIndex();
        own.lastTerm = state.log.lastTerm();
        own.isDoubtful = doubt.isDoubtful();
        own.isLogShort = peer.isLogShort;
        own.isNew = 0 == state.log.lastIndex() && 0 == state.identity();
        own.isClaimed = peer.isClaimed;
        if (peer.isClaimed)
        {
            own.address.wrap((toId < 0 ? peer.address : peer.otherAddress).getBytes(StandardCharsets.US_ASCII));
        }
        else
        {
            own.address.wrap(state.config.address);
        }
        return state.sender.sendIntroduction(toId, own);
    }
}
