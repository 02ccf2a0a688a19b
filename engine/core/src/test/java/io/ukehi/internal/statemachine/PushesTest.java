package io.ukehi.internal.statemachine;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.internal.os.DirectBuffers;
import io.ukehi.statemachine.KeptRecords;
import io.ukehi.statemachine.Services;
import io.ukehi.statemachine.SnapshotLoader;
import io.ukehi.statemachine.SnapshotTask;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Small pages, so that messages often go to the next one. */
class PushesTest
{
    private static final int PAGE_LENGTH = 512;
    private static final int MAX_LENGTH = 200;
    private static final int OVERHEAD = 28;

    private final Pushes pushes = new Pushes(MAX_LENGTH, PAGE_LENGTH);
    private long index;

    private long publish(final long topic, final String text)
    {
        final UnsafeBuffer buffer = new UnsafeBuffer(new byte[text.length() + 3]);
        buffer.putStringWithoutLengthAscii(3, text);
        return pushes.publish(topic, ++index, buffer, 3, text.length());
    }

    private static List<String> readAll(final PushReader reader)
    {
        final List<String> read = new ArrayList<>();
        for (int found = reader.poll(); PushReader.NONE != found; found = reader.poll())
        {
            if (PushReader.LATER == found)
            {
                continue;
            }
            read.add(PushReader.MISSED == found ? "missed " + reader.number() + ".." + reader.missedTo() :
                reader.number() + " " + reader.buffer().getStringWithoutLengthAscii(reader.offset(), reader.length()));
            reader.next();
        }
        return read;
    }

    @Test
    void shouldNumberTheMessagesOfEachTopicAndSession()
    {
        assertEquals(1, publish(5, "a"));
        assertEquals(1, publish(6, "b"));
        assertEquals(2, publish(5, "c"));
        assertEquals(1, pushes.push(5, 9, new UnsafeBuffer(new byte[]{'d'}), 0, 1));
        assertEquals(List.of("1 a", "2 c"), readAll(PushReader.ofTopic(pushes, 5, 0)));
        assertEquals(List.of("2 c"), readAll(PushReader.ofTopic(pushes, 5, 2)));
        assertEquals(List.of("1 b"), readAll(PushReader.ofTopic(pushes, 6, 1)));
        assertEquals(List.of("1 d"), readAll(PushReader.ofSession(pushes, 5, 1)));
        assertEquals(List.of(), readAll(PushReader.ofSession(pushes, 6, 1)));
    }

    @Test
    void shouldPassOverOtherMessagesWhenThereIsAFilter()
    {
        for (int i = 1; i <= 3000; i++)
        {
            publish(5, "k" + i + (0 == i % 1500 ? "yes" : "no"));
        }
        final PushReader reader = PushReader.ofTopic(pushes, 5, 1);
        reader.filter(5, new UnsafeBuffer("yes".getBytes()));
        assertEquals(PushReader.LATER, reader.poll());
        assertEquals(List.of("1500 k1500yes", "3000 k3000yes"), readAll(reader));
        assertEquals(3001, reader.number());
        publish(5, "k1");
        assertEquals(PushReader.NONE, reader.poll());
        assertEquals(3002, reader.number());
    }

    @Test
    void shouldGoBackToTheMark()
    {
        publish(5, "a");
        publish(5, "b");
        publish(5, "c");
        final PushReader reader = PushReader.ofTopic(pushes, 5, 2);
        reader.mark();
        assertEquals(List.of("2 b", "3 c"), readAll(reader));
        reader.reset();
        assertEquals(List.of("2 b", "3 c"), readAll(reader));
    }

    private static void push(final Pushes member, final long session, final long at, final String text)
    {
        member.push(session, at, new UnsafeBuffer(text.getBytes()), 0, text.length());
    }

