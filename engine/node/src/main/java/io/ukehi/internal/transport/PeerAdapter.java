package io.ukehi.internal.transport;

import io.aeron.logbuffer.FragmentHandler;
import io.aeron.logbuffer.Header;
import io.ukehi.codecs.peer.AckDecoder;
import io.ukehi.codecs.peer.AppendDecoder;
import io.ukehi.codecs.peer.CheckReportDecoder;
import io.ukehi.codecs.peer.DigestTrailDecoder;
import io.ukehi.codecs.peer.Flag;
import io.ukehi.codecs.peer.HeartbeatDecoder;
import io.ukehi.codecs.peer.IntroductionDecoder;
import io.ukehi.codecs.peer.MessageHeaderDecoder;
import io.ukehi.codecs.peer.ReadIndexReplyDecoder;
import io.ukehi.codecs.peer.ReadIndexRequestDecoder;
import io.ukehi.codecs.peer.RepairReplyDecoder;
import io.ukehi.codecs.peer.RepairRequestDecoder;
import io.ukehi.codecs.peer.SnapshotChunkDecoder;
import io.ukehi.codecs.peer.SnapshotDigestDecoder;
import io.ukehi.codecs.peer.SnapshotOfferDecoder;
import io.ukehi.codecs.peer.SnapshotStatusDecoder;
import io.ukehi.codecs.peer.TimeoutNowDecoder;
import io.ukehi.codecs.peer.VoteReplyDecoder;
import io.ukehi.codecs.peer.VoteRequestDecoder;
import io.ukehi.internal.aeron.stream.AsyncPublication;
import io.ukehi.internal.aeron.stream.DropReason;
import io.ukehi.internal.aeron.stream.Envelope;
import io.ukehi.internal.assertion.Invariant;
import io.ukehi.internal.raft.AckKind;
import io.ukehi.internal.raft.Configuration;
import io.ukehi.internal.raft.Introduction;
import io.ukehi.internal.raft.Message;
import io.ukehi.internal.raft.PeerHandler;
import io.ukehi.internal.raft.SnapshotStatus;
import io.ukehi.internal.raft.VoteKind;
import org.agrona.DirectBuffer;

/**
 * Checks and decodes peers' messages and passes them to Raft. The counterpart of {@link PeerPublisher}.
 * <p>
 * It drops messages that are damaged, of another schema, cluster or group, for another node, or from an unknown sender,
 * and counts them by {@link DropReason}. Known senders are the members, and nodes that have introduced themselves
 * ({@link AeronPeers}); Raft decides whether the sending process may speak for its member
 * ({@link PeerHandler#isAdmitted}). No bytes from the network make this class throw. It passes on exceptions of the
 * {@link PeerHandler}, which are failures of this node.
 * <p>
 * {@link Envelope} tells how versions are read. In a message of a known version no byte may be left over. Version 1 has
 * neither identities nor run ids: both are 0 then.
 * <p>
 * Owned by the duty-cycle thread. Allocates nothing after construction.
 */
public final class PeerAdapter implements FragmentHandler
{
    /** Longest address of an introduction in bytes: a host name, a colon and a port. */
    public static final int MAX_ADDRESS_LENGTH = 262;

    /** Oldest version of the schema that is read. */
    static final int MIN_VERSION = 1;

    private static final int HEADER_LENGTH = Envelope.HEADER_LENGTH;
    /** Length of the identity and the run id, with which every block ends since version 2. */
    private static final int SPEAKER_LENGTH = 2 * Long.BYTES;

    // Every block begins with these fields. TimeoutNow has few others.
    private static final int FROM_ID_OFFSET = TimeoutNowDecoder.fromIdEncodingOffset();
    private static final int TO_ID_OFFSET = TimeoutNowDecoder.toIdEncodingOffset();
    private static final int TERM_OFFSET = TimeoutNowDecoder.termEncodingOffset();

    private static final VoteKind[] VOTE_KINDS = VoteKind.values();
    private static final Message.Type[] TYPES = Message.Type.values();
    private static final AckKind[] ACK_KINDS = AckKind.values();
    private static final SnapshotStatus[] SNAPSHOT_STATUSES = SnapshotStatus.values();

