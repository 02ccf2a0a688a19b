package io.ukehi.internal.replica;

import io.ukehi.codecs.client.PushRecordEncoder;
import io.ukehi.codecs.client.StreamCode;
import io.ukehi.internal.bounded.Memory;
import io.ukehi.internal.protocol.PushRequest;
import io.ukehi.internal.statemachine.Branches;
import io.ukehi.internal.statemachine.PushPacing;
import io.ukehi.internal.statemachine.PushReader;
import io.ukehi.internal.statemachine.PushSearch;
import io.ukehi.internal.statemachine.Pushes;
import io.ukehi.internal.statemachine.SessionState;
import io.ukehi.raft.Role;
import org.agrona.BitUtil;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import static io.ukehi.internal.protocol.PushRequest.FILTER_FIELD;
import static io.ukehi.internal.protocol.PushRequest.FILTER_OFFSET_FIELD;
import static io.ukehi.internal.protocol.PushRequest.ID_FIELD;
import static io.ukehi.internal.protocol.PushRequest.KIND_FIELD;
import static io.ukehi.internal.protocol.PushRequest.MAX_FILTER_LENGTH;
import static io.ukehi.internal.protocol.PushRequest.SESSION;
import static io.ukehi.internal.protocol.PushRequest.SESSION_WITH_PROGRESS;
import static io.ukehi.internal.protocol.PushRequest.TOPIC_AT_INDEX;
import static io.ukehi.internal.protocol.PushRequest.TOPIC_WITH_PROGRESS;
import static java.nio.ByteOrder.LITTLE_ENDIAN;

/**
 * The messages of the state machine to a session, or of a topic. A position is the number of a message; 0 means the
 * next one that is sent. The client's {@link PushRequest} says which messages it wants.
 * <p>
 * Duty-cycle thread; allocates when a client subscribes, and for a message that is longer than all before.
 */
public final class PushSource implements StreamSource
{
    /** A client asks once a second, so a subscription that has been silent for longer is probably left over. */
    private static final long IN_USE_NS = 2_000_000_000L;

    private final Replica replica;
    private final Pushes pushes;
    private final ExpandableArrayBuffer records = new ExpandableArrayBuffer(2 * StreamSubscription.MAX_LENGTH);
    private final PushRecordEncoder record = new PushRecordEncoder();

    public PushSource(final Replica replica)
    {
        this.replica = replica;
        this.pushes = replica.pushes();
    }

    /** What a subscription wants. */
    private static final class Wanted
    {
        final int kind;
        final long id;
        final int filterOffset;
        final DirectBuffer filter;
        final EndCheck end = new EndCheck();
        final PushPacing.Place place = new PushPacing.Place();
        /** The term in which this member began to wait for the client; 0 if it does not. */
        long pacedTerm;
        /** Index for the record of progress. */
        long progress;
        /** The last one that was sent. */
        long sentProgress;
        /** The session's last applied command: now, in the record of progress, and when all messages were sent. */
        long lastSequence;
        long progressSequence;
        long sentSequence = -1;
        /** Null before the first message is looked for. */
        PushReader reader;
        PushSearch search;

        Wanted(final int kind, final long id, final int filterOffset, final DirectBuffer filter)
        {
            this.kind = kind;
            this.id = id;
            this.filterOffset = filterOffset;
            this.filter = filter;
        }
    }

    @Override
    public StreamCode onSubscribe(
        final StreamSubscription subscription, final DirectBuffer buffer, final int offset, final int length)
    {
        if (length < FILTER_FIELD || length > FILTER_FIELD + MAX_FILTER_LENGTH)
        {
            return StreamCode.UNSUPPORTED;
        }
        final int kind = buffer.getInt(offset + KIND_FIELD, LITTLE_ENDIAN);
        final int filterOffset = buffer.getInt(offset + FILTER_OFFSET_FIELD, LITTLE_ENDIAN);
        if (kind < SESSION || kind > SESSION_WITH_PROGRESS || filterOffset < 0 || filterOffset > MAX_FILTER_LENGTH)
        {
            return StreamCode.UNSUPPORTED;
        }
        final byte[] filter = new byte[length - FILTER_FIELD];
        buffer.getBytes(offset + FILTER_FIELD, filter);
        subscription.state = new Wanted(
            kind, buffer.getLong(offset + ID_FIELD, LITTLE_ENDIAN), filterOffset, new UnsafeBuffer(filter));
        subscription.isUndecided = !PushRequest.isOfSession(kind);
        return StreamCode.DATA;
    }

