package io.ukehi.internal.cli;

import io.ukehi.Await;
import io.ukehi.LocalMembers;
import io.ukehi.client.ClientContext;
import io.ukehi.client.MemberStatus;
import io.ukehi.client.UkehiClient;
import io.ukehi.node.UkehiNode;
import io.ukehi.raft.MemberState;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** {@code ukehi get} where nobody leads, and what it leaves in the log where somebody does. */
@Timeout(120)
@Tag("long")
class StaleReadTest
{
    private final LocalMembers local = new LocalMembers(3);
    private final UkehiNode[] nodes = new UkehiNode[3];
    private String printed;
    private String complaint;

    @TempDir
    private Path directory;

    private void launch(final int id)
    {
        nodes[id - 1] = UkehiNode.launch(local.context(id, directory.resolve("node-" + id)));
    }

    private int run(final String... args)
    {
        final Tool.Result result = Tool.apart(new byte[0], args);
        printed = result.printed();
        complaint = result.complaint();
        return result.code();
    }

    /** Asks member 3 alone. */
    private int getStale(final String... more)
    {
        final List<String> args =
            new ArrayList<>(List.of("get", "key", "--consistency", "stale", "-e", local.endpoint(3)));
        args.addAll(List.of(more));
        return run(args.toArray(new String[0]));
    }

    /** Of member 3, once nothing is appended to its log any more. */
    private MemberStatus settled() throws InterruptedException
    {
        MemberStatus before;
        MemberStatus last = status(3);
        do
        {
            before = last;
            Thread.sleep(500);
            last = status(3);
        }
        while (last.lastIndex() != before.lastIndex() || last.term() != before.term());
        return last;
    }

    private MemberStatus status(final int id)
    {
        try (UkehiClient client = UkehiClient.openForQueries(
            new ClientContext().embeddedDriver(true).endpoints(local.endpoint(id))))
        {
            return client.status(id, Duration.ofSeconds(20));
        }
    }

    @Test
    void shouldNotTakeAnEmptyStateForAMissingValueWhenAMemberKnowsNothingYet() throws Exception
    {
        launch(3);
        try
        {
            assertEquals(-1, status(3).leaderId());
            assertEquals(4, getStale("--timeout", "30"));
            assertTrue(complaint.contains("member 3 does not know"), complaint);
        }
        finally
        {
            nodes[2].close();
        }
    }

    @Test
    void shouldReadFromAMemberAloneWhenNoLeaderCanBeElected() throws Exception
    {
        for (int i = 1; i <= 3; i++)
        {
            launch(i);
        }
        final String all = local.endpoints();
        try
        {
            assertEquals(0, run("put", "key", "value", "-e", all, "--timeout", "30"), complaint);
            MemberStatus before;
            MemberStatus after = settled();
            do
            {
                before = after;
                assertEquals(0, run("get", "key", "-e", all, "--timeout", "30"), complaint);
                assertEquals(0, getStale("--timeout", "30"), complaint);
                assertEquals("value", printed.strip());
                after = settled();
            }
            // A leader that is elected meanwhile appends an entry of its own.
            while (before.term() != after.term());
            assertEquals(before.lastIndex(), after.lastIndex(), "reads leave nothing in the log");

            nodes[0].close();
            nodes[1].close();
            Await.await(120, () -> MemberState.LEADER != nodes[2].state() && nodes[2].leaderId() <= 0);
            assertEquals(0, getStale("--timeout", "30"), complaint);
            assertEquals("value", printed.strip());
            assertTrue(complaint.contains("no leader"), complaint);
            assertEquals(0, getStale("--max-lag", "any"), complaint);
            assertEquals("value", printed.strip());
            assertEquals(4, getStale("--max-lag", "1s", "--timeout", "2"), "a bound that was asked for holds");
        }
        finally
        {
            for (final UkehiNode node : nodes)
            {
                node.close();
            }
        }
    }
}
