package io.ukehi.node;

import static io.ukehi.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.aeron.Aeron;
import io.aeron.CommonContext;
import io.aeron.Subscription;
import io.aeron.driver.MediaDriver;
import io.ukehi.client.AsyncClient;
import io.ukehi.client.ClientConfigurationException;
import io.ukehi.client.ClientContext;
import io.ukehi.client.UkehiClient;
import io.ukehi.client.UkehiClientException;
import io.ukehi.internal.aeron.TestDrivers;
import io.ukehi.internal.aeron.driver.DriverFiles;
import io.ukehi.internal.aeron.driver.NamedDirectory;
import io.ukehi.internal.aeron.stream.GroupStreams;
import io.ukehi.internal.os.FreePorts;
import io.ukehi.internal.shm.Doorbell;
import io.ukehi.internal.shm.DriverCounters;
import io.ukehi.kv.KvClient;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.GroupPrincipal;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A client that reaches the member beside it by IPC. */
@Timeout(60)
class LocalClientTest
{
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    /** Much longer than all else that a client and a member exchange meanwhile. */
    private static final String VALUE = "x".repeat(100_000);
    private static final Pattern IPC_READER = Pattern.compile("sub-pos: \\S+ \\S+ (\\d+) aeron:ipc.*");

    private final String aeronDirectory = System.getProperty(CommonContext.AERON_DIR_PROP_NAME);
    private final Set<Thread> earlierThreads = Thread.getAllStackTraces().keySet();
    private final List<Throwable> errors = new CopyOnWriteArrayList<>();

    @TempDir
    private Path directory;

    /** Other members on this machine are none of this test's business. */
    @BeforeEach
    void before()
    {
        System.setProperty(CommonContext.AERON_DIR_PROP_NAME, directory.resolve("aeron").toString());
    }

    @AfterEach
    void after()
    {
        if (null == aeronDirectory)
        {
            System.clearProperty(CommonContext.AERON_DIR_PROP_NAME);
        }
        else
        {
            System.setProperty(CommonContext.AERON_DIR_PROP_NAME, aeronDirectory);
        }
    }

    private static ClientContext context()
    {
        return new ClientContext().endpoints("1=ipc").responseChannel("aeron:ipc");
    }

    /** Member 1 by IPC, and the others by UDP. */
    private ClientContext beside(final TestCluster cluster)
    {
        return new ClientContext().endpoints(cluster.members().replaceFirst("^1=[^,]*", "1=ipc"))
            .errorHandler(errors::add);
    }

    /** Bytes that were read from IPC streams of a member's driver: by the member, or else by its clients. */
    private static long readByIpc(final UkehiNode node, final boolean isByMember)
    {
        final long[] sum = {0};
        try (DriverFiles files = DriverFiles.map(node.context().aeronDirectoryName()))
        {
            files.counters().forEach((value, id, label) ->
            {
                final Matcher reader = IPC_READER.matcher(label);
                final boolean isWanted =
                    reader.matches() && isByMember == GroupStreams.isNodes(Integer.parseInt(reader.group(1)));
                sum[0] += isWanted ? value : 0;
            });
        }
        return sum[0];
    }

    /** Writes and reads a value. Returns whether it has gone through a member's shared memory in both directions. */
    private static boolean isByIpc(final UkehiClient client, final UkehiNode node)
    {
        final long commands = readByIpc(node, true);
        final long replies = readByIpc(node, false);
        final KvClient store = new KvClient(client);
        store.put("a", VALUE);
        assertEquals(VALUE, store.get("a"));
        return readByIpc(node, true) - commands >= VALUE.length() && readByIpc(node, false) - replies >= VALUE.length();
    }

    /** Waits until a member leads, and the client uses IPC only if that is member 1. A stall may move leadership. */
    private static void awaitRoute(final UkehiClient client, final TestCluster cluster, final int leaderId)
    {
        await(() ->
        {
            lead(cluster, leaderId);
            return 1 == leaderId == isByIpc(client, cluster.node(1));
        });
    }