    private final int nodeId;
    private int[] senderIds;
    private Introductions introductions = (fromId, said) -> {};
    private final Introduction said = new Introduction();
    private final Message message = new Message();
    private final PeerHandler handler;
    private final DropCounters drops;
    private final Envelope envelope;
    private final VoteRequestDecoder voteRequest = new VoteRequestDecoder();
    private final VoteReplyDecoder voteReply = new VoteReplyDecoder();
    private final AppendDecoder append = new AppendDecoder();
    private final AckDecoder ack = new AckDecoder();
    private final HeartbeatDecoder heartbeat = new HeartbeatDecoder();
    private final ReadIndexRequestDecoder readIndexRequest = new ReadIndexRequestDecoder();
    private final ReadIndexReplyDecoder readIndexReply = new ReadIndexReplyDecoder();
    private final RepairRequestDecoder repairRequest = new RepairRequestDecoder();
    private final RepairReplyDecoder repairReply = new RepairReplyDecoder();
    private final IntroductionDecoder introduction = new IntroductionDecoder();
    private final SnapshotOfferDecoder snapshotOffer = new SnapshotOfferDecoder();
    private final SnapshotChunkDecoder snapshotChunk = new SnapshotChunkDecoder();
    private final SnapshotDigestDecoder snapshotDigest = new SnapshotDigestDecoder();
    private final SnapshotStatusDecoder snapshotStatus = new SnapshotStatusDecoder();
    private final CheckReportDecoder checkReport = new CheckReportDecoder();
    private final DigestTrailDecoder digestTrail = new DigestTrailDecoder();

    /** @param senderIds nodes whose messages are accepted. This node's own id is ignored. */
    public PeerAdapter(
        final long clusterId,
        final int groupId,
        final int nodeId,
        final int[] senderIds,
        final PeerHandler handler,
        final DropCounters drops)
    {
        Invariant.check(nodeId > 0, "a member id is greater than 0", nodeId);
        this.envelope = new Envelope(
            MessageHeaderDecoder.SCHEMA_ID, MessageHeaderDecoder.SCHEMA_VERSION, PeerAdapter::blockLength,
            clusterId, groupId);
        this.nodeId = nodeId;
        this.senderIds = senderIds.clone();
        this.handler = handler;
        this.drops = drops;
    }

    /** Sets the senders whose messages are accepted. Introductions are accepted from every node. */
    public void senders(final int[] ids)
    {
        senderIds = ids.clone();
    }

    /** Sets the handler of introductions; none by default. */
    public PeerAdapter introductions(final Introductions newIntroductions)
    {
        introductions = newIntroductions;
        return this;
    }

    /** Receives complete messages, after their fragments were assembled. */
    @Override
    public void onFragment(final DirectBuffer buffer, final int offset, final int length, final Header header)
    {
        message.isRoutine = null != header && AsyncPublication.isRoutine(header);
        onMessage(buffer, offset, length);
    }

    /**
     * Handles one message.
     *
     * @param buffer with the message, valid during the call.
     * @param offset of the message in bytes.
     * @param length in bytes, 0 or more; within the buffer.
     */
    public void onMessage(final DirectBuffer buffer, final int offset, final int length)
    {
        final DropReason fault = dispatch(buffer, offset, length);
        if (null != fault)
        {
            drops.increment(fault);
        }
    }

