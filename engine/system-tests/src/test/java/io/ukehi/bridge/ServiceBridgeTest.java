package io.ukehi.bridge;

import io.aeron.Aeron;
import io.aeron.RethrowingErrorHandler;
import io.aeron.cluster.client.ClusterException;
import io.aeron.cluster.service.Cluster;
import io.aeron.cluster.service.ClusteredServiceContainer;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.aeron.logbuffer.BufferClaim;
import io.ukehi.Await;
import io.ukehi.internal.aeron.driver.NamedDirectory;
import io.ukehi.internal.statemachine.DelegatedTask;
import io.ukehi.sim.SimApplication;
import io.ukehi.sim.Simulate;
import io.ukehi.statemachine.ForwardingStateMachine;
import io.ukehi.statemachine.Services;
import io.ukehi.statemachine.StateMachine;
import io.ukehi.statemachine.StateMachineException;
import io.ukehi.testkit.StateMachineTester;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.ByteOrder;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** The bridge in the test kit and the simulator, with a {@code UkehiClient}'s session. */
@Timeout(120)
class ServiceBridgeTest
{
    private static BridgeDriver driver;

    private final List<Throwable> errors = new CopyOnWriteArrayList<>();
    private final Map<ServiceBridge, AtomicReference<ScriptedService>> services = new ConcurrentHashMap<>();
    private final AtomicInteger terminationCount = new AtomicInteger();
    private StateMachineTester<ServiceBridge> tester;

    @BeforeAll
    static void launch()
    {
        driver = new BridgeDriver(new ClusteredServiceContainer.Context());
    }

    @AfterAll
    static void close()
    {
        driver.close();
    }

    /** Small term buffers, so that a short snapshot fills its pipe. */
    private ClusteredServiceContainer.Context context()
    {
        return new ClusteredServiceContainer.Context().aeron(driver.aeron()).errorHandler(errors::add)
            .snapshotChannel("aeron:ipc?term-length=64k").terminationHook(terminationCount::incrementAndGet);
    }

    private void begin(final UnaryOperator<ServiceBridge> settings)
    {
        tester = new StateMachineTester<>(() ->
        {
            final AtomicReference<ScriptedService> service = new AtomicReference<>();
            final ServiceBridge bridge = settings.apply(
                new ServiceBridge(1, () -> service.updateAndGet(old -> new ScriptedService()), context()));
            services.put(bridge, service);
            return bridge;
        });
    }

    @BeforeEach
    void begin()
    {
        begin(ServiceBridge::compareMessages);
    }

    private ScriptedService service()
    {
        return services.get(tester.machine()).get();
    }

    private void send(final String... messages)
    {
        Stream.of(messages).forEach(message -> tester.apply(message.getBytes()));
    }

    private List<String> pushed()
    {
        return tester.pushed().stream().map(String::new).toList();
    }

    @Test
    void shouldSendInTheOrderOfTheCallsAlsoFromClaimsAndVectors()
    {
        send("echo 1", "claims", "forget", "echo 2");
        tester.advance(Duration.ofMillis(1));
        assertEquals(List.of("echo 1", "a", "bc", "echo 2"), pushed());
        assertEquals(List.of("open 1", "own d"), service().events);
        assertTrue(errors.getFirst().getMessage().contains("neither committed nor aborted"), errors::toString);
    }

    @Test
    @Tag("long")
    void shouldKeepTimersAndOwnMessagesOverASnapshot()
    {
        send("timer 1 2000", "timer 2 1000", "timer 3 500", "cancel 3", "self self x", "self y", "due 9 7 8");
        assertTrue(tester.restart());
        tester.advance(Duration.ofMillis(1999));
        assertEquals(List.of("own self x", "own y", "own x"), having("own"));
        assertEquals(List.of("timer 9", "timer 7", "timer 8", "timer 2"), having("timer"));
        tester.advance(Duration.ofMillis(1));
        assertEquals("timer 1", service().events.getLast());
        assertEquals(List.of(), errors);
    }

    private List<String> having(final String start)
    {
        return service().events.stream().filter(event -> event.startsWith(start)).toList();
    }

