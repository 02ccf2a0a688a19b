package io.ukehi.node;

import static io.ukehi.client.UkehiClient.ANY_MEMBER;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.Await;
import io.ukehi.client.AdminAnswer;
import io.ukehi.client.ClientContext;
import io.ukehi.client.MemberStatus;
import io.ukehi.client.QueryRejectedException;
import io.ukehi.client.UkehiClient;
import io.ukehi.codecs.client.AdminCode;
import io.ukehi.codecs.client.Consistency;
import io.ukehi.codecs.client.NodeRole;
import io.ukehi.codecs.client.QueryCode;
import io.ukehi.internal.os.DirectBuffers;
import io.ukehi.kv.KvClient;
import io.ukehi.kv.KvCodec;
import io.ukehi.raft.AdminOutcome;
import io.ukehi.raft.MemberState;
import io.ukehi.raft.QueryOutcome;
import io.ukehi.raft.ReadConsistency;
import io.ukehi.tap.LogListener;
import io.ukehi.tap.LogSubscriber;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToIntFunction;
import org.agrona.CloseHelper;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Released programs still call the deprecated methods, so each gives the answer of its replacement. */
@SuppressWarnings("deprecation")
@Timeout(60)
class DeprecatedApiTest
{
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final long TIMEOUT_NS = TIMEOUT.toNanos();
    private static final UnsafeBuffer GET = new UnsafeBuffer(new byte[64]);
    private static final int LENGTH = KvCodec.encodeGet(GET, 0, new UnsafeBuffer(new byte[]{'k'}), 0, 1);

    private static TestCluster cluster;
    private static UkehiNode node;
    private static UkehiClient client;

    @BeforeAll
    static void start(@TempDir final Path directory) throws IOException
    {
        cluster = new TestCluster(directory, 1);
        node = cluster.start().awaitLeader();
        client = UkehiClient.connect(context());
        new KvClient(client).put("k", "value");
    }

    @AfterAll
    static void stop()
    {
        CloseHelper.closeAll(client, cluster);
    }

    private static ClientContext context()
    {
        return new ClientContext().embeddedDriver(true).endpoints("1=" + node.context().ownAddress().clientEndpoint());
    }

    private static void assertReads(final ReadConsistency consistency, final ToIntFunction<MutableDirectBuffer> read)
    {
        final MutableDirectBuffer answer = new ExpandableArrayBuffer();
        final int length = read.applyAsInt(answer);
        assertArrayEquals(client.read(consistency, DirectBuffers.copyOf(GET, 0, LENGTH)),
            DirectBuffers.copyOf(answer, 0, length));
    }

    private static void assertSameAnswer(final AdminOutcome outcome, final AdminCode code)
    {
        assertEquals(outcome.name(), code.name());
    }

    @Test
    void shouldTellTheSameStatus()
    {
        assertEquals(MemberState.LEADER, node.state());
        assertEquals(NodeRole.LEADER, node.role());

        final MemberStatus status = client.status(1, TIMEOUT_NS);
        assertEquals(MemberState.LEADER, status.state());
        assertEquals(NodeRole.LEADER, status.role());
        assertEquals(client.status(1, TIMEOUT).identity(), status.identity());
        assertEquals(client.clusterStatus(TIMEOUT).members().getFirst().identity(),
            client.clusterStatus(TIMEOUT_NS).members().getFirst().identity());
        assertEquals(client.members(TIMEOUT).getFirst().endpoint(), client.members(TIMEOUT_NS).getFirst().endpoint());
        assertEquals(client.groupCount(TIMEOUT), client.groupCount(TIMEOUT_NS));
    }

    @Test
    @Tag("long")
    void shouldAnswerAnOperatorAlike()
    {
        assertSameAnswer(client.transferLeadership(1, TIMEOUT), client.transferLeadership(1, TIMEOUT_NS));
        assertSameAnswer(client.transferLeadership(9, TIMEOUT), client.transferLeadership(9, TIMEOUT_NS));
        assertSameAnswer(client.stepDown(TIMEOUT), client.stepDown(TIMEOUT_NS));
        assertSameAnswer(client.takeSnapshot(1, TIMEOUT), client.takeSnapshot(1, TIMEOUT_NS));
    }

