package io.ukehi.internal.transport;

import static java.util.Map.entry;

import io.ukehi.internal.raft.Introduction;
import io.ukehi.internal.raft.Message;
import io.ukehi.internal.raft.PeerHandler;
import io.ukehi.internal.raft.PeerSender;
import java.lang.reflect.Field;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** What the tests of peer messages share: a link that keeps bytes, a handler that writes down, random messages. */
final class PeerMessageSamples
{
    static final long CLUSTER_ID = 0x1122_3344_5566_7788L;
    static final int GROUP_ID = 3;
    static final int FROM_ID = 1;
    static final int TO_ID = 2;
    static final int[] MEMBERS = {1, 2, 3};
    static final int APPEND = 3;
    static final int REPAIR_REPLY = 10;
    static final int SNAPSHOT_OFFER = 11;
    static final int SNAPSHOT_CHUNK = 12;
    /** Every message there is. */
    static final int[] TEMPLATES = {
        1, 2, APPEND, 4, 5, 6, 7, 8, 9, REPAIR_REPLY, SNAPSHOT_OFFER, SNAPSHOT_CHUNK, 13, 14, 16, 17};
    private static final int INTRODUCTION = 15;
    /** Length of what an append's checksum covers. */
    static final int APPEND_COVERED = 92;
    /** Length of what a repair's checksum covers. */
    static final int REPAIR_COVERED = 80;
    /** Length of what the checksum of a snapshot's offer or chunk covers. */
    static final int SNAPSHOT_COVERED = 72;

    /** The fields that each type uses besides the sender, the term and the data after the block. */
    private static final Map<Message.Type, List<String>> FIELDS = Map.ofEntries(
        entry(Message.Type.VOTE_REQUEST, List.of("voteKind", "lastIndex", "lastTerm")),
        entry(Message.Type.VOTE_REPLY, List.of("voteKind", "requestTerm", "isGranted")),
        entry(Message.Type.APPEND, List.of("sequence", "prevIndex", "prevTerm", "commitIndex")),
        entry(Message.Type.ACK, List.of(
            "ackKind", "sequence", "heartbeatSequence", "runId", "matchIndex", "lastIndex", "conflictIndex",
            "conflictTerm")),
        entry(Message.Type.HEARTBEAT, List.of("sequence", "commitIndex")),
        entry(Message.Type.TIMEOUT_NOW, List.of()),
        entry(Message.Type.READ_INDEX_REQUEST, List.of("requestId", "runId")),
        entry(Message.Type.READ_INDEX_REPLY, List.of("requestId", "runId", "index")),
        entry(Message.Type.REPAIR_REQUEST, List.of("runId", "fromIndex", "toIndex")),
        entry(Message.Type.REPAIR_REPLY, List.of("runId", "lastIndex")),
        entry(Message.Type.SNAPSHOT_OFFER, List.of("attempt")),
        entry(Message.Type.SNAPSHOT_CHUNK, List.of("attempt", "chunk")),
        entry(Message.Type.SNAPSHOT_STATUS, List.of("snapshotStatus", "attempt", "index", "chunk", "chunkLimit")),
        entry(Message.Type.SNAPSHOT_DIGEST, List.of("index", "digest")),
        entry(Message.Type.CHECK_REPORT, List.of("commitIndex", "index")),
        entry(Message.Type.DIGEST_TRAIL, List.of("fromIndex", "toIndex")));

    private PeerMessageSamples()
    {
    }

    /** Whether a message has frames after its block, which its checksum does not cover. */
    static boolean hasFrames(final int template)
    {
        return APPEND == template || REPAIR_REPLY == template ||
            SNAPSHOT_OFFER == template || SNAPSHOT_CHUNK == template;
    }

    /** Whether a message has any data after its block. */
    static boolean hasBody(final int template)
    {
        return hasFrames(template) || template > INTRODUCTION;
    }

    /** What a node in its third run says of itself. */
    static Introduction introduction(final long logId, final int priority, final String address)
    {
        final Introduction introduction = new Introduction();
        introduction.runId = 33;
        introduction.runNumber = 3;
        introduction.settledRunId = 21;
        introduction.knownRunId = 22;
        introduction.knownRunNumber = 2;
        introduction.epochNs = 5;
        introduction.clusterTimeNs = 4;
        introduction.clusterTimeTerm = 3;
        introduction.membersDigest = 6;
        introduction.clientPort = 7;
        introduction.stateCapacity = 8;
        introduction.maxCommandLength = 9;
        introduction.isNew = true;
        introduction.logId = logId;
        introduction.priority = priority;
        introduction.address.wrap(address.getBytes(StandardCharsets.US_ASCII));
        return introduction;
    }

