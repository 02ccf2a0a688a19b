package io.ukehi.internal.cli;

import io.ukehi.internal.os.FreePorts;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** {@code ukehi doctor} on this machine, which has faults where a test makes them. */
class DoctorCommandTest
{
    private final int[] ports = FreePorts.pick(4);

    @TempDir
    private Path directory;

    private String run(final int expectedCode, final String members, final Path data) throws IOException
    {
        return run(expectedCode, members, data, "");
    }

    private String run(final int expectedCode, final String members, final Path data, final String moreSettings)
        throws IOException
    {
        final Path config = directory.resolve("node.properties");
        Files.writeString(config, "ukehi.member.id=1\nukehi.members=" + members + "\nukehi.data.dir=" + data + "\n" +
            "ukehi.segment.length=4m\n" + moreSettings);
        final Tool.Result result = Tool.apart(new byte[0], "doctor", "--config", config.toString());
        assertEquals(expectedCode, result.code(), result.printed());
        return result.printed();
    }

    private String self()
    {
        return "1=localhost:" + ports[0] + ":" + ports[1];
    }

    @Test
    void shouldFindNothingWrongWhereAMemberWouldRun() throws IOException
    {
        final String text = run(0, self(), directory.resolve("data/node"));
        assertTrue(text.contains("ok       UDP port " + ports[1] + ": free"), text);
        assertTrue(text.contains("a write is durable after") || text.contains("is memory"), text);
        try (Stream<Path> files = Files.list(directory))
        {
            assertEquals(1, files.count(), "it leaves nothing behind");
        }
    }

    @Test
    void shouldMeasureTheRoundTripToAMemberThatDoesNotRunYet() throws IOException
    {
        final String text = run(0, self() + ",2=localhost:" + ports[2] + ":" + ports[3], directory);
        assertTrue(text.matches("(?s).*round trip to member 2: [0-9.]+ ms.*socket buffers: .* KiB.*"), text);
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void shouldNameTheLengthOfDatagramsWhenItIsTooShortOrRefused() throws IOException
    {
        System.setProperty("aeron.mtu.length", "992");
        try
        {
            final String said = run(0, self(), directory);
            assertTrue(said.contains("warning  UDP offload: -Daeron.mtu.length is 992, but"), said);
            System.setProperty("aeron.mtu.length", "1400");
            final String refused = run(1, self(), directory, "ukehi.idle.strategy=BUSY_SPIN");
            assertTrue(refused.contains("such as 1376"), refused);
        }
        finally
        {
            System.clearProperty("aeron.mtu.length");
        }
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void shouldWarnOfLostOffloadOnlyWhenTheDriverHasItsOwnThread() throws IOException
    {
        final String usual = run(0, self() + ",2=localhost:" + ports[2] + ":" + ports[3], directory);
        assertTrue(usual.contains("ok       UDP offload: one system call sends many datagrams of 1216 bytes"), usual);
        final String spinning = run(0, self(), directory, "ukehi.idle.strategy=BUSY_SPIN");
        assertTrue(spinning.matches("(?s).*warning  UDP offload: .* is EMBEDDED. Set that to INVOKER.*"), spinning);
    }

    @Test
    void shouldMissAnExternalDriver() throws IOException
    {
        final Path driver = directory.resolve("driver");
        final String text = run(1, self(), directory, "ukehi.driver.mode=EXTERNAL\nukehi.aeron.dir=" + driver);
        assertTrue(text.contains("problem  media driver: no media driver runs in " + driver), text);
    }

    @Test
    void shouldNameATakenPort() throws IOException
    {
        try (DatagramSocket other = new DatagramSocket(ports[0], InetAddress.getByName("localhost")))
        {
            final String text = run(1, self(), directory);
            assertTrue(text.contains("problem  UDP port " + other.getLocalPort() + ": cannot be used"), text);
        }
    }

    @Test
    void shouldNameAddressesThatLeadNowhere() throws IOException
    {
        // Reserved for documentation: no machine has it.
        final String foreign = run(1, "1=192.0.2.1:9001:9101", directory, "ukehi.security.dir=off");
        assertTrue(foreign.contains("192.0.2.1 is 192.0.2.1, which is no address of this machine"), foreign);
        final String hidden = run(1, self() + ",2=192.0.2.1:9001:9101", directory);
        assertTrue(hidden.contains("where other machines cannot reach it"), hidden);
        assertFalse(hidden.contains("round trip"), "nothing is sent while an address is wrong");
        final String unknown = run(1, self() + ",2=host.invalid:9001:9101", directory);
        assertTrue(unknown.contains("does not know host.invalid, the name of member 2"), unknown);
    }

    @Test
    void shouldNameADataDirectoryThatCannotBe() throws IOException
    {
        final Path file = Files.createFile(directory.resolve("file"));
        final String text = run(1, self(), file.resolve("data"));
        assertTrue(text.contains("problem  data directory: this user cannot write to " + file), text);
    }

    @Test
    void shouldNameTheTargetOfALinkToADiskThatIsNotMounted() throws IOException
    {
        final Path link = Files.createSymbolicLink(directory.resolve("data"), directory.resolve("disk/data"));
        assertTrue(run(1, self(), link).contains("is a link to " + directory.resolve("disk/data")));
    }

    @Test
    void shouldTakeTheFileOfTheVariableOrSayThatItDoesNot() throws IOException
    {
        run(0, self(), directory.resolve("of-file"));
        final Map<String, String> others =
            Map.of("ukehi.member.id", "1", "ukehi.members", self(), "ukehi.data.dir", directory.toString());
        System.setProperty("ukehi.config", directory.resolve("node.properties").toString());
        try
        {
            assertTrue(Tool.run(0, "doctor").contains("of-file"));
            others.forEach(System::setProperty);
            assertTrue(Tool.run(0, "doctor").contains("UKEHI_CONFIG has no effect"));
        }
        finally
        {
            System.clearProperty("ukehi.config");
            others.keySet().forEach(System::clearProperty);
        }
    }
}
