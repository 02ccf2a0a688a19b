package io.ukehi.internal.cli;

import io.ukehi.Await;
import io.ukehi.internal.os.FreePorts;
import io.ukehi.kv.KvStateMachine;
import io.ukehi.node.NodeContext;
import io.ukehi.node.UkehiNode;
import io.ukehi.raft.MemberState;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** {@code ukehi members} and its subcommands, of a cluster of one that becomes one of two and of one again. */
@Timeout(60)
@Tag("long")
class MembersCommandTest
{
    private final int[] ports = FreePorts.pick(4);
    /** Of the member that begins a cluster by itself: with more than that it would wait for them. */
    private String endpoints = "1=localhost:" + ports[1];
    private String printed;

    @TempDir
    private Path directory;

    private String address(final int id)
    {
        return id + "=localhost:" + ports[2 * id - 2] + ":" + ports[2 * id - 1];
    }

    private UkehiNode launch(final int id)
    {
        return UkehiNode.launch(new NodeContext()
            .memberId(id)
            .members(address(id))
            .joining(id > 1)
            .dataDirectoryName(directory.resolve("node-" + id).toString())
            .segmentLength(2 * 1024 * 1024)
            .stateMachine(new KvStateMachine()));
    }

    private int run(final String... words)
    {
        final List<String> args = new ArrayList<>(List.of(words));
        args.addAll(List.of("-e", endpoints, "--timeout", "20"));
        final Tool.Result result = Tool.type("", args.toArray(new String[0]));
        printed = result.printed();
        return result.code();
    }

    @Test
    void shouldChangeTheMembersAndSayWhoTheyAre() throws Exception
    {
        try (UkehiNode first = launch(1); UkehiNode second = launch(2))
        {
            Await.await(120, () -> MemberState.LEADER == first.state());
            assertEquals(1, run("members", "remove", "7"), printed);
            assertTrue(printed.contains("there is no member 7"), printed);
            assertEquals(1, run("members", "add", "2=localhost"), printed);
            assertTrue(printed.contains("ID=HOST:PEERPORT:CLIENTPORT"), printed);
            assertEquals(1, run("members", "add", "2=0.0.0.0:" + ports[2] + ":" + ports[3]), printed);
            assertTrue(printed.contains("ukehi.listen.host"), printed);

            assertEquals(0, run("members", "add", address(2), "--learner"), printed);
            assertEquals(0, run("members"), printed);
            assertTrue(printed.contains("learner"), printed);
            assertEquals(0, run("members", "promote", "2"), printed);
            assertEquals(0, run("members"), printed);
            assertEquals(2, printed.split("voter").length - 1, printed);
            assertTrue(printed.contains("leads") && printed.contains("heard"), printed);

            endpoints += ",2=localhost:" + ports[3];
            assertEquals(0, run("members", "remove", "1"), printed);
            Await.await(120, () -> MemberState.LEADER == second.state());
            assertEquals(0, run("members", "remove", "1"), printed);
            assertEquals(1, run("members", "replace", "7", address(2)), printed);
            assertTrue(printed.contains("there is no member 7"), printed);
        }
    }
}
