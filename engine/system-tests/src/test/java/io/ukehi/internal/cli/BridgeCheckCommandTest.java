package io.ukehi.internal.cli;

import io.ukehi.cli.UkehiTool;
import io.ukehi.internal.os.FreePorts;
import io.ukehi.internal.os.Jvm;
import org.json.JSONArray;
import org.json.JSONObject;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** {@code ukehi bridge check} with a client program, and with wrong arguments. */
@Timeout(180)
class BridgeCheckCommandTest
{
    private static final String FIXTURES = "io.ukehi.internal.cli.bridge.";
    /** Each would stop a member or a gateway that took it. */
    private static final Map<String, String> MACHINE_SETTINGS = Map.of(
        "UKEHI_GROUPS", "2", "UKEHI_DRIVER_MODE", "external", "UKEHI_SESSION_LIMIT", "many",
        "UKEHI_CLIENT_CLUSTER_ID", "7", "UKEHI_CLIENT_SECURITY_DIR", "missing");

    @TempDir
    private Path directory;

    private final String ingress = "0=localhost:" + FreePorts.pick(1)[0];

    /** Runs a check in a process, which must fail, print one object, and leave no files. */
    private JSONObject failedCheck(final String service, final List<String> client)
        throws IOException, InterruptedException
    {
        final Path temporary = Files.createDirectory(directory.resolve("tmp"));
        final ProcessBuilder builder = Jvm.brief("-Djava.io.tmpdir=" + temporary, "-Dukehi.joining=true").program(
            UkehiTool.class, "bridge", "check",
            "--output", "json", "--service", FIXTURES + service, "--ingress", ingress, "--phase", "1", "--");
        builder.command().addAll(client);
        builder.redirectOutput(directory.resolve("out").toFile()).redirectError(directory.resolve("err").toFile());
        builder.environment().putAll(MACHINE_SETTINGS);
        final Process process = builder.start();
        try
        {
            final int code = process.waitFor();
            final String printed = Files.readString(directory.resolve("out"));
            assertEquals(1, code, printed + Files.readString(directory.resolve("err")));
            assertEquals(1, printed.lines().count(), printed + Files.readString(directory.resolve("err")));
            try (Stream<Path> left = Files.list(temporary))
            {
                assertEquals(List.of(), left.toList());
            }
            return new JSONObject(printed);
        }
        finally
        {
            process.destroyForcibly();
        }
    }

    private String noSession()
    {
        return "no-messages: no client has opened a session at the gateway, which listens at " + ingress.substring(2);
    }

    private static List<String> texts(final JSONObject report, final String level)
    {
        final JSONArray findings = report.getJSONArray("findings");
        return IntStream.range(0, findings.length()).mapToObj(findings::getJSONObject)
            .filter(finding -> level.equals(finding.getString("level")))
            .map(finding -> finding.getString("kind") + ": " + finding.getString("text")).toList();
    }

    @Tag("long")
    @Test
    void shouldRunAnUnchangedClientThroughAllPhasesAndFindItsAdminRequest() throws Exception
    {
        final JSONObject report =
            failedCheck("Tally", Jvm.brief().program(FIXTURES + "TallyClient", ingress, directory).command());
        final List<String> problems = texts(report, "problem");
        assertEquals(1, problems.size(), report::toString);
        assertTrue(problems.getFirst().startsWith("unsupported: the client sends an admin request"), report::toString);
        assertTrue(report.getBoolean("isRestoreShown"), report::toString);
        assertTrue(report.getInt("sessions") >= 2, "the client connects again after the restart of all members");
    }

    @Tag("long")
    @Test
    void shouldFailAndQuoteTheClientWhenNoMessageReachesTheService() throws Exception
    {
        final JSONObject report = failedCheck("Tally", List.of("sh", "-c", "echo no such host; exit 3"));
        assertEquals(List.of(noSession()), texts(report, "problem"));
        assertEquals(List.of("client: the client has ended with the code 3. Its output ends with:\nno such host"),
            texts(report, "note"));
        assertFalse(report.getBoolean("isRestoreShown"));
        for (final Object finding : report.getJSONArray("findings"))
        {
            final String remedy = ((JSONObject)finding).getString("remedy");
            assertTrue(remedy.contains("ingressEndpoints") && !remedy.contains("restart"), remedy);
        }
    }

