package io.ukehi.internal.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.codecs.client.Consistency;
import io.ukehi.internal.statemachine.PushReader;
import io.ukehi.internal.statemachine.Pushes;
import io.ukehi.statemachine.Services;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/** What a state machine has sent, over snapshots and restarts. */
class ReplicaPushTest extends PushHarness
{
    private static String readAll(final PushReader reader)
    {
        final StringBuilder read = new StringBuilder();
        for (int found = reader.poll(); PushReader.NONE != found; found = reader.poll())
        {
            read.append(reader.number()).append(PushReader.MISSED == found ? ".." + reader.missedTo() + " missed " :
                reader.buffer().getStringWithoutLengthAscii(reader.offset(), reader.length()) + " ");
            reader.next();
        }
        return read.toString().trim();
    }

    @Test
    void shouldSendFromCommandsAndFromEventsOfSessions()
    {
        start();
        open();
        send("a");
        send("b");
        final Pushes pushes = replica.pushes();
        assertEquals("1hello 2a 3b", readAll(PushReader.ofSession(pushes, session, 1)));
        assertEquals("1a 2b", readAll(PushReader.ofTopic(pushes, TOPIC, 1)));
        replica.gate().close(ALICE, false);
        settle();
        assertEquals(List.of(1L, 2L, 3L, Services.NO_SESSION), echo.numbers);
        assertEquals("", readAll(PushReader.ofSession(pushes, session, 1)));
        assertEquals("3left", readAll(PushReader.ofTopic(pushes, TOPIC, 3)));
    }

    @Test
    void shouldHaveTheSameMessagesAfterAStartFromASnapshot()
    {
        start();
        open();
        for (int i = 0; i < 130; i++)
        {
            send("m" + i);
        }
        for (int i = 0; i < 100; i++)
        {
            cycle();
        }
        assertEquals(100, replica.snapshotIndex());
        assertTrue(replica.pushes().keptBytes() <= retention, "kept " + replica.pushes().keptBytes());
        final String toSession = readAll(PushReader.ofSession(replica.pushes(), session, 1));
        final String toTopic = readAll(PushReader.ofTopic(replica.pushes(), TOPIC, 1));
        final long digest = replica.stateDigest();
        assertNotEquals(1 + replica.sessions().digest(), digest);
        replica.stop();
        disk = disk.afterKill();
        retention = 0;
        start();
        assertEquals(digest, replica.stateDigest());
        assertEquals(toSession, readAll(PushReader.ofSession(replica.pushes(), session, 1)));
        assertEquals(toTopic, readAll(PushReader.ofTopic(replica.pushes(), TOPIC, 1)));
        assertTrue(toTopic.startsWith("1.."), toTopic);
        assertTrue(toTopic.endsWith(" 130m129"), toTopic);
    }

    @Test
    void shouldFailTheQueryAndSendNothingWhenItSendsAMessage()
    {
        start();
        replica.query(1, 1, Consistency.STALE, Long.MAX_VALUE, new UnsafeBuffer(new byte[1]), 0, 1);
        settle();
        assertInstanceOf(IllegalStateException.class, queryFailure.getCause());
        assertEquals(0, replica.pushes().lastOfTopic(TOPIC));
    }
}