    /** Handles a message. Returns the reason if it is dropped; otherwise null. */
    private DropReason dispatch(final DirectBuffer buffer, final int offset, final int length)
    {
        final DropReason formFault = envelope.open(buffer, offset, length);
        if (null != formFault)
        {
            return formFault;
        }
        final int blockLength = envelope.blockLength();
        final int templateId = envelope.templateId();
        // Frames have their own checksums, which the reader checks.
        final int coveredLength = hasCheckedBody(templateId) ? HEADER_LENGTH + blockLength : length;
        final DropReason fault = envelope.check(buffer, offset, coveredLength);
        if (null != fault)
        {
            return fault;
        }
        final int blockOffset = offset + HEADER_LENGTH;
        final boolean isIntroduction = IntroductionDecoder.TEMPLATE_ID == templateId;
        final DropReason addressFault = addressFault(buffer, blockOffset, isIntroduction);
        if (null != addressFault)
        {
            return addressFault;
        }
        final int restLength = length - HEADER_LENGTH - blockLength;
        if (isIntroduction)
        {
            introduction.wrap(buffer, blockOffset, blockLength, envelope.version());
            return onIntroduction(buffer, blockOffset + blockLength, restLength);
        }
        message.peerId = buffer.getInt(blockOffset + FROM_ID_OFFSET, MessageHeaderDecoder.BYTE_ORDER);
        if (!isAdmitted(buffer, blockOffset, templateId))
        {
            return DropReason.UNKNOWN_SENDER;
        }
        // The types have the order of their templates, and an introduction has no type.
        message.type = TYPES[templateId - (templateId < IntroductionDecoder.TEMPLATE_ID ? 1 : 2)];
        message.term = buffer.getLong(blockOffset + TERM_OFFSET, MessageHeaderDecoder.BYTE_ORDER);
        message.body(buffer, blockOffset + blockLength, 0);
        if (!decode(buffer, blockOffset, blockLength, envelope.version()))
        {
            return DropReason.MALFORMED;
        }
        // A later version may send data after a block that has none in this one.
        final boolean isRestUnknown = !hasBody(templateId) && !envelope.isKnownVersion();
        final DropReason restFault = isRestUnknown ? null : restFault(message.length, restLength);
        if (null == restFault)
        {
            handler.step(message);
        }
        return restFault;
    }

    private static boolean hasBody(final int templateId)
    {
        return hasCheckedBody(templateId) ||
            CheckReportDecoder.TEMPLATE_ID == templateId || DigestTrailDecoder.TEMPLATE_ID == templateId;
    }

    private static boolean hasCheckedBody(final int templateId)
    {
        return AppendDecoder.TEMPLATE_ID == templateId || RepairReplyDecoder.TEMPLATE_ID == templateId ||
            SnapshotOfferDecoder.TEMPLATE_ID == templateId || SnapshotChunkDecoder.TEMPLATE_ID == templateId;
    }

    /** Whether Raft accepts the sending process as its member. */
    private boolean isAdmitted(final DirectBuffer buffer, final int blockOffset, final int templateId)
    {
        if (MIN_VERSION == envelope.version())
        {
            return handler.isAdmitted(message.peerId, 0, 0);
        }
        final int offset = blockOffset + blockLength(templateId) - SPEAKER_LENGTH;
        return handler.isAdmitted(
            message.peerId, buffer.getLong(offset, MessageHeaderDecoder.BYTE_ORDER),
            buffer.getLong(offset + Long.BYTES, MessageHeaderDecoder.BYTE_ORDER));
    }

    /** Length of a message's block in a version. Version 1 has no identity and no run id. */
    private static int blockLength(final int templateId, final int version)
    {
        final int newestLength = blockLength(templateId);
        if (IntroductionDecoder.TEMPLATE_ID == templateId)
        {
            return switch (version)
            {
                case 1 -> IntroductionDecoder.runNumberEncodingOffset();
                case 2 -> IntroductionDecoder.termEncodingOffset();
                case 3 -> IntroductionDecoder.timerCapacityEncodingOffset();
                case 4 -> IntroductionDecoder.lowestRulesVersionEncodingOffset();
                default -> newestLength;
            };
        }
        return MIN_VERSION != version || Envelope.UNKNOWN == newestLength ?
            newestLength : newestLength - SPEAKER_LENGTH;
    }

