package io.ukehi.internal.checks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.internal.replica.SnapshotPolicy;
import io.ukehi.statemachine.CommandHeader;
import io.ukehi.statemachine.Reply;
import io.ukehi.statemachine.SnapshotTask;
import io.ukehi.statemachine.SnapshotWriter;
import io.ukehi.statemachine.StateMachine;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** When members with checks, which need no common index, freeze and write a state that is worth a turn. */
@Tag("compute")
class CheckedSnapshotsTest extends ThreeMembers
{
    private static final int STATE = 1_000_000;
    /** It has about 300 bytes in the log. */
    private static final String COMMAND = "x".repeat(232);
    private static final int SET_LENGTH = 30_000;

    private final Large first = new Large();
    private final Large second = new Large();
    private final Large third = new Large();

    /** Counts commands, and remembers its first snapshot. */
    private final class Large implements StateMachine
    {
        long count;
        long frozenCount = -1;
        long frozenNs;
        long writtenNs;
        /** How long the writing of a snapshot takes. */
        long writingNs;
        boolean isPausing;

        @Override
        public void onCommand(
            final CommandHeader header, final DirectBuffer buffer, final int offset, final int length,
            final Reply reply)
        {
            count++;
        }

        @Override
        public long stateSize()
        {
            return STATE;
        }

        @Override
        public long stateDigest()
        {
            return count + 1;
        }

        @Override
        public boolean isAppliedDuringSnapshot()
        {
            return !isPausing;
        }

        @Override
        public SnapshotTask onTakeSnapshot()
        {
            frozenNs = frozenCount < 0 ? nowNs : frozenNs;
            frozenCount = frozenCount < 0 ? count : frozenCount;
            return new SnapshotTask()
            {
                @Override
                public long expectedLength()
                {
                    return STATE;
                }

                @Override
                public boolean doWork(final SnapshotWriter writer)
                {
                    writtenNs = 0 == writtenNs ? nowNs : writtenNs;
                    return nowNs - writtenNs >= writingNs && writer.write(new UnsafeBuffer(new byte[8]), 0, 8);
                }
            };
        }
    }

    private static SnapshotPolicy policy(final long length, final long intervalNs, final long logMax)
    {
        return SnapshotPolicy.BY_HAND.withEntries(50).withBytes(length).withIntervalNs(intervalNs).withMinEntries(1)
            .keeping(SnapshotPolicy.BY_BYTES, SnapshotPolicy.BY_BYTES).withSliceLength(4096)
            .amortized(100, logMax).sparing(10 * STATE).adaptive(4096, STATE);
    }

    private void begin(final long length, final long intervalNs, final long logMax)
    {
        snapshots = policy(length, intervalNs, logMax);
        begin(first, second, third);
        run(1000);
    }

    private void offerEachMs(final int count)
    {
        for (int i = 0; i < count; i++)
        {
            offer(COMMAND);
            run(1);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldFreezeAtASetLengthAndWriteInTurn(final boolean isLogMax)
    {
        begin(isLogMax ? 0 : SET_LENGTH, 0, isLogMax ? SET_LENGTH : Long.MAX_VALUE);
        offerEachMs(150);
        run(2000);
        assertEquals(100, first.frozenCount, 10);
        assertTrue(first.writtenNs > second.writtenNs + 100 * MS, "the leader comes last");
    }

    /** Member 3 waits for its rank, and meanwhile the snapshot of member 2 becomes due, which has the first rank. */
    @ParameterizedTest
    @ValueSource(ints = {0, 65, 75, 85, 145, 155})
    void shouldWriteInTurnWhenTwoMembersFindItFreeTogether(final int laterMs)
    {
        second.writingNs = 200 * MS;
        third.writingNs = 200 * MS;
        all.forEach(member -> member.deliveryNs = 30 * MS);
        one.start(first);
        snapshots = policy(0, (4000 + laterMs) * MS, Long.MAX_VALUE);
        two.start(second);
        snapshots = policy(0, 4000 * MS, Long.MAX_VALUE);
        three.start(third);
        run(1500);
        leader().replica.raft().transferLeadership(1);
        run(4500);

        assertTrue(second.writtenNs > 0 && third.writtenNs > 0, "both have had a turn");
        assertTrue(Math.abs(second.writtenNs - third.writtenNs) > 200 * MS, "one has waited for the other");
    }

    @Test
    @Tag("long")
    void shouldClaimNoTurnForASnapshotThatTheLeaderSkips()
    {
        List.of(first, second, third).forEach(machine -> machine.isPausing = true);
        begin(0, 0, Long.MAX_VALUE);
        offerEachMs(4000);
        run(12_000);
        assertTrue(0 == first.writtenNs && second.writtenNs > 0 && third.writtenNs > 0);

        for (int ms = 0; ms < 1000; ms++)
        {
            run(1);
            assertFalse(two.replica.raft().snapshots().isOtherVoterOccupied(false));
        }
    }

    @Test
    void shouldFreezeAtASetInterval()
    {
        begin(0, 4000 * MS, Long.MAX_VALUE);
        run(3000);
        assertEquals(4000 * MS, first.frozenNs, 10 * MS);
    }

    @Test
    void shouldWaitForItsTurnNoLongerThanUntilTheNextSetLength()
    {
        begin(SET_LENGTH, 0, Long.MAX_VALUE);
        offerEachMs(220);
        assertTrue(first.writtenNs > 0);
    }

    @Test
    void shouldFreezeAtASetLengthWhileItIsBehind()
    {
        begin(SET_LENGTH, 0, Long.MAX_VALUE);
        three.stop();
        offerEachMs(180);
        final Large again = new Large();
        three.start(again);
        run(3000);
        assertEquals(100, again.frozenCount, 10);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldTakeTurnsWhenSpaceIsShortUnlessItRunsOut(final boolean isRunningOut)
    {
        begin(0, 0, Long.MAX_VALUE);
        all.forEach(member -> member.leaveFree(isRunningOut ? STATE * 6 / 5 : STATE * 3 / 2));
        offerEachMs(500);
        run(2000);
        assertTrue(first.frozenCount > 0 && second.frozenCount > 0);
        assertEquals(!isRunningOut, first.writtenNs > second.writtenNs + 100 * MS);
    }
}