    /** The requests change nothing, so that each can be made twice. */
    @Test
    void shouldAnswerChangesOfMembersAlike()
    {
        final String own = cluster.address(1);
        assertEquals(client.addMember(own, TIMEOUT), client.addMember(own, TIMEOUT_NS));
        assertEquals(client.addLearner(own, TIMEOUT), client.addLearner(own, TIMEOUT_NS));
        assertEquals(client.promote(1, TIMEOUT), client.promote(1, TIMEOUT_NS));
        assertEquals(client.removeMember(1, TIMEOUT), client.removeMember(1, TIMEOUT_NS));
        assertEquals(client.replaceMember(9, own, TIMEOUT), client.replaceMember(9, own, TIMEOUT_NS));

        final AdminAnswer answer = client.promote(9, TIMEOUT);
        assertSameAnswer(answer.outcome(), answer.code());
        final AdminResult result = node.promote(9).join();
        assertSameAnswer(result.outcome(), result.code());
    }

    @Test
    void shouldReadTheSame()
    {
        assertReads(ReadConsistency.LINEARIZABLE, to -> client.readLinearizable(false, GET, 0, LENGTH, to));
        assertReads(ReadConsistency.LEASE, to -> client.readLinearizable(true, GET, 0, LENGTH, to));
        assertReads(ReadConsistency.FOLLOWER, to -> client.readFollower(1, GET, 0, LENGTH, to));
        assertReads(ReadConsistency.ANY_AGE, to -> client.readStale(Long.MAX_VALUE, 1, GET, 0, LENGTH, to));
        assertReads(ReadConsistency.LEASE, to -> client.read(Consistency.LEASE, 0, ANY_MEMBER, GET, 0, LENGTH, to));
        assertReads(ReadConsistency.FOLLOWER, to -> client.read(Consistency.FOLLOWER, 0, 1, GET, 0, LENGTH, to, null));
        assertReads(ReadConsistency.stale(TIMEOUT),
            to -> client.read(Consistency.STALE, TIMEOUT_NS, 1, GET, 0, LENGTH, to, null, TIMEOUT_NS));

        assertEquals(new KvClient(client).consistency(ReadConsistency.ANY_AGE).get("k"),
            new KvClient(client).consistency(Consistency.STALE, Long.MAX_VALUE).get("k"));
    }

    @Test
    void shouldAnswerAnOfferedQueryAlike()
    {
        final long id = client.offerQuery(ReadConsistency.LINEARIZABLE, ANY_MEMBER, GET, 0, LENGTH);
        final long oldId = client.offerQuery(Consistency.LINEARIZABLE, 0, ANY_MEMBER, GET, 0, LENGTH);
        final Map<Long, byte[]> answers = new HashMap<>();
        Await.await(() ->
        {
            client.poll(
                (commandId, outcome, code, index, token, buffer, offset, length) -> {},
                (queryId, code, memberId, index, buffer, offset, length) ->
                answers.put(queryId, DirectBuffers.copyOf(buffer, offset, length)));
            return answers.containsKey(id) && answers.containsKey(oldId);
        });
        assertTrue(answers.get(id).length > 0);
        assertArrayEquals(answers.get(id), answers.get(oldId));
    }

    @Test
    void shouldAnswerAQueryOfTheNodeAlike()
    {
        final QueryResult result = node.query(Consistency.LINEARIZABLE, 0, GET, 0, LENGTH).join();
        assertEquals(QueryOutcome.ANSWERED, result.outcome());
        assertEquals(QueryCode.ANSWERED, result.code());
        assertArrayEquals(node.query(ReadConsistency.LINEARIZABLE, GET, 0, LENGTH).join().reply(), result.reply());
    }

    @Test
    void shouldTellWhyAQueryIsRejected()
    {
        final byte[] tooLong = new byte[client.maxCommandLength() + 1024 * 1024];
        final QueryRejectedException rejected =
            assertThrows(QueryRejectedException.class, () -> client.read(ReadConsistency.LINEARIZABLE, tooLong));
        assertEquals(QueryOutcome.TOO_LARGE, rejected.outcome());
        assertEquals(QueryCode.REJECTED_TOO_LARGE, rejected.code());
    }

    @Test
    void shouldDeliverTheSameCommand()
    {
        final List<Long> indexes = new ArrayList<>();
        final LogListener listener = (header, buffer, offset, length) -> indexes.add(header.index());
        final UnsafeBuffer command = TestCluster.putCommand("other", "value");
        final long index = node.submit(command, 0, command.capacity()).join().index();
        try (LogSubscriber subscriber = LogSubscriber.from(context(), index))
        {
            assertTrue(subscriber.poll(listener, TIMEOUT));
        }
        try (LogSubscriber subscriber = LogSubscriber.from(context(), index))
        {
            assertTrue(subscriber.poll(listener, TIMEOUT_NS));
        }
        assertEquals(List.of(index, index), indexes);
    }
}
