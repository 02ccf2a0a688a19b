package io.ukehi.node;

import io.ukehi.statemachine.CommandHeader;
import io.ukehi.statemachine.Reply;
import io.ukehi.statemachine.Services;
import io.ukehi.statemachine.SnapshotLoader;
import io.ukehi.statemachine.SnapshotTask;
import io.ukehi.statemachine.StateMachine;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.ShutdownSignalBarrier;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A member with a process of its own. Its state is a number, to which every command adds one. A command of 12 bytes
 * ends with a number of messages to send to its session and on a topic, which count up.
 */
final class CounterProcess
{
    /** The longest: generous, since there may be more processes than CPUs. */
    static final String ELECTION_TIMEOUT_PROP_NAME = "ukehi.test.electionTimeoutMs";

    /** The longest; the shortest is half of it. Twice the default: all processes share the machine's CPUs. */
    static final long ELECTION_TIMEOUT_MS = Long.getLong(ELECTION_TIMEOUT_PROP_NAME, 600);

    private CounterProcess()
    {
    }

    /** Topic of the messages. */
    static final long TOPIC = 5;

    /** Length of a command that sends messages. */
    static final int PUSH_LENGTH = Long.BYTES + Integer.BYTES;

    static class Counter implements StateMachine
    {
        private final UnsafeBuffer message = new UnsafeBuffer(new byte[Long.BYTES]);
        private Services services;
        long count;

        @Override
        public void onStart(final Services newServices)
        {
            services = newServices;
        }

        @Override
        public void onCommand(
            final CommandHeader header, final DirectBuffer buffer, final int offset, final int length,
            final Reply reply)
        {
            reply.buffer(Long.BYTES).putLong(0, ++count);
            reply.length(Long.BYTES);
            for (int i = PUSH_LENGTH == length ? buffer.getInt(offset + Long.BYTES) : 0; i > 0; i--)
            {
                message.putLong(0, services.lastPublished(TOPIC) + 1);
                services.publish(TOPIC, message, 0, Long.BYTES);
                services.push(header.sessionId(), message, 0, Long.BYTES);
            }
        }

        @Override
        public boolean onQuery(
            final long index, final DirectBuffer buffer, final int offset, final int length, final Reply reply)
        {
            reply.buffer(Long.BYTES).putLong(0, count);
            reply.length(Long.BYTES);
            return true;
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
            return (buffer, offset, length) -> count = buffer.getLong(offset);
        }

        @Override
        public long stateDigest()
        {
            return count;
        }
    }

    /** Member id, members, directory of the data, directory of the media driver, whether it joins. */
    public static void main(final String[] args)
    {
        run(context(args).stateMachine(new Counter()));
    }

    /** Settings from the arguments of {@link #main}. */
    static NodeContext context(final String[] args)
    {
        return new NodeContext()
            .memberId(Integer.parseInt(args[0]))
            .members(args[1])
            .dataDirectoryName(args[2])
            .aeronDirectoryName(args[3])
            .joining(Boolean.parseBoolean(args[4]))
            .readLease(true)
            .electionTimeoutMinNs(TimeUnit.MILLISECONDS.toNanos(ELECTION_TIMEOUT_MS / 2))
            .electionTimeoutMaxNs(TimeUnit.MILLISECONDS.toNanos(ELECTION_TIMEOUT_MS))
            .segmentLength(8 * 1024 * 1024);
    }

    /** Runs a node until the process is told to end. */
    static void run(final NodeContext context)
    {
        final UkehiNode node = UkehiNode.launch(context);
        try (ShutdownSignalBarrier barrier = new ShutdownSignalBarrier())
        {
            barrier.await();
        }
        node.close();
    }
}
