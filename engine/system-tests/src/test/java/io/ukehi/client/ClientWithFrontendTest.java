package io.ukehi.client;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.aeron.Aeron;
import io.aeron.CommonContext;
import io.aeron.driver.MediaDriver;
import io.ukehi.codecs.client.AdminCode;
import io.ukehi.codecs.client.ConnectCode;
import io.ukehi.codecs.client.NodeRole;
import io.ukehi.codecs.client.QueryCode;
import io.ukehi.codecs.client.ReplyCode;
import io.ukehi.codecs.client.StatusReplyEncoder;
import io.ukehi.internal.aeron.TestDrivers;
import io.ukehi.internal.os.FreePorts;
import io.ukehi.internal.transport.AeronFrontendPort;
import io.ukehi.internal.transport.ClientFrontend;
import io.ukehi.internal.transport.ClientFrontendConfig;
import io.ukehi.internal.transport.ClientRequest;
import io.ukehi.internal.transport.DropCounters;
import io.ukehi.internal.transport.KeepingHandler;
import io.ukehi.statemachine.ClientIdentity;
import java.time.Duration;
import java.util.Random;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.agrona.CloseHelper;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The client and the nodes' side of the protocol, each written against the schema, understand each other. */
@Timeout(30)
class ClientWithFrontendTest implements IdleStrategy
{

    private final Ends ends = new Ends();
    private final Member[] members = new Member[3];
    private final UnsafeBuffer buffer = new UnsafeBuffer(new byte[64 * 1024]);
    private MediaDriver driver;
    private Aeron aeron;
    private UkehiClient client;

    /** A frontend behind which every command is committed at once. */
    private static final class Member extends KeepingHandler implements AutoCloseable
    {
        private final DropCounters drops = new DropCounters();
        private final int id;
        private final int port;
        /** Null if commands are accepted. */
        private ReplyCode answer;
        private QueryCode queryAnswer = QueryCode.ANSWERED;
        private int laterCount;

        Member(final Aeron aeron, final int id)
        {
            this.id = id;
            port = FreePorts.pick();
            final ClientFrontendConfig config = new ClientFrontendConfig(7, 3, id);
            config.ingressChannel = "aeron:udp?endpoint=localhost:" + port;
            frontend = new ClientFrontend(new AeronFrontendPort(aeron, config, null), config, drops, null);
            FakeNode.showOnDriver(aeron, 7, 3, id);
        }

        int doWork()
        {
            return frontend.poll(this, 16) + frontend.doWork(System.nanoTime());
        }

        @Override
        public ReplyCode onCommand(final ClientRequest command)
        {
            if (laterCount > 0)
            {
                laterCount--;
                return COMMAND_LATER;
            }
            if (null == answer)
            {
                final byte[] reply = new byte[command.length];
                command.buffer.getBytes(command.offset, reply);
                commit(command.clientId, command.correlationId, 40 + command.correlationId, 9, reply);
            }
            return answer;
        }

        @Override
        public QueryCode onQuery(final ClientRequest query)
        {
            if (QueryCode.ANSWERED == queryAnswer)
            {
                frontend.queryReply(
                    query.clientId, query.correlationId, queryAnswer, 77, query.buffer, query.offset, query.length);
            }
            return queryAnswer;
        }

        @Override
        public void onAdmin(final ClientRequest request)
        {
            frontend.adminReply(
                request.clientId, request.correlationId,
                2 == request.targetId ? AdminCode.STARTED : AdminCode.NO_SUCH_MEMBER, request.member);
        }

        @Override
        public ConnectCode onOpenSession(final long clientId, final ClientIdentity identity)
        {
            frontend.sessionOpened(clientId, 1, 100, ConnectCode.OK, 10_000_000_000L);
            return null;
        }

        @Override
        public void onStatus(final StatusReplyEncoder status)
        {
            status.role(NodeRole.FOLLOWER).term(4).leaderId(2).commitIndex(11).appliedIndex(10);
        }

        @Override
        public void close()
        {
            frontend.close();
        }
    }

    @BeforeEach
    void launch()
    {
        driver = MediaDriver.launch(
            TestDrivers.context(CommonContext.generateRandomDirName()).termBufferSparseFile(true));
        aeron = Aeron.connect(new Aeron.Context().aeronDirectoryName(driver.aeronDirectoryName()));
        for (int i = 0; i < members.length; i++)
        {
            members[i] = new Member(aeron, i + 1);
        }
        lead(2, 4);
        new Random(5).nextBytes(buffer.byteArray());
        client = UkehiClient.connect(new ClientContext()
            .aeronDirectoryName(driver.aeronDirectoryName())
            .endpoints("1=localhost:" + members[0].port + ",2=localhost:" + members[1].port + ",3=ipc")
            .clusterId(7)
            .groupId(3)
            .idleStrategy(this));
    }

