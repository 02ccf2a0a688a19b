package io.ukehi.bridge;

import io.ukehi.bridge.BridgedCluster.Client;
import io.ukehi.client.UkehiClient;
import io.ukehi.statemachine.Callback;
import io.ukehi.statemachine.CommandHeader;
import io.ukehi.statemachine.ForwardingStateMachine;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** A service stops its member, and an operator passes over that call. Only the service may miss the event. */
@Tag("long")
@Timeout(90)
class SkippedEntryTest
{
    @TempDir
    Path directory;
    private BridgedCluster cluster;

    @BeforeEach
    void open()
    {
        cluster = new BridgedCluster(directory, 1);
    }

    @AfterEach
    void close()
    {
        cluster.close();
    }

    private void start(final String skipped)
    {
        cluster.start(1, context -> null == skipped ? context : context.skipEntry(skipped));
    }

    private void submit(final String message)
    {
        cluster.nodes[1].submit(message.getBytes());
    }

    private void awaitEvent(final String event)
    {
        cluster.await(() ->
            null != cluster.nodes[1].failure() || null != cluster.services[1] && events().contains(event));
        assertNull(cluster.nodes[1].failure());
    }

    private List<String> events()
    {
        return cluster.services[1].events;
    }

    private Client connect()
    {
        cluster.gateway(cluster.gatewayContext(0));
        return cluster.connect(cluster.toGateway());
    }

    /** Does what the message of the stopped member says, and waits until the member serves again. */
    private void passOver()
    {
        cluster.await(() -> null != cluster.nodes[1].failure());
        final String message = cluster.nodes[1].failure().getMessage();
        final Matcher setting = Pattern.compile("ukehi\\.skip\\.entry=(\\S+)").matcher(message);
        assertTrue(setting.find(), message);
        cluster.nodes[1].close();
        cluster.services[1] = null;
        start(setting.group(1));
        cluster.await(() -> null != cluster.nodes[1].failure() || cluster.nodes[1].isLeader());
        submit("keep serving");
        awaitEvent("keep serving");
    }

    @Test
    void shouldKeepTheSessionWhenItsMessageIsSkipped()
    {
        cluster.options = ServiceBridge::keepSessions;
        start(null);
        final Client client = connect();
        client.send("terminate");
        passOver();
        cluster.await(() -> client.received.contains("new leader 0"));
        client.send("count");
        cluster.await(() -> client.received.contains("count 2"));
        assertEquals(List.of("open 1", "own keep serving", "keep serving"), events());
    }

    /** A session that stayed would be closed again by the first decision after the start, which nobody can skip. */
    @Test
    void shouldEndTheSessionOfAGatewaysClientWhenItsClosingIsSkipped()
    {
        start(null);
        final Client client = connect();
        client.send("keep fatal close 1");
        awaitEvent("keep fatal close 1");
        client.cluster.close();
        passOver();
        assertTrue(cluster.services[1].cluster.clientSessions().isEmpty());
    }

    @Test
    void shouldEndTheSessionOfANativeClientWhenItsEndIsSkipped()
    {
        start(null);
        try (UkehiClient client = UkehiClient.connect(cluster.clientContext().embeddedDriver(true)))
        {
            final String message = "keep fatal close 1";
            cluster.await(() -> client.offer(ScriptedService.ascii(message), 0, message.length()) > 0);
            cluster.await(() ->
            {
                client.poll((id, outcome, code, index, token, buffer, offset, length) -> assertEquals(0, length));
                return null != cluster.services[1] && events().contains(message);
            });
        }
        passOver();
        assertTrue(cluster.services[1].cluster.clientSessions().isEmpty());
    }

    @Test
    void shouldDeliverLaterMessagesOfTheServiceToItselfWhenTheirTimerIsSkipped()
    {
        cluster.options = ServiceBridge::decideOnEveryMember;
        start(null);
        cluster.await(() -> cluster.nodes[1].isLeader());
        submit("self terminate");
        passOver();
        submit("self keep later");
        awaitEvent("keep later");
        assertEquals(
            List.of("own self terminate", "own keep serving", "keep serving", "own self keep later", "own keep later",
            "keep later"), events());
    }

    @Test
    void shouldServeAgainWhenAnEarlierTermIsSkipped()
    {
        start(null);
        cluster.await(() -> cluster.nodes[1].isLeader());
        final String fatal = "keep fatal term " + (cluster.nodes[1].term() + 1);
        cluster.nodes[1].submit(fatal.getBytes()).join();
        cluster.nodes[1].close();
        start(null);
        passOver();
    }

    /** A restart always begins a further term, so the wrapper skips the present one in place of an operator. */
    @Test
    void shouldLetTheServiceLeadWhenItsTermIsSkipped()
    {
        cluster.start(1, context -> context.stateMachine(new ForwardingStateMachine(context.stateMachine())
        {
            @Override
            public void onNewTerm(final CommandHeader header)
            {
                onSkipped(header, Callback.NEW_TERM, header.term());
            }
        }));
        cluster.await(() -> cluster.nodes[1].isLeader());
        cluster.nodes[1].submit("as-leader keep leading".getBytes()).join();
        assertEquals(List.of("own keep leading", "keep leading"), events());
    }
}