    private static void lead(final TestCluster cluster, final int id)
    {
        await(() ->
        {
            final UkehiNode leader = cluster.awaitLeader();
            if (leader != cluster.node(id))
            {
                leader.transferLeadership(id).join();
            }
            return leader == cluster.node(id);
        });
    }

    @Tag("smoke")
    @Test
    @Tag("long")
    void shouldKeepItsSessionWhileItsMemberIsDownAndReturnToIpc() throws Exception
    {
        try (TestCluster cluster = new TestCluster(directory, 3).start();
            UkehiClient client = UkehiClient.connect(beside(cluster).connectTimeout(TIMEOUT)))
        {
            final long sessionId = client.sessionId();
            for (final int leader : new int[]{1, 2})
            {
                lead(cluster, leader);
                cluster.stop(1);
                new KvClient(client).put("b", "1");
                cluster.start(1);
                awaitRoute(client, cluster, 1);
            }
            assertEquals(sessionId, client.sessionId());
            assertEquals(0, client.stats().driversLost(), "the other members were never out of reach");
            assertEquals(List.of(), errors);
        }
    }

    @Tag("long")
    @Test
    void shouldStartWhileItsMemberIsDown() throws Exception
    {
        try (TestCluster cluster = new TestCluster(directory, 3).start())
        {
            lead(cluster, 2);
            cluster.stop(1);
            try (UkehiClient client = UkehiClient.connect(beside(cluster).responseChannel("aeron:ipc")))
            {
                new KvClient(client).put("b", "1");
                cluster.start(1);
                awaitRoute(client, cluster, 1);
            }
        }
    }

    @Tag("long")
    @Test
    void shouldReachItsMemberByUdpAndSaySoIfThatTakesNoIpc() throws Exception
    {
        try (TestCluster cluster = new TestCluster(directory, 3).settings(node -> node.ipcIngress(false)).start();
            AsyncClient client = AsyncClient.connect(beside(cluster).connectTimeout(TIMEOUT)))
        {
            lead(cluster, 1);
            client.submit(TestCluster.putCommand("a", "1").byteArray()).join();
            await(() -> !errors.isEmpty());
            final String warning = errors.getFirst().getMessage();
            assertTrue(warning.contains("member 1 by UDP") && warning.contains("ukehi.ipc.ingress"), warning);
        }
    }

    @Tag("long")
    @Test
    void shouldUseAnExternalDriverForAllMembersAndItsOwnWhileThatIsDown() throws Exception
    {
        final String name = directory.resolve("external").toString();
        final MediaDriver[] driver = {TestDrivers.launch(name)};
        try (TestCluster cluster = new TestCluster(directory, 3).settings(node -> 1 != node.memberId() ? node :
            node.driverMode(DriverMode.EXTERNAL).aeronDirectoryName(name)).start())
        {
            lead(cluster, 2);
            try (UkehiClient client = UkehiClient.connect(beside(cluster).aeronDirectoryName(name)))
            {
                final long sessionId = client.sessionId();
                awaitRoute(client, cluster, 2);
                cluster.stop(1);
                new KvClient(client).put("b", "1");
                cluster.start(1);
                awaitRoute(client, cluster, 1);
                assertEquals(0, client.stats().driversLost(), "the driver has outlived the member");
                assertFalse(hasOwnDriver());

                driver[0].close();
                new KvClient(client).put("b", "1");
                assertTrue(hasOwnDriver());

                driver[0] = TestDrivers.launch(name);
                awaitRoute(client, cluster, 1);
                await(() -> !hasOwnDriver());
                assertEquals(sessionId, client.sessionId());
            }
        }
        finally
        {
            driver[0].close();
        }
    }

    private boolean hasOwnDriver()
    {
        return Thread.getAllStackTraces().keySet().stream()
            .anyMatch(thread -> "ukehi-client-driver".equals(thread.getName()) && !earlierThreads.contains(thread));
    }

