package io.ukehi.bridge;

import io.aeron.ExclusivePublication;
import io.aeron.cluster.ConsensusModule;
import io.aeron.cluster.client.AeronCluster;
import io.aeron.cluster.client.ClusterException;
import io.aeron.cluster.codecs.MessageHeaderDecoder;
import io.aeron.cluster.codecs.MessageHeaderEncoder;
import io.aeron.cluster.codecs.SessionMessageHeaderEncoder;
import io.aeron.security.AuthenticationException;
import io.aeron.security.Authenticator;
import io.aeron.security.CredentialsSupplier;
import io.aeron.security.SessionProxy;
import io.ukehi.Await;
import io.ukehi.bridge.BridgedCluster.Client;
import io.ukehi.client.ClientContext;
import io.ukehi.client.UkehiClient;
import io.ukehi.internal.os.FreePorts;
import io.ukehi.internal.security.Authority;
import io.ukehi.kv.KvStateMachine;
import io.ukehi.node.NodeContext;
import io.ukehi.node.NodeCounters;
import io.ukehi.statemachine.ClientIdentity;
import org.agrona.CloseHelper;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import static io.ukehi.Await.polling;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Aeron's own client, through a gateway. */
@Timeout(90)
class ClusterGatewayTest
{
    @TempDir
    Path directory;

    private BridgedCluster cluster;

    private void start(final int size, final UnaryOperator<NodeContext> settings)
    {
        cluster = new BridgedCluster(directory, size);
        cluster.start(settings);
    }

    private ClusterGateway startAlone(final UnaryOperator<ConsensusModule.Context> settings)
    {
        start(1, context -> context);
        return cluster.gateway(settings.apply(cluster.gatewayContext(0)));
    }

    @AfterEach
    void close()
    {
        CloseHelper.close(cluster);
    }

    private void awaitEvent(final String event)
    {
        cluster.await(() -> cluster.services[1].events.contains(event));
    }

    private void awaitLast(final Client client, final String start)
    {
        cluster.await(() -> !client.received.isEmpty() && client.received.getLast().startsWith(start));
    }

    private void echo(final Client client, final String message)
    {
        client.send(message);
        awaitLast(client, message);
    }

    @Test
    @Tag("long")
    void shouldServeOnWhenOperatorPassesOverMessage()
    {
        startAlone(context -> context);
        final Client client = cluster.connect(cluster.toGateway());
        echo(client, "echo before");
        client.send("terminate");
        cluster.await(cluster.nodes[1]::isStopped);
        final String entry = cluster.nodes[1].failure().getMessage().replaceAll(".*skip.entry=(\\S+).*", "$1");
        cluster.nodes[1].close();

        cluster.start(1, context -> context.skipEntry(entry));
        cluster.await(() -> client.received.size() > 1);
        echo(cluster.connect(cluster.toGateway()), "echo after");
    }

    @Test
    void shouldThrowToTheServiceAndStillDeliverItsOwnMessagesAtTheLimitOfTimers()
    {
        cluster = new BridgedCluster(directory, 1);
        cluster.options = ServiceBridge::decideOnEveryMember;
        cluster.start(context -> context.timerLimit(1));
        cluster.gateway(cluster.gatewayContext(0));
        final Client client = cluster.connect(cluster.toGateway());
        Stream.of("timer 1 3600000", "timer 2 3600000", "self self x").forEach(client::send);
        awaitEvent("own x");
        client.send("timer 1 1");
        awaitEvent("timer 1");
        assertEquals(1, cluster.errors.size(), cluster.errors::toString);
        final String message = cluster.errors.removeFirst().getMessage();
        assertTrue(message.contains("timer 2 is not set, because the limit of 1 pending timers is reached: raise " +
            "ukehi.timer.limit"), message);
    }