    @Override
    public boolean isOfSession(final DirectBuffer buffer, final int offset, final int length)
    {
        return length >= FILTER_FIELD && PushRequest.isOfSession(buffer.getInt(offset + KIND_FIELD, LITTLE_ENDIAN));
    }

    @Override
    public boolean poll(final StreamSubscription subscription, final long nowNs)
    {
        final Wanted wanted = (Wanted)subscription.state;
        if (!EndCheck.hasState(replica) || !subscription.hasCredit() || !areMessagesSound(wanted))
        {
            return false;
        }
        if (0 != wanted.pacedTerm && wanted.pacedTerm != leadingTerm())
        {
            // The client tells only its new leader when it ends a subscription, and this one has no limit.
            subscription.end(StreamCode.UNKNOWN, 0);
            return false;
        }
        if (PushRequest.isOfSession(wanted.kind))
        {
            final SessionState session = replica.sessions().get(wanted.id);
            if (null == session)
            {
                // It has ended, or this member does not know it yet.
                return false;
            }
            if (session.clientId() != subscription.clientId)
            {
                subscription.end(StreamCode.UNSUPPORTED, 0);
                return false;
            }
            wanted.lastSequence = session.lastSequence();
            if (0 == wanted.pacedTerm && pushes.pacing.isPaced(wanted.id) && 0 != leadingTerm() &&
                subscription.silenceNs(nowNs) < IN_USE_NS)
            {
                // The client's next credit could wait behind its commands, which in turn wait for this reader.
                subscription.waiveCredit();
                wanted.pacedTerm = leadingTerm();
            }
        }
        else if (!admits(subscription, wanted))
        {
            return false;
        }
        subscription.accept();
        if (TOPIC_AT_INDEX == wanted.kind)
        {
            search(subscription, wanted);
            return false;
        }
        if (null == wanted.reader)
        {
            wanted.reader = newReader(subscription, wanted);
        }
        if (subscription.isHalfSent() && wanted.reader.isReplaced())
        {
            // The rest of the message may be gone. The client subscribes again.
            subscription.end(StreamCode.UNKNOWN, 0);
            return false;
        }
        return send(subscription, wanted, nowNs);
    }

    /** The reader of a topic may go on if it has got none of the numbers that were given after its history ended. */
    private boolean admits(final StreamSubscription subscription, final Wanted wanted)
    {
        final long end = wanted.end.isAdmitted() ? Branches.NEVER_LEFT : EndCheck.endOfHistory(replica, subscription);
        if (TOPIC_AT_INDEX == wanted.kind || Branches.UNKNOWN == end)
        {
            return wanted.end.admits(replica, subscription, Math.min(end, replica.appliedIndex() + 1));
        }
        if (Branches.NEVER_LEFT == end)
        {
            return wanted.end.admits(replica, subscription, pushes.lastOfTopic(wanted.id) + 1);
        }
        wanted.search = null == wanted.search ? new PushSearch(pushes, wanted.id, end) : wanted.search;
        final int found = wanted.search.poll();
        if (PushSearch.LATER == found)
        {
            subscription.holdUp();
            return false;
        }
        // If the first message after the branch is gone, its number is unknown.
        return wanted.end.admits(replica, subscription, PushSearch.FOUND == found ? wanted.search.number() : 1);
    }

