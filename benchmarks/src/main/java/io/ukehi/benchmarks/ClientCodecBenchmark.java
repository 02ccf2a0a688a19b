package io.ukehi.benchmarks;

import io.ukehi.codecs.client.CommandEncoder;
import io.ukehi.codecs.client.CommandRecordEncoder;
import io.ukehi.codecs.client.MessageHeaderEncoder;
import io.ukehi.internal.aeron.stream.MessageSeal;
import io.ukehi.internal.transport.ClientAdapter;
import io.ukehi.internal.transport.ClientMessageEncoder;
import io.ukehi.internal.transport.ClientRequest;
import io.ukehi.internal.transport.DropCounters;
import io.ukehi.internal.transport.KeptReply;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import org.agrona.BitUtil;
import org.agrona.concurrent.UnsafeBuffer;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;

/**
 * Measures what a message of commands and one of replies cost a node, without the network. The node checks and decodes
 * the commands, and encodes and seals the replies. Run with {@code -prof gc}: it should say 0 B/op.
 */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@Warmup(iterations = 3, time = 1)
@Measurement(iterations = 5, time = 1)
@Fork(1)
public class ClientCodecBenchmark
{
    private static final long CLUSTER_ID = 42;
    private static final int GROUP_ID = 0;
    private static final int NODE_ID = 1;
    private static final int COMMANDS_OFFSET = MessageHeaderEncoder.ENCODED_LENGTH + CommandEncoder.BLOCK_LENGTH;
    private static final int MAX_COMMAND_LENGTH = 1024 * 1024;

    /** The length of the user's payload in each command and each reply. */
    @Param({"64", "4096"})
    public int length;

    /** The number of commands, or of replies, in a message. */
    @Param({"1", "16"})
    public int count;

    private final DropCounters drops = new DropCounters();
    private final ClientAdapter adapter = new ClientAdapter(CLUSTER_ID, GROUP_ID, drops);
    private final ClientMessageEncoder encoder =
        new ClientMessageEncoder(CLUSTER_ID, GROUP_ID, NODE_ID, MAX_COMMAND_LENGTH);
    private UnsafeBuffer command;
    private UnsafeBuffer answer;
    private final KeptReply kept = new KeptReply();
    private UnsafeBuffer reply;
    private long correlationId;

    /** Encodes the command that is decoded again and again. */
    @Setup
    public void setup()
    {
        answer = new UnsafeBuffer(ByteBuffer.allocateDirect(length));
        final int recordLength = BitUtil.align(CommandRecordEncoder.BLOCK_LENGTH + length, Long.BYTES);
        command = new UnsafeBuffer(ByteBuffer.allocateDirect(COMMANDS_OFFSET + count * recordLength));
        new CommandEncoder().wrapAndApplyHeader(command, 0, new MessageHeaderEncoder())
            .groupId(GROUP_ID)
            .clusterId(CLUSTER_ID)
            .clientId(5);
        for (int i = 0; i < count; i++)
        {
            new CommandRecordEncoder().wrap(command, COMMANDS_OFFSET + i * recordLength)
                .length(
                    CommandRecordEncoder.BLOCK_LENGTH - CommandRecordEncoder.sessionIdEncodingOffset() + length)
                .sequence(6 + i);
        }
        new MessageSeal().seal(command, 0, command.capacity());
        reply = new UnsafeBuffer(ByteBuffer.allocate(ClientMessageEncoder.REPLY_HEAD_LENGTH +
            count * ClientMessageEncoder.replyRecordLength(length)));
        if (0 == decodeCommands() || 0 != drops.total())
        {
            throw new IllegalStateException("dropped good commands");
        }
    }

    /** Checks and decodes a message of commands, and accepts each run as a whole, as a leader does. */
    @Benchmark
    public long decodeCommands()
    {
        final ClientRequest request = adapter.read(command, 0, command.capacity());
        long total = 0;
        while (adapter.nextCommand())
        {
            request.handledCount = request.run.count();
            total += request.clientId + request.correlationId + request.buffer.getLong(request.offset) +
                request.run.lengthBefore(request.handledCount);
        }
        return total;
    }

    /** Gathers replies, with the state machine's bytes, in a message, and seals it. */
    @Benchmark
    public int encodeReplies()
    {
        int at = ClientMessageEncoder.REPLY_HEAD_LENGTH;
        kept.buffer = answer;
        kept.length = length;
        for (int i = 0; i < count; i++)
        {
            at = encoder.putReplies(reply, at, ++correlationId, kept, 1);
        }
        encoder.sealReply(reply, 0, at, 0, 5);
        return at;
    }
}