    @Test
    @Tag("long")
    void shouldLoseNothingOverLeadersAndSnapshotsAlsoIfTheServiceSendsSomeMessagesOnlyAsLeader()
    {
        final UnaryOperator<NodeContext> settings = context -> context.snapshotEntries(500).snapshotTailEntries(0);
        start(3, settings);
        cluster.gateway(cluster.gatewayContext(0), ClusterGateway.LeaderChanges.HIDDEN);
        final List<Client> clients = List.of(
            cluster.connect(cluster.toGateway()), cluster.connect(cluster.toGateway()));
        final List<String> expected = new ArrayList<>();
        for (int round = 0; round < 3; round++)
        {
            final int leader = cluster.awaitLeader();
            for (int i = 0; i < 600; i++)
            {
                expected.add("echo " + expected.size());
                clients.forEach(client -> Stream.of("leader", expected.getLast()).forEach(client::send));
                if (300 == i)
                {
                    cluster.nodes[leader].close();
                }
            }
            clients.forEach(client -> awaitLast(client, expected.getLast()));
            cluster.start(leader, settings);
        }
        for (final Client client : clients)
        {
            assertEquals(expected, client.received.stream().filter(message -> !"leader".equals(message)).toList());
            echo(client, "leader last");
        }
        cluster.await(() -> Stream.of(cluster.services).skip(1).allMatch(service -> 7202 == service.messageCount));
        assertTrue(Stream.of(cluster.nodes).skip(1).allMatch(
            node -> null == node.failure() && node.counter(NodeCounters.Kind.SNAPSHOT_INDEX) > 0));
        assertFalse(cluster.hasError("differ"), cluster.errors::toString);
    }

    @Tag("long")
    @Test
    void shouldEndSessionsForEachReasonAndKeepTheirLimit()
    {
        startAlone(context -> context.sessionTimeoutNs(1_500_000_000L).maxConcurrentSessions(3));
        final Client leaving = cluster.connect(cluster.toGateway());
        final Client staying = cluster.connect(cluster.toGateway());
        final Client silent = cluster.connect(cluster.toGateway());
        assertTrue(assertThrows(ClusterException.class, () -> cluster.connect(cluster.toGateway()))
            .getMessage().contains("aeron.cluster.max.sessions"));
        silent.isPolled = false;
        leaving.cluster.close();
        awaitEvent("close 1 CLIENT_ACTION");
        awaitEvent("close 3 TIMEOUT");
        silent.isPolled = true;
        awaitLast(silent, "CLOSED TIMEOUT");
        assertTrue(staying.cluster.sendAdminRequestToTakeASnapshot(7));
        staying.send("bye");
        cluster.await(staying.cluster::isClosed);
        assertEquals(List.of("SNAPSHOT ERROR", "bye", "CLOSED SERVICE_ACTION"), staying.received);
        awaitEvent("close 2 SERVICE_ACTION");
    }

    @Tag("long")
    @Test
    void shouldCloseASessionWhoseIngressIsGone()
    {
        startAlone(context -> context.sessionTimeoutNs(TimeUnit.MINUTES.toNanos(1)));
        final Client client = cluster.connect(cluster.toGateway());
        client.isPolled = false;
        ((ExclusivePublication)client.cluster.ingressPublication()).revoke();
        awaitEvent("close 1 TIMEOUT");
    }

    @Test
    void shouldCallBackgroundWorkOftenWhileTheNodeIsIdle()
    {
        start(1, context -> context.electionTimeout(Duration.ofSeconds(20), Duration.ofSeconds(30))
            .heartbeatInterval(Duration.ofSeconds(5)));
        cluster.await(() -> null != cluster.services[1] && cluster.services[1].backgroundCount > 1000);
    }

