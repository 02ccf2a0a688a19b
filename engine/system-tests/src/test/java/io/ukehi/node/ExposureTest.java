package io.ukehi.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.aeron.Aeron;
import io.ukehi.Child;
import io.ukehi.cli.UkehiTool;
import io.ukehi.client.ClientContext;
import io.ukehi.client.UkehiClient;
import io.ukehi.internal.cli.Tool;
import io.ukehi.internal.os.FreePorts;
import io.ukehi.internal.os.Jvm;
import io.ukehi.internal.os.Platform;
import io.ukehi.kv.KvStateMachine;
import io.ukehi.log.Durability;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A member that other hosts can reach does not start without security, unless that is switched off by name. */
@Timeout(120)
class ExposureTest
{
    private final int[] ports = FreePorts.pick(2);

    @TempDir
    private Path directory;

    private NodeContext at(final String host)
    {
        return new NodeContext().memberId(1).members("1=" + host + ":" + ports[0] + ":" + ports[1])
            .dataDirectory(directory.resolve("data")).segmentLength(2 << 20).stateMachine(new KvStateMachine());
    }

    private String certificates()
    {
        Tool.run(0, "certificates", directory.resolve("pki").toString(), "cluster:member");
        return directory.resolve("pki/cluster").toString();
    }

    private String refusal(final Executable start)
    {
        final String message = assertThrows(ConfigurationException.class, start).getMessage();
        assertTrue(message.contains("\"ukehi certificates pki cluster:member\""), message);
        assertFalse(Files.exists(directory.resolve("data")), "a refused member has made its data directory");
        return message;
    }

    @ParameterizedTest
    @ValueSource(strings = {"192.0.2.1", "[2001:db8::1]", "[::ffff:192.0.2.1]"})
    void shouldRefuseAMemberAtANetworkAddress(final String host)
    {
        assertTrue(refusal(at(host)::conclude).contains("ukehi.security.dir=off"));
        refusal(at(host).securityDirectoryName("").securityPlain(true)::conclude);
        assertFalse(at(host).securityDirectoryName("off").conclude().parts.isSecured());
        assertTrue(at(host).securityDirectoryName(certificates()).conclude().parts.isSecured());
    }

    @Test
    void shouldRefuseANewMemberAtANetworkAddressThatNamesNoDirectory()
    {
        final NodeContext context = at("192.0.2.1").securityDirectoryName("off").dataDirectoryName(null);
        final String message = assertThrows(ConfigurationException.class, context::conclude).getMessage();
        assertTrue(message.contains("ukehi.data.dir has its default"), message);
        at("localhost").dataDirectoryName(null).conclude();
    }

    @Test
    void shouldRefuseADurableMemberAtANetworkAddressWhoseDirectoryIsInMemory()
    {
        final Path memory = Path.of("/dev/shm/ukehi-never-made/data");
        assumeTrue("tmpfs".equals(Platform.fileSystemOf(memory.getParent().getParent())));
        final NodeContext context = at("192.0.2.1").securityDirectoryName("off").dataDirectory(memory);
        final String message = assertThrows(ConfigurationException.class, context::conclude).getMessage();
        assertTrue(message.contains("is on tmpfs"), message);
        at("192.0.2.1").securityDirectoryName("off").dataDirectory(memory).durability(Durability.ASYNC).conclude();
        at("localhost").dataDirectory(memory).conclude();
    }

    @ParameterizedTest
    @ValueSource(strings = {"0.0.0.0", "0", "::", "*", "192.0.2.1"})
    void shouldRefuseAMemberOfLoopbackThatListensElsewhere(final String host)
    {
        refusal(at("localhost").listenHost(host)::conclude);
    }

