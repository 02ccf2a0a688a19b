package io.ukehi.internal.cli;

import io.ukehi.LocalMembers;
import io.ukehi.internal.http.StatusRequest;
import io.ukehi.kv.KvStateMachine;
import io.ukehi.node.UkehiGroups;
import io.ukehi.statemachine.ForwardingStateMachine;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** {@code ukehi rules-version} and what operators see of it, on one member with two groups. */
@Timeout(60)
@Tag("long")
class RulesVersionCommandTest
{
    private final LocalMembers local = new LocalMembers(1);
    private String printed;

    @TempDir
    private Path directory;

    private UkehiGroups launch(final int version)
    {
        return UkehiGroups.launch(group -> local.context(1, directory)
            .groups(2)
            .httpEndpoint("localhost")
            .stateMachine(new ForwardingStateMachine(new KvStateMachine())
            {
                @Override
                public int rulesVersion()
                {
                    return version;
                }
            }));
    }

    private int run(final String... words)
    {
        final List<String> args = new ArrayList<>(List.of(words));
        args.addAll(List.of("-e", local.endpoints(), "--timeout", "20"));
        final Tool.Result result = Tool.type("", args.toArray(new String[0]));
        printed = result.printed();
        return result.code();
    }

    private void expect(final int exitCode, final String part, final String command)
    {
        assertEquals(exitCode, run(command.split(" ")), printed);
        assertTrue(printed.contains(part), printed);
    }

    private void expectOverHttp(final String part, final String path) throws Exception
    {
        final String answer = StatusRequest.send("localhost", local.clientPort(1), path, TimeUnit.SECONDS.toNanos(20));
        assertTrue(answer.contains(part), answer);
    }

    @Test
    void shouldHoldRaiseAndReleaseTheVersionOfEachGroup() throws Exception
    {
        UkehiGroups groups = launch(1);
        try
        {
            expect(0, "group 1: state machine version 1 is in force, and is held", "rules-version hold");
            groups.close();
            groups = launch(4);
            expect(1, "member 1 knows only versions up to 4", "rules-version raise 5");
            expect(0, "version 1 is in force, and is held; each member above runs versions 0 to 4", "status");
            expect(0, "version 2 is in force, and is held", "rules-version raise 2 --group 0");
            expect(1, "group 1: state machine version 1 is in force", "rules-version raise 1");
            expect(0, "\"rulesVersion\":2,\"rulesVersionHeld\":1,\"lowestRulesVersion\":0,\"highestRulesVersion\":4",
                "status --output json");
            expectOverHttp("ukehi_rules_version{group=\"0\"} 2", "/metrics");
            expectOverHttp("version 2 is in force, and is held; this program runs versions 0 to 4", "/overview");
            expect(0, "version 4 is in force, and is held", "rules-version raise --group 0");
            expect(0, "group 1: state machine version 4 is in force, and rises automatically", "rules-version auto");
        }
        finally
        {
            groups.close();
        }
    }

    @Test
    void shouldRefuseAVersionThatItWouldIgnore()
    {
        expect(2, "takes a VERSION", "rules-version hold 3");
        expect(2, "takes a VERSION", "rules-version raise -1");
    }
}
