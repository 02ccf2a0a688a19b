package io.ukehi.benchmarks;

import io.ukehi.internal.raft.AckKind;
import io.ukehi.internal.raft.Message;
import io.ukehi.internal.transport.DropCounters;
import io.ukehi.internal.transport.PeerAdapter;
import io.ukehi.internal.transport.PeerLink;
import io.ukehi.internal.transport.PeerPublisher;
import java.util.concurrent.TimeUnit;
import org.agrona.BufferUtil;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;

/**
 * What a peer message costs besides the network: encoding and sealing it, and checking and decoding it. Run with
 * {@code -prof gc}: it should say 0 B/op.
 */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@Warmup(iterations = 3, time = 1)
@Measurement(iterations = 5, time = 1)
@Fork(1)
public class PeerCodecBenchmark
{
    private static final long CLUSTER_ID = 42;
    private static final int GROUP_ID = 0;
    private static final int LEADER_ID = 1;
    private static final int FOLLOWER_ID = 2;
    private static final int[] MEMBERS = {LEADER_ID, FOLLOWER_ID, 3};
    private static final int FRAME_LENGTH = 288;

    private final CopyingLink link = new CopyingLink();
    private final DropCounters drops = new DropCounters();
    private final PeerPublisher publisher = new PeerPublisher(CLUSTER_ID, GROUP_ID, LEADER_ID, link);
    private final PeerAdapter adapter =
        new PeerAdapter(CLUSTER_ID, GROUP_ID, FOLLOWER_ID, MEMBERS, this::use, drops);
    private final UnsafeBuffer frame = new UnsafeBuffer(BufferUtil.allocateDirectAligned(1024, 64));
    private final Message message = new Message();
    private UnsafeBuffer append;
    private int appendLength;
    private UnsafeBuffer ack;
    private int ackLength;
    private long sequence;
    private long sum;

    /** Encodes the messages that are decoded again and again. */
    @Setup
    public void setup()
    {
        message.peerId = FOLLOWER_ID;
        message.term = 7;
        message.prevTerm = 7;
        message.runId = 99;
        message.ackKind = AckKind.ACCEPTED;
        encodeAppend();
        append = link.copy();
        appendLength = link.length;
        encodeAck();
        ack = link.copy();
        ackLength = link.length;
        decodeAppend();
        decodeAck();
        if (0 != drops.total())
        {
            throw new IllegalStateException("dropped what it said itself");
        }
    }

    /** Append of one frame of 288 bytes: encode, seal, copy both parts as Aeron would. */
    @Benchmark
    public boolean encodeAppend()
    {
        sequence++;
        message.type = Message.Type.APPEND;
        message.sequence = sequence;
        message.prevIndex = sequence;
        message.commitIndex = sequence;
        return publisher.send(message.body(frame, 64, FRAME_LENGTH));
    }

    /** The same message: check, decode, hand over. The frame is not looked at. */
    @Benchmark
    public long decodeAppend()
    {
        adapter.onMessage(append, 0, appendLength);
        return sum;
    }

    @Benchmark
    public boolean encodeAck()
    {
        sequence++;
        message.type = Message.Type.ACK;
        message.sequence = sequence;
        message.heartbeatSequence = sequence;
        message.matchIndex = sequence;
        message.lastIndex = sequence;
        return publisher.send(message.body(null, 0, 0));
    }

    @Benchmark
    public long decodeAck()
    {
        adapter.onMessage(ack, 0, ackLength);
        return sum;
    }

    /** Consumes what it is given, so that none of it is optimised away. */
    private void use(final Message told)
    {
        sum += told.peerId + told.term + told.sequence + told.offset + told.length + (
            Message.Type.APPEND == told.type ? told.prevIndex + told.prevTerm + told.commitIndex :
            told.ackKind.ordinal() + told.heartbeatSequence + told.runId + told.matchIndex + told.lastIndex +
            told.conflictIndex + told.conflictTerm);
    }

    /** Copies into a buffer, which is what an offer to Aeron comes down to. */
    private static final class CopyingLink implements PeerLink
    {
        private final UnsafeBuffer term = new UnsafeBuffer(BufferUtil.allocateDirectAligned(4096, 64));
        private int length;

        @Override
        public boolean offer(
            final int toId,
            final Lane lane,
            final DirectBuffer header,
            final int headerOffset,
            final int headerLength,
            final DirectBuffer body,
            final int bodyOffset,
            final int bodyLength)
        {
            term.putBytes(0, header, headerOffset, headerLength);
            if (null != body)
            {
                term.putBytes(headerLength, body, bodyOffset, bodyLength);
            }
            length = headerLength + bodyLength;
            return true;
        }

        private UnsafeBuffer copy()
        {
            final UnsafeBuffer buffer = new UnsafeBuffer(BufferUtil.allocateDirectAligned(4096, 64));
            buffer.putBytes(0, term, 0, length);
            return buffer;
        }
    }
}