    private static int blockLength(final int templateId)
    {
        return switch (templateId)
        {
            case VoteRequestDecoder.TEMPLATE_ID -> VoteRequestDecoder.BLOCK_LENGTH;
            case VoteReplyDecoder.TEMPLATE_ID -> VoteReplyDecoder.BLOCK_LENGTH;
            case AppendDecoder.TEMPLATE_ID -> AppendDecoder.BLOCK_LENGTH;
            case AckDecoder.TEMPLATE_ID -> AckDecoder.BLOCK_LENGTH;
            case HeartbeatDecoder.TEMPLATE_ID -> HeartbeatDecoder.BLOCK_LENGTH;
            case TimeoutNowDecoder.TEMPLATE_ID -> TimeoutNowDecoder.BLOCK_LENGTH;
            case ReadIndexRequestDecoder.TEMPLATE_ID -> ReadIndexRequestDecoder.BLOCK_LENGTH;
            case ReadIndexReplyDecoder.TEMPLATE_ID -> ReadIndexReplyDecoder.BLOCK_LENGTH;
            case RepairRequestDecoder.TEMPLATE_ID -> RepairRequestDecoder.BLOCK_LENGTH;
            case RepairReplyDecoder.TEMPLATE_ID -> RepairReplyDecoder.BLOCK_LENGTH;
            case SnapshotOfferDecoder.TEMPLATE_ID -> SnapshotOfferDecoder.BLOCK_LENGTH;
            case SnapshotChunkDecoder.TEMPLATE_ID -> SnapshotChunkDecoder.BLOCK_LENGTH;
            case SnapshotDigestDecoder.TEMPLATE_ID -> SnapshotDigestDecoder.BLOCK_LENGTH;
            case SnapshotStatusDecoder.TEMPLATE_ID -> SnapshotStatusDecoder.BLOCK_LENGTH;
            case CheckReportDecoder.TEMPLATE_ID -> CheckReportDecoder.BLOCK_LENGTH;
            case DigestTrailDecoder.TEMPLATE_ID -> DigestTrailDecoder.BLOCK_LENGTH;
            case IntroductionDecoder.TEMPLATE_ID -> IntroductionDecoder.BLOCK_LENGTH;
            default -> Envelope.UNKNOWN;
        };
    }

    private DropReason addressFault(final DirectBuffer buffer, final int blockOffset, final boolean isIntroduction)
    {
        if (buffer.getInt(blockOffset + TO_ID_OFFSET, MessageHeaderDecoder.BYTE_ORDER) != nodeId)
        {
            return DropReason.WRONG_ADDRESSEE;
        }
        final int fromId = buffer.getInt(blockOffset + FROM_ID_OFFSET, MessageHeaderDecoder.BYTE_ORDER);
        final boolean isHeard = isIntroduction ? fromId > 0 && fromId != nodeId : isSender(fromId);
        return isHeard ? null : DropReason.UNKNOWN_SENDER;
    }

    private boolean isSender(final int memberId)
    {
        if (memberId == nodeId)
        {
            return false;
        }
        // There are few senders, so a scan is the fastest look-up.
        for (final int id : senderIds)
        {
            if (id == memberId)
            {
                return true;
            }
        }
        return false;
    }

    /** Reads the fields of a message's type. Returns false if one has a value that this version does not know. */
    private boolean decode(final DirectBuffer buffer, final int offset, final int blockLength, final int version)
    {
        switch (message.type)
        {
            case VOTE_REQUEST ->
            {
                voteRequest.wrap(buffer, offset, blockLength, version);
                message.lastIndex = voteRequest.lastLogIndex();
                message.lastTerm = voteRequest.lastLogTerm();
                message.voteKind = valueOf(VOTE_KINDS, voteRequest.kindRaw());
                return null != message.voteKind;
            }
            case VOTE_REPLY ->
            {
                voteReply.wrap(buffer, offset, blockLength, version);
                message.requestTerm = voteReply.requestTerm();
                message.voteKind = valueOf(VOTE_KINDS, voteReply.kindRaw());
                message.isGranted = Flag.YES.value() == voteReply.grantedRaw();
                return null != message.voteKind && voteReply.grantedRaw() <= Flag.YES.value();
            }
            case APPEND ->
            {
                append.wrap(buffer, offset, blockLength, version);
                message.sequence = append.sequence();
                message.prevIndex = append.prevIndex();
                message.prevTerm = append.prevTerm();
                message.commitIndex = append.commitIndex();
                message.length = append.framesLength();
            }
            case ACK ->
            {
                ack.wrap(buffer, offset, blockLength, version);
                message.sequence = ack.sequence();
                message.heartbeatSequence = ack.heartbeatSequence();
                message.runId = ack.runId();
                message.matchIndex = ack.matchIndex();
                message.lastIndex = ack.lastIndex();
                message.conflictIndex = ack.conflictIndex();
                message.conflictTerm = ack.conflictTerm();
                message.ackKind = valueOf(ACK_KINDS, ack.kindRaw());
                return null != message.ackKind;
            }
            case HEARTBEAT ->
            {
                heartbeat.wrap(buffer, offset, blockLength, version);
                message.sequence = heartbeat.sequence();
                message.commitIndex = heartbeat.commitIndex();
            }
            case TIMEOUT_NOW ->
            {
            }
            case READ_INDEX_REQUEST, READ_INDEX_REPLY, REPAIR_REQUEST, REPAIR_REPLY ->
                decodeRequestOrReply(buffer, offset, blockLength, version);
            case CHECK_REPORT -> decode(checkReport.wrap(buffer, offset, blockLength, version));
            case DIGEST_TRAIL -> decode(digestTrail.wrap(buffer, offset, blockLength, version));
            default ->
            {
                return decodeSnapshotMessage(buffer, offset, blockLength, version);
            }
        }
        return true;
    }

