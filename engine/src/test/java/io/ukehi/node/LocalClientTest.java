package io.ukehi.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.aeron.Aeron;
import io.aeron.CommonContext;
import io.ukehi.client.ClientConfigurationException;
import io.ukehi.client.ClientContext;
import io.ukehi.client.UkehiClient;
import io.ukehi.kv.KvClient;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A client beside a node that launches its own media driver, as nodes do by default. */
@Tag("cluster")
@Timeout(60)
class LocalClientTest
{
    private final String aeronDirectory = System.getProperty(CommonContext.AERON_DIR_PROP_NAME);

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
