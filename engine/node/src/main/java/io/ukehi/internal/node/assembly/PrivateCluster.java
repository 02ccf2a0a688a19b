package io.ukehi.internal.node.assembly;

import io.aeron.CommonContext;
import io.ukehi.client.ClientContext;
import io.ukehi.client.QueryListener;
import io.ukehi.client.ReplyListener;
import io.ukehi.client.UkehiClient;
import io.ukehi.internal.node.NodeAccess;
import io.ukehi.internal.node.PartSettings;
import io.ukehi.internal.node.cycle.NodeAgent;
import io.ukehi.internal.os.FreePorts;
import io.ukehi.internal.settings.Settings;
import io.ukehi.internal.shm.DriverDirectory;
import io.ukehi.internal.thread.Rehearsal;
import io.ukehi.node.DriverMode;
import io.ukehi.node.NodeContext;
import io.ukehi.node.UkehiNode;
import io.ukehi.push.PushListener;
import io.ukehi.raft.ReadConsistency;
import io.ukehi.statemachine.CommandHeader;
import io.ukehi.statemachine.Reply;
import io.ukehi.statemachine.Services;
import io.ukehi.statemachine.StateMachine;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.ResourceBundle;
import java.util.SplittableRandom;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A small cluster of three with a client, which one thread drives to run the code of a leader. It has its own state
 * machine, cluster id, media drivers, loopback ports and files in shared memory. It reports nothing, and takes only
 * those settings from the real member that choose between paths of the code. Its ports have that member's security.
 */
final class PrivateCluster implements AutoCloseable
{
    /** The most shared memory that it takes. */
    static final long SHARED_LENGTH = 160 << 20;

    private static final int SIZE = 3;
    private static final int KIB = 1024;
    private static final int MAX_LENGTH = 4 * KIB;
    private static final int MAX_OUTSTANDING = 256;
    /** One follower works only in each of this many steps, so that the leader also has one that lags. */
    private static final int SLOW_STEPS = 8;
    private static final long TOPIC = 1;

    /**
     * Each round draws one of this many kinds, and most are plain commands. The others are rare: the compiler must see
     * their branches, but it would waste its time on them for a state machine that never takes them.
     */
    private static final int KINDS = 64;
    private static final int BURST = 0;
    private static final int PUSH = 1;
    private static final int TIMER = 2;
    private static final int LONG = 3;
    private static final int READ = 4;
    private static final int STALE_READ = 5;
    private static final int EMBEDDED = 6;

    final long clusterId = ThreadLocalRandom.current().nextLong();
    private final NodeContext real;
    private final List<NodeParts> members = new ArrayList<>();
    private final UnsafeBuffer command = new UnsafeBuffer(new byte[MAX_LENGTH]);
    private final SplittableRandom random = new SplittableRandom(1);
    private final ReplyListener onReply = (id, outcome, code, index, token, buffer, offset, length) -> {};
    private final QueryListener onAnswer = (id, code, memberId, index, buffer, offset, length) -> {};
    private final PushListener onMessage = (number, index, buffer, offset, length) -> {};
    private final List<UkehiNode> nodes = new ArrayList<>();
    private final String addresses;
    private final DriverDirectory directory;
    private UkehiClient client;
    private int stepCount;
    private int roundCount;
    /** The leader that seems dead until another member leads; 0 if there is none. */
    private int silentId;

    PrivateCluster(final NodeContext real) throws IOException
    {
        this.real = real;
        final int[] ports = FreePorts.ephemeral(2 * SIZE);
        addresses = IntStream.rangeClosed(1, SIZE)
            .mapToObj(id -> id + "=localhost:" + ports[id - 1] + ":" + ports[SIZE + id - 1])
            .collect(Collectors.joining(","));
        directory = DriverDirectory.create(CommonContext.getAeronDirectoryName(), SHARED_LENGTH);
    }

    /** Opens the next part, or runs a duty cycle of each. Returns whether the client has sent a round of commands. */
    boolean play()
    {
        if (null == client)
        {
            openNext();
            return false;
        }
        stepCount++;
        client.poll(onReply, onAnswer);
        final int leaderId = UkehiClient.State.CONNECTED == client.state() ? client.leaderId() : 0;
        final boolean isLed = leaderId > 0 && leaderId != silentId;
        final boolean isSending = isLed && client.outstandingCount() < MAX_OUTSTANDING;
        if (isSending)
        {
            silentId = 0;
            sendRound(nodes.get(leaderId - 1));
            disturb(leaderId);
        }
        final int slowId = isLed && 0 != stepCount % SLOW_STEPS ? leaderId % SIZE + 1 : 0;
        for (int id = 1; id <= SIZE; id++)
        {
            if (id != silentId && id != slowId)
            {
                runCycle(id);
            }
        }
        return isSending;
    }

    String endpoints()
    {
        return addresses.replaceAll(":\\d+:", ":");
    }

    /** The highest term of a member. */
    long term()
    {
        return nodes.stream().mapToLong(UkehiNode::term).max().orElse(0);
    }

    private void runCycle(final int id)
    {
        if (0 == nodes.get(id - 1).invoke() || 0 == stepCount % 4)
        {
            // A member with a thread of its own asks this between its cycles.
            final NodeAgent agent = members.get(id - 1).agent;
            agent.isInFlight();
            agent.sleepNs(0);
        }
    }

