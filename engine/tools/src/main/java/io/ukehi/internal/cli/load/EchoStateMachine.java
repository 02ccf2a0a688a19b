package io.ukehi.internal.cli.load;

import io.ukehi.kv.KvCodec;
import io.ukehi.statemachine.CommandHeader;
import io.ukehi.statemachine.Reply;
import io.ukehi.statemachine.Services;
import io.ukehi.statemachine.SnapshotLoader;
import io.ukehi.statemachine.SnapshotTask;
import io.ukehi.statemachine.StateMachine;
import java.nio.ByteOrder;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Answers each command and each query with itself. It counts the commands, so that there is a state to be put into
 * snapshots: without them a node keeps all of its log, which nobody does for long.
 */
public final class EchoStateMachine implements StateMachine
{
    /** A command with this stamp is not counted. Its reply is the sum of this stamp and the count. */
    public static final long COUNT_STAMP = Long.MIN_VALUE;

    /**
     * The cluster id of every {@code ukehi node --echo}. So real members and clients do not talk to an echo, and
     * neither takes the other's data directory.
     */
    public static final long CLUSTER_ID = -7;

    /** Bytes of its state, as the status of a member shows them. */
    public static final int STATE_SIZE = Long.BYTES;

    private static final long MULTIPLIER = 6364136223846793005L;

    private final UnsafeBuffer number = new UnsafeBuffer(new byte[Long.BYTES]);
    private final boolean isPushing;
    private final int steps;
    private Services services;
    private long count;
    private boolean hasDigest;
    /** Written so that the computation is not left out. */
    private long digest;

    /** @param isPushing whether it also sends each command to the client as a message. */
    public EchoStateMachine(final boolean isPushing)
    {
        this(isPushing, 0);
    }

    /** @param steps of a computation for each command, of about a nanosecond each. */
    public EchoStateMachine(final boolean isPushing, final int steps)
    {
        this.isPushing = isPushing;
        this.steps = steps;
    }

    @Override
    public long stateSize()
    {
        return STATE_SIZE;
    }

    /** Version 1 has a digest, so that measurements include its comparison. */
    @Override
    public int rulesVersion()
    {
        return 1;
    }

    @Override
    public void onRulesVersion(final int version)
    {
        hasDigest = version >= 1;
    }

    @Override
    public long stateDigest()
    {
        return hasDigest ? count + 1 : 0;
    }

    /** Whether a command has the {@link #COUNT_STAMP}. */
    public static boolean asksForCount(final DirectBuffer buffer, final int offset, final int length)
    {
        return length >= Long.BYTES && COUNT_STAMP == buffer.getLong(offset, ByteOrder.LITTLE_ENDIAN);
    }

    @Override
    public int maxReplyLength()
    {
        return KvCodec.MAX_REPLY_LENGTH;
    }

    @Override
    public void onStart(final Services ofEngine)
    {
        services = ofEngine;
    }

    @Override
    public void onCommand(
        final CommandHeader header, final DirectBuffer buffer, final int offset, final int length, final Reply reply)
    {
        if (asksForCount(buffer, offset, length))
        {
            number.putLong(0, COUNT_STAMP + count, ByteOrder.LITTLE_ENDIAN);
            answer(header, number, 0, Long.BYTES, reply);
            return;
        }
        count++;
        for (int i = 0; i < steps; i++)
        {
            digest = digest * MULTIPLIER + count;
        }
        answer(header, buffer, offset, length, reply);
    }

    private void answer(
        final CommandHeader header, final DirectBuffer buffer, final int offset, final int length, final Reply reply)
    {
        echo(buffer, offset, length, reply);
        if (isPushing)
        {
            services.push(header.sessionId(), buffer, offset, length);
        }
    }

    @Override
    public boolean onQuery(
        final long index, final DirectBuffer buffer, final int offset, final int length, final Reply reply)
    {
        echo(buffer, offset, length, reply);
        return true;
    }

    /** A member may take longer commands than it may send replies, and a reply that is too long would stop it. */
    private void echo(final DirectBuffer buffer, final int offset, final int length, final Reply reply)
    {
        reply.put(buffer, offset, Math.min(length, maxReplyLength()));
    }

    @Override
    public SnapshotTask onTakeSnapshot()
    {
        final UnsafeBuffer frozen = new UnsafeBuffer(new byte[Long.BYTES]);
        frozen.putLong(0, count);
        return writer -> writer.write(frozen, 0, Long.BYTES);
    }

    @Override
    public boolean isAppliedDuringSnapshot()
    {
        return true;
    }

    @Override
    public SnapshotLoader onLoadSnapshot()
    {
        return (buffer, offset, length) ->
        {
            if (Long.BYTES != length)
            {
                throw new IllegalStateException("the snapshot is not an echo's: give the echo an empty directory");
            }
            count = buffer.getLong(offset);
        };
    }
}