    @Test
    void shouldPassOverAnotherProgramsDriverInTheDefaultDirectory() throws Exception
    {
        try (TestCluster cluster = new TestCluster(directory, 1).start();
            MediaDriver other = TestDrivers.launch(CommonContext.getAeronDirectoryName()))
        {
            final UkehiNode node = cluster.awaitLeader();
            assertTrue(NamedDirectory.isActive(other.aeronDirectoryName()));
            for (final ClientContext context : List.of(beside(cluster), beside(cluster).embeddedDriver(false)))
            {
                try (UkehiClient client = UkehiClient.connect(context))
                {
                    // The counters of the earlier client may vanish between two readings, which lowers their sum.
                    await(() -> isByIpc(client, node));
                }
            }
        }
    }

    /** Aeron Cluster listens on the stream of member 1. */
    @Tag("long")
    @Test
    void shouldNotTakeAnotherProgramsSubscriptionForItsMember() throws Exception
    {
        try (TestCluster cluster = new TestCluster(directory, 1);
            MediaDriver other = TestDrivers.launch(CommonContext.getAeronDirectoryName());
            Aeron aeron = Aeron.connect(new Aeron.Context().aeronDirectoryName(other.aeronDirectoryName()));
            Subscription foreign = aeron.addSubscription("aeron:ipc", 101);
            UkehiClient client = UkehiClient.open(beside(cluster)))
        {
            assertTrue(isByIpc(client, cluster.start().awaitLeader()));
            assertEquals(0, foreign.imageCount());
        }
    }

    @Test
    void shouldShareAFixedPortAmongClients() throws Exception
    {
        final String address = "localhost:" + FreePorts.pick();
        try (TestCluster cluster = new TestCluster(directory, 1).start();
            UkehiClient one = UkehiClient.connect(beside(cluster).responseChannel(address));
            UkehiClient other = UkehiClient.connect(beside(cluster).responseChannel(address)))
        {
            new KvClient(one).put("a", "1");
            assertEquals("1", new KvClient(other).get("a"));
        }
    }

    @Test
    void shouldUseItsMembersDriverIfItCannotStartItsOwn() throws Exception
    {
        try (TestCluster cluster = new TestCluster(directory, 1).start())
        {
            final String driver = cluster.awaitLeader().context().aeronDirectoryName();
            final Path file = Files.createFile(directory.resolve("file"));
            System.setProperty(CommonContext.AERON_DIR_PROP_NAME, file.resolve("below/aeron").toString());
            try (UkehiClient client = UkehiClient.connect(beside(cluster).aeronDirectoryName(driver)))
            {
                assertTrue(isByIpc(client, cluster.node(1)));
                assertFalse(hasOwnDriver());
            }
        }
    }

    /** An operator announces the new address before the member moves there. */
    @Tag("long")
    @Test
    void shouldStayOnIpcWhenItsMemberGetsAnotherAddress() throws Exception
    {
        try (TestCluster cluster = new TestCluster(directory, 3).start();
            UkehiClient client = UkehiClient.connect(beside(cluster).connectTimeout(TIMEOUT)))
        {
            lead(cluster, 1);
            client.addMember(cluster.move(1), TIMEOUT);
            awaitRoute(client, cluster, 1);
        }
    }

    @Test
    void shouldSayWhereItHasLookedIfThereIsNoMember()
    {
        final UkehiClientException ex = assertThrows(UkehiClientException.class,
            () -> UkehiClient.connect(context().connectTimeout(Duration.ofMillis(100))));
        assertTrue(ex.getMessage().contains("this user runs no such member"), ex.getMessage());
    }

    /** It says that it sleeps only to a member that it has heard ring. */
    @Test
    void shouldSleepUntilItsMemberRings() throws Exception
    {
        try (TestCluster cluster = new TestCluster(directory, 1).start();
            AsyncClient client = AsyncClient.connect(beside(cluster));
            DriverFiles files = DriverFiles.map(cluster.node(1).context().aeronDirectoryName()))
        {
            client.submit(TestCluster.putCommand("a", "1").byteArray()).join();
            await(() -> DriverCounters.find(files.counters(), Doorbell.CLIENT_TYPE_ID) >= 0);
            final int bell = DriverCounters.find(files.counters(), Doorbell.CLIENT_TYPE_ID);
            await(() -> files.counters().getCounterValue(bell) < 0);
        }
    }