    @ParameterizedTest
    @ValueSource(strings = {"0.0.0.0", "[::]:8080", "192.0.2.1:8080"})
    void shouldRefuseAMemberOfLoopbackWhoseHttpListensElsewhere(final String endpoint)
    {
        assertTrue(refusal(at("localhost").httpEndpoint(endpoint)::conclude).contains("HTTP endpoint"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"localhost", "127.0.0.2", "[::1]"})
    void shouldNeedNothingOnLoopback(final String host)
    {
        assertFalse(at(host).httpEndpoint(host).conclude().parts.isSecured());
        assertFalse(at("192.0.2.1").listenHost(host).conclude().parts.isSecured());
        assertFalse(at(host).driverMode(DriverMode.EXTERNAL).aeronDirectoryName("driver").conclude().parts.isSecured());
    }

    @ParameterizedTest
    @ValueSource(strings = {"null", "none", "false", "0"})
    void shouldTakeNoOtherWordForOff(final String word)
    {
        refusal(at("192.0.2.1").securityDirectoryName(word)::conclude);
    }

    @Test
    void shouldNeedOffWithAnExternalDriver()
    {
        assertTrue(refusal(at("192.0.2.1").driverMode(DriverMode.EXTERNAL).aeronDirectoryName("driver")::conclude)
            .contains("An external media driver has no security"));
        at("192.0.2.1").driverMode(DriverMode.EXTERNAL).aeronDirectoryName("driver").securityDirectoryName("off")
            .conclude();
    }

    @Test
    void shouldRefuseGroupsWhenOneListensForOtherHosts()
    {
        refusal(() -> UkehiGroups.launch(id -> at("localhost").groups(2).listenHost(1 == id ? "0.0.0.0" : null))
            .close());
    }

    @Test
    void shouldRefuseAGroupWithACertificateWhenTheFirstHasSecurityOff()
    {
        final String files = certificates();
        assertTrue(assertThrows(ConfigurationException.class, () -> UkehiGroups.launch(
            id -> at("localhost").groups(2).securityDirectoryName(0 == id ? "off" : files)).close())
            .getMessage().contains("is set for group 1, but not for group 0"));
    }

    @Test
    @Tag("long")
    void shouldLetTheSecurityOfTheFirstGroupCountForAll()
    {
        final String files = certificates();
        try (UkehiGroups groups = UkehiGroups.launch(
            id -> at("localhost").groups(2).listenHost("0.0.0.0").securityDirectoryName(0 == id ? files : null)))
        {
            assertEquals(files, groups.group(1).context().securityDirectoryName());
        }
    }

    @Test
    @Tag("long")
    void shouldOpenNoPortForOtherHostsInClientsOfLoopback()
    {
        try (UkehiNode node = UkehiNode.launch(at("localhost").ipcIngress(false));
            Aeron aeron = Aeron.connect(new Aeron.Context().aeronDirectoryName(node.context().aeronDirectoryName()));
            UkehiClient other = UkehiClient.open(new ClientContext().endpoints("1=localhost:" + ports[1]).aeron(aeron)))
        {
            node.client().submit(new byte[1]).join();
            other.request(new byte[1]);

            final List<String> channels = new ArrayList<>();
            aeron.countersReader().forEach((id, type, key, label) -> channels.add(label));
            channels.removeIf(label -> !label.startsWith("rcv-channel"));
            assertEquals(4, channels.size(), "for peers, for clients and twice for replies: " + channels);
            assertTrue(channels.stream().noneMatch(label -> label.contains("0.0.0.0")), channels::toString);
        }
    }

    @Test
    @Tag("long")
    void shouldRefuseAMemberWhoseNameBecomesANetworkAddressWhileItWaits() throws Exception
    {
        final Path hosts = Files.writeString(directory.resolve("hosts"), "127.0.0.1 localhost\n");
        final Path config = Files.writeString(directory.resolve("node.properties"), "ukehi.member.id=1\n" +
            "ukehi.members=1=late:" + ports[0] + ":" + ports[1] + "\nukehi.data.dir=" + directory.resolve("data"));
        final Jvm jvm = Jvm.brief("-Djdk.net.hosts.file=" + hosts, "-Dsun.net.inetaddr.negative.ttl=0");
        try (Child child = new Child(jvm.program(UkehiTool.class, "node", "--config", config)))
        {
            child.awaitOutput("waits until its own host name");
            Files.writeString(hosts, "127.0.0.1 localhost\n192.0.2.1 late\n");

            assertEquals(1, child.awaitExit(60));
            assertTrue(child.output().contains("other hosts can reach this member at late"), child.output());
        }
    }
}