    /** Leaders change early, so that the compiler sees these branches before it does its work. */
    private void disturb(final int leaderId)
    {
        switch (++roundCount)
        {
            case 1 ->
            {
                client.receive(onMessage);
                client.subscribe(TOPIC, 1, onMessage);
            }
            case 100, 1_000, 3_000 -> nodes.get(leaderId - 1).transferLeadership((leaderId + 1) % SIZE + 1);
            case 400 -> silentId = leaderId;
            default -> {}
        }
    }

    private void sendRound(final UkehiNode leader)
    {
        final int kind = random.nextInt(KINDS);
        command.putLong(0, kind);
        for (int left = BURST == kind ? random.nextInt(64) : kind % 3; left >= 0; left--)
        {
            client.offer(command, 0, LONG == kind ? MAX_LENGTH : 16 + random.nextInt(100));
        }
        switch (kind)
        {
            case READ, STALE_READ -> client.offerQuery(
                READ == kind ? ReadConsistency.LINEARIZABLE : ReadConsistency.ANY_AGE, UkehiClient.ANY_MEMBER, command,
                0, Long.BYTES);
            case EMBEDDED -> leader.offer(command, 0, Long.BYTES);
            default -> {}
        }
        client.flush();
    }

    private void openNext()
    {
        if (members.size() < SIZE)
        {
            final NodeContext context = contextOf(members.size() + 1);
            context.conclude();
            members.add(new NodeParts(context, null).launch());
            nodes.add(NodeAccess.get().node(context, members.getLast()));
            return;
        }
        client = UkehiClient.open(Settings.withDefaults(ClientContext::new)
            .clusterId(clusterId)
            .endpoints(endpoints())
            .aeronDirectoryName(pathOf("client"))
            .securityDirectoryName(real.securityDirectoryName())
            .embeddedDriver(true)
            .useDriverInvoker(true)
            .maxCommandLength(MAX_LENGTH)
            .termLength(256 * KIB)
            .errorHandler(error -> {}));
    }

    private String pathOf(final String name)
    {
        return Path.of(directory.name(), DriverDirectory.REHEARSAL, name).toString();
    }

    private NodeContext contextOf(final int id)
    {
        final NodeContext context = Settings.withDefaults(NodeContext::new)
            .clusterId(clusterId)
            .memberId(id)
            .members(addresses)
            .dataDirectoryName(pathOf("data-" + id))
            .aeronDirectoryName(pathOf("driver-" + id))
            .securityDirectoryName(real.securityDirectoryName())
            .useAgentInvoker(true)
            .driverMode(DriverMode.INVOKER)
            .durability(real.durability())
            .writeMode(real.writeMode())
            .readLease(real.readLease())
            .electionTimeoutMinNs(TimeUnit.MILLISECONDS.toNanos(300))
            .electionTimeoutMaxNs(TimeUnit.MILLISECONDS.toNanos(500))
            .maxCommandLength(MAX_LENGTH)
            .maxReplyLength(MAX_LENGTH)
            .maxAppendLength(16 * KIB)
            .segmentLength(KIB * KIB)
            .commandQueueLength(64 * KIB)
            .pushRetention(64 * KIB)
            .keysLimit(KIB * KIB)
            .timerLimit(KIB)
            .pendingLimit(4 * KIB)
            .sessionLimit(4)
            .stateMachine(new Echo())
            .logger(new Silence())
            .errorHandler(error -> {});
        PartSettings.of(context).isRehearsal = true;
        return context;
    }

    @Override
    public void close()
    {
        // A member that has failed neither hands over nor waits for the others.
        members.forEach(member -> member.agent.fail(new CancellationException()));
        nodes.forEach(UkehiNode::invoke);
        CloseHelper.quietCloseAll(nodes);
        CloseHelper.quietCloseAll(client, directory);
    }

    /** Answers with the command, whose first number may also ask for messages or a timer. */
    private static final class Echo implements StateMachine
    {
        private Services services;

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
            reply.put(buffer, offset, length);
            if (PUSH == buffer.getLong(offset))
            {
                services.push(header.sessionId(), buffer, offset, length);
                services.publish(TOPIC, buffer, offset, length);
            }
            else if (TIMER == buffer.getLong(offset))
            {
                services.schedule(1, header.clusterTimeNs());
            }
        }

        @Override
        public void onTimer(final CommandHeader header, final long timerId)
        {
        }

        @Override
        public boolean onQuery(
            final long index, final DirectBuffer buffer, final int offset, final int length, final Reply reply)
        {
            reply.put(buffer, offset, length);
            return true;
        }
    }

    private static final class Silence implements System.Logger
    {
        @Override
        public String getName()
        {
            return Rehearsal.THREAD_NAME;
        }

        @Override
        public boolean isLoggable(final Level level)
        {
            return false;
        }

        @Override
        public void log(final Level level, final ResourceBundle bundle, final String text, final Throwable thrown)
        {
        }

        @Override
        public void log(final Level level, final ResourceBundle bundle, final String format, final Object... values)
        {
        }
    }
}
