package io.ukehi.internal.node.assembly;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Collection;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.agrona.concurrent.SystemNanoClock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
class ShutdownTest
{
    private static final long TIMEOUT_NS = 100_000_000;

    private final CountDownLatch callback = new CountDownLatch(1);
    private final AtomicInteger count = new AtomicInteger();
    private final Thread blocked = new Thread(this::block, "blocked");
    private final Shutdown shutdown = new Shutdown("member 7", new Shutdown.Target()
    {
        @Override
        public void release()
        {
            count.incrementAndGet();
            block();
        }

        @Override
        public void runPendingWork()
        {
        }

        @Override
        public Collection<Thread> callbackThreads()
        {
            return blocked.isAlive() ? List.of(blocked) : List.of();
        }

        @Override
        public void cleanUpOnExit()
        {
            throw new AssertionError("the process goes on");
        }
    }, SystemNanoClock.INSTANCE, TIMEOUT_NS);

    private void block()
    {
        boolean isOpen = false;
        while (!isOpen)
        {
            try
            {
                callback.await();
                isOpen = true;
            }
            catch (final InterruptedException ignore)
            {
                // It is told to.
            }
        }
    }

    @Test
    void shouldSayWhereACallbackIsThatDoesNotReturnAndCloseOnceItDoes()
    {
        blocked.start();
        final IllegalStateException thrown = assertThrows(IllegalStateException.class, shutdown::close);
        assertTrue(thrown.getMessage().startsWith("member 7 is not closed yet"), thrown::getMessage);
        assertTrue(thrown.getMessage().contains(ShutdownTest.class.getName() + ".block("), thrown::getMessage);
        callback.countDown();
        shutdown.close();
        shutdown.close();
        assertEquals(1, count.get());
    }

    @Test
    void shouldKeepTheInterruptOfWhoeverWaits()
    {
        callback.countDown();
        Thread.currentThread().interrupt();
        shutdown.close();
        assertTrue(Thread.interrupted());
    }
}