    @Test
    void shouldContinueAtTheSameEntryWhenAnotherMemberHasSentOtherMessages()
    {
        final Pushes follower = new Pushes(MAX_LENGTH, PAGE_LENGTH);
        pushes.mayBeUnequal = true;
        follower.mayBeUnequal = true;
        push(pushes, 5, 1, "of the leader");
        for (final Pushes member : List.of(pushes, follower))
        {
            push(member, 5, 2, "a");
            push(member, 5, 2, "b");
            push(member, 5, 7, "c");
        }
        assertEquals(pushes.digest(), follower.digest());
        final PushReader reader = PushReader.ofSession(pushes, 5, 1);
        assertEquals(List.of("1024 of the leader", "2048 a", "2049 b", "7168 c"), readAll(reader));
        assertEquals(List.of("2048 a", "2049 b", "7168 c"), readAll(PushReader.ofSession(follower, 5, 1025)));
        assertEquals(List.of("2049 b", "7168 c"), readAll(PushReader.ofSession(follower, 5, 2049)));
        assertEquals(List.of("7168 c"), readAll(PushReader.ofSession(follower, 5, 7000)));
        IntStream.range(0, 5000).forEach(i -> push(pushes, 5, 8, "many of the leader"));
        follower.term++;
        push(follower, 5, 9, "d");
        assertEquals(1, readAll(PushReader.ofSession(follower, 5, pushes.lastOfSession(5) + 1)).size());
    }

    @Test
    void shouldTellAGapFromADroppedMessageAlsoAfterASnapshot()
    {
        pushes.mayBeUnequal = true;
        pushes.limit(2 * (OVERHEAD + 1));
        push(pushes, 5, 1, "a");
        push(pushes, 6, 2, "b");
        push(pushes, 6, 3, "c");
        push(pushes, 5, 4, "d");
        final Pushes loaded = new Pushes(MAX_LENGTH, PAGE_LENGTH);
        loaded.mayBeUnequal = true;
        final SnapshotLoader loader = loaded.load();
        assertTrue(pushes.freeze().doWork(KeptRecords.into(loader)));
        loader.onEnd();
        for (final Pushes member : List.of(pushes, loaded))
        {
            assertEquals(List.of("4096 d"), readAll(PushReader.ofSession(member, 5, 1025)));
            assertEquals(List.of("missed 1024..4095", "4096 d"), readAll(PushReader.ofSession(member, 5, 1024)));
        }
    }

    private String find(final long topic, final long fromIndex)
    {
        final PushSearch search = new PushSearch(pushes, topic, fromIndex);
        int found = search.poll();
        while (PushSearch.LATER == found)
        {
            found = search.poll();
        }
        return PushSearch.FOUND == found ? "" + search.number() : "from " + search.firstIndex();
    }

    @Test
    void shouldFindTheFirstMessageOfAnEntryOrALaterOne()
    {
        for (int i = 0; i < 2000; i++)
        {
            publish(5, "a");
            publish(6, "b");
        }
        assertEquals("1", find(5, 1));
        assertEquals("2", find(5, 2));
        assertEquals("2", find(5, 3));
        assertEquals("from 2", find(6, 1), "it began later");
        assertEquals("1", find(6, 2));
        assertEquals("2000", find(6, 4000));
        assertEquals("2001", find(6, 4001));
        assertEquals("1", find(7, 5));
        pushes.limit(10 * (OVERHEAD + 1));
        publish(6, "c");
        assertEquals(3991, pushes.droppedIndex());
        assertEquals("from 3992", find(5, 3991));
        assertEquals("1997", find(5, 3992));
        assertEquals("from 3992", find(6, 5));
        assertEquals("1996", find(6, 3992));
        pushes.limit(0);
        publish(6, "d");
        assertEquals("from 4002", find(5, 4001));
        assertEquals("2001", find(5, 4002));
    }

    @Test
    void shouldSayWhichMessagesWereDroppedBeforeTheyWereRead()
    {
        pushes.limit(3 * (OVERHEAD + 1));
        final PushReader early = PushReader.ofTopic(pushes, 5, 1);
        publish(5, "a");
        assertEquals(List.of("1 a"), readAll(early));
        for (final String text : List.of("b", "c", "d", "e", "f"))
        {
            publish(5, text);
        }
        assertEquals(3 * (OVERHEAD + 1), pushes.keptBytes());
        assertEquals(3, pushes.droppedIndex());
        assertEquals(List.of("missed 2..3", "4 d", "5 e", "6 f"), readAll(early));
        for (int i = 0; i < 3; i++)
        {
            publish(6, "x");
        }
        assertEquals(List.of("missed 4..6"), readAll(PushReader.ofTopic(pushes, 5, 4)));
        assertEquals(List.of(), readAll(early));
        assertEquals(7, publish(5, "g"), "the number goes on");
        assertEquals(List.of("7 g"), readAll(early));
    }

    @Test
    void shouldKeepTheNewestMessageWhateverTheLimit()
    {
        pushes.limit(0);
        publish(5, "a");
        publish(5, "b");
        assertEquals(List.of("missed 1..1", "2 b"), readAll(PushReader.ofTopic(pushes, 5, 1)));
    }

