package io.ukehi.internal.statemachine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Random;
import java.util.TreeSet;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

class UnappliedCommandsTest
{
    private final UnappliedCommands unapplied = new UnappliedCommands();

    @Test
    void shouldTellWhichCommandsWereNotApplied()
    {
        final Random random = new Random(1);
        final TreeSet<Long> expected = new TreeSet<>();
        long index = 0;
        for (int i = 0; i < 5_000; i++)
        {
            index += 1 + random.nextInt(5);
            unapplied.add(index);
            expected.add(index);
            if (0 == random.nextInt(100))
            {
                final long from = index - random.nextInt(300);
                unapplied.forgetBefore(from);
                expected.headSet(from).clear();
            }
        }
        assertEquals(expected.size(), unapplied.size());
        for (long i = unapplied.completeFrom(); i < index + 10; i++)
        {
            assertEquals(expected.contains(i), unapplied.contains(i), "index " + i);
        }
    }

    @Test
    void shouldForgetTheLowestWhenThereAreTooMany()
    {
        for (int i = 1; i <= 2 * UnappliedCommands.LIMIT + 3; i++)
        {
            unapplied.add(64L * i + 1);
        }
        final long first = 64L * (UnappliedCommands.LIMIT + 4);
        assertEquals(UnappliedCommands.LIMIT, unapplied.size());
        assertEquals(first, unapplied.completeFrom());
        assertTrue(unapplied.contains(first + 1));
        assertFalse(unapplied.contains(first + 2));
    }

    @Test
    void shouldKnowAMillionRepeatedKeysAlsoAfterARestart()
    {
        for (long index = 3; index <= 3_000_000; index += 3)
        {
            unapplied.add(index);
        }
        final UnappliedCommands next = new UnappliedCommands();
        next.reset(2_999_991);
        next.decode(new UnsafeBuffer(unapplied.encode(2_999_990)), 2_999_990);

        assertEquals(1, next.completeFrom());
        assertEquals(2_999_990 / 3, next.size());
        for (long index = 1; index <= 3_000_000; index += 997)
        {
            assertEquals(0 == index % 3, next.contains(index), "index " + index);
        }
    }

    @Test
    void shouldKnowThemAgainAfterARestart()
    {
        unapplied.forgetBefore(3);
        unapplied.add(5);
        unapplied.add(9);
        unapplied.add(12);
        final byte[] note = unapplied.encode(10);
        final UnappliedCommands next = new UnappliedCommands();
        next.reset(11);
        next.decode(new UnsafeBuffer(note), 10);
        assertEquals(3, next.completeFrom());
        assertEquals(2, next.size());
        assertTrue(next.contains(5) && next.contains(9));
        next.add(11);
        assertTrue(next.contains(11));
    }

    @Test
    void shouldSayThatItKnowsNothingBeforeASnapshotWithoutANote()
    {
        unapplied.reset(11);
        unapplied.decode(null, 10);
        assertEquals(11, unapplied.completeFrom());
    }
}
