package io.ukehi.table;

import io.ukehi.statemachine.Services;
import io.ukehi.statemachine.SessionEnd;
import io.ukehi.table.RefusedException.Reason;
import java.util.List;
import java.util.stream.LongStream;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import static io.ukehi.table.ScriptedMachine.key;
import static io.ukehi.table.ScriptedMachine.put;
import static io.ukehi.table.TableMachineTest.assertFails;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Timers, messages and sessions in commands and events that may be refused. */
class DeferredServicesTest
{
    private static final UnsafeBuffer MESSAGE = new UnsafeBuffer(new byte[]{1, 2, 3});

    private final ScriptedMachine machine = new ScriptedMachine();
    private final Services services = machine.services();
    private final List<String> calls = machine.engine.calls;
    private final Runnable grow = () -> put(machine.table, key(1), new byte[100]);

    @AfterEach
    void stop()
    {
        machine.close();
    }

    private void open(final long sessionId)
    {
        machine.during(machine.table::size, () -> machine.onSessionOpened(sessionId, 0));
    }

    private void useAll()
    {
        assertFalse(services.cancel(1));
        assertTrue(services.schedule(1, 50) && services.schedule(2, 60) && services.cancel(2));
        assertFalse(services.cancel(2));
        assertEquals(0, services.lastPublished(8));
        assertEquals(1, services.publish(8, MESSAGE, 0, 1));
        assertEquals(2, services.publish(8, MESSAGE, 1, 1));
        assertEquals(2, services.lastPublished(8));
        assertEquals(Services.NO_SESSION, services.push(4, MESSAGE, 0, 1));
        assertEquals(1, services.push(5, MESSAGE, 0, 3));
        assertTrue(services.close(5));
        assertFalse(services.close(5) || services.close(4));
        assertEquals(2, services.push(5, MESSAGE, 0, 0));
        assertEquals(List.of(), calls);
    }

    @Test
    void shouldCallTheEngineOnlyWhenTheCommandIsNotRefused()
    {
        open(5);
        final long digest = machine.stateDigest();
        assertEquals(Reason.BY_STATE_MACHINE, machine.command(() ->
        {
            useAll();
            throw new RefusedException("no");
        }));
        machine.onStateLimit(0);
        assertEquals(Reason.STATE_LIMIT, machine.command(this::useAll));
        assertEquals(digest, machine.stateDigest());

        machine.onStateLimit(Long.MAX_VALUE);
        assertNull(machine.command(this::useAll));
        assertEquals(List.of("schedule 1 50", "schedule 2 60", "cancel 2 0", "publish 8 1", "publish 8 2", "push 5 3",
            "close 5 0", "push 5 0"), calls);
        machine.command(() -> assertEquals(Services.NO_SESSION, services.push(5, MESSAGE, 0, 1)));
        assertEquals(72 + 80, machine.stateSize());
    }

    @Test
    void shouldSendNothingToASessionWhenItHasEnded()
    {
        open(5);
        machine.during(
            () -> assertEquals(Services.NO_SESSION, services.push(5, MESSAGE, 0, 1)),
            () -> machine.onSessionClosed(5, 0, SessionEnd.EXPIRED));
        assertEquals(0, machine.stateSize());
    }

    @Test
    void shouldRefuseOnlyNewTimersWhenTheirLimitIsReached()
    {
        machine.engine.timerLimit = 2;
        assertNull(machine.command(() ->
        {
            assertTrue(services.schedule(1, 1) && services.schedule(2, 1));
            assertFalse(services.schedule(3, 1));
            assertTrue(services.schedule(2, 2) && services.cancel(1) && services.schedule(3, 1));
            assertTrue(services.schedule(Services.SPARE_TIMER_ID, 1));
        }));
    }

    @Test
    void shouldRefuseOnlyNewTopicsWhenTheirLimitIsReached()
    {
        machine.engine.calls = null;
        assertNull(machine.command(() ->
        {
            LongStream.range(0, Services.MAX_TOPICS).forEach(topic -> services.publish(topic, MESSAGE, 0, 1));
            assertEquals(Services.TOPIC_LIMIT, services.publish(-1, MESSAGE, 0, 1));
            assertEquals(2, services.publish(0, MESSAGE, 0, 1));
        }));
    }

    @Test
    void shouldRefuseACommandWhenItSendsWithoutEnd()
    {
        final UnsafeBuffer message = new UnsafeBuffer(new byte[1 << 20]);
        assertEquals(Reason.WRITE_LIMIT, machine.command(() ->
            LongStream.range(0, 16).forEach(i -> services.publish(1, message, 0, message.capacity()))));
        assertEquals(List.of(), calls);
    }

    @Test
    void shouldHaveRoomToSetARefusedTimerAgainWhenTheStateIsFull()
    {
        machine.command(() -> services.schedule(7, 10));
        machine.onStateLimit(0);
        machine.afterRefusal = () -> assertTrue(!services.cancel(7) && services.schedule(7, 20));
        machine.during(grow, () -> machine.onTimer(machine.engine, 7));
        assertEquals(List.of("TIMER 7 STATE_LIMIT"), machine.refusedEvents);
        assertEquals(List.of("schedule 7 10", "schedule 7 20"), calls);
        assertEquals(0, machine.table.size());
    }

    @Test
    void shouldUndoEventsAndTheirHooksButKeepTheSessionsWhenTheStateIsFull()
    {
        machine.onStateLimit(0);
        machine.afterRefusal = grow;
        open(4);
        machine.during(grow, () -> machine.onSessionOpened(5, 0));
        machine.during(grow, () -> machine.onNewTerm(machine.engine));
        assertNull(machine.command(() -> assertEquals(1, services.push(5, MESSAGE, 0, 1))));
        machine.during(grow, () -> machine.onSessionClosed(5, 0, SessionEnd.EXPIRED));
        assertEquals(
            List.of("SESSION_OPENED 5 STATE_LIMIT", "NEW_TERM 3 STATE_LIMIT", "SESSION_CLOSED 5 STATE_LIMIT"),
            machine.refusedEvents);
        assertEquals(80, machine.stateSize());
    }

    @Test
    void shouldLeaveNoRoomInAFullStateWhenASessionEnds()
    {
        machine.onStateLimit(0);
        open(4);
        machine.during(() -> put(machine.table, key(1), new byte[0]), () -> machine.onSessionClosed(4, 0));
        assertEquals(0, machine.stateSize());
    }

    @Test
    void shouldStopWhenTheEngineGivesAnotherResultThanTheCommandGot()
    {
        machine.engine.publish(8, MESSAGE, 0, 1);
        assertFails(IllegalStateException.class, "must not use the services itself",
            () -> machine.command(() -> services.publish(8, MESSAGE, 0, 1)));
    }
}
