package io.ukehi.node;

import io.ukehi.client.AsyncClient;
import io.ukehi.client.ClientContext;
import io.ukehi.client.UkehiClient;
import io.ukehi.internal.os.Jvm;
import io.ukehi.raft.MemberState;
import io.ukehi.raft.ReadConsistency;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Kills the processes that send commands, and leaders too, with SIGKILL. The properties {@code ukehi.commands},
 * {@code ukehi.sender.kills} and {@code ukehi.kills} say how many commands, senders and leaders.
 */
@Tag("long")
@Timeout(value = 1, unit = TimeUnit.HOURS)
class DyingSendersProcessTest
{
    private static final int COMMANDS = Integer.getInteger("ukehi.commands", 40_000);
    private static final int SENDER_KILLS = Integer.getInteger("ukehi.sender.kills", 3);
    private static final int LEADER_KILLS = Integer.getInteger("ukehi.kills", 1);

    @TempDir
    private Path directory;
    private CounterCluster cluster;
    private UkehiClient watcher;
    private final List<Process> started = new ArrayList<>();

    private record Audit(long count, long repeatedCount, long highestId)
    {
    }

    @BeforeEach
    void start() throws IOException
    {
        cluster = new CounterCluster(directory, 3, 3).program(AuditProcess.class);
        cluster.startFirst();
        watcher = UkehiClient.connect(cluster.client());
    }

    @AfterEach
    void close()
    {
        started.forEach(sender -> sender.destroyForcibly().onExit().join());
        CloseHelper.closeAll(watcher, cluster);
    }

    private Audit audit()
    {
        final ByteBuffer answer = ByteBuffer.wrap(watcher.read(ReadConsistency.LINEARIZABLE, new byte[0]));
        return new Audit(answer.getLong(), answer.getLong(), answer.getLong());
    }

    private Process startSender(final long... ids) throws IOException
    {
        final ClientContext settings = cluster.client();
        final ProcessBuilder sender = Jvm.brief("-XX:+UseSerialGC").program(DyingSender.class,
            settings.aeronDirectoryName(), settings.endpoints(), directory.resolve("results-" + started.size()));
        LongStream.of(ids).forEach(id -> sender.command().add(Long.toString(id)));
        started.add(sender.inheritIO().redirectOutput(ProcessBuilder.Redirect.DISCARD).start());
        return started.getLast();
    }

    /** Starts the successor of a sender, or the first one. */
    private interface Starter
    {
        Process start(long highestId) throws IOException;
    }

    /** Kills senders and leaders at even distances in the first nine tenths of the ids, and waits for the last id. */
    private void run(final int senderCount, final int lastId, final Starter starter) throws Exception
    {
        final Process[] senders = new Process[senderCount];
        for (int i = 0; i < senderCount; i++)
        {
            senders[i] = starter.start(0);
        }
        int senderKills = 0;
        int leaderKills = 0;
        long highestAtKill = 0;
        while (Stream.of(senders).anyMatch(Process::isAlive))
        {
            final long highestId = audit().highestId;
            final double progress = highestId / (0.9 * lastId);
            // A sender that has not begun would die without a command in flight.
            if (senderKills < SENDER_KILLS && progress > (senderKills + 0.5) / SENDER_KILLS &&
                highestId > highestAtKill + 1000)
            {
                final int victim = senderKills++ % senderCount;
                assertTrue(senders[victim].isAlive(), "a sender has ended by itself");
                senders[victim].destroyForcibly().onExit().join();
                highestAtKill = audit().highestId;
                senders[victim] = starter.start(highestId);
            }
            else if (leaderKills < LEADER_KILLS && progress > (leaderKills + 0.3) / LEADER_KILLS &&
                watcher.leaderId() > 0 && watcher.clusterStatus(Duration.ofMillis(200)).members().stream()
                .filter(member -> MemberState.RECOVERING != member.state()).count() == 3)
            {
                final int leader = Math.max(1, watcher.leaderId());
                leaderKills++;
                cluster.kill(leader);
                cluster.start(leader);
            }
            Thread.sleep(5);
        }
        assertEquals(List.of(SENDER_KILLS, LEADER_KILLS), List.of(senderKills, leaderKills), cluster.complaints());
        Stream.of(senders).forEach(sender -> assertEquals(0, sender.exitValue()));
    }

    /** Passes on each result that any sender has learned. Returns their number. */
    private long readResults(final BiConsumer<Integer, Long> results) throws IOException
    {
        long count = 0;
        for (int i = 0; i < started.size(); i++)
        {
            final Path file = directory.resolve("results-" + i);
            final ByteBuffer bytes = ByteBuffer.wrap(Files.exists(file) ? Files.readAllBytes(file) : new byte[0]);
            for (; bytes.hasRemaining(); count++)
            {
                results.accept((int)bytes.getLong(), bytes.getLong());
            }
        }
        return count;
    }

    @Test
    void shouldApplyEachNumberOnceAndInOrderAndLoseNoReply() throws Exception
    {
        run(1, COMMANDS, highestId -> startSender(COMMANDS));

        final BitSet told = new BitSet();
        final long count = readResults((id, reply) ->
        {
            assertEquals((long)id, (long)reply, "the n-th command that was applied has the number n");
            told.set(id);
        });
        System.out.printf("name: %,d commands, %d senders and %d leaders killed, %,d replies told again%n",
            COMMANDS, SENDER_KILLS, LEADER_KILLS, count - told.cardinality());
        assertEquals(new Audit(COMMANDS, 0, COMMANDS), audit());
        assertEquals(COMMANDS, told.cardinality());
    }

    @Test
    void shouldApplyEachKeyOnceAndNeverContradictAnAnswer() throws Exception
    {
        // Some ids are barred before they are sent.
        final int lastId = COMMANDS + COMMANDS / 20;
        run(3, lastId, highestId -> startSender(lastId, Math.max(1, highestId - 2000)));

        final long[] results = new long[lastId + 1];
        try (AsyncClient client = AsyncClient.connect(cluster.client()))
        {
            IntStream.rangeClosed(1, lastId)
                .mapToObj(id -> DyingSender.submit(client, id).thenAccept(result -> results[id] = result))
                .toList().forEach(CompletableFuture::join);
        }
        final long count = readResults((id, result) -> assertEquals(results[id], (long)result, "key " + id));
        final long applied = LongStream.of(results).filter(result -> result > 0).distinct().count();
        System.out.printf("keys: %,d applied, %,d barred, %,d answers to senders, %d senders and %d leaders killed%n",
            applied, lastId - applied, count, SENDER_KILLS, LEADER_KILLS);

        assertEquals(List.of(applied, 0L), List.of(audit().count, audit().repeatedCount));
        assertEquals(lastId - applied, LongStream.of(results).filter(result -> DyingSender.NEVER == result).count());
        assertTrue(applied >= COMMANDS && applied < lastId, "some keys are barred, and few");
    }
}