    @Test
    void shouldKeepSessionsWhenAGatewayRestartsOrAnotherTakesOver()
    {
        final ClusterGateway first = startAlone(context -> context);
        final Client client = cluster.connect(cluster.toGateway());
        echo(client, "echo 1");
        final long firstTerm = client.cluster.leadershipTermId();
        first.close();
        // The sessions wait in a snapshot, too.
        cluster.nodes[1].takeSnapshot();
        cluster.await(() -> cluster.nodes[1].counter(NodeCounters.Kind.SNAPSHOT_INDEX) > 0);
        cluster.nodes[1].close();
        cluster.options = ServiceBridge::keepSessions;
        cluster.start(1, context -> context.sessionTimeout(Duration.ofSeconds(2)));
        final ClusterGateway restarted = cluster.gateway(cluster.gatewayContext(0));
        awaitLast(client, "new leader");
        // As if it was sent before the restart. Those before it may be lost, so it must not be applied.
        final UnsafeBuffer late = new UnsafeBuffer(new byte[AeronCluster.SESSION_HEADER_LENGTH + 4]);
        new SessionMessageHeaderEncoder().wrapAndApplyHeader(late, 0, new MessageHeaderEncoder())
            .leadershipTermId(firstTerm).clusterSessionId(client.cluster.clusterSessionId());
        late.putStringWithoutLengthAscii(AeronCluster.SESSION_HEADER_LENGTH, "echo");
        cluster.await(() -> client.cluster.ingressPublication().offer(late) > 0);
        echo(client, "echo 2");
        cluster.gateway(cluster.gatewayContext(1));
        restarted.close();
        awaitLast(client, "new leader");
        echo(client, "echo 3");
        assertEquals(List.of("echo 1", "new leader 0", "echo 2", "new leader 1", "echo 3"), client.received);
        assertEquals(List.of("open 1"), cluster.services[1].events);
    }

    @Tag("long")
    @Test
    void shouldLeaveAClientAloneThatAnotherGatewayHasTakenOverWhileItWasCutOff()
    {
        start(1, context -> context.sessionTimeout(Duration.ofSeconds(1)));
        final AtomicBoolean isCutOff = new AtomicBoolean();
        // Only the gateway's client of Ukehi reads this clock. So the gateway stands still in it.
        final ClusterGateway first = cluster.closedLater(ClusterGateway.launch(
            cluster.gatewayContext(0).sessionTimeoutNs(1_000_000_000L), cluster.clientContext().nanoClock(() ->
            {
                Await.await(() -> !isCutOff.get());
                return System.nanoTime();
            })));
        final Client client = cluster.connect(cluster.toGateway());
        cluster.gateway(cluster.gatewayContext(1));
        isCutOff.set(true);
        awaitLast(client, "new leader 1");
        echo(client, "echo 1");
        isCutOff.set(false);
        cluster.await(() -> 0 == first.sessionCount() && first.isAttached());
        echo(cluster.connect(cluster.toGateway()), "echo at the first");
        echo(client, "echo 2");
        assertEquals(List.of("new leader 1", "echo 1", "echo 2"), client.received);
        first.close();
        assertFalse(first.isAttached());
        assertEquals(0, first.sessionCount());
    }

    @Test
    @Tag("long")
    void shouldHoldMessagesAndSessionsWhileThereIsNoLeaderForLongerThanAllTimeouts()
    {
        start(1, context -> context);
        final ClusterGateway gateway = cluster.closedLater(ClusterGateway.launch(
            cluster.gatewayContext(0).sessionTimeoutNs(500_000_000L),
            cluster.clientContext().messageTimeout(Duration.ofMillis(500)), ClusterGateway.LeaderChanges.HIDDEN));
        cluster.options = ServiceBridge::keepSessions;
        final Client client = cluster.connect(cluster.toGateway());
        echo(client, "echo 0");
        cluster.nodes[1].close();
        final List<String> expected = new ArrayList<>(client.received);
        for (int i = 1; i <= 20; i++)
        {
            expected.add("echo " + i);
            client.send(expected.getLast());
            final long sentNs = System.nanoTime();
            cluster.await(() -> System.nanoTime() - sentNs > 100_000_000L);
        }
        cluster.await(() -> !gateway.isAttached());
        cluster.start(1, context -> context);
        awaitLast(client, "echo 20");
        assertEquals(expected, client.received);
    }

    @Tag("long")
    @Test
    void shouldRedirectWhileItCannotReachTheCluster()
    {
        start(1, context -> context);
        cluster.closedLater(ClusterGateway.launch(
            cluster.gatewayContext(0), new ClientContext().endpoints("1=localhost:" + FreePorts.pick(1)[0])));
        cluster.gateway(cluster.gatewayContext(1));
        final Client client = cluster.connect(cluster.toGateway());
        assertEquals(1, client.cluster.leaderMemberId());
        echo(client, "echo");
    }