    static PeerLink.Lane lane(final int template)
    {
        final boolean isSnapshot = SNAPSHOT_OFFER == template || SNAPSHOT_CHUNK == template;
        return isSnapshot || hasFrames(template) ? PeerLink.Lane.BULK : PeerLink.Lane.CONTROL;
    }

    /** Keeps what was offered last. */
    static final class KeepingLink implements PeerLink
    {
        byte[] message = {};
        int toId;
        Lane lane;
        DirectBuffer body;
        boolean answer = true;

        @Override
        public boolean offer(
            final int to,
            final Lane newLane,
            final DirectBuffer header,
            final int headerOffset,
            final int headerLength,
            final DirectBuffer bodyBuffer,
            final int bodyOffset,
            final int bodyLength)
        {
            toId = to;
            lane = newLane;
            body = bodyBuffer;
            message = new byte[headerLength + bodyLength];
            header.getBytes(headerOffset, message, 0, headerLength);
            if (null != bodyBuffer)
            {
                bodyBuffer.getBytes(bodyOffset, message, headerLength, bodyLength);
            }
            return answer;
        }
    }

    /** Writes each message down as a line. */
    static final class WritingHandler implements PeerHandler
    {
        final List<String> lines = new ArrayList<>();
        /** Identity and run id that came with the last message. */
        String speaker = "";
        boolean isDeaf;

        @Override
        public boolean isAdmitted(final int fromId, final long identity, final long runId)
        {
            speaker = identity + " " + runId;
            return !isDeaf;
        }

        @Override
        public void step(final Message message)
        {
            lines.add(line(message));
        }
    }

    /**
     * Sends a message with random values.
     *
     * @param template one of {@link #TEMPLATES}.
     * @return the line that a {@link WritingHandler} should write.
     */
    static String sendRandom(final PeerSender sender, final int template, final Random random)
    {
        final Message message = new Message();
        message.type = Message.Type.values()[template - (template < INTRODUCTION ? 1 : 2)];
        message.peerId = TO_ID;
        message.term = random.nextLong();
        for (final Field field : fieldsOf(message))
        {
            set(field, message, random);
        }
        if (hasBody(template))
        {
            final byte[] frames = randomFrames(random);
            final UnsafeBuffer log = new UnsafeBuffer(new byte[1000]);
            log.putBytes(200, frames);
            message.body(log, 200, frames.length);
        }
        sender.send(message);
        message.peerId = FROM_ID;
        return line(message);
    }

    private static void set(final Field field, final Message message, final Random random)
    {
        try
        {
            final Class<?> type = field.getType();
            if (type.isEnum())
            {
                field.set(message, type.getEnumConstants()[random.nextInt(type.getEnumConstants().length)]);
            }
            else
            {
                field.set(message, int.class == type ? (Object)random.nextInt() :
                    long.class == type ? (Object)random.nextLong() : (Object)random.nextBoolean());
            }
        }
        catch (final IllegalAccessException ex)
        {
            throw new AssertionError(ex);
        }
    }

    private static List<Field> fieldsOf(final Message message)
    {
        final List<Field> fields = new ArrayList<>();
        for (final String name : FIELDS.get(message.type))
        {
            try
            {
                fields.add(Message.class.getField(name));
            }
            catch (final NoSuchFieldException ex)
            {
                throw new AssertionError(ex);
            }
        }
        return fields;
    }

    /** A message as text, with the fields of its type. */
    static String line(final Message message)
    {
        final StringBuilder line = new StringBuilder(message.type + " of " + message.peerId + " in " + message.term);
        for (final Field field : fieldsOf(message))
        {
            try
            {
                line.append(' ').append(field.getName()).append('=').append(field.get(message));
            }
            catch (final IllegalAccessException ex)
            {
                throw new AssertionError(ex);
            }
        }
        final byte[] body = new byte[message.length];
        if (body.length > 0)
        {
            message.body.getBytes(message.offset, body);
        }
        return line.append(' ').append(HexFormat.of().formatHex(body)).toString();
    }

    private static byte[] randomFrames(final Random random)
    {
        final byte[] frames = new byte[random.nextInt(600)];
        random.nextBytes(frames);
        return frames;
    }

    /** Bytes of a random message of this template, from {@link #FROM_ID} to {@link #TO_ID}. */
    static byte[] encodeRandom(final int template, final Random random)
    {
        final KeepingLink link = new KeepingLink();
        sendRandom(new PeerPublisher(CLUSTER_ID, GROUP_ID, FROM_ID, link), template, random);
        return link.message;
    }
}
