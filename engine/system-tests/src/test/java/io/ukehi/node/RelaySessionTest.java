package io.ukehi.node;

import static io.ukehi.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.Await;
import io.ukehi.statemachine.CommandHeader;
import io.ukehi.statemachine.Reply;
import io.ukehi.statemachine.SessionEnd;
import io.ukehi.statemachine.StateMachine;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** When the session of a relay's program ends. It expires, so that the program keeps its locks. */
@Tag("long")
@Timeout(120)
class RelaySessionTest extends RelayFixture
{
    private final Map<Long, SessionEnd> ends = new ConcurrentHashMap<>();
    private volatile long lastSession;

    @Override
    NodeContext settings(final NodeContext context)
    {
        return context.sessionTimeout(Duration.ofSeconds(3)).stateMachine(new StateMachine()
        {
            @Override
            public void onCommand(
                final CommandHeader header, final DirectBuffer buffer, final int offset, final int length,
                final Reply reply)
            {
                lastSession = header.sessionId();
            }

            @Override
            public void onSessionClosed(final long sessionId, final long clusterTimeNs, final SessionEnd reason)
            {
                ends.put(sessionId, reason);
            }
        });
    }

    private RelayProgram attachAndSend()
    {
        final RelayProgram program = attach(0, "resumed 0");
        program.command(1, "");
        program.expect("1 APPLIED");
        return program;
    }

    private SessionEnd awaitEnd()
    {
        await(() -> ends.containsKey(lastSession));
        return ends.get(lastSession);
    }

    @Test
    void shouldAbandonTheSessionOfASilentProgramAndKeepItsReplies()
    {
        final RelayProgram program = attachAndSend();
        assertEquals(SessionEnd.EXPIRED, awaitEnd());
        program.expect("CLUSTER_LOST 0");
        assertTrue(program.text.contains("no Confirm"), program.text);
        attach(0, "1 APPLIED", "resumed 1");
    }

    @Test
    void shouldLetTheOldSessionExpireAndKeepTheNewOneWhileItsProgramLives()
    {
        attachAndSend().close();
        final RelayProgram program = attach(1, "resumed 1");
        await(Await.polling(() -> assertNull(program.poll()), () -> ends.containsKey(lastSession)));
        assertEquals(SessionEnd.EXPIRED, awaitEnd());
        // Together with the expiry, these heartbeats take longer than a session timeout.
        assertOnlyHeartbeats(program);
        program.command(2, "");
        program.expect("2 APPLIED");
    }

    @Test
    void shouldLetAProgramWaitThatHasLeftManySessions()
    {
        relay.close();
        cluster.stop(1);
        cluster.settings(context -> settings(context).sessionTimeout(Duration.ofHours(1))).start(1);
        relay = new Running(RelayProgram.STREAM_ID);
        for (int number = 1; number <= 32; number++)
        {
            try (RelayProgram program = attach(number - 1, "resumed " + (number - 1)))
            {
                program.command(number, "");
                program.expect(number + " APPLIED");
                program.command(number, "");
                program.expect("NUMBER_TOO_LOW " + number);
            }
        }
        assertOnlyHeartbeats(attach(32));
    }

    private static void assertOnlyHeartbeats(final RelayProgram program)
    {
        for (int i = 0; i < 15; i++)
        {
            program.hasCluster = null;
            await(Await.polling(() -> assertNull(program.poll()), () -> Boolean.TRUE.equals(program.hasCluster)));
        }
    }

    @Test
    void shouldLetTheSessionExpireWhenTheRelayStops()
    {
        attachAndSend();
        relay.close();
        assertEquals(SessionEnd.EXPIRED, awaitEnd());
    }

    @Test
    void shouldLetTheSessionExpireWhenAnotherRelayTakesTheName()
    {
        final RelayProgram program = attachAndSend();
        new Running(RelayProgram.STREAM_ID + 2);
        program.expect("OTHER_SENDER 0");
        assertEquals(SessionEnd.EXPIRED, awaitEnd());
    }

    @Test
    void shouldTellTheProgramThatItsSessionHasEndedWhileTheRelayWasPaused()
    {
        // An external driver might drop the relay during the pause, and then the program would hear nothing.
        relay.close();
        relay = new Running(RelayProgram.STREAM_ID, driverName + "2", false, cluster.endpoints());
        aeron = connect(driverName + "2");
        final RelayProgram program = attachAndSend();
        relay.cycle.lock();
        try
        {
            awaitEnd();
        }
        finally
        {
            relay.cycle.unlock();
        }
        program.expect("CLUSTER_LOST 0");
        assertTrue(program.text.contains("has not renewed"), program.text);
        attach(1, "resumed 1");
    }
}
