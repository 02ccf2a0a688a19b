package io.ukehi.internal.replica;

import static io.ukehi.internal.raft.Messages.append;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.fencing.FencingToken;
import io.ukehi.internal.protocol.EntryType;
import io.ukehi.internal.raft.EntryCursor;
import io.ukehi.internal.raft.InMemoryLog;
import io.ukehi.internal.raft.Refusal;
import io.ukehi.statemachine.StateMachineException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/** What a replica tells of commands that do not simply commit. */
class ReplicaOutcomeTest extends ReplicaHarness
{
    private final InMemoryLog other = new InMemoryLog();

    /** An append of another leader: all entries of its log after an index. */
    private void follow(
        final int leaderId, final long term, final InMemoryLog of, final long prevIndex, final long commitIndex)
    {
        final byte[] frames = of.bytesOf(prevIndex + 1, of.lastIndex());
        replica.raft().step(append(leaderId, term, 1, prevIndex, of.termAt(prevIndex), commitIndex, frames));
        cycle();
    }

    @Test
    void shouldTellWhatWasSupersededWhenAnotherLeaderCommitsInItsPlace()
    {
        start(3, 0);
        lead(3);
        propose(1, "a");
        propose(2, "b");
        cycle();
        write(other, 5, 50, "x");
        write(other, 5, 51, "y");
        follow(2, 5, other, 0, 0);
        assertEquals(List.of(), told.ends, "what is truncated may be alive elsewhere");
        follow(2, 5, other, 0, 1);
        assertEquals(List.of("1 superseded", "2 superseded", "50 x@1"), told.ends.stream().sorted().toList());
        assertEquals(List.of("start", "x"), machine.calls);
    }

    /** As in figure 8 of the Raft paper, the earlier leader comes back and commits the entries that only it had. */
    @Test
    void shouldTellWhatWasSupersededWhenAnEntryOfAnEarlierTermIsCommittedInItsPlace()
    {
        start(3, 0);
        write(other, 1, 50, "x");
        follow(2, 1, other, 0, 1);
        lead(3);
        assertEquals(3, propose(1, "a"));
        cycle();
        write(other, 1, 51, "y");
        write(other, 1, 52, "z");
        write(other, 3, 53, "w");
        follow(2, 3, other, 1, 4);
        assertEquals(List.of("50 x@1", "51 y@2", "1 superseded", "52 z@3", "53 w@4"), told.ends);
    }

    @Test
    void shouldTellThatItIsCommittedWhenTheNextLeaderKeptIt()
    {
        start(3, 0);
        lead(3);
        propose(1, "a");
        cycle();
        final EntryCursor cursor = log.newCursor();
        log.read(1, 2, Integer.MAX_VALUE, cursor);
        assertTrue(other.verify(cursor, cursor.buffer(), cursor.offset(), cursor.length()));
        assertTrue(cursor.next());
        other.appendFrames(cursor);
        write(other, 5, 50, "x");
        follow(3, 5, other, 2, 3);
        assertEquals(List.of("1 a@2 mine", "50 x@3"), told.ends);
    }

    @Test
    void shouldTakeCommandsAgainWhenElectedAgainWithALogTruncatedFarBelowWhatWaits()
    {
        pendingLimit = 4;
        start(3, 0);
        lead(3);
        while (log.lastIndex() < 11)
        {
            replica.raft().propose(EntryType.NO_OP, new UnsafeBuffer(new byte[0]), 0, 0);
        }
        for (int i = 0; i < 4; i++)
        {
            assertEquals(12 + i, propose(i, "lost"));
        }
        cycle();
        write(other, 5, 50, "x");
        follow(2, 5, other, 0, 0);
        assertEquals(1, log.lastIndex());
        sender.clear();
        lead(3);
        assertEquals(4, replica.pendingCount());
        assertEquals(Refusal.BACK_PRESSURED.code, propose(9, "too early"));
        acknowledge();
        acknowledge();
        assertEquals(2, replica.appliedIndex());
        assertEquals(0, replica.pendingCount());
        assertEquals(3, propose(10, "new"));
        acknowledge();
        assertEquals(List.of("0 superseded", "1 superseded", "10 new@3 mine", "2 superseded", "3 superseded", "50 x@1"),
            told.ends.stream().sorted().toList());
    }

    @Test
    void shouldAbandonWhatIsInFlightWhenItStops()
    {
        start(3, 0);
        lead(3);
        propose(1, "a");
        propose(2, "b");
        replica.stop();
        replica.stop();
        assertEquals(List.of("1 abandoned", "2 abandoned"), told.ends);
        assertEquals(List.of("start", "stop"), machine.calls);
        assertEquals(0, replica.pendingCount());
    }

    @Test
    void shouldTellOfEachOnceWhenTheStateMachineThrows()
    {
        machine.poison = "b";
        start(1, 0);
        lead(1);
        propose(1, "a");
        propose(2, "b");
        propose(3, "c");
        final StateMachineException ex = assertThrows(StateMachineException.class, this::cycle);
        assertEquals(3, ex.index());
        assertThrows(IllegalStateException.class, this::cycle);
        replica.stop();
        assertEquals(List.of("1 a@2 mine", "2 abandoned", "3 abandoned"), told.ends);
        assertEquals(List.of("start", "a", "stop"), machine.calls);
    }

    @Test
    void shouldPassOverACommittedCommandThatNamesNobody()
    {
        start(3, 0);
        cycle();
        other.append(EntryType.COMMAND, 5, FencingToken.of(5, 1), 0, new UnsafeBuffer(new byte[15]), 0, 15);
        write(other, 5, 50, "x");
        follow(2, 5, other, 0, 2);
        assertEquals(List.of("malformed 1 15", "50 x@2"), told.ends);
    }

    @Test
    void shouldApplyCommandsOfTheEarlierImplementationWithoutASenderOrAToken()
    {
        start(3, 0);
        cycle();
        for (final String text : new String[]{"an", "older", ""})
        {
            other.append(EntryType.BARE_COMMAND, 5, 0, 0,
                new UnsafeBuffer(text.getBytes(StandardCharsets.US_ASCII)), 0, text.length());
        }
        write(other, 5, 50, "newer");
        follow(2, 5, other, 0, 4);
        assertEquals(List.of("start", "an", "older", "", "newer"), machine.calls);
        assertEquals(List.of("0 an@1", "0 older@2", "0 @3", "50 newer@4"), told.ends);
    }

    @Test
    void shouldRefuseToProposeACommandThatNamesNobody()
    {
        start(1, 0);
        lead(1);
        assertThrows(IllegalStateException.class, () -> replica.propose(new UnsafeBuffer(new byte[15]), 0, 15));
    }
}