    @AfterEach
    void close()
    {
        CloseHelper.close(client);
        CloseHelper.closeAll(members);
        CloseHelper.closeAll(aeron, driver);
    }

    private void lead(final int id, final long term)
    {
        for (final Member member : members)
        {
            member.frontend.onLeader(term, id, member.id == id, false);
        }
    }

    private void await(final String what, final BooleanSupplier isSo)
    {
        final long startNs = System.nanoTime();
        while (!isSo.getAsBoolean())
        {
            assertTrue(System.nanoTime() - startNs < SECONDS.toNanos(10), "in vain: " + what);
            idle(client.poll(ends));
        }
    }

    @Test
    void shouldExchangeCommandsAndRepliesOfAllLengths()
    {
        assertEquals(2, client.leaderId());
        assertEquals(4, client.term());
        for (final int length : new int[]{0, 1, 100, 1400, 5000, 60_000})
        {
            final long id = client.offer(buffer, 0, length);
            assertTrue(id > 0);
            await("the reply", () -> ends.has(id));
            assertEquals(40 + id, ends.of(id).index());
            assertEquals(9, ends.of(id).token());
            final byte[] sent = new byte[length];
            buffer.getBytes(0, sent);
            assertArrayEquals(sent, ends.of(id).reply());
        }
        assertEquals(0, client.stats().dropped());
    }

    @Test
    void shouldRefuseALongCommandUnsentWhenTheLimitHasFallenSinceItConnected()
    {
        members[1].frontend.maxCommandLength(100);
        await("the new limit", () -> 100 == client.maxCommandLength());
        assertEquals(UkehiClient.MESSAGE_TOO_LARGE, client.offer(buffer, 0, 101));
    }

    @Test
    void shouldSendAgainWhatWasHeldBackOrRefused()
    {
        members[1].laterCount = 5;
        final long later = client.offer(buffer, 0, 10);
        await("the reply", () -> ends.has(later));
        assertEquals(Outcome.COMMITTED, ends.of(later).outcome());
        members[1].answer = ReplyCode.REJECTED_STORAGE;
        final long rejected = client.offer(buffer, 0, 10);
        await("the refusal", () -> client.stats().resent() > 0);
        assertFalse(ends.has(rejected));
        members[1].answer = null;
        await("the reply", () -> ends.has(rejected));
        assertEquals(Outcome.COMMITTED, ends.of(rejected).outcome());
    }

    @Test
    void shouldFollowLeadershipOverUdpAndIpc()
    {
        lead(3, 5);
        await("member 3", () -> 3 == client.leaderId());
        final long third = client.offer(buffer, 0, 10);
        await("its reply", () -> ends.has(third));
        members[2].close();
        lead(1, 6);
        await("member 1", () -> 1 == client.leaderId());
        final long first = client.offer(buffer, 0, 10);
        await("its reply", () -> ends.has(first));
        assertEquals(Outcome.COMMITTED, ends.of(first).outcome());
        assertEquals(6, client.term());
    }

    @Tag("long")
    @Test
    void shouldStayConnectedWhileNothingIsSent()
    {
        final long startNs = System.nanoTime();
        await("a second", () -> System.nanoTime() - startNs > SECONDS.toNanos(1));
        assertEquals(1, client.stats().searches());
        assertEquals(1, members[1].frontend.sessionCount());
        client.close();
        while (members[1].frontend.sessionCount() > 0)
        {
            idle(0);
        }
    }

    @Test
    void shouldAskAMemberHowItIs()
    {
        final MemberStatus status = client.status(3, Duration.ofSeconds(5));
        assertEquals(3, status.nodeId());
        assertEquals(2, status.leaderId());
        assertEquals(11, status.commitIndex());
        assertEquals(3, client.clusterStatus(Duration.ofSeconds(5)).members().size());
    }

    @Override
    public void idle(final int workCount)
    {
        int work = workCount;
        for (final Member member : members)
        {
            work += member.doWork();
        }
        if (0 == work)
        {
            LockSupport.parkNanos(200_000);
        }
    }

    @Override
    public void idle()
    {
        idle(0);
    }

    @Override
    public void reset()
    {
    }
}
