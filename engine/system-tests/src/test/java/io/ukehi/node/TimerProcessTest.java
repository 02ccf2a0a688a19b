package io.ukehi.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.client.UkehiClient;
import io.ukehi.client.UkehiClientException;
import io.ukehi.raft.ReadConsistency;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Timers come due while one leader after another is killed: how many timers and kills is for {@code ukehi.timers} (up
 * to a million) and {@code ukehi.kills} to say.
 */
@Tag("long")
@Timeout(value = 1, unit = TimeUnit.HOURS)
class TimerProcessTest
{
    private static final int SIZE = 3;
    private static final int TIMERS = Integer.getInteger("ukehi.timers", 50_000);
    private static final int KILLS = Integer.getInteger("ukehi.kills", 2);
    private static final int PER_COMMAND = 500;
    private static final long SECOND_NS = TimeUnit.SECONDS.toNanos(1);
    /** All timers are set before the first one is due. */
    private static final long SETTING_NS = 5 * SECOND_NS + TIMERS * 20_000L;
    private static final long FIRING_NS = (1 + 2 * KILLS) * SECOND_NS;

    private final UnsafeBuffer command = new UnsafeBuffer(new byte[TimerProcess.COMMAND_LENGTH]);
    private final ExpandableArrayBuffer answer = new ExpandableArrayBuffer(TimerProcess.ANSWER_LENGTH);

    @TempDir
    private Path directory;

    private void set(final UkehiClient client)
    {
        for (int id = 0; id < TIMERS; id += PER_COMMAND)
        {
            command.putLong(0, id);
            command.putLong(Long.BYTES, Math.min(PER_COMMAND, TIMERS - id));
            command.putLong(2 * Long.BYTES, SETTING_NS);
            command.putLong(3 * Long.BYTES, FIRING_NS);
            client.request(command, 0, command.capacity(), answer);
        }
    }

    /** Number of timers that have fired at a member that the client knows. */
    private long fired(final UkehiClient client)
    {
        client.read(ReadConsistency.ANY_AGE, UkehiClient.ANY_MEMBER, new UnsafeBuffer(new byte[1]), 0, 1, answer);
        return answer.getLong(0);
    }

    private int kill(final CounterCluster cluster, final UkehiClient client) throws Exception
    {
        int kills = 0;
        long fired = 0;
        while (fired < TIMERS)
        {
            final int leader = client.leaderId();
            if (kills < KILLS && leader > 0 && fired > TIMERS * (kills + 0.5) / KILLS)
            {
                cluster.kill(leader);
                kills++;
                Thread.sleep(300);
                cluster.start(leader);
            }
            Thread.sleep(5);
            // A command that sets no timers. A client that sends none may learn of an election late.
            command.putLong(Long.BYTES, 0);
            client.request(command, 0, command.capacity(), answer);
            fired = answer.getLong(0);
        }
        return kills;
    }

    @Test
    void shouldFireEachTimerOnceAndInTurnOnEveryMemberWhenLeadersAreKilled() throws Exception
    {
        try (CounterCluster cluster = new CounterCluster(directory, SIZE, SIZE).program(TimerProcess.class))
        {
            cluster.startFirst();
            try (UkehiClient client = UkehiClient.connect(cluster.client()))
            {
                final long beganNs = System.nanoTime();
                set(client);
                final double setS = (System.nanoTime() - beganNs) / 1e9;
                assertTrue(setS * SECOND_NS < SETTING_NS, "this machine sets timers too slowly: " + setS + " s");
                final int kills = kill(cluster, client);
                final long digest = check(cluster, 1);
                for (int id = 2; id <= SIZE; id++)
                {
                    assertEquals(digest, check(cluster, id), "order and indexes at member " + id);
                }
                System.out.printf("%,d timers set in %.1f s, %d leaders killed, each fired once and in turn on %d " +
                    "members, %.1f s in all%n", TIMERS, setS, kills, SIZE, (System.nanoTime() - beganNs) / 1e9);
                assertEquals(KILLS, kills);
            }
        }
    }

    /** Waits until all timers have fired at a member, and returns its digest. */
    private long check(final CounterCluster cluster, final int id) throws Exception
    {
        try (UkehiClient client = UkehiClient.openForQueries(
            cluster.client(id).messageTimeoutNs(30 * SECOND_NS)))
        {
            while (fired(client) < TIMERS)
            {
                Thread.sleep(20);
            }
        }
        catch (final UkehiClientException ex)
        {
            throw new AssertionError("member " + id + " does not answer; printed were:" + cluster.complaints(), ex);
        }
        assertEquals(TIMERS, answer.getLong(0), "member " + id);
        assertEquals(0, answer.getLong(Long.BYTES), "timers that fired twice or out of turn at member " + id);
        return answer.getLong(2 * Long.BYTES);
    }
}
