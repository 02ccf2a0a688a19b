package io.ukehi.internal.transport;

import io.ukehi.codecs.peer.AckDecoder;
import io.ukehi.codecs.peer.AppendDecoder;
import io.ukehi.codecs.peer.CheckReportDecoder;
import io.ukehi.codecs.peer.DigestTrailDecoder;
import io.ukehi.codecs.peer.HeartbeatDecoder;
import io.ukehi.codecs.peer.ReadIndexReplyDecoder;
import io.ukehi.codecs.peer.ReadIndexRequestDecoder;
import io.ukehi.codecs.peer.RepairReplyDecoder;
import io.ukehi.codecs.peer.RepairRequestDecoder;
import io.ukehi.codecs.peer.SnapshotChunkDecoder;
import io.ukehi.codecs.peer.SnapshotDigestDecoder;
import io.ukehi.codecs.peer.SnapshotOfferDecoder;
import io.ukehi.codecs.peer.SnapshotStatusDecoder;
import io.ukehi.codecs.peer.SnapshotStatusKind;
import io.ukehi.codecs.peer.TimeoutNowDecoder;
import io.ukehi.codecs.peer.VoteReplyDecoder;
import io.ukehi.codecs.peer.VoteRequestDecoder;
import io.ukehi.internal.raft.AckKind;
import io.ukehi.internal.raft.Message;
import io.ukehi.internal.raft.SnapshotStatus;
import io.ukehi.internal.raft.VoteKind;
import java.util.function.ToIntFunction;

/** The codes on the wire of the consensus algorithm's enumerations, whose order therefore does not matter. */
final class PeerCodes
{
    private static final VoteKind[] VOTE_KINDS = VoteKind.values();
    private static final AckKind[] ACK_KINDS = AckKind.values();
    private static final SnapshotStatus[] SNAPSHOT_STATUSES = SnapshotStatus.values();

    private PeerCodes()
    {
    }

    /** The type of a message whose template this version knows, and which is no introduction. */
    static Message.Type typeOf(final int templateId)
    {
        return switch (templateId)
        {
            case VoteRequestDecoder.TEMPLATE_ID -> Message.Type.VOTE_REQUEST;
            case VoteReplyDecoder.TEMPLATE_ID -> Message.Type.VOTE_REPLY;
            case AppendDecoder.TEMPLATE_ID -> Message.Type.APPEND;
            case AckDecoder.TEMPLATE_ID -> Message.Type.ACK;
            case HeartbeatDecoder.TEMPLATE_ID -> Message.Type.HEARTBEAT;
            case TimeoutNowDecoder.TEMPLATE_ID -> Message.Type.TIMEOUT_NOW;
            case ReadIndexRequestDecoder.TEMPLATE_ID -> Message.Type.READ_INDEX_REQUEST;
            case ReadIndexReplyDecoder.TEMPLATE_ID -> Message.Type.READ_INDEX_REPLY;
            case RepairRequestDecoder.TEMPLATE_ID -> Message.Type.REPAIR_REQUEST;
            case RepairReplyDecoder.TEMPLATE_ID -> Message.Type.REPAIR_REPLY;
            case SnapshotOfferDecoder.TEMPLATE_ID -> Message.Type.SNAPSHOT_OFFER;
            case SnapshotChunkDecoder.TEMPLATE_ID -> Message.Type.SNAPSHOT_CHUNK;
            case SnapshotStatusDecoder.TEMPLATE_ID -> Message.Type.SNAPSHOT_STATUS;
            case SnapshotDigestDecoder.TEMPLATE_ID -> Message.Type.SNAPSHOT_DIGEST;
            case CheckReportDecoder.TEMPLATE_ID -> Message.Type.CHECK_REPORT;
            case DigestTrailDecoder.TEMPLATE_ID -> Message.Type.DIGEST_TRAIL;
            default -> throw new IllegalArgumentException("no type of message has the template " + templateId);
        };
    }

    static io.ukehi.codecs.peer.VoteKind of(final VoteKind kind)
    {
        return switch (kind)
        {
            case PRE_VOTE -> io.ukehi.codecs.peer.VoteKind.PRE_VOTE;
            case VOTE -> io.ukehi.codecs.peer.VoteKind.VOTE;
            case VOTE_FORCED -> io.ukehi.codecs.peer.VoteKind.VOTE_FORCED;
        };
    }

    static io.ukehi.codecs.peer.AckKind of(final AckKind kind)
    {
        return switch (kind)
        {
            case ACCEPTED -> io.ukehi.codecs.peer.AckKind.ACCEPTED;
            case REJECTED -> io.ukehi.codecs.peer.AckKind.REJECTED;
            case STALE_TERM -> io.ukehi.codecs.peer.AckKind.STALE_TERM;
            case FORKED -> io.ukehi.codecs.peer.AckKind.FORKED;
        };
    }

    static SnapshotStatusKind of(final SnapshotStatus status)
    {
        return switch (status)
        {
            case RECEIVING -> SnapshotStatusKind.RECEIVING;
            case LOST -> SnapshotStatusKind.LOST;
            case BUSY -> SnapshotStatusKind.BUSY;
            case INSTALLED -> SnapshotStatusKind.INSTALLED;
        };
    }

    /** Null if this version does not know the code, as in the next two methods. */
    static VoteKind voteKindOf(final int code)
    {
        return find(VOTE_KINDS, kind -> of(kind).value(), code);
    }

    static AckKind ackKindOf(final int code)
    {
        return find(ACK_KINDS, kind -> of(kind).value(), code);
    }

    static SnapshotStatus snapshotStatusOf(final int code)
    {
        return find(SNAPSHOT_STATUSES, status -> of(status).value(), code);
    }

    private static <T> T find(final T[] values, final ToIntFunction<T> codeOf, final int code)
    {
        for (final T value : values)
        {
            if (codeOf.applyAsInt(value) == code)
            {
                return value;
            }
        }
        return null;
    }
}