    @Test
    void shouldStopWhenATwinTakesOverAndRefuseAnEndpointInUse()
    {
        final ClusterGateway first = startAlone(context -> context);
        assertTrue(assertThrows(IllegalStateException.class, () -> cluster.gateway(cluster.gatewayContext(0)))
            .getMessage().contains("cannot listen"));
        assertThrows(IllegalArgumentException.class, () -> cluster.gateway(
            new ConsensusModule.Context().ingressChannel("aeron:udp?endpoint=0.0.0.0:" + cluster.ingressPorts[1])));
        cluster.gateway(cluster.gatewayContext(0).ingressChannel("aeron:udp?endpoint=localhost:" +
            cluster.ingressPorts[1]));
        cluster.await(() -> null != first.failure());
        assertTrue(first.failure().getMessage().contains("has taken over"), first.failure()::toString);
    }

    @Test
    void shouldListenForOtherHostsOnlyWhenSecurityIsSwitchedOff()
    {
        startAlone(context -> context).close();
        final ConsensusModule.Context ingress =
            cluster.gatewayContext(0).ingressChannel("aeron:udp?endpoint=0.0.0.0:" + cluster.ingressPorts[0]);
        assertTrue(assertThrows(IllegalArgumentException.class, () -> cluster.gateway(ingress))
            .getMessage().contains("--without-security"));

        final ClusterGateway gateway = cluster.closedLater(
            ClusterGateway.launchWithoutSecurity(ingress, cluster.clientContext(), ClusterGateway.LeaderChanges.TOLD));
        cluster.await(gateway::isAttached);
        echo(cluster.connect(cluster.toGateway()), "echo");
    }

    @Test
    void shouldStopWhenTheClusterRunsAnotherStateMachine()
    {
        start(1, context -> context.stateMachine(new KvStateMachine()));
        final ClusterGateway gateway = cluster.closedLater(
            ClusterGateway.launch(cluster.gatewayContext(0), cluster.clientContext()));
        cluster.await(() -> null != gateway.failure());
        // The error handler hears of the failure a moment later.
        cluster.await(() -> cluster.hasError("does not run a ServiceBridge"));
    }

    private String certificate(final String name, final ClientIdentity.Role role) throws Exception
    {
        final Path pki = Files.createDirectories(directory.resolve("pki"));
        new Authority(pki).issue(pki.resolve(name), new ClientIdentity(name, role),
            Instant.now().minus(Authority.CLOCK_SLACK), Instant.now().plus(Duration.ofDays(1)));
        return pki.resolve(name).toString();
    }

    @Test
    @Tag("long")
    void shouldNeedTheRoleAdminInASecuredCluster() throws Exception
    {
        final String ofMember = certificate("member", ClientIdentity.Role.MEMBER);
        start(1, context -> context.securityDirectoryName(ofMember));
        final ClusterGateway refused = cluster.closedLater(ClusterGateway.launch(cluster.gatewayContext(1),
            cluster.clientContext().securityDirectoryName(certificate("writer", ClientIdentity.Role.WRITE))));
        cluster.closedLater(ClusterGateway.launch(cluster.gatewayContext(0),
            cluster.clientContext().securityDirectoryName(certificate("gateway", ClientIdentity.Role.ADMIN))));
        echo(cluster.connect(cluster.toGateway()), "echo");
        cluster.await(() -> null != refused.failure());
        cluster.await(() -> cluster.hasError("role admin"));
    }

    @Tag("long")
    @Test
    void shouldServeOthersWhileAClientDoesNotReadAndCloseItAtTheLimit()
    {
        startAlone(context -> context.sessionTimeoutNs(TimeUnit.MINUTES.toNanos(1)));
        final Client slow = cluster.connect(cluster.toGateway());
        final Client other = cluster.connect(cluster.toGateway());
        slow.isPolled = false;
        slow.send("flood 220");
        cluster.await(() -> 1 == cluster.services[1].messageCount);
        echo(other, "echo 1");
        slow.send("echo held back");
        echo(other, "echo 2");
        assertEquals(3, cluster.services[1].messageCount);
        slow.isPolled = true;
        awaitLast(slow, "echo held back");
        assertEquals(221, slow.received.size());
        slow.isPolled = false;
        for (int i = 0; i < 10; i++)
        {
            other.send("others 100");
            echo(other, "echo " + i + " more");
        }
        awaitEvent("close 1 TIMEOUT");
        assertTrue(cluster.hasError("too slow"), cluster.errors::toString);
    }

