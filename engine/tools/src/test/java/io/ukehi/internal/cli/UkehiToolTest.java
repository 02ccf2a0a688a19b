package io.ukehi.internal.cli;

import static io.ukehi.internal.cli.Tool.run;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.internal.cli.common.SecondsConverter;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import picocli.CommandLine.Command;

class UkehiToolTest
{
    @TempDir
    private Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"demo", "dev", "node", "status", "put", "get", "cas", "txn", "delete", "scan",
        "snapshot", "recover-quorum"})
    void shouldExplainEachCommandWhenAskedForHelp(final String command)
    {
        final String text = run(0, command, "--help");
        assertTrue(text.contains("Usage: ukehi " + command), text);
    }

    @Test
    void shouldPrintTheVersionWhenACommandIsAskedForIt()
    {
        final String version = run(0, "--version");
        assertTrue(version.startsWith("ukehi "), version);
        assertEquals(version, run(0, "put", "--version"));
        assertEquals(version, run(0, "members", "add", "-V"));
    }

    @Test
    void shouldKnowEachCommandByItsOwnName()
    {
        final Map<String, CommandLine> commands = RootCommand.commandLine().getSubcommands();
        assertTrue(commands.size() > 15, commands.keySet().toString());
        commands.forEach((name, command) ->
        {
            assertEquals(name, command.getCommandSpec().userObject().getClass().getAnnotation(Command.class).name());
            assertEquals(name.matches("help|generate-completion") ? commands.keySet() : Set.of(name),
                RootCommand.commandLine(name).getSubcommands().keySet());
        });
    }

    @Test
    void shouldTellWhichCommandIsMeantWhenItIsMistyped()
    {
        assertTrue(run(2, "snapshto").contains("snapshot"));
    }

    @Test
    void shouldCompleteCommandsAndTheirOptions()
    {
        final String script = run(0, "generate-completion");
        assertTrue(script.contains("recover-quorum") && script.contains("--consistency"), script);
    }

    @Tag("long")
    @Test
    void shouldHelpWhenAskedInWords()
    {
        assertTrue(run(0, "help").contains("Usage: ukehi"));
        assertTrue(run(0, "help", "put").contains("Usage: ukehi put"));
        assertTrue(run(0, "members", "help", "add").contains("Usage: ukehi members add"));
    }

    @Test
    void shouldTellUsageWhenThereIsNoCommand()
    {
        assertTrue(run(2).contains("demo"));
    }

    @Test
    void shouldReadNumbersAndTimesAsPeopleWriteThem()
    {
        assertTrue(run(2, "demo", "--rate", "10k").contains("'10k' is no whole number"));
        assertTrue(run(2, "demo", "--duration", "1.5").contains("'1.5' is no time in seconds: write 30, 30s or 2m"));
        assertEquals(30, new SecondsConverter().convert("30"));
        assertEquals(30, new SecondsConverter().convert("30 S"));
        assertEquals(120, new SecondsConverter().convert("2m"));
        assertEquals(2, new SecondsConverter().convert("1.5s"));
        assertEquals(1, new SecondsConverter().convert("500ms"));
    }

    @Test
    void shouldEndWithUsageCodeWhenAnArgumentIsMissing()
    {
        assertTrue(run(2, "put", "key-alone").contains("VALUE"));
        assertTrue(run(2, "cas", "key", "value").contains("--expect"));
    }

    @Test
    void shouldTellEverythingThatIsWrongWithASettingsFile() throws Exception
    {
        final Path file = directory.resolve("node.properties");
        Files.writeString(file, "ukehi.member.id=one\nukehi.members=1=localhost:9001\nukehi.durability=SOMETIMES\n" +
            "ukehi.election.timeout.min=10ms\nukehi.segmnt.length=64m\n");
        final String text = run(1, "node", "--config", file.toString());
        for (final String part : new String[]{
            "ukehi.member.id = 'one'", "ukehi.members", "ID=HOST:PEERPORT:CLIENTPORT", "SOMETIMES",
            "ukehi.election.timeout.min", "ukehi.segmnt.length: there is no such setting"})
        {
            assertTrue(text.contains(part), part + " is not in:\n" + text);
        }
    }

    @Test
    @Tag("long")
    void shouldRefuseAVariableInAPathUnlessThatPartExists() throws Exception
    {
        for (final String name : new String[]{"$HOME/x", "x-${DATE}", "%APPDATA%/x", "$home"})
        {
            final String path = directory + "/" + name;
            assertTrue(run(2, "certificates", path, "one:member").contains("does not expand variables"), name);
            assertTrue(run(2, "backup", "--check", path).contains("does not expand variables"), name);
        }
        assertTrue(run(1, "load", "--save", directory + "/$RUN/x").contains("does not expand variables"));

        Files.createDirectory(directory.resolve("CORP$ANNA"));
        for (final String name : new String[]{"CORP$ANNA/pki", "pki #2;", "c$/100%"})
        {
            run(0, "certificates", directory + "/" + name, "one:member");
            assertTrue(Files.exists(directory.resolve(name).resolve("ca.crt")), name);
        }
    }

    @Test
    void shouldTellWhenASettingsFileIsMissing()
    {
        assertTrue(run(1, "node", "--config", directory.resolve("none").toString())
            .contains("there is no file or directory " + directory.resolve("none")));
    }

    @Tag("long")
    @Test
    void shouldTellWhoDoesNotAnswerWhenThereIsNoCluster() throws Exception
    {
        final InetAddress localhost = InetAddress.getByName("localhost");
        try (DatagramSocket first = new DatagramSocket(0, localhost);
            DatagramSocket second = new DatagramSocket(0, localhost))
        {
            final String text = run(4, "get", "key", "--endpoints",
                "1=localhost:" + first.getLocalPort() + ",2=localhost:" + second.getLocalPort(), "--timeout", "1");
            assertTrue(text.contains("member 1") && text.contains("member 2"), text);
        }
    }
}