    @Test
    void shouldCountInTheServicesUnit()
    {
        begin(bridge -> bridge.timeUnit(TimeUnit.MICROSECONDS));
        send("timer 1 5");
        assertEquals(ChronoUnit.MICROS.between(Instant.EPOCH, tester.now()), service().cluster.time());
        tester.advance(Duration.ofNanos(5000));
        assertEquals(List.of("timer 1"), having("timer"));
        assertThrows(IllegalArgumentException.class, () -> tester.machine().timeUnit(TimeUnit.SECONDS));
    }

    @Test
    void shouldReportAnExceptionAndGoOnButStopWhenTheServiceTerminates()
    {
        send("throw this", "echo next");
        assertEquals(List.of("echo next"), pushed());
        assertEquals("throw this", errors.getFirst().getMessage());
        assertEquals(1, service().cluster.context().errorCounter().get());
        assertThrows(ClusterException.class, () -> service().cluster.scheduleTimer(1, 0), "outside of an event");
        assertThrows(StateMachineException.class, () -> send("terminate"));
        assertEquals(1, terminationCount.get());
    }

    @Test
    void shouldStopWhenTheServiceHasLostItsDriver()
    {
        try (BridgeDriver lost = new BridgeDriver(new ClusteredServiceContainer.Context()))
        {
            tester = new StateMachineTester<>(
                () -> new ServiceBridge(1, ScriptedService::new, context().aeron(lost.aeron())));
        }
        assertTrue(assertThrows(StateMachineException.class, () -> send("throw")).getMessage().contains("is gone"));
    }

    @Test
    void shouldLoadItsSnapshotWithADriverWhoseTermsAreShort()
    {
        try (MediaDriver small = MediaDriver.launchEmbedded(new MediaDriver.Context()
            .threadingMode(ThreadingMode.SHARED).ipcTermBufferLength(128 * 1024).dirDeleteOnShutdown(true));
            Aeron aeron = Aeron.connect(new Aeron.Context().aeronDirectoryName(small.aeronDirectoryName())
                .subscriberErrorHandler(RethrowingErrorHandler.INSTANCE)))
        {
            tester = new StateMachineTester<>(
                () -> new ServiceBridge(1, ScriptedService::new, context().aeron(aeron).snapshotChannel("aeron:ipc")));
            send("echo 1");
            assertTrue(tester.restart());
            send("echo 2");
            assertEquals("echo 2", pushed().getLast());
        }
    }

    @Test
    void shouldShareOnlyADriverWhoseDirectoryTheUserHasNamed()
    {
        assertTrue(BridgeDriver.isToShare(driver.aeron().context().aeronDirectoryName()));
        assertFalse(NamedDirectory.isChosen(new ClusteredServiceContainer.Context().aeronDirectoryName()));
    }

    @Test
    void shouldTellWhyASessionEnds()
    {
        send("echo");
        tester.closeSession();
        send("bye");
        assertEquals(List.of("bye"), pushed());
        send("echo");
        assertEquals(
            List.of("open 1", "close 1 CLIENT_ACTION", "open 2", "close 2 SERVICE_ACTION", "open 3"), service().events);
    }

    private void apply(final DirectBuffer command, final int length)
    {
        tester.apply(Arrays.copyOf(command.byteArray(), length));
    }

    @Tag("long")
    @Test
    void shouldSurviveAFalseGatewayAndEndItsSessionsWhenNoOtherTakesThem()
    {
        final DirectBuffer greeting = GatewayProtocol.greeting(new BridgeState.Gateway(0, "group"));
        assertArrayEquals(GatewayProtocol.MAGIC, tester.apply(greeting.byteArray()));
        final GatewayProtocol out = new GatewayProtocol();
        final int length = out.open(-2, -1, 102, "aeron:ipc", "ann".getBytes());
        IntStream.range(0, length).forEach(prefix -> apply(out.buffer, prefix));
        assertEquals(List.of(), service().events);
        assertEquals(2 * length, errors.size());
        apply(out.buffer, length);
        tester.closeSession();
        assertTrue(tester.restart());
        tester.advance(Duration.ofSeconds(19));
        assertEquals(List.of("open 1 ann"), service().events);
        tester.advance(Duration.ofSeconds(2));
        assertEquals(List.of("open 1 ann", "close 1 TIMEOUT"), service().events);
    }

