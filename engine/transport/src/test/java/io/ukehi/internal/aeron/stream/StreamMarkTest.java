package io.ukehi.internal.aeron.stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class StreamMarkTest
{
    private final StreamMark.Inbox inbox = new StreamMark.Inbox();
    private final List<Integer> read = new ArrayList<>();

    private StreamMark mark(final int number)
    {
        final StreamMark mark = new StreamMark();
        assertTrue(mark.readBy(inbox, () -> read.add(number)));
        return mark;
    }

    @Test
    void shouldReportEachMarkOnceInTheOrderOfItsFirstSetting()
    {
        final List<StreamMark> marks = List.of(mark(0), mark(1), mark(2));
        IntStream.of(2, 0, 2).forEach(i -> marks.get(i).set());
        inbox.drain();
        marks.get(2).set();
        inbox.drain();
        inbox.drain();

        assertEquals(List.of(2, 0, 2), read);
    }

    @Test
    void shouldWorkWhenItWasSetBeforeItHadAReader()
    {
        final StreamMark mark = new StreamMark();
        mark.set();
        mark.readBy(inbox, () -> read.add(1));
        mark.set();
        inbox.drain();

        assertEquals(List.of(1), read);
    }

    @Test
    void shouldStayWithItsFirstReader()
    {
        final StreamMark mark = mark(1);
        assertFalse(mark.readBy(new StreamMark.Inbox(), () -> read.add(2)));
        mark.set();
        inbox.drain();

        assertEquals(List.of(1), read);
    }

    @Test
    void shouldShowTheLastWriteOfEachOfSeveralThreads()
    {
        final int last = 100_000;
        final AtomicIntegerArray written = new AtomicIntegerArray(3);
        final int[] seen = new int[written.length()];
        final List<Thread> writers = IntStream.range(0, seen.length).mapToObj(stream ->
        {
            final StreamMark mark = new StreamMark();
            mark.readBy(inbox, () -> seen[stream] = written.getAcquire(stream));
            return Thread.ofPlatform().start(() -> IntStream.rangeClosed(1, last).forEach(value ->
            {
                written.setRelease(stream, value);
                mark.set();
            }));
        }).toList();
        while (writers.stream().anyMatch(Thread::isAlive))
        {
            inbox.drain();
        }
        inbox.drain();

        assertEquals(List.of(last, last, last), IntStream.of(seen).boxed().toList());
    }
}
