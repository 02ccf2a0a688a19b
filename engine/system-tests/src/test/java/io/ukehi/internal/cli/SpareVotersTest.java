package io.ukehi.internal.cli;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.Await;
import io.ukehi.kv.KvStateMachine;
import io.ukehi.node.NodeContext;
import io.ukehi.node.NodeCounters.Kind;
import io.ukehi.node.UkehiNode;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.agrona.CloseHelper;
import org.agrona.IoUtil;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What {@code ukehi status} says of voters that do not count. */
@Tag("long")
@Timeout(180)
class SpareVotersTest
{
    @TempDir
    private Path directory;
    private final String members = NodeContext.membersOnFreePorts(3);
    private final UkehiNode[] nodes = new UkehiNode[4];

    @AfterEach
    void close()
    {
        CloseHelper.closeAll(nodes);
    }

    private void start(final int id, final boolean hasHttp)
    {
        nodes[id] = UkehiNode.launch(new NodeContext().memberId(id).members(members)
            .dataDirectory(directory.resolve("" + id)).segmentLength(2 << 20)
            .httpEndpoint(hasHttp ? "localhost" : "off")
            .electionTimeoutMinNs(1_000_000_000).electionTimeoutMaxNs(2_000_000_000)
            .errorHandler(error -> {}).stateMachine(new KvStateMachine()));
    }

    private String status(final int exitCode, final String endpoints, final String... more)
    {
        return Tool.run(exitCode, Stream.concat(Stream.of("status", "-e", endpoints), Stream.of(more))
            .toArray(String[]::new));
    }

    private boolean hasLeader(final Kind kind, final long value)
    {
        return nodes[1].counter(kind) == value || nodes[2].counter(kind) == value;
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldFailForAVoterThatIsGoneOrHasLostItsLog(final boolean hasHttp)
    {
        Stream.of(1, 2, 3).forEach(id -> start(id, hasHttp));
        assertTrue(status(0, members, "--wait", "1m").contains("voters up to date: 3 of 3, so the cluster can lose 1"));

        // The endpoints leave out member 3, so all of them answer.
        final String others = members.substring(0, members.lastIndexOf(','));
        nodes[3].close();
        Await.await(() -> hasLeader(Kind.UP_TO_DATE_VOTERS, 2));
        assertTrue(status(1, others, "--wait", "0").contains("2 of 3, so the cluster can lose none"));
        Await.await(() -> hasLeader(Kind.CUT_OFF_ID, 3));
        assertTrue(status(1, others).contains("3  is not heard by the leader"));

        IoUtil.delete(directory.resolve("3").toFile(), false);
        start(3, hasHttp);
        Await.await(() -> 1 == nodes[3].counter(Kind.REPLACED));
        final String said = status(1, members);
        assertTrue(said.contains("remove it and add it again") && said.contains("can lose none"), said);
        assertFalse(said.contains("until it has caught up"), said);
    }

    @Test
    void shouldFailForListedNodesThatWereNeverAdded()
    {
        final String first = members.substring(0, members.indexOf(','));
        try (UkehiNode alone = UkehiNode.launch(new NodeContext().memberId(1).members(first)
            .dataDirectory(directory.resolve("1")).segmentLength(2 << 20).stateMachine(new KvStateMachine())))
        {
            assertTrue(alone.submit(new byte[1]).join().isCommitted());
        }
        Stream.of(1, 2, 3).forEach(id -> start(id, true));
        Await.await(() -> nodes[1].health().isReady());
        status(0, first);
        final String said = status(1, members);
        assertTrue(said.contains("2  runs, but is no member") && said.contains("3  runs, but is no member"), said);
    }

    @Test
    void shouldFailForAListedNodeThatWasRemoved()
    {
        Stream.of(1, 2, 3).forEach(id -> start(id, true));
        status(0, members, "--wait", "1m");
        Tool.run(0, "members", "remove", "3", "-e", members, "--timeout", "30");
        Await.await(() -> nodes[3].counter(Kind.LEADER_ID) <= 0 && nodes[1].health().isReady());
        final String said = status(1, members);
        assertTrue(said.contains("3  runs, but is no member"), said);
    }
}