    private void decode(final CheckReportDecoder report)
    {
        message.commitIndex = report.commitIndex();
        message.index = report.wantedIndex();
        message.length = report.length();
    }

    private void decode(final DigestTrailDecoder trail)
    {
        message.fromIndex = trail.fromIndex();
        message.toIndex = trail.toIndex();
        message.length = trail.length();
    }

    private void decodeRequestOrReply(
        final DirectBuffer buffer, final int offset, final int blockLength, final int version)
    {
        switch (message.type)
        {
            case READ_INDEX_REQUEST ->
            {
                readIndexRequest.wrap(buffer, offset, blockLength, version);
                message.requestId = readIndexRequest.requestId();
                message.runId = readIndexRequest.runId();
            }
            case READ_INDEX_REPLY ->
            {
                readIndexReply.wrap(buffer, offset, blockLength, version);
                message.requestId = readIndexReply.requestId();
                message.runId = readIndexReply.runId();
                message.index = readIndexReply.index();
            }
            case REPAIR_REQUEST ->
            {
                repairRequest.wrap(buffer, offset, blockLength, version);
                message.runId = repairRequest.runId();
                message.fromIndex = repairRequest.fromIndex();
                message.toIndex = repairRequest.toIndex();
            }
            default ->
            {
                repairReply.wrap(buffer, offset, blockLength, version);
                message.runId = repairReply.runId();
                message.lastIndex = repairReply.leaderLastIndex();
                message.length = repairReply.framesLength();
            }
        }
    }

    /** Returns false if a field has a value that this version does not know. */
    private boolean decodeSnapshotMessage(
        final DirectBuffer buffer, final int offset, final int blockLength, final int version)
    {
        switch (message.type)
        {
            case SNAPSHOT_OFFER ->
            {
                snapshotOffer.wrap(buffer, offset, blockLength, version);
                message.attempt = snapshotOffer.attempt();
                message.length = snapshotOffer.length();
            }
            case SNAPSHOT_CHUNK ->
            {
                snapshotChunk.wrap(buffer, offset, blockLength, version);
                message.attempt = snapshotChunk.attempt();
                message.chunk = snapshotChunk.chunk();
                message.length = snapshotChunk.length();
            }
            case SNAPSHOT_STATUS ->
            {
                snapshotStatus.wrap(buffer, offset, blockLength, version);
                message.attempt = snapshotStatus.attempt();
                message.index = snapshotStatus.index();
                message.chunk = snapshotStatus.chunk();
                message.chunkLimit = snapshotStatus.chunkLimit();
                message.snapshotStatus = valueOf(SNAPSHOT_STATUSES, snapshotStatus.kindRaw());
                return null != message.snapshotStatus;
            }
            default ->
            {
                snapshotDigest.wrap(buffer, offset, blockLength, version);
                message.index = snapshotDigest.index();
                message.digest = snapshotDigest.digest();
            }
        }
        return true;
    }

    private static <T> T valueOf(final T[] values, final int raw)
    {
        return raw < values.length ? values[raw] : null;
    }

    /** Checks that the data after a block has the stated length. */
    private static DropReason restFault(final int statedLength, final int restLength)
    {
        if (statedLength == restLength)
        {
            return null;
        }
        return statedLength > restLength ? DropReason.TOO_SHORT : DropReason.MALFORMED;
    }

