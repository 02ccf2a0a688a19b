package io.ukehi.internal.raft;

import io.ukehi.internal.assertion.Invariant;
import io.ukehi.internal.protocol.EntryType;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;

/** Makes blocks as the manual describes them, without the product's code. */
public final class Blocks
{
    private Blocks()
    {
    }

    /** The first unanswered sequence is left out if the type's head has none. */
    public static PayloadRun of(
        final int type, final long senderId, final long sequence, final long firstUnanswered, final List<byte[]> bodies)
    {
        final int headLength = EntryType.headLength(type);
        final ByteBuffer block = ByteBuffer.allocate(32 + bodies.stream().mapToInt(body -> body.length + 10).sum())
            .order(ByteOrder.LITTLE_ENDIAN).putLong(senderId).putLong(sequence);
        if (headLength > block.position())
        {
            block.putLong(firstUnanswered);
        }
        bodies.subList(0, bodies.size() - 1).forEach(body -> block.putShort((short)body.length));
        bodies.forEach(body -> block.position(block.position() + 7 & -8).put(body));

        final PayloadRun run = new PayloadRun(bodies.size());
        final UnsafeBuffer buffer = new UnsafeBuffer(Arrays.copyOf(block.array(), block.position()));
        Invariant.check(run.ofBlock(buffer, 0, buffer.capacity(), headLength, bodies.size() - 1), "the block fits");
        return run;
    }
}