    @Tag("long")
    @Test
    void shouldMakeAllCallsOnTheNodesThreadAlsoForASnapshotThatFillsItsPipe()
    {
        IntStream.range(0, 300).forEach(i -> send("keep " + "x".repeat(i * 20)));
        final ScriptedService first = service();
        assertTrue(tester.restart());
        assertTrue(first.isTerminated);
        assertEquals(first.events, service().events);
        send("count");
        assertEquals(List.of("count 301"), pushed());
        assertEquals(Set.of(Thread.currentThread()), first.threads);
        assertEquals(Set.of(Thread.currentThread()), service().threads);
        assertEquals(List.of(), errors);
    }

    @Test
    void shouldTakeSnapshotsOnAnotherThreadIfAsked()
    {
        begin(ServiceBridge::snapshotOnOwnThread);
        send("keep this");
        final ScriptedService first = service();
        assertTrue(tester.restart());
        assertEquals(first.events, service().events);
        assertTrue(first.threads.stream().anyMatch(thread -> "ukehi-service-snapshot".equals(thread.getName())));
    }

    @Test
    void shouldNameThePlaceWhenAServiceBlocksOnItsSnapshotThread()
    {
        begin(ServiceBridge::snapshotOnOwnThread);
        send("keep this");
        final Semaphore gate = new Semaphore(0);
        service().snapshotFault = publication -> gate.acquireUninterruptibly();
        final DelegatedTask task = (DelegatedTask)tester.machine().onTakeSnapshot();
        try
        {
            assertFalse(task.doWork(null));
            Await.await(gate::hasQueuedThreads);
            assertTrue(task.place().contains("is at " + getClass().getName()), task::place);
        }
        finally
        {
            gate.release();
            task.close();
        }
    }

    @Test
    void shouldHandOverMessagesInTheBuffersThatAeronUses()
    {
        send("keep short");
        assertTrue(assertInstanceOf(UnsafeBuffer.class, service().lastBuffer).byteBuffer().isDirect());
        assertEquals(ByteOrder.LITTLE_ENDIAN, service().lastBuffer.byteBuffer().order());
        send("keep " + "x".repeat(2000));
        assertNotNull(assertInstanceOf(UnsafeBuffer.class, service().lastBuffer).byteArray());
    }

    @Test
    void shouldDeliverTheFirstCommandOfAClientThatPerhapsOnlyTheLeaderRefuses()
    {
        send("keep refusing");
        tester.closeSession();
        send("keep this");
        assertEquals(List.of("open 2", "keep this", "close 2 SERVICE_ACTION"), service().events.subList(3, 6));
    }

    @Test
    void shouldRefuseAServiceThatWasStartedBefore()
    {
        final ScriptedService bean = new ScriptedService();
        final String message = assertThrows(StateMachineException.class,
            () -> new StateMachineTester<>(() -> new ServiceBridge(1, () -> bean, context()))).getMessage();
        assertTrue(message.contains("ScriptedService that was started before"), message);
    }

    @Test
    void shouldNameWhatOnlyAeronsContainerProvides()
    {
        send("archive");
        final String message = errors.getFirst().getMessage();
        assertTrue(message.matches(".*archiveContext\\(\\) at .*ScriptedService.java:\\d+.*"), message);
        assertThrows(IllegalArgumentException.class,
            () -> new ServiceBridge(1, ScriptedService::new, context().serviceId(1)));
    }

    @Test
    @Tag("long")
    void shouldRunAllEventsItselfIfEveryMemberDecides()
    {
        begin(ServiceBridge::decideOnEveryMember);
        shouldKeepTimersAndOwnMessagesOverASnapshot();
        send("bye");
        assertEquals("close 1 SERVICE_ACTION", service().events.getLast());
    }

    @Tag("long")
    @ParameterizedTest
    @CsvSource({"nothing, written nothing", "exception, no room", "claim, not committed", "closed, was closed",
        "reserved, reserved value"})
    void shouldKeepTheLogWhenASnapshotMayLackSomething(final String fault, final String error)
    {
        send("keep this");
        service().snapshotFault = publication ->
        {
            switch (fault)
            {
                case "exception" -> throw new IllegalStateException("no room");
                case "claim" -> publication.tryClaim(8, new BufferClaim());
                case "reserved" -> publication.offer(ScriptedService.ascii("x"), 0, 1, (term, offset, length) -> 1);
                case "closed" -> publication.close();
                default -> assertTrue(publication.isConnected());
            }
        };
        assertThrows(AssertionError.class, tester::restart);
        assertTrue(errors.getFirst().getMessage().contains(error), errors::toString);
        service().snapshotFault = null;
        assertTrue(tester.restart());
        assertEquals(List.of("open 1", "keep this"), service().events);
    }

