package io.ukehi.internal.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ukehi.internal.raft.RaftLog;
import java.lang.reflect.Proxy;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A snapshot of 400 MiB has found the disk full, and its 350 MiB of keys have begun to expire. */
class SnapshotReserveTest
{
    private static final long MIB = 1 << 20;
    private static final long FREE = 380 * MIB;

    private long reserved;

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "no room can come back, 380, 380, true",
        "the snapshot would just fit if another program gave its room back, 430, 9000, false",
        "that program took its room before the member's start, 380, 430, false",
        "the snapshot would fit beside more log, 600, 600, true",
        "other files have always filled most of the disk, 380, 9000, true"})
    void shouldLetTheLogGrowUnlessThatSpoilsALaterSnapshot(
        final String situation, final long regainableMib, final long unsharedMib, final boolean mayGrow)
    {
        final RaftLog log = (RaftLog)Proxy.newProxyInstance(
            getClass().getClassLoader(), new Class<?>[]{RaftLog.class}, (proxy, method, arguments) ->
            {
                reserved = "reserve".equals(method.getName()) ? (long)arguments[1] : reserved;
                return 0L;
            });
        final SnapshotLength length = new SnapshotLength(null);
        length.engineLength = 400 * MIB;
        length.keysLength = 350 * MIB;
        final SnapshotReserve reserve = new SnapshotReserve(log, length, MIB, 4096);
        reserve.onBegun();
        reserve.onEnded(FREE);
        reserve.regainableLength = regainableMib * MIB;
        reserve.unsharedLength = unsharedMib * MIB;

        reserve.beforeSnapshot(FREE, true);

        assertEquals(mayGrow, reserved < FREE, situation);
    }
}
