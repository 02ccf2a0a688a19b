package io.ukehi.node;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.internal.os.FreePorts;
import io.ukehi.raft.AdminOutcome;
import io.ukehi.raft.MemberState;
import io.ukehi.raft.QueryOutcome;
import java.nio.file.Path;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What a program does right after the launch. */
@Timeout(60)
class FirstStepsTest
{
    private final int[] ports = FreePorts.pick(4);

    @TempDir
    Path directory;

    private NodeContext context(final int id)
    {
        return new NodeContext().memberId(id).dataDirectory(directory.resolve("node-" + id))
            .members("1=localhost:" + ports[0] + ":" + ports[1] + ",2=localhost:" + ports[2] + ":" + ports[3])
            .segmentLength(2 * 1024 * 1024).electionTimeout(Duration.ofMillis(500), Duration.ofSeconds(1))
            .stateMachine((header, buffer, offset, length, reply) -> reply.put(buffer, offset, length));
    }

    @Tag("long")
    @Test
    void shouldLetSubmittedCommandsWaitForTheFirstLeaderButNotOfferedOnes() throws Exception
    {
        final CompletableFuture<CommandOutcome> offered = new CompletableFuture<>();
        try (UkehiNode first = UkehiNode.launch(context(1).commandListener(
            (correlationId, outcome, index, token, reply, offset, length) -> offered.complete(outcome))))
        {
            first.offer(new UnsafeBuffer(new byte[1]), 0, 1);
            assertTrue(Set.of(CommandOutcome.NOT_LEADER, CommandOutcome.RECOVERING).contains(offered.get()));
            final CompletableFuture<CommandResult> early = first.submit(new byte[]{7});
            final String text = assertThrows(TimeoutException.class, () -> first.awaitLeader(Duration.ofMillis(200)))
                .getMessage();
            assertTrue(text.contains("2=localhost:" + ports[2]), text);
            assertFalse(early.isDone());
            try (UkehiNode second = UkehiNode.launch(context(2)))
            {
                final CommandResult other = second.submit(new byte[]{7}).get();
                final boolean isFirst = 1 == second.awaitLeader(ChronoUnit.FOREVER.getDuration());
                assertArrayEquals(new byte[]{7}, (isFirst ? early.get() : other).reply());
                assertEquals(CommandOutcome.NOT_LEADER, (isFirst ? other : early.get()).outcome());
            }
        }
    }

    @Test
    @Tag("long")
    void shouldEndAWaitingCommandAndTheWaitForALeaderWhenTheNodeCloses() throws Exception
    {
        final UkehiNode node = UkehiNode.launch(context(1));
        final CompletableFuture<CommandResult> early = node.submit(new byte[1]);
        node.close();
        assertEquals(CommandOutcome.NOT_LEADER, early.getNow(null).outcome());
        assertThrows(IllegalStateException.class, () -> node.awaitLeader(Duration.ofHours(1)));
        assertEquals(QueryOutcome.NO_LEADER, node.query(new byte[1]).get().outcome());
        assertEquals(AdminOutcome.STOPPED, node.stepDown().get().outcome());
        assertEquals(MemberState.STOPPED, node.state());
    }

    @Test
    void shouldNotLetTheThreadThatInvokesANodeWaitForALeader()
    {
        try (UkehiNode node = UkehiNode.launch(context(1).useAgentInvoker(true)))
        {
            node.invoke();
            assertThrows(IllegalStateException.class, () -> node.awaitLeader(Duration.ofSeconds(1)));
        }
    }
}