    @Test
    void shouldReplayTheLogOfAServiceWithoutSnapshots()
    {
        begin(ServiceBridge::withoutSnapshots);
        send("keep this");
        assertFalse(tester.restart());
        assertEquals(List.of("open 1", "keep this"), service().events);
    }

    private void simulate(final Supplier<ScriptedService> factory, final int seeds)
    {
        simulate(factory, seeds, List.of("count", "self x", "timer 1 20", "due 2 3", "cancel 1", "claims"),
            ServiceBridge::compareMessages);
    }

    private void simulate(
        final Supplier<ScriptedService> factory,
        final int seeds,
        final List<String> messages,
        final UnaryOperator<ServiceBridge> options)
    {
        Simulate.check(new SimApplication()
        {
            @Override
            public StateMachine newStateMachine()
            {
                return options.apply(new ServiceBridge(1, factory, context()));
            }

            @Override
            public int encodeCommand(final RandomGenerator random, final MutableDirectBuffer buffer, final int offset)
            {
                return buffer.putStringWithoutLengthAscii(offset, messages.get(random.nextInt(messages.size())));
            }
        }, 1, seeds, 10_000);
    }

    @Tag("long")
    @Test
    void shouldRunInTheSimulator()
    {
        simulate(ScriptedService::new, 4);
    }

    @Tag("long")
    @Test
    void shouldRunInTheSimulatorWhenTheServiceClosesSessions()
    {
        final List<String> messages = new ArrayList<>(Collections.nCopies(30, "count"));
        messages.add("bye");
        simulate(ScriptedService::new, 30, messages, ServiceBridge::compareMessages);
    }

    @Tag("long")
    @Test
    void shouldLetTheSimulatorAcceptWhatOnlyTheLeaderDoesUnlessEveryMemberDecides()
    {
        final List<String> messages = new ArrayList<>(List.of("as-leader bye"));
        IntStream.range(0, 6).forEach(i -> Collections.addAll(messages, "leader", "echo", "leaders-timer", "self y",
            "as-leader self x", "as-leader timer 2 20", "as-leader cancel 1"));
        simulate(ScriptedService::new, 8, messages, bridge -> bridge);
        assertThrows(AssertionError.class,
            () -> simulate(ScriptedService::new, 4, List.of("leaders-timer"), ServiceBridge::decideOnEveryMember));
    }

    @Tag("long")
    @Test
    void shouldLetTheSimulatorFindASnapshotThatLeavesSomethingOut()
    {
        assertThrows(AssertionError.class, () -> simulate(() ->
        {
            final ScriptedService service = new ScriptedService();
            service.snapshotFault = publication -> publication.offer(new UnsafeBuffer(new byte[Integer.BYTES]));
            return service;
        }, 20));
    }

    @Test
    @Tag("long")
    void shouldWorkBehindOtherServicesAndReportWhatItLacks()
    {
        final StateMachineTester<StateMachine> wrapped = new StateMachineTester<>(
            () -> new ForwardingStateMachine(new ServiceBridge(1, ScriptedService::new, context()))
            {
                @Override
                public void onStart(final Services ofEngine)
                {
                    final InvocationHandler handler = (proxy, method, args) -> "report".equals(method.getName()) ?
                        errors.add((Throwable)args[0]) : method.invoke(ofEngine, args);
                    super.onStart((Services)Proxy.newProxyInstance(
                        getClass().getClassLoader(), new Class<?>[]{Services.class}, handler));
                }
            });
        wrapped.apply("count".getBytes());
        assertTrue(wrapped.restart());
        assertFalse(errors.isEmpty());
        errors.forEach(error -> assertTrue(error.getMessage().contains("in place of the node's"), error::toString));
    }

    /** The first term begins before the first decision, while the digest still covers the timers. */
    @Tag("long")
    @Test
    void shouldLetTheSimulatorAcceptATimerThatANewLeaderSets()
    {
        simulate(() -> new ScriptedService()
        {
            @Override
            public void onNewLeadershipTermEvent(
                final long termId, final long position, final long timestamp, final long termPosition,
                final int leaderId, final int logSessionId, final TimeUnit unit, final int appVersion)
            {
                if (Cluster.Role.LEADER == role)
                {
                    cluster.scheduleTimer(9, timestamp + 10);
                }
            }
        }, 4);
    }
}