    @Tag("long")
    @Test
    void shouldNameThePortAndQuoteNoErrorOfAeronWhenThePortIsInUse() throws Exception
    {
        try (DatagramSocket taken = new DatagramSocket(0, InetAddress.getLoopbackAddress()))
        {
            final String endpoint = "localhost:" + taken.getLocalPort();
            final String printed =
                Tool.run(1, "bridge", "check", "--service", FIXTURES + "Tally", "--ingress", endpoint, "--", "true");
            assertTrue(printed.contains("the gateway cannot listen at ") && printed.contains(endpoint), printed);
            assertFalse(printed.contains("Address already in use"), printed);
        }
    }

    @Tag("long")
    @Test
    void shouldGiveNoMemberThePortOfTheGateway()
    {
        // Ports are picked in ascending order, so the first member would get this one.
        final String endpoint = "localhost:" + (FreePorts.pick() + 1);
        final String printed =
            Tool.run(1, "bridge", "check", "--service", FIXTURES + "Tally", "--ingress", endpoint, "--", "true");
        assertTrue(printed.contains("no client has opened a session at the gateway"), printed);
    }

    @Tag("long")
    @Test
    void shouldEndAsForWrongUsageWhenTheClientCannotBeStarted()
    {
        final String printed = Tool.run(2, "bridge", "check", "--service", FIXTURES + "Tally", "--ingress", ingress,
            "--", directory.resolve("missing").toString());
        assertTrue(printed.contains("the client cannot be started"), printed);
    }

    @Test
    void shouldShowWhereTheTwoDashesBelongWhenTheClientHasOptions()
    {
        final String start = "bridge check --service X --ingress " + ingress;
        assertEquals("ukehi: -jar is not an option of \"ukehi bridge check\". Put \"--\" before the command that it " +
            "belongs to: ukehi bridge check ... -- java -jar client.jar",
            Tool.run(2, (start + " java -jar client.jar").split(" ")).strip());
        assertFalse(Tool.run(2, (start + " --phaze 1 client").split(" ")).contains("before the command"));
    }

    @Test
    void shouldSayThatTheDirectoriesAreSwapped() throws IOException
    {
        final Path cluster = Files.createDirectory(directory.resolve("cluster"));
        final Path archive = Files.createDirectory(directory.resolve("archive"));
        Files.createFile(cluster.resolve("recording.log"));
        Files.createFile(archive.resolve("archive.catalog"));
        final String wanted = "ukehi: the directories are swapped: name the cluster directory " + cluster +
            " first, and then the archive directory " + archive;
        final String checked = Tool.run(
            2, "bridge", "check", "--service", FIXTURES + "Tally", "--log", archive.toString(), cluster.toString());
        assertEquals(wanted, checked.strip());
        assertEquals(wanted, Tool.run(1, "bridge", "import", archive.toString(), cluster.toString(), "--backup",
            directory.resolve("backup").toString()).strip());
    }

    @Tag("long")
    @Test
    @Timeout(60)
    void shouldEndWhenAShutdownHookOfTheServiceDoesNot() throws Exception
    {
        assertEquals(List.of(noSession()), texts(failedCheck("Tallies$Lingering", List.of("true")), "problem"));
    }

    @Tag("long")
    @Test
    void shouldFailWhenTheServiceEndsTheProcessWithTheCodeForSuccess() throws Exception
    {
        final JSONObject report = failedCheck("Tallies$Quitting", List.of("true"));
        assertTrue(texts(report, "problem").getFirst().startsWith("incomplete: the process ends"), report::toString);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {
        "--service X                                       | 2 | give either --log",
        "--service X --ingress localhost:1                 | 2 | give either --log",
        "--service X --log a b --ingress localhost:1 -- c  | 2 | give either --log",
        "--service X --log a b --limit 0                   | 2 | are at least 1",
        "--service X --log a b --time-unit seconds         | 2 | --time-unit is milliseconds",
        "--service X --log a b --app-version 1.x           | 2 | --app-version is",
        "--service X --log a b                             | 2 | UKEHI_CLASSPATH",
        "--service X --ingress 9002 -- c                   | 2 | --ingress is 0=HOST:PORT",
        "--service java.lang.String --log a b              | 2 | neither a ClusteredService nor a Supplier",
        "--service io.ukehi.internal.cli.bridge.Tally --log a b | 2 | name the member's aeron.cluster.dir"})
    void shouldSayWhatToChangeWhenAnArgumentIsWrong(final String arguments, final int code, final String remedy)
    {
        final String printed = Tool.run(code, ("bridge check " + arguments).split(" "));
        assertTrue(printed.contains(remedy), printed);
    }
}
