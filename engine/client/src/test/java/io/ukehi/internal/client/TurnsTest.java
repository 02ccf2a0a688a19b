package io.ukehi.internal.client;

import static io.ukehi.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class TurnsTest
{
    private final Turns turns = new Turns("is inside");

    @Test
    void shouldFreeTheTurnAndStopTheOffererAgainWhenThatHasFailed() throws InterruptedException
    {
        final AtomicInteger stops = new AtomicInteger();
        final Thread offerer = new Thread(() -> turns.endCall(turns.beginOffer()))
        {
            @Override
            public StackTraceElement[] getStackTrace()
            {
                if (1 == stops.incrementAndGet())
                {
                    throw new OutOfMemoryError("planned");
                }
                return super.getStackTrace();
            }
        };
        offerer.start();
        offerer.join();
        assertThrows(OutOfMemoryError.class, turns::claim);
        for (int i = 0; i < 2; i++)
        {
            assertTrue(turns.claim());
            turns.release();
            assertEquals(2, stops.get());
        }
    }

    @Test
    void shouldSleepAndKeepTheInterruptWhenAnInterruptedThreadWaitsForAClose() throws Exception
    {
        final FutureTask<Boolean> claim = new FutureTask<>(() -> turns.claim() && Thread.interrupted());
        assertTrue(turns.tryClose(() ->
        {
            final Thread waiter = Thread.ofPlatform().daemon().start(claim);
            waiter.interrupt();
            // A thread cannot sleep while its flag is set.
            await(10, () -> !waiter.isInterrupted());
        }));
        assertTrue(claim.get());
    }
}
