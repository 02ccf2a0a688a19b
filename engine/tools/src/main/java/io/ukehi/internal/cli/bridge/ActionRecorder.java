package io.ukehi.internal.cli.bridge;

import io.aeron.DirectBufferVector;
import io.aeron.cluster.client.AeronCluster;
import io.aeron.cluster.client.ClusterException;
import io.aeron.logbuffer.BufferClaim;
import io.aeron.logbuffer.FrameDescriptor;
import io.aeron.protocol.DataHeaderFlyweight;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Notes what a service asks for while it handles an event. Only the thread of its callbacks may use it. */
final class ActionRecorder
{
    private static final int PAYLOAD_OFFSET = DataHeaderFlyweight.HEADER_LENGTH + AeronCluster.SESSION_HEADER_LENGTH;

    /** @param index the place of its message among the actions. */
    private record Claim(int index, Action.Kind kind, long target, UnsafeBuffer frame, String line)
    {
    }

    private final List<Claim> claims = new ArrayList<>();
    /** Null between events. It has null in place of a claim that is not committed. */
    private List<Action> actions;

    void begin()
    {
        actions = new ArrayList<>();
    }

    List<Action> end()
    {
        readClaims();
        claims.clear();
        final List<Action> done = actions;
        actions = null;
        done.removeIf(Objects::isNull);
        return done;
    }

    void onException(final Throwable thrown)
    {
        actions.add(Action.ofException(thrown));
    }

    /** Makes a call, and notes it if it succeeds. */
    boolean ask(final Action.Kind kind, final long target, final long value, final BooleanSupplier call)
    {
        prepare();
        final boolean isDone = call.getAsBoolean();
        if (isDone)
        {
            actions.add(Action.of(kind, target, value, SourceLines.ofCaller()));
        }
        return isDone;
    }

    long offer(final Action.Kind kind, final long target, final DirectBuffer message, final LongSupplier call)
    {
        prepare();
        final long result = call.getAsLong();
        if (result >= 0)
        {
            actions.add(Action.ofMessage(kind, target, message, SourceLines.ofCaller()));
        }
        return result;
    }

    /** The first vector is left free for Aeron's header. */
    static DirectBuffer join(final DirectBufferVector[] vectors)
    {
        final ExpandableArrayBuffer joined = new ExpandableArrayBuffer();
        int length = 0;
        for (int i = 1; i < vectors.length; i++)
        {
            joined.putBytes(length, vectors[i].buffer(), vectors[i].offset(), vectors[i].length());
            length += vectors[i].length();
        }
        return new UnsafeBuffer(joined, 0, length);
    }

    long claim(final Action.Kind kind, final long target, final BufferClaim claim, final LongSupplier call)
    {
        prepare();
        final long result = call.getAsLong();
        if (result >= 0)
        {
            final UnsafeBuffer frame = new UnsafeBuffer(claim.buffer(), 0, claim.offset() + claim.length());
            claims.add(new Claim(actions.size(), kind, target, frame, SourceLines.ofCaller()));
            actions.add(null);
        }
        return result;
    }

    /** The bridge refuses such calls too, but it does not know of the snapshots that are taken for comparison. */
    private void prepare()
    {
        if (null == actions)
        {
            throw new ClusterException("a service may send messages, set timers and close sessions only while it " +
                "handles a message, a timer, a session's beginning or end, or a new term");
        }
        readClaims();
    }

    /** Nothing tells of a commit, and the bridge may reuse a committed frame in its next call. */
    private void readClaims()
    {
        claims.removeIf(claim ->
        {
            final boolean isEnded = claim.frame.getInt(0, ByteOrder.LITTLE_ENDIAN) > 0;
            if (isEnded && !FrameDescriptor.isPaddingFrame(claim.frame, 0))
            {
                actions.set(claim.index, Action.ofMessage(claim.kind, claim.target,
                    new UnsafeBuffer(claim.frame, PAYLOAD_OFFSET, claim.frame.capacity() - PAYLOAD_OFFSET),
                    claim.line));
            }
            return isEnded;
        });
    }
}