    private DropReason onIntroduction(final DirectBuffer buffer, final int restOffset, final int restLength)
    {
        final DropReason fault = restFault(introduction.length(), restLength);
        if (null != fault)
        {
            return fault;
        }
        if (restLength < 1 || restLength > MAX_ADDRESS_LENGTH || 0 == introduction.logId() ||
            introduction.priority() < 0 || lowestRulesVersion() < 0 ||
            (envelope.version() > MIN_VERSION &&
                (introduction.stateCapacity() < 0 || introduction.maxCommandLength() < 0 ||
                    introduction.rulesVersion() < 0)) ||
            (hasHeapCapacities() && (introduction.timerCapacity() < 0 || introduction.replyCapacity() < 0 ||
                introduction.keyCapacity() < 0 || introduction.keyRetentionNs() < 0)))
        {
            return DropReason.MALFORMED;
        }
        read(envelope.version() > MIN_VERSION);
        said.address.wrap(buffer, restOffset, restLength);
        introductions.onIntroduction(introduction.fromId(), said);
        return null;
    }

    private int lowestRulesVersion()
    {
        return envelope.version() >= IntroductionDecoder.lowestRulesVersionSinceVersion() ?
            introduction.lowestRulesVersion() : 0;
    }

    private boolean hasHeapCapacities()
    {
        return envelope.version() >= IntroductionDecoder.timerCapacitySinceVersion();
    }

    private void read(final boolean hasRunId)
    {
        said.protocol = envelope.version();
        said.logId = introduction.logId();
        said.priority = introduction.priority();
        said.identity = hasRunId ? introduction.identity() : 0;
        said.runId = hasRunId ? introduction.senderRunId() : 0;
        said.runNumber = hasRunId ? introduction.runNumber() : 0;
        said.knownRunId = hasRunId ? introduction.knownRunId() : 0;
        said.knownRunNumber = hasRunId ? introduction.knownRunNumber() : 0;
        said.settledRunId = hasRunId ? introduction.settledRunId() : 0;
        said.count = hasRunId ? introduction.count() : 0;
        said.heardCount = hasRunId ? introduction.heardCount() : 0;
        said.epochNs = hasRunId ? introduction.epochNs() : 0;
        said.clusterTimeNs = hasRunId ? introduction.clusterTimeNs() : 0;
        said.clusterTimeTerm = hasRunId ? introduction.clusterTimeTerm() : 0;
        said.membersDigest = hasRunId ? introduction.membersDigest() : 0;
        said.clientPort = hasRunId ? introduction.clientPort() : 0;
        said.stateCapacity = hasRunId ? introduction.stateCapacity() : Configuration.NO_STATE_LIMIT;
        said.maxCommandLength = hasRunId ? introduction.maxCommandLength() : 0;
        said.rulesVersion = hasRunId ? introduction.rulesVersion() : 0;
        said.lowestRulesVersion = lowestRulesVersion();
        said.isOccupied = envelope.version() >= IntroductionDecoder.isOccupiedSinceVersion() &&
            Flag.YES.value() == introduction.isOccupiedRaw();
        said.isDiskFull = hasRunId && Flag.YES.value() == introduction.isDiskFullRaw();
        said.isNew = hasRunId && Flag.YES.value() == introduction.isNewRaw();
        said.isClaimed = hasRunId && Flag.YES.value() == introduction.isClaimedRaw();
        final boolean hasLog = envelope.version() >= IntroductionDecoder.termSinceVersion();
        said.term = hasLog ? introduction.term() : 0;
        said.lastIndex = hasLog ? introduction.lastLogIndex() : 0;
        said.lastTerm = hasLog ? introduction.lastLogTerm() : 0;
        said.sentNs = hasLog ? introduction.sentNs() : 0;
        said.echoNs = hasLog ? introduction.echoNs() : 0;
        said.isDoubtful = hasLog && Flag.YES.value() == introduction.isDoubtfulRaw();
        said.isLogShort = hasLog && Flag.YES.value() == introduction.isLogShortRaw();
        said.isDiskSlow = hasLog && Flag.YES.value() == introduction.isDiskSlowRaw();
        said.timerCapacity = hasHeapCapacities() ? introduction.timerCapacity() : 0;
        said.replyCapacity = hasHeapCapacities() ? introduction.replyCapacity() : 0;
        said.keyCapacity = hasHeapCapacities() ? introduction.keyCapacity() : 0;
        said.keyRetentionNs = hasHeapCapacities() ? introduction.keyRetentionNs() : 0;
    }
}
