package io.ukehi.sim.world;

import io.ukehi.sim.SimRandom;
import io.ukehi.sim.environment.Rule;
import io.ukehi.sim.environment.RunningMember;
import io.ukehi.sim.environment.WrappedMachine;
import io.ukehi.sim.stepped.FinalCheck;
import io.ukehi.statemachine.CommandHeader;
import io.ukehi.statemachine.Reply;
import io.ukehi.statemachine.StateMachine;
import java.util.SplittableRandom;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Answers some commands and queries itself, with more bytes than a connection has a buffer of its own for. It also
 * checks that no command is applied while the kept replies are at the limit that the committed log has at this entry.
 */
final class LongReplies extends WrappedMachine
{
    static final int MAX_LENGTH = FinalCheck.MAX_REPLY_LENGTH;

    /** No command of the store begins with it. */
    private static final long MARK = -2;
    private static final int REQUEST_LENGTH = 2 * Long.BYTES;

    private final SimWorld world;

    LongReplies(final StateMachine machine, final SimWorld world)
    {
        super(machine);
        this.world = world;
    }

    /** A command or query of a length, but no shorter than it must be. */
    static byte[] request(final SimRandom random, final int length)
    {
        final UnsafeBuffer request = new UnsafeBuffer(new byte[Math.max(REQUEST_LENGTH, length)]);
        request.putLong(0, MARK);
        request.putLong(Long.BYTES, random.nextLong());
        return request.byteArray();
    }

    /** The reply to a request; null if it is another command or query. */
    static byte[] replyTo(final DirectBuffer buffer, final int offset, final int length)
    {
        if (length < REQUEST_LENGTH || MARK != buffer.getLong(offset))
        {
            return null;
        }
        final SplittableRandom random = new SplittableRandom(buffer.getLong(offset + Long.BYTES));
        final byte[] reply = new byte[random.nextInt(random.nextBoolean() ? 0 : MAX_LENGTH * 7 / 8, MAX_LENGTH + 1)];
        random.nextBytes(reply);
        return reply;
    }

    @Override
    public void onCommand(
        final CommandHeader header, final DirectBuffer buffer, final int offset, final int length, final Reply reply)
    {
        if (header.sessionId() > 0)
        {
            checkKeptReplies(header.index());
        }
        final byte[] own = replyTo(buffer, offset, length);
        if (null == own)
        {
            super.onCommand(header, buffer, offset, length, reply);
        }
        else
        {
            reply.put(own);
        }
    }

    private void checkKeptReplies(final long index)
    {
        final RunningMember node = world.nodeEvents().acting();
        final long keptBytes = SenderNames.keptBytes(node.replica().sessions());
        Rule.check(keptBytes < world.members().agreedAt(index).replyLimit(),
            "no command is applied beyond the agreed limit of kept replies", node.id(), keptBytes);
    }

    @Override
    public boolean onQuery(
        final long index, final DirectBuffer buffer, final int offset, final int length, final Reply reply)
    {
        final byte[] own = replyTo(buffer, offset, length);
        if (null != own)
        {
            reply.put(own);
        }
        return null != own || super.onQuery(index, buffer, offset, length, reply);
    }
}