    @Test
    void shouldOpenAllFilesOfTheDriverToTheNamedGroupAlone() throws Exception
    {
        assumeTrue(directory.getFileSystem().supportedFileAttributeViews().contains("posix"), "there are Unix groups");
        final GroupPrincipal group = Files.readAttributes(directory, PosixFileAttributes.class).group();
        try (TestCluster cluster =
            new TestCluster(directory, 1).settings(node -> node.ipcGroup(group.getName())).start();
            UkehiClient client = UkehiClient.connect(beside(cluster)))
        {
            new KvClient(client).put("a", "1");
            final Path driver = Path.of(cluster.node(1).context().aeronDirectoryName());
            assertEquals("rwxr-x---", PosixFilePermissions.toString(Files.getPosixFilePermissions(driver)));
            // The driver adds and removes streams meanwhile.
            await(() ->
            {
                final File[] streams = driver.resolve("publications").toFile().listFiles();
                return streams.length > 1 && Stream.of(streams).map(File::toPath).allMatch(LocalClientTest::isOfGroup);
            });
            assertTrue(isOfGroup(driver.resolve("cnc.dat")));
        }
    }

    private static boolean isOfGroup(final Path file)
    {
        try
        {
            return "rw-rw----".equals(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
        }
        catch (final IOException ignore)
        {
            return false;
        }
    }

    @Test
    void shouldRefuseAGroupThatDoesNotExist() throws Exception
    {
        final NodeContext context = new TestCluster(directory, 1).context(1).ipcGroup("no-such-group");
        final String message = assertThrows(ConfigurationException.class, context::conclude).getMessage();
        assertTrue(message.contains(NodeContext.IPC_GROUP_PROP_NAME), message);
    }

    @Test
    void shouldFindTheMediaDriverOfAMemberThatItReachesByIpc() throws Exception
    {
        try (TestCluster cluster = new TestCluster(directory.resolve("a"), 1).start())
        {
            cluster.awaitLeader();
            try (UkehiClient client = UkehiClient.connect(context()))
            {
                final KvClient store = new KvClient(client);
                store.put("a", "1");
                assertEquals("1", store.get("a"));
            }
        }
    }

    @Test
    void shouldAskWhichDriverIsMeantWhereMembersOfTwoClustersRun() throws Exception
    {
        Files.createDirectories(directory.resolve("b"));
        try (TestCluster one = new TestCluster(directory.resolve("a"), 1).start();
            TestCluster other = new TestCluster(directory.resolve("b"), 1).start())
        {
            final ClientConfigurationException ex =
                assertThrows(ClientConfigurationException.class, () -> context().conclude());
            assertTrue(ex.getMessage().contains(ClientContext.AERON_DIR_PROP_NAME), ex.getMessage());
            assertTrue(ex.getMessage().contains(one.node(1).context().aeronDirectoryName()), ex.getMessage());
            assertTrue(ex.getMessage().contains(other.node(1).context().aeronDirectoryName()), ex.getMessage());
        }
    }

    @Test
    void shouldUseTheGivenAeronClientWhereMembersOfTwoClustersRun() throws Exception
    {
        try (TestCluster one = new TestCluster(directory.resolve("a"), 1).start();
            TestCluster other = new TestCluster(directory.resolve("b"), 1).start())
        {
            one.awaitLeader();
            final String driver = other.awaitLeader().context().aeronDirectoryName();
            try (Aeron aeron = Aeron.connect(new Aeron.Context().aeronDirectoryName(driver));
                UkehiClient client = UkehiClient.connect(context().aeron(aeron)))
            {
                final KvClient store = new KvClient(client);
                store.put("a", "1");
                assertEquals("1", store.get("a"));
            }
        }
    }
}