    @Test
    void shouldCloseItsSessionsAndGoOnWhenTheMembersHaveDroppedMessages()
    {
        start(1, context -> context.pushRetention(1024 * 1024));
        cluster.gateway(cluster.gatewayContext(0));
        final Client client = cluster.connect(cluster.toGateway());
        client.send("flood 100");
        awaitLast(client, "CLOSED");
        assertTrue(client.received.getLast().contains("ukehi.push.retention"), client.received::toString);
        awaitEvent("close 1 TIMEOUT");
        echo(cluster.connect(cluster.toGateway()), "echo");
    }

    @Test
    @Tag("long")
    void shouldHoldTheServiceBackWhileShortRequestsHaveLongAnswers()
    {
        start(1, context -> context.pushRetention(1024 * 1024));
        cluster.gateway(cluster.gatewayContext(0));
        final Client idle = cluster.connect(cluster.toGateway());
        final Client busy = cluster.connect(cluster.toGateway());
        // 50 MB are more than the members and the gateway keep together.
        IntStream.range(0, 1000).forEach(i -> busy.send("flood 1"));
        busy.send("echo");
        cluster.await(() -> busy.received.contains("echo") || busy.cluster.isClosed());
        assertEquals(1001, busy.received.size(), () -> busy.received.getLast());
        assertEquals(List.of(), idle.received);
    }

    @Tag("long")
    @Test
    void shouldTellClientsOfANewLeaderAndKeepTheirMessagesInOrder()
    {
        start(3, context -> context);
        cluster.gateway(cluster.gatewayContext(0));
        final Client client = cluster.connect(cluster.toGateway());
        echo(client, "echo 1");
        client.received.clear();
        final long oldTerm = client.cluster.leadershipTermId();
        cluster.nodes[cluster.awaitLeader()].stepDown();
        awaitLast(client, "new leader 0");

        final UnsafeBuffer late = new UnsafeBuffer(new byte[AeronCluster.SESSION_HEADER_LENGTH + 4]);
        new SessionMessageHeaderEncoder().wrapAndApplyHeader(late, 0, new MessageHeaderEncoder())
            .leadershipTermId(oldTerm).clusterSessionId(client.cluster.clusterSessionId());
        late.putStringWithoutLengthAscii(AeronCluster.SESSION_HEADER_LENGTH, "echo");
        echo(client, "echo 2");
        cluster.await(() -> client.cluster.ingressPublication().offer(late) > 0);
        echo(client, "echo 3");
        assertEquals(List.of("echo 2", "echo 3"),
            client.received.stream().filter(message -> !message.startsWith("new leader")).toList());
    }

    /** The service answers only as leader, and the client sends without a pause. */
    @Tag("long")
    @Test
    void shouldLoseNoAnswerAtPlannedChangesOfLeader()
    {
        start(3, context -> context);
        cluster.gateway(cluster.gatewayContext(0));
        final Client client = cluster.connect(cluster.toGateway());
        final List<String> sent = new ArrayList<>();
        for (int round = 0; round < 5; round++)
        {
            final int oldLeader = cluster.awaitLeader();
            final int newLeader = oldLeader % 3 + 1;
            final int startCount = sent.size();
            final long[] endCount = {Long.MAX_VALUE};
            cluster.await(() ->
            {
                final String message = "leader " + sent.size();
                if (client.cluster.offer(ScriptedService.ascii(message), 0, message.length()) > 0)
                {
                    sent.add(message);
                }
                if (cluster.nodes[newLeader].isLeader())
                {
                    endCount[0] = Math.min(endCount[0], sent.size() + 20);
                }
                else if (sent.size() == startCount + 20)
                {
                    cluster.nodes[oldLeader].transferLeadership(newLeader);
                }
                return sent.size() >= endCount[0];
            });
            awaitLast(client, sent.getLast());
        }
        assertEquals(sent, client.received);
    }