    /**
     * Messages have numbers, so a client that has got a wrong one never asks for the right one. A paced reader holds
     * entries back, so the member could not reach the result for which that reader would wait.
     */
    private boolean areMessagesSound(final Wanted wanted)
    {
        return !replica.checks().isInQuestion() && (0 != wanted.pacedTerm || !replica.checks().isVerifying());
    }

    /** 0 if this member does not lead. */
    private long leadingTerm()
    {
        return Role.LEADER == replica.raft().role() ? replica.raft().term() : 0;
    }

    @Override
    public void onClosed(final StreamSubscription subscription)
    {
        pushes.pacing.onClosed(((Wanted)subscription.state).place);
    }

    private void search(final StreamSubscription subscription, final Wanted wanted)
    {
        if (null == wanted.search)
        {
            wanted.search = new PushSearch(pushes, wanted.id, subscription.position());
        }
        switch (wanted.search.poll())
        {
            case PushSearch.FOUND -> subscription.end(StreamCode.ENDED, wanted.search.number());
            case PushSearch.GONE -> subscription.end(StreamCode.POSITION_GONE, wanted.search.firstIndex());
            default -> subscription.holdUp();
        }
    }

    private PushReader newReader(final StreamSubscription subscription, final Wanted wanted)
    {
        final PushReader reader;
        if (PushRequest.isOfSession(wanted.kind))
        {
            reader = PushReader.ofSession(pushes, wanted.id, subscription.position());
        }
        else
        {
            reader = PushReader.ofTopic(pushes, wanted.id,
                0 == subscription.position() ? pushes.lastOfTopic(wanted.id) + 1 : subscription.position());
        }
        reader.filter(wanted.filterOffset, wanted.filter);
        return reader;
    }

    /** Sends as many messages as fit into one of the network. */
    private boolean send(final StreamSubscription subscription, final Wanted wanted, final long nowNs)
    {
        final PushReader reader = wanted.reader;
        final int progressLength = progressLengthOf(wanted.kind);
        reader.mark();
        int length = 0;
        int found = reader.poll();
        if (PushReader.MISSED == found && SESSION_WITH_PROGRESS == wanted.kind && !subscription.isHalfSent())
        {
            // Further messages could be dropped during each new Subscribe, and replies would then wait for ever.
            length = PushRecordEncoder.BLOCK_LENGTH;
            if (subscription.room() < length + progressLength)
            {
                return false;
            }
            reader.next();
            record.wrap(records, 0).number(-reader.number()).index(0).length(0).reserved(0);
            found = reader.poll();
        }
        while (PushReader.MESSAGE == found)
        {
            final int recordLength = BitUtil.align(PushRecordEncoder.BLOCK_LENGTH + reader.length(), Long.BYTES);
            if (length > 0 && length + recordLength + progressLength > subscription.room())
            {
                break;
            }
            subscription.history = replica.historyAt(reader.index());
            put(reader, length, recordLength);
            length += recordLength;
            reader.next();
            found = reader.poll();
        }
        subscription.history = PushReader.NONE == found ? replica.historyAt(Long.MAX_VALUE) : subscription.history;
        if (0 != wanted.pacedTerm && (PushReader.MESSAGE == found || PushReader.NONE == found))
        {
            pushes.pacing.onRead(wanted.place, PushReader.NONE == found ? null : reader, nowNs);
        }
        if (progressLength > 0 && (length > 0 || PushReader.NONE == found && isProgressDue(subscription, wanted)))
        {
            putProgress(subscription, wanted, length, PushReader.NONE == found);
            length += progressLength;
        }
        if (0 == length && PushReader.NONE == found && sendCompleteness(subscription, wanted))
        {
            return true;
        }
        if (length > 0)
        {
            replica.checks().onStreamed();
            if (subscription.sendOrKeep(reader.number(), records, 0, length))
            {
                wanted.sentProgress = wanted.progress;
                wanted.sentSequence = wanted.progress > replica.appliedIndex() ? wanted.progressSequence : -1;
                return true;
            }
            reader.reset();
            return false;
        }
        onNothingToSend(subscription, reader, found);
        return false;
    }