    @Test
    void shouldForgetTheNumbersOfAnEndedSession()
    {
        final long before = pushes.digest();
        pushes.limit(0);
        pushes.push(7, 1, new UnsafeBuffer(new byte[1]), 0, 1);
        pushes.closeSession(7);
        assertEquals(List.of(), readAll(PushReader.ofSession(pushes, 7, 1)));
        assertNotEquals(before, pushes.digest(), "the message is still there");
    }

    @Test
    void shouldRefuseWhatIsTooMuch()
    {
        final UnsafeBuffer buffer = new UnsafeBuffer(new byte[MAX_LENGTH + 1]);
        assertThrows(IllegalArgumentException.class, () -> pushes.publish(1, 1, buffer, 0, MAX_LENGTH + 1));
        assertThrows(IllegalArgumentException.class, () -> pushes.push(1, 1, buffer, 0, -1));
        for (int topic = 0; topic < Services.MAX_TOPICS; topic++)
        {
            assertEquals(1, pushes.publish(topic, 1, buffer, 0, 0));
        }
        assertEquals(Services.TOPIC_LIMIT, pushes.publish(-1, 1, buffer, 0, 0));
        assertEquals(2, pushes.publish(0, 1, buffer, 0, MAX_LENGTH));
    }

    @Test
    void shouldWriteNothingWhenThereWereNoMessages()
    {
        assertNull(pushes.freeze());
        assertEquals(0, pushes.digest());
        pushes.limit(5);
        assertTrue(null != pushes.freeze(), "a limit of its own is state");
    }

    /** The same messages in plain lists. */
    private static final class Model
    {
        record Message(int kind, long id, long number, byte[] bytes)
        {
        }

        final List<Message> kept = new ArrayList<>();
        final Map<Long, Long> last = new HashMap<>();
        long bytes;

        void send(final int kind, final long id, final byte[] content, final int limit)
        {
            final long number = last.merge(10 * id + kind, 1L, Long::sum);
            kept.add(new Message(kind, id, number, content));
            bytes += OVERHEAD + content.length;
            while (bytes > limit && kept.size() > 1)
            {
                bytes -= OVERHEAD + kept.removeFirst().bytes.length;
            }
        }

        List<String> read(final int kind, final long id, final long from)
        {
            final List<String> read = new ArrayList<>();
            final long end = last.getOrDefault(10 * id + kind, 0L);
            final List<Message> ofStream = kept.stream()
                .filter(message -> message.kind == kind && message.id == id).toList();
            final long first = ofStream.isEmpty() ? end + 1 : ofStream.getFirst().number;
            if (from < first)
            {
                read.add("missed " + from + ".." + (first - 1));
            }
            ofStream.stream().filter(message -> message.number >= from).forEach(message ->
                read.add(message.number + " " + new UnsafeBuffer(message.bytes).getStringWithoutLengthAscii(
                    0, message.bytes.length)));
            return read;
        }
    }

    private static byte[] randomText(final SplittableRandom random)
    {
        final byte[] bytes = new byte[random.nextInt(5) > 0 ? random.nextInt(20) : random.nextInt(MAX_LENGTH + 1)];
        for (int i = 0; i < bytes.length; i++)
        {
            bytes[i] = (byte)random.nextInt('a', 'z' + 1);
        }
        return bytes;
    }

    /** Writes records that have room for a few bytes at a time, while the original goes on. */
    private static List<byte[]> write(final SnapshotTask task, final SplittableRandom random, final Runnable meanwhile)
    {
        final List<byte[]> records = new ArrayList<>();
        final boolean[] isFull = new boolean[1];
        boolean isDone;
        do
        {
            isFull[0] = false;
            isDone = task.doWork((buffer, offset, length) ->
            {
                isFull[0] |= 0 == random.nextInt(4);
                if (!isFull[0])
                {
                    records.add(DirectBuffers.copyOf(buffer, offset, length));
                }
                return !isFull[0];
            });
            meanwhile.run();
        }
        while (!isDone);
        task.close();
        return records;
    }

    private static Pushes load(final List<byte[]> records)
    {
        final Pushes loaded = new Pushes(MAX_LENGTH, 4 * PAGE_LENGTH);
        loaded.publish(99, 1, new UnsafeBuffer(new byte[4]), 0, 4);
        final SnapshotLoader loader = loaded.load();
        records.forEach(bytes -> loader.onRecord(new UnsafeBuffer(bytes), 0, bytes.length));
        loader.onEnd();
        return loaded;
    }

