package io.ukehi.internal.cli;

import io.ukehi.internal.cli.common.ClusterOptions;
import io.ukehi.internal.os.FreePorts;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

/** Commands that reach nobody. The endpoints are silent sockets of the test, because a real cluster may run here. */
@Tag("long")
@Timeout(120)
class DefaultEndpointsTest
{
    private static final String CONFIG = "ukehi.config";
    private static final String NOTE = "no endpoints were given";

    private final int[] ports = FreePorts.pick(2);
    private final String endpoints = "1=localhost:" + ports[1];
    private DatagramSocket udp;
    private ServerSocket tcp;

    @TempDir
    private Path directory;

    @BeforeEach
    void open() throws IOException
    {
        udp = new DatagramSocket(ports[1], InetAddress.getLoopbackAddress());
        tcp = new ServerSocket(ports[1], 0, InetAddress.getLoopbackAddress());
        System.setProperty(CONFIG, Files.writeString(directory.resolve("node.properties"),
            "ukehi.members=1=localhost:" + ports[0] + ":" + ports[1] + "\n").toString());
        assertEquals(endpoints, new ClusterOptions().given().endpoints());
    }

    @AfterEach
    void close()
    {
        System.clearProperty(CONFIG);
        CloseHelper.closeAll(udp, tcp);
    }

    @ParameterizedTest
    @ValueSource(strings = {"status", "snapshot 1", "backup --token secret FILE"})
    void shouldSayOnceWhereTheEndpointsCameFrom(final String command)
    {
        final String printed = Tool.run(1, Stream.of((command + " --timeout 1").split(" "))
            .map(word -> word.replace("FILE", directory.resolve("backup").toString())).toArray(String[]::new));
        assertEquals(List.of("ukehi: no endpoints were given, so this command has tried those in the settings of " +
            "this machine's member: " + endpoints + ". Name other members with -e, or in UKEHI_CLIENT_ENDPOINTS"),
            printed.lines().filter(line -> line.contains(NOTE)).toList(), printed);
    }

    /** Sends nothing, because the default ports are not the test's. */
    @Test
    void shouldNameTheDefaultEndpointsWhenThisMachineHasNoMember() throws IOException
    {
        Files.writeString(directory.resolve("node.properties"), "");
        final ClusterOptions options = new ClusterOptions();
        options.given();
        final ByteArrayOutputStream printed = new ByteArrayOutputStream();
        final PrintStream err = System.err;
        System.setErr(new PrintStream(printed, true, StandardCharsets.UTF_8));
        try
        {
            options.onSilence();
            options.onSilence();
        }
        finally
        {
            System.setErr(err);
        }
        assertEquals("ukehi: no endpoints were given, so this command has tried the default ones, of \"ukehi dev\": " +
            ClusterOptions.DEV_ENDPOINTS + ". Name other members with -e, or in UKEHI_CLIENT_ENDPOINTS",
            printed.toString(StandardCharsets.UTF_8).strip());
    }

    @Test
    void shouldSayNothingWhenTheUserHasGivenTheEndpoints()
    {
        assertFalse(Tool.run(1, "snapshot", "1", "--timeout", "1", "-e", endpoints).contains(NOTE));
    }
}
