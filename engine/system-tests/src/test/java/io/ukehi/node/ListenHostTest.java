package io.ukehi.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.Await;
import io.ukehi.client.ClientContext;
import io.ukehi.client.UkehiClient;
import io.ukehi.internal.log.IdentityFile;
import io.ukehi.internal.os.FreePorts;
import io.ukehi.internal.storage.FileStorage;
import io.ukehi.kv.KvClient;
import io.ukehi.kv.KvStateMachine;
import io.ukehi.raft.AdminOutcome;
import io.ukehi.raft.MemberState;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A member that is reached at an address that its own machine does not have. */
@Timeout(60)
class ListenHostTest
{
    /** Of no machine: reserved for documentation. */
    private static final String ANNOUNCED = "192.0.2.1";

    private final int[] ports = FreePorts.pick(2);

    @TempDir
    private Path directory;

    private NodeContext context()
    {
        return new NodeContext()
            .memberId(1)
            .members("1=" + ANNOUNCED + ":" + ports[0] + ":" + ports[1])
            .dataDirectoryName(directory.resolve("data").toString())
            .segmentLength(2 * 1024 * 1024)
            .stateMachine(new KvStateMachine());
    }

    @Test
    void shouldListenElsewhereThanWhereItIsReached()
    {
        try (UkehiNode node = UkehiNode.launch(context().listenHost("127.0.0.1"));
            UkehiClient client = UkehiClient.connect(new ClientContext()
                .embeddedDriver(true).endpoints("1=127.0.0.1:" + ports[1])))
        {
            new KvClient(client).put("key", "value");
            assertEquals("value", new KvClient(client).get("key"));
            assertEquals(ANNOUNCED + ":" + ports[0] + ":" + ports[1],
                client.members(Duration.ofSeconds(10)).getFirst().endpoint());
            assertEquals(ANNOUNCED, node.context().ownAddress().host());
        }
    }

    @Test
    void shouldStartWhereTheLogWasBegunWithAWildcardAndSayHowToCorrectIt() throws Exception
    {
        // As an earlier version has left it.
        final Path data = directory.resolve("data");
        try (FileStorage storage = FileStorage.open(data))
        {
            IdentityFile.claim(storage, 1, 0, 1, 5);
        }
        final String own = ":" + ports[0] + ":" + ports[1];
        try (UkehiNode node = UkehiNode.launch(context().members("1=0.0.0.0" + own).securityDirectoryName("off")))
        {
            Await.await(120, () -> MemberState.LEADER == node.state());
            final AdminResult refusal = node.addMember("2=localhost:1:2").get(10, TimeUnit.SECONDS);
            assertEquals(AdminOutcome.INVALID, refusal.outcome());
            assertTrue(refusal.text().contains("first \"ukehi members add 1=HOST" + own + "\""), refusal.text());
            AdminOutcome code = AdminOutcome.IN_PROGRESS;
            while (AdminOutcome.IN_PROGRESS == code)
            {
                code = node.addMember("1=localhost" + own).get(10, TimeUnit.SECONDS).outcome();
            }
            assertEquals(AdminOutcome.DONE, code);
        }
    }

    @Test
    void shouldSayWhereItCannotListen()
    {
        final NodeContext context = context().securityDirectoryName("off");
        final String message = assertThrows(LaunchException.class, () -> UkehiNode.launch(context)).getMessage();
        assertTrue(message.contains("cannot listen") && message.contains(ANNOUNCED), message);
    }
}
