package io.ukehi.node;

import io.aeron.Aeron;
import io.aeron.driver.MediaDriver;
import io.ukehi.Child;
import io.ukehi.LocalMembers;
import io.ukehi.cli.UkehiTool;
import io.ukehi.internal.aeron.TestDrivers;
import io.ukehi.internal.cli.Tool;
import io.ukehi.internal.cli.load.EchoStateMachine;
import io.ukehi.internal.os.Jvm;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** {@code ukehi relay} as a process. */
@Tag("long")
@Timeout(120)
class RelayCommandTest
{
    @TempDir
    private Path directory;

    private Child relay(final String endpoints, final Path driver, final String... options) throws IOException
    {
        final ProcessBuilder relay = Jvm.brief("-Dukehi.client.security.dir=" + directory.resolve("pki/shop")).program(
            UkehiTool.class, "relay", "--sender", "a", "--aeron-dir", driver, "--stream", RelayProgram.STREAM_ID, "-e",
            endpoints);
        relay.command().addAll(List.of(options));
        return new Child(relay);
    }

    @Test
    void shouldRelayWithSecurityInAClosedDirectoryAndGiveWayToASuccessor() throws Exception
    {
        Tool.run(0, "certificates", directory.resolve("pki").toString(), "one:member", "shop:write");
        final LocalMembers local = new LocalMembers(1);
        final Path own = directory.resolve("own");
        try (UkehiNode node = LocalMembers.lead(local.context(1, directory.resolve("data"))
            .securityDirectoryName(directory.resolve("pki/one").toString()).stateMachine(new EchoStateMachine(false)));
            Child first = relay(local.endpoints(), own))
        {
            first.awaitOutput("reads stream");
            assertEquals("rwx------", PosixFilePermissions.toString(Files.getPosixFilePermissions(own)));
            exchange(own, 1, "resumed 0");

            final Path external = directory.resolve("external");
            try (MediaDriver driver = TestDrivers.launch(external.toString());
                Child second = relay(local.endpoints(), Path.of(driver.aeronDirectoryName()), "--external-driver"))
            {
                second.awaitOutput("reads stream");
                exchange(external, 2, "1 APPLIED hello", "resumed 1");
                assertEquals(3, first.awaitExit(60), first.output());
                assertTrue(first.output().contains("has taken it") && node.isLeader(), first.output());
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"read, has the role read now", "none, has no role now"})
    void shouldSayThatItsRoleIsLoweredAndReconnectWhenRaised(final String role, final String complaint) throws Exception
    {
        Tool.run(0, "certificates", directory.resolve("pki").toString(), "one:member", "shop:write");
        final LocalMembers local = new LocalMembers(1);
        final Path own = directory.resolve("own");
        final Path roles = directory.resolve("pki/one/roles");
        try (UkehiNode node = LocalMembers.lead(local.context(1, directory.resolve("data"))
            .securityDirectoryName(roles.getParent().toString()).stateMachine(new EchoStateMachine(false))
            .sessionTimeout(Duration.ofMinutes(2)));
            Child relay = relay(local.endpoints(), own, "--timeout", "3"))
        {
            relay.awaitOutput("reads stream");
            try (Aeron aeron = Aeron.connect(new Aeron.Context().aeronDirectoryName(own.toString())))
            {
                final RelayProgram program = new RelayProgram(aeron).resume(0);
                program.expect("resumed 0");
                Files.writeString(roles, "shop " + role);
                assertTimeoutPreemptively(Duration.ofSeconds(30), () -> relay.awaitOutput(complaint));
                assertTrue(relay.output().contains(complaint) && node.isLeader(), relay.output());

                RelayFixture.awaitHeartbeat(program, false);
                Files.writeString(roles, "shop write");
                RelayFixture.awaitHeartbeat(program, true);
            }
        }
    }

    @Test
    void shouldRelayToTheGroupThatTheUserHasChosen() throws Exception
    {
        final LocalMembers local = new LocalMembers(1);
        final Path driver = directory.resolve("driver");
        try (UkehiGroups groups = UkehiGroups.launch(
            id -> local.context(1, directory.resolve("data")).groups(2).stateMachine(new EchoStateMachine(false)));
            Child relay =
                new Child(Jvm.brief().program(UkehiTool.class, "relay", "--sender", "a", "--aeron-dir", driver,
                "--stream", RelayProgram.STREAM_ID, "-e", local.endpoints(), "--group", 1)))
        {
            relay.awaitOutput("reads stream");
            exchange(driver, 1, "resumed 0");
            assertTrue(Tool.run(0, "senders", "-e", local.endpoints(), "--group", "1").contains("\na "));
            assertTrue(Tool.run(1, "relay", "--sender", "a", "--aeron-dir", driver + "2", "-e", local.endpoints())
                .contains("each member has " + groups.count() + " groups: choose one with --group"));
        }
    }

    private static void exchange(final Path driver, final long number, final String... resumed)
    {
        try (Aeron aeron = Aeron.connect(new Aeron.Context().aeronDirectoryName(driver.toString())))
        {
            final RelayProgram program = new RelayProgram(aeron).resume(0);
            program.expect(resumed);
            program.command(number, "hello");
            program.expect(number + " APPLIED hello");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "2, --sender must have, --sender=a;b",
        "2, --stream must be, --sender=a --stream=0",
        "1, leave out --external-driver, --sender=a --external-driver",
        "1, Name another directory, --sender=a"})
    void shouldSayWhatIsWrong(final int exitCode, final String complaint, final String options) throws IOException
    {
        final Path file = Files.createFile(directory.resolve("precious"));
        final String said =
            Tool.run(exitCode, ("relay -e 1=localhost:1 --aeron-dir " + directory + " " + options).split(" "));
        assertTrue(said.contains(complaint) && !said.contains("Exception") && Files.exists(file), said);
    }
}