    private static void checkEqual(final Model model, final Pushes pushes, final SplittableRandom random)
    {
        for (int kind = PushStream.SESSION; kind <= PushStream.TOPIC; kind++)
        {
            for (long id = 1; id <= 5; id++)
            {
                final long from = 1 + random.nextLong(model.last.getOrDefault(10 * id + kind, 0L) + 1);
                final PushReader reader = PushStream.SESSION == kind ?
                    PushReader.ofSession(pushes, id, from) : PushReader.ofTopic(pushes, id, from);
                assertEquals(model.read(kind, id, from), readAll(reader), kind + " " + id + " from " + from);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10})
    void shouldHoldWhatAListHoldsAlsoAfterASnapshot(final long seed)
    {
        final SplittableRandom random = new SplittableRandom(seed);
        final int limit = random.nextInt(20_000);
        final Model model = new Model();
        pushes.limit(limit);
        final Runnable step = () ->
        {
            final int kind = random.nextInt(PushStream.SESSION, PushStream.TOPIC + 1);
            final long id = random.nextInt(1, 6);
            final byte[] bytes = randomText(random);
            final DirectBuffer buffer = new UnsafeBuffer(bytes);
            model.send(kind, id, bytes, limit);
            assertEquals(model.last.get(10 * id + kind), PushStream.SESSION == kind ?
                pushes.push(id, ++index, buffer, 0, bytes.length) :
                pushes.publish(id, ++index, buffer, 0, bytes.length));
            assertEquals(model.bytes, pushes.keptBytes());
        };
        for (int round = 0; round < 20; round++)
        {
            for (int i = random.nextInt(300); i >= 0; i--)
            {
                step.run();
            }
            checkEqual(model, pushes, random);
            final long digest = pushes.digest();
            final SnapshotTask task = pushes.freeze();
            final List<String> frozen = model.read(PushStream.TOPIC, 1, 1);
            final List<byte[]> records = write(task, random, step);
            final Pushes loaded = load(records);
            assertEquals(digest, loaded.digest());
            assertEquals(frozen, readAll(PushReader.ofTopic(loaded, 1, 1)));
            final List<byte[]> again = write(loaded.freeze(), random, () ->
            {
            });
            assertEquals(records.size(), again.size());
            for (int i = 0; i < records.size(); i++)
            {
                assertArrayEquals(records.get(i), again.get(i), "record " + i);
            }
        }
    }

    @Test
    void shouldReadOnAfterTheContentWasReplaced()
    {
        publish(5, "a");
        publish(5, "b");
        final PushReader reader = PushReader.ofTopic(pushes, 5, 1);
        assertEquals(PushReader.MESSAGE, reader.poll());
        reader.next();
        final List<byte[]> records = write(pushes.freeze(), new SplittableRandom(1), () -> publish(5, "c"));
        final SnapshotLoader loader = pushes.load();
        for (final byte[] record : records)
        {
            assertEquals(PushReader.NONE, reader.poll(), "what is not loaded yet is not missing");
            loader.onRecord(new UnsafeBuffer(record), 0, record.length);
        }
        assertEquals(PushReader.NONE, reader.poll());
        loader.onEnd();
        assertEquals(List.of("2 b"), readAll(reader));
    }

    @Test
    void shouldAllocateNothingOnceThereAreEnoughPages()
    {
        final com.sun.management.ThreadMXBean threads =
            (com.sun.management.ThreadMXBean)java.lang.management.ManagementFactory.getThreadMXBean();
        final UnsafeBuffer message = new UnsafeBuffer(new byte[50]);
        final PushReader reader = PushReader.ofTopic(pushes, 5, 1);
        pushes.limit(20 * PAGE_LENGTH);
        long allocated = 0;
        for (int round = 0; round < 3; round++)
        {
            final long before = threads.getCurrentThreadAllocatedBytes();
            for (int i = 0; i < 100_000; i++)
            {
                pushes.publish(5, i, message, 0, 50);
                pushes.push(5, i, message, 0, 10);
                reader.poll();
                reader.next();
            }
            allocated = threads.getCurrentThreadAllocatedBytes() - before;
        }
        assertTrue(allocated < 1000, "allocated " + allocated);
    }
}
