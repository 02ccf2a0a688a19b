package io.ukehi.internal.bounded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

class BufferPoolTest
{
    private static final int LENGTH = 100_000;
    private static final int LIMIT = 2 * BufferPool.capacityFor(LENGTH);

    private final BufferPool pool = new BufferPool(LIMIT);
    private final List<String> recalled = new ArrayList<>();

    private BufferPool.Loan loan(final String name, final int length)
    {
        final BufferPool.Loan loan = pool.new Loan(() -> recalled.add(name));
        loan.take(length);
        return loan;
    }

    @Test
    void shouldServeBorrowersInTheirOrderSoThatShortLoansCannotStarveALongOne()
    {
        final BufferPool.Loan first = loan("first", LENGTH);
        loan("second", LENGTH / 4);
        final BufferPool.Loan longOne = loan("long", LENGTH);
        final BufferPool.Loan shortOne = loan("short", LENGTH / 4);
        assertTrue(longOne.isWaiting() && shortOne.isWaiting());

        first.end();
        assertNotNull(longOne.take(LENGTH));
        assertNotNull(shortOne.take(LENGTH / 4));
    }

    @Test
    void shouldLetOthersPassWhenABorrowerLeavesTheLine()
    {
        loan("first", LENGTH);
        loan("second", LENGTH / 4);
        final BufferPool.Loan leaving = loan("leaving", LENGTH);
        final BufferPool.Loan last = loan("last", LENGTH / 4);
        leaving.end();
        assertFalse(last.isWaiting());
    }

    @Test
    void shouldRecallOnlyLoansThatHardlyMoveAndOnlyWhileOthersWait()
    {
        final BufferPool.Loan moving = loan("moving", LENGTH);
        loan("stopped", LENGTH);
        for (int i = 1; i <= 3; i++)
        {
            pool.doWork(i * BufferPool.RECALL_INTERVAL_NS);
        }
        assertEquals(List.of(), recalled);

        final BufferPool.Loan waiting = loan("waiting", LENGTH);
        moving.onProgress(BufferPool.MIN_PROGRESS);
        pool.doWork(4 * BufferPool.RECALL_INTERVAL_NS);
        assertEquals(List.of("stopped"), recalled);
        assertFalse(waiting.isWaiting());
    }

    @Test
    void shouldKeepHalfForQuickBorrowersHoweverManySlowOnesThereAre()
    {
        final BufferPool.Loan first = loan("first", LENGTH);
        final BufferPool.Loan second = loan("second", LENGTH);
        final BufferPool.Loan quick = loan("quick", LENGTH);
        for (int i = 1; i <= 2; i++)
        {
            first.onProgress(BufferPool.MIN_PROGRESS);
            second.onProgress(BufferPool.MIN_PROGRESS);
            pool.doWork(i * BufferPool.RECALL_INTERVAL_NS);
        }
        assertEquals(List.of("second"), recalled);
        assertFalse(quick.isWaiting());

        assertNull(second.take(LENGTH));
        quick.end();
        assertNotNull(quick.take(LENGTH), "it does not wait behind a slow one");
        first.end();
        assertFalse(second.isWaiting());
    }

    @Test
    void shouldLetSlowReadersFinishOneAfterAnother()
    {
        final BufferPool.Loan oldest = loan("oldest", LENGTH);
        final List<BufferPool.Loan> loans = List.of(oldest, loan("second", LENGTH), loan("third", LENGTH));
        for (int i = 1; i <= 10; i++)
        {
            loans.forEach(loan -> loan.take(LENGTH));
            loans.forEach(loan -> loan.onProgress(BufferPool.MIN_PROGRESS / 2));
            pool.doWork(i * BufferPool.RECALL_INTERVAL_NS);
        }
        assertFalse(recalled.contains("oldest"), recalled::toString);

        loans.forEach(loan -> loan.take(LENGTH));
        oldest.onProgress(1);
        pool.doWork(11 * BufferPool.RECALL_INTERVAL_NS);
        assertTrue(recalled.contains("oldest"), "a trickle does not keep a buffer");
    }

    @Test
    void shouldNeverHoldMoreThanItsLimitNorLendABufferTwice()
    {
        final Random random = new Random(1);
        final Map<BufferPool.Loan, UnsafeBuffer> lent = new HashMap<>();
        final List<BufferPool.Loan> loans = Stream.generate(() -> pool.new Loan(() -> {})).limit(8).toList();
        for (int i = 0; i < 2_000; i++)
        {
            final BufferPool.Loan loan = loans.get(random.nextInt(loans.size()));
            lent.remove(loan);
            final UnsafeBuffer buffer = random.nextBoolean() ? loan.take(1 + random.nextInt(LENGTH)) : null;
            if (null == buffer)
            {
                loan.end();
            }
            else
            {
                assertTrue(lent.values().stream().noneMatch(other -> other == buffer));
                lent.put(loan, buffer);
            }
            assertEquals(lent.values().stream().mapToLong(UnsafeBuffer::capacity).sum(), pool.lentLength());
            assertTrue(pool.heldLength() <= LIMIT);
        }
    }
}
