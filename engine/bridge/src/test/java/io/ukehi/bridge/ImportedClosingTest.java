package io.ukehi.bridge;

import io.aeron.cluster.service.ClusteredServiceContainer;
import io.ukehi.statemachine.CommandHeader;
import io.ukehi.statemachine.Reply;
import io.ukehi.statemachine.Services;
import io.ukehi.statemachine.SnapshotLoader;
import io.ukehi.statemachine.SnapshotTask;
import io.ukehi.statemachine.StateMachine;
import io.ukehi.testkit.StateMachineTester;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * A service closes a session in the first term after an import. Perhaps only the leader's service does that, so the
 * session must stay until the log shows whether the leader decides.
 */
@Timeout(120)
class ImportedClosingTest
{
    private static final String TERM_APPLIED = "term applied";
    private static final String CLOSED = "close 7 SERVICE_ACTION";
    private static BridgeDriver driver;

    private final List<Throwable> errors = new CopyOnWriteArrayList<>();
    private StateMachineTester<Member> tester;

    private static final class ClosingService extends ScriptedService
    {
        @Override
        public void onNewLeadershipTermEvent(
            final long term,
            final long position,
            final long timestamp,
            final long termBasePosition,
            final int leaderId,
            final int logSessionId,
            final TimeUnit timeUnit,
            final int appVersion)
        {
            cluster.closeClientSession(7);
        }
    }

    /** Starts a bridge from a snapshot with one session, and notes the end of a term's first entry as an event. */
    private final class Member implements StateMachine
    {
        private final ScriptedService service = new ClosingService();
        private final BridgeState snapshot = new BridgeState();
        private final ServiceBridge bridge;

        Member(final boolean isImport, final UnaryOperator<ServiceBridge> settings)
        {
            bridge = settings.apply(new ServiceBridge(1, () -> service, new ClusteredServiceContainer.Context()
                .aeron(driver.aeron()).errorHandler(errors::add).snapshotChannel("aeron:ipc?term-length=64k")));
            snapshot.isImport = isImport;
            snapshot.add(new BridgeSession(null, 7, 0, BridgeSession.ANY_GATEWAY, "aeron:ipc", new byte[0]));
            snapshot.nextSessionId = 8;
        }

        @Override
        public void onStart(final Services services)
        {
            bridge.onStart(services);
            final SnapshotLoader loader = bridge.onLoadSnapshot();
            snapshot.records().forEach(record -> loader.onRecord(record, 0, record.capacity()));
            loader.onEnd();
        }

        @Override
        public void onNewTerm(final CommandHeader header)
        {
            bridge.onNewTerm(header);
            service.events.add(TERM_APPLIED);
        }

        @Override
        public void onCommand(
            final CommandHeader header, final DirectBuffer buffer, final int offset, final int length,
            final Reply reply)
        {
            bridge.onCommand(header, buffer, offset, length, reply);
        }

        @Override
        public void onTimer(final CommandHeader header, final long timerId)
        {
            bridge.onTimer(header, timerId);
        }

        @Override
        public long stateDigest()
        {
            return bridge.stateDigest();
        }
    }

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

    @AfterEach
    void checkErrors()
    {
        assertEquals(List.of(), errors);
    }

    private void begin(final boolean isImport, final UnaryOperator<ServiceBridge> settings)
    {
        tester = new StateMachineTester<>(() -> new Member(isImport, settings));
        tester.advance(Duration.ofMillis(1));
    }

    private void assertEvents(final String... events)
    {
        assertEquals(List.of(events), tester.machine().service.events);
    }

    @Test
    void shouldLeaveTheClosingToTheFirstDecision()
    {
        begin(true, ServiceBridge::keepSessions);
        assertEvents(TERM_APPLIED, CLOSED);

        // A member that took a later snapshot for an import would not know that the leader decides.
        final List<DirectBuffer> records = new ArrayList<>();
        final SnapshotTask task = tester.machine().bridge.onTakeSnapshot();
        assertTrue(task.doWork((buffer, offset, length) -> records.add(buffer)));
        task.close();
        final BridgeState loaded = new BridgeState();
        loaded.load(null, records.getFirst(), 0, records.getFirst().capacity());
        assertTrue(loaded.isDecided);
        assertFalse(loaded.isImport);
    }

    @Test
    void shouldCloseBeforeTheFirstCommandIfNoLeaderDecides()
    {
        begin(true, ServiceBridge::decideOnEveryMember);
        assertEvents(TERM_APPLIED);
        tester.apply("keep this".getBytes());
        assertEvents(TERM_APPLIED, CLOSED, "open 8", "keep this");
    }

    /** The timer is the one that would end the session for want of a gateway. */
    @Test
    @Tag("long")
    void shouldCloseBeforeTheFirstTimerIfNoLeaderDecides()
    {
        begin(true, ServiceBridge::decideOnEveryMember);
        assertEvents(TERM_APPLIED);
        tester.advance(Duration.ofMinutes(1));
        assertEvents(TERM_APPLIED, CLOSED);
    }

    @Test
    void shouldCloseAtOnceAfterASnapshotThatAnOlderMemberMayHaveToo()
    {
        begin(false, ServiceBridge::keepSessions);
        assertEvents(CLOSED, TERM_APPLIED);
    }
}
