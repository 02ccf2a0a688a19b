package io.ukehi.internal.statemachine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.statemachine.KeptRecords;
import io.ukehi.statemachine.SnapshotLoader;
import io.ukehi.statemachine.SnapshotTask;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Set;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

class PushMemoryTest
{
    private static final int LIMIT = 4 << 20;
    /** Only one fits into a page of 1 MiB. */
    private static final int LENGTH = 525_000;

    private final Pushes pushes = new Pushes(LENGTH);
    private final Set<UnsafeBuffer> pages = Collections.newSetFromMap(new IdentityHashMap<>());
    private final UnsafeBuffer message = new UnsafeBuffer(new byte[LENGTH]);
    private long index;

    private void publish(final int count)
    {
        for (int i = 0; i < count; i++)
        {
            pushes.publish(1, ++index, message, 0, LENGTH);
            pages.add(pushes.pages.page(pushes.pages.tail - 1));
        }
    }

    @Test
    void shouldHoldOnlyTheFrozenMessagesWhileASnapshotWaits()
    {
        pushes.limit(LIMIT);
        for (int round = 0; round < 3; round++)
        {
            publish(10);
            final long digest = pushes.digest();
            final SnapshotTask task = pushes.freeze();
            publish(40);
            final Pushes loaded = new Pushes(LENGTH);
            final SnapshotLoader loader = loaded.load();
            assertTrue(task.doWork(KeptRecords.into(loader)));
            task.close();
            assertEquals(digest, loaded.digest());
        }
        assertTrue(pages.size() <= 16, pages.size() + " pages");
        assertEquals(10, pages.stream().filter(page -> null == page.byteArray()).count(), "pages in direct memory");
    }

    @Test
    void shouldKeepTheFrozenMessagesWhenAnyNumberOfPagesFollowsThem()
    {
        final int length = 100;
        for (int later = 0; later < 300; later++)
        {
            // Each message takes a page.
            final Pushes small = new Pushes(length, 1);
            small.limit(5 * length);
            publishTo(small, 7, length);
            final long digest = small.digest();
            final SnapshotTask task = small.freeze();
            publishTo(small, later, length);
            // The second load passes over a number that never gets a page.
            small.load().onEnd();
            small.load().onEnd();
            publishTo(small, 2, length);

            final Pushes loaded = new Pushes(length, 1);
            assertTrue(task.doWork(KeptRecords.into(loaded.load())));
            task.close();
            assertEquals(digest, loaded.digest(), later + " later pages");
        }
    }

    private void publishTo(final Pushes target, final int count, final int length)
    {
        for (int i = 0; i < count; i++)
        {
            target.publish(1, ++index, message, 0, length);
        }
    }
}