    /** A client may therefore send again what is unanswered when it hears of the new leader. */
    @Tag("long")
    @Test
    void shouldNeverRunAfterTheNewsOfALeaderWhatWasSentBeforeIt()
    {
        start(3, context -> context);
        cluster.gateway(cluster.gatewayContext(0));
        final Client client = cluster.connect(cluster.toGateway());
        echo(client, "echo 1");
        client.received.clear();
        final int oldLeader = cluster.awaitLeader();
        final AtomicBoolean hasSteppedDown = new AtomicBoolean();
        final List<String> sent = new ArrayList<>();
        cluster.await(() ->
        {
            final boolean hasNews = client.received.contains("new leader 0");
            for (int i = 0; i < 10 && !hasNews; i++)
            {
                final String message = "echo " + sent.size();
                if (client.cluster.offer(ScriptedService.ascii(message), 0, message.length()) > 0)
                {
                    sent.add(message);
                }
            }
            if (!client.received.isEmpty() && !hasSteppedDown.getAndSet(true))
            {
                cluster.nodes[oldLeader].stepDown();
            }
            return hasNews;
        });
        echo(client, "echo last");

        final int runCount = client.received.indexOf("new leader 0");
        assertEquals(sent.subList(0, runCount), client.received.subList(0, runCount));
        assertEquals(List.of("new leader 0", "echo last"),
            client.received.stream().skip(runCount).distinct().toList());
        assertEquals(runCount + 2, cluster.services[cluster.awaitLeader()].messageCount, "each one was answered");
    }

    @Tag("long")
    @Test
    void shouldRunWhatHasWaitedForALeaderAndAnswerItBeforeTheNews()
    {
        cluster = new BridgedCluster(directory, 3);
        cluster.options = ServiceBridge::keepSessions;
        cluster.start(context -> context);
        cluster.gateway(cluster.gatewayContext(0));
        final Client client = cluster.connect(cluster.toGateway());
        echo(client, "echo first");
        final int leader = cluster.awaitLeader();
        IntStream.rangeClosed(1, 3).filter(id -> leader != id).forEach(id -> cluster.nodes[id].close());
        cluster.await(() -> !cluster.nodes[leader].isLeader());
        client.received.clear();
        final List<String> sent = IntStream.range(0, 20).mapToObj(i -> "echo " + i).toList();
        sent.forEach(client::send);

        cluster.start(leader % 3 + 1, context -> context);
        cluster.await(() -> client.received.contains("new leader 0"));
        assertEquals(sent, client.received.subList(0, client.received.indexOf("new leader 0")));
    }

    @Tag("long")
    @Test
    void shouldKeepItsClientsWhenANewLeaderHasDroppedTheirMessages()
    {
        start(3, context -> context.pushRetention(1024 * 1024));
        cluster.gateway(cluster.gatewayContext(0));
        final Client client = cluster.connect(cluster.toGateway());
        final int leader = cluster.awaitLeader();
        final List<String> expected = IntStream.range(0, 2000).mapToObj(i -> "echo " + i).toList();
        expected.forEach(message -> Stream.of("flood 2", message).forEach(client::send));
        // The followers wait for nobody, so they are far ahead of the leader.
        cluster.await(() -> cluster.services[leader % 3 + 1].messageCount > client.received.size() * 2 / 3 + 800);
        cluster.nodes[leader].close();
        cluster.await(() -> client.received.contains("new leader 0") || client.cluster.isClosed());
        assertEquals("new leader 0", client.received.getLast());
        final List<String> echoes = client.received.stream().filter(message -> message.startsWith("echo")).toList();
        assertEquals(expected.subList(0, echoes.size()), echoes, "no message follows a gap before the news");
        echo(client, "echo");
    }

