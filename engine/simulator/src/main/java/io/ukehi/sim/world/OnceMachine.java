package io.ukehi.sim.world;

import io.ukehi.sim.SimRandom;
import io.ukehi.sim.environment.Rule;
import io.ukehi.sim.environment.RunningMember;
import io.ukehi.sim.environment.WrappedMachine;
import io.ukehi.statemachine.CommandHeader;
import io.ukehi.statemachine.Reply;
import io.ukehi.statemachine.SessionEnd;
import io.ukehi.statemachine.StateMachine;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.SplittableRandom;
import org.agrona.DirectBuffer;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

/**
 * Answers the commands with keys and numbers, and tells {@link RequestKeys} and {@link SenderNames} what reaches the
 * state machine. Unlike a node's listener, it also sees what a node applies as it starts. A reply depends on the index,
 * so a command that is applied again has another one.
 */
final class OnceMachine extends WrappedMachine
{
    private static final long MARK = -3;
    private static final int REPLY_LENGTH_OFFSET = 2 * Long.BYTES;

    private final SimWorld world;

    OnceMachine(final StateMachine machine, final SimWorld world)
    {
        super(machine);
        this.world = world;
    }

    /** A command that differs from all others. */
    static byte[] command(final SimRandom random, final int replyLength)
    {
        return ByteBuffer.allocate(REPLY_LENGTH_OFFSET + Integer.BYTES).order(LITTLE_ENDIAN)
            .putLong(MARK).putLong(random.nextLong()).putInt(replyLength).array();
    }

    @Override
    public void onCommand(
        final CommandHeader header, final DirectBuffer buffer, final int offset, final int length, final Reply reply)
    {
        final Call call = header.sessionId() > 0 ? world.calls().of(header) : null;
        if (null == call || !call.isOnce())
        {
            super.onCommand(header, buffer, offset, length, reply);
            return;
        }

        final RunningMember node = world.nodeEvents().acting();
        final long index = header.index();
        Rule.check(Arrays.equals(call.command, Calls.bytes(buffer, offset, length)),
            "the state machine gets a command without its key or number", node.id(), index);
        Rule.check(index <= call.finalIndex && (0 == call.index || index == call.index),
            "a command is applied once, and not if it was rejected", node.id(), index);
        Rule.check(0 == call.keySessionId || header.sessionId() == call.keySessionId,
            "a command with a key ends with its session, and so cannot outlive the bar of its key", node.id(), index);
        Rule.check(null == call.holder || call.holder.name.text.equals(header.senderName()),
            "the state machine sees the name of a command's sender", node.id(), index);
        if (0 == call.index)
        {
            call.index = index;
            call.token = header.fencingToken();
            call.clusterTimeNs = header.clusterTimeNs();
            call.reply = new byte[buffer.getInt(offset + REPLY_LENGTH_OFFSET, LITTLE_ENDIAN)];
            new SplittableRandom(index).nextBytes(call.reply);
            if (null == call.request)
            {
                world.names().onApplied(node, header.sessionId(), call);
            }
            else
            {
                world.keys().onApplied(node, call);
            }
        }
        reply.put(call.reply);
    }

    @Override
    public void onSessionOpened(final long sessionId, final long clusterTimeNs)
    {
        world.names().onSessionOpened(world.nodeEvents().acting(), sessionId);
        super.onSessionOpened(sessionId, clusterTimeNs);
    }

    @Override
    public void onSessionClosed(final long sessionId, final long clusterTimeNs, final SessionEnd reason)
    {
        world.names().onSessionClosed(sessionId);
        super.onSessionClosed(sessionId, clusterTimeNs, reason);
    }
}