    private static void onNothingToSend(final StreamSubscription subscription, final PushReader reader, final int found)
    {
        if (PushReader.MISSED == found)
        {
            subscription.end(StreamCode.POSITION_GONE, reader.missedTo() + 1);
            return;
        }
        // After a snapshot was loaded, the reader has to find an unfinished message again.
        if (!subscription.isHalfSent())
        {
            subscription.position(reader.number());
        }
        if (PushReader.LATER == found)
        {
            subscription.holdUp();
        }
    }

    /** The rest of a piece that is half sent must keep its record. */
    private void putProgress(
        final StreamSubscription subscription, final Wanted wanted, final int at, final boolean isAtEnd)
    {
        if (!subscription.isHalfSent())
        {
            wanted.progress = isAtEnd ? replica.appliedIndex() + 1 : wanted.reader.index();
            wanted.progressSequence = wanted.lastSequence;
        }
        final int length = progressLengthOf(wanted.kind) - PushRecordEncoder.BLOCK_LENGTH;
        record.wrap(records, at).number(0).index(wanted.progress).length(length).reserved(0);
        records.putLong(at + PushRecordEncoder.BLOCK_LENGTH, wanted.progressSequence, LITTLE_ENDIAN);
    }

    /**
     * A leader that hands over tells a paced reader when it has sent the messages of its whole log. A gateway then
     * knows that the change loses nothing, even if its service sends only as leader.
     */
    private boolean sendCompleteness(final StreamSubscription subscription, final Wanted wanted)
    {
        final long end = replica.appliedIndex() + 1;
        if (0 == wanted.pacedTerm || SESSION != wanted.kind || !replica.raft().isTransferring() ||
            end <= replica.log().lastIndex() || end == wanted.sentProgress || subscription.isHalfSent())
        {
            return false;
        }
        record.wrap(records, 0).number(0).index(end).length(0).reserved(0);
        // An answer to a message that the service has sent to itself may be lost, and to wait would not help.
        if (!replica.decider().hasUndecidedMessages() &&
            !subscription.send(wanted.reader.number(), records, 0, PushRecordEncoder.BLOCK_LENGTH))
        {
            return false;
        }
        wanted.sentProgress = end;
        pushes.pacing.onComplete(wanted.place, end);
        return true;
    }

    private static int progressLengthOf(final int kind)
    {
        return switch (kind)
        {
            case TOPIC_WITH_PROGRESS -> PushRecordEncoder.BLOCK_LENGTH;
            case SESSION_WITH_PROGRESS -> PushRecordEncoder.BLOCK_LENGTH + Long.BYTES;
            default -> 0;
        };
    }

    /** Without messages, progress goes only if a reply waits for it, or with the answer to a topic's request. */
    private boolean isProgressDue(final StreamSubscription subscription, final Wanted wanted)
    {
        final boolean isDue = PushRequest.isOfSession(wanted.kind) ? wanted.lastSequence != wanted.sentSequence :
            subscription.isAnswerDue() && replica.appliedIndex() >= wanted.sentProgress;
        return isDue && subscription.room() >= progressLengthOf(wanted.kind);
    }

    private void put(final PushReader reader, final int at, final int recordLength)
    {
        records.checkLimit(at + recordLength);
        final byte[] bytes = records.byteArray();
        final int length = reader.length();
        Memory.putWord(bytes, at + recordLength - Long.BYTES, 0);
        Memory.putWord(bytes, at + PushRecordEncoder.numberEncodingOffset(), reader.number());
        Memory.putWord(bytes, at + PushRecordEncoder.indexEncodingOffset(), reader.index());
        // The reserved field is the upper half of this word.
        Memory.putWord(bytes, at + PushRecordEncoder.lengthEncodingOffset(), length);
        Memory.read(reader.buffer(), reader.offset(), bytes, at + PushRecordEncoder.BLOCK_LENGTH, length);
    }
}