    @Test
    void shouldHoldBackCommandsWhileTheirMessagesHaveNotArrived()
    {
        start(1, context -> context);
        final UkehiClient client = cluster.closedLater(UkehiClient.connect(cluster.clientContext()));
        final ClusterLink link = new ClusterLink(client, new BridgeState.Gateway(0, "group"),
            (ClusterLink.Listener)Proxy.newProxyInstance(getClass().getClassLoader(),
            new Class<?>[]{ClusterLink.Listener.class}, (proxy, method, arguments) -> null));
        cluster.await(polling(link::poll, () -> link.isUsable()));
        final UnsafeBuffer command = new UnsafeBuffer(new byte[64 * 1024]);
        new SessionMessageHeaderEncoder().wrapAndApplyHeader(command, 0, new MessageHeaderEncoder());
        // Four echoes may be missing, each after four of these, and the fifth is due after four more.
        for (int i = 0; i < 20; i++)
        {
            cluster.await(() -> link.offer(command, 0, command.capacity()));
        }
        assertFalse(link.offer(command, 0, command.capacity()));
        cluster.await(polling(link::poll, () -> link.offer(command, 0, command.capacity())));
    }

    @Test
    void shouldServeByIpcDropWhatIsNoMessageAndCloseASessionThatSendsTooMuch()
    {
        start(1, context -> context.maxCommandLength(4096));
        cluster.gateway(new ConsensusModule.Context().ingressChannel("aeron:ipc").errorHandler(cluster.errors::add)
            .aeronDirectoryName(cluster.driver.aeronDirectoryName()));
        final Client client = cluster.connect(
            cluster.toGateway().ingressChannel("aeron:ipc").ingressEndpoints(null).egressChannel("aeron:ipc"));
        final SplittableRandom random = new SplittableRandom(1);
        for (int i = 0; i < 2000; i++)
        {
            final UnsafeBuffer noise = new UnsafeBuffer(new byte[8 + random.nextInt(60)]);
            random.nextBytes(noise.byteArray());
            new MessageHeaderEncoder().wrap(noise, 0).schemaId(MessageHeaderDecoder.SCHEMA_ID)
                .templateId(random.nextInt(30)).blockLength(random.nextInt(40)).version(random.nextInt(20));
            cluster.await(() -> client.cluster.ingressPublication().offer(noise, 0, noise.capacity()) > 0);
        }
        echo(client, "echo");
        client.send("echo " + "x".repeat(4096));
        awaitLast(client, "CLOSED");
        assertTrue(client.received.getLast().contains("ukehi.max.command.length"), client.received::toString);
    }

    @Test
    void shouldAskTheAuthenticatorAndGiveTheServiceItsPrincipal()
    {
        startAlone(context -> context.authenticatorSupplier(Doorkeeper::new));
        assertThrows(AuthenticationException.class, () -> connectWith("wrong"));
        echo(connectWith("secret"), "echo");
        assertEquals(List.of("open 1 ann"), cluster.services[1].events);
    }

    private Client connectWith(final String password)
    {
        return cluster.connect(cluster.toGateway().credentialsSupplier(new CredentialsSupplier()
        {
            @Override
            public byte[] encodedCredentials()
            {
                return "ann".getBytes();
            }

            @Override
            public byte[] onChallenge(final byte[] challenge)
            {
                return (new String(challenge) + password).getBytes();
            }
        }));
    }

    private static final class Doorkeeper implements Authenticator
    {
        private final Map<Long, byte[]> names = new HashMap<>();
        private final Map<Long, String> answers = new HashMap<>();

        @Override
        public void onConnectRequest(final long sessionId, final byte[] credentials, final long nowMs)
        {
            names.put(sessionId, credentials);
        }

        @Override
        public void onChallengeResponse(final long sessionId, final byte[] credentials, final long nowMs)
        {
            answers.put(sessionId, new String(credentials));
        }

        @Override
        public void onConnectedSession(final SessionProxy session, final long nowMs)
        {
            session.challenge("salt ".getBytes());
        }

        @Override
        public void onChallengedSession(final SessionProxy session, final long nowMs)
        {
            if ("salt secret".equals(answers.get(session.sessionId())))
            {
                session.authenticate(names.get(session.sessionId()));
            }
            else if (answers.containsKey(session.sessionId()))
            {
                session.reject();
            }
        }
    }
}
