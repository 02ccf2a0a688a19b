package io.ukehi.internal.cli.trial;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/** Writes 0, 10, 20 and so on have the same key. */
class DemoWritesTest
{
    private static final int VALUE_LENGTH = 8;

    private final DemoWrites writes = new DemoWrites(VALUE_LENGTH, 10);

    /** The store holds the value of a write under the key of another one. */
    private void found(final int keyNumber, final int number)
    {
        final byte[] key = new byte[DemoLoad.KEY_LENGTH];
        final byte[] value = new byte[VALUE_LENGTH];
        DemoLoad.putKey(new UnsafeBuffer(key), keyNumber);
        DemoLoad.putValue(new UnsafeBuffer(value), number, VALUE_LENGTH);
        writes.onFound(key, value);
    }

    private void check(final int lost, final int wrong, final int ghosts, final int foundUnknown)
    {
        assertEquals(lost, writes.lostCount(), "lost");
        assertEquals(wrong, writes.wrongCount, "wrong");
        assertEquals(ghosts, writes.ghostCount, "written by nobody");
        assertEquals(foundUnknown, writes.foundUnknownCount, "unknown, but there");
    }

    @Test
    void shouldExpectTheLastAcknowledgedWriteOfAKey()
    {
        writes.onAcknowledged(0);
        writes.onAcknowledged(10);
        writes.onAcknowledged(3);
        found(0, 10);
        found(3, 3);
        check(0, 0, 0, 0);
    }

    @Test
    void shouldNoticeALostWrite()
    {
        writes.onAcknowledged(0);
        writes.onAcknowledged(10);
        writes.onAcknowledged(3);
        found(0, 0);
        check(2, 0, 0, 0);
    }

    @Test
    void shouldTakeAnUnknownWriteThatIsLater()
    {
        writes.onAcknowledged(0);
        writes.onUnknown(10);
        writes.onUnknown(20);
        writes.onAcknowledged(1);
        writes.onUnknown(11);
        found(0, 10);
        found(1, 1);
        check(0, 0, 0, 1);
    }

    @Test
    void shouldNoticeValuesThatNobodyWrote()
    {
        writes.onAcknowledged(0);
        found(0, 7);
        found(5, 5);
        check(0, 1, 1, 0);
    }
}
