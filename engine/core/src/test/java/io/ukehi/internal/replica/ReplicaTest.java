package io.ukehi.internal.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.internal.raft.HardStateStore;
import io.ukehi.internal.raft.Refusal;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReplicaTest extends ReplicaHarness
{
    @Test
    void shouldCommitApplyAndAnswerWhenAlone()
    {
        start(1, 0);
        lead(1);
        assertEquals(2, propose(70, "a"));
        assertEquals(3, propose(71, "b"));
        assertEquals(2, replica.pendingCount());
        cycle();
        assertEquals(List.of("70 a@2 mine", "71 b@3 mine"), told.ends);
        assertEquals(List.of("start", "a", "b"), machine.calls);
        assertEquals(0, replica.pendingCount());
        assertEquals(3, replica.appliedIndex());
        assertFalse(replica.isRecovering());
    }

    @Test
    void shouldEndALeadersCycleEarlySoThatItsRepliesLeave()
    {
        applyLimit = ReplicaLimits.APPLY_LIMIT_DEFAULT;
        pendingLimit = ReplicaLimits.PENDING_LIMIT_DEFAULT;
        start(1, 0);
        lead(1);
        for (int i = 0; i <= ReplicaLimits.MAX_ANSWERS; i++)
        {
            propose(i + 1, "a");
        }
        cycle();
        assertEquals(ReplicaLimits.MAX_ANSWERS, told.ends.size());
        cycle();
        assertEquals(ReplicaLimits.MAX_ANSWERS + 1, told.ends.size());
    }

    @Test
    void shouldReplayWhatWasCommittedBeforeItTakesPart()
    {
        for (int i = 1; i <= 10; i++)
        {
            write(log, 2, i, "c" + i);
        }
        log.flush();
        hardState.found(2, HardStateStore.NO_VOTE);
        applyLimit = 3;
        start(3, 8);
        for (int i = 0; i < 3; i++)
        {
            assertTrue(replica.isRecovering());
            assertEquals(Refusal.RECOVERING.code, propose(99, "z"));
            assertEquals(List.of(), told.roles);
            assertTrue(cycle() > 0);
        }
        assertEquals(8, replica.appliedIndex());
        assertTrue(told.ends.isEmpty(), "nobody is told again");
        cycle();
        assertFalse(replica.isRecovering());
        assertEquals("recovered", told.roles.getFirst());
        assertEquals(8, replica.appliedIndex(), "what is not known to be committed waits for a leader");
        lead(3);
        acknowledge();
        acknowledge();
        while (cycle() > 0)
        {
            assertFalse(replica.isRecovering());
        }
        assertEquals(11, replica.appliedIndex());
        assertEquals(List.of("start", "c1", "c2", "c3", "c4", "c5", "c6", "c7", "c8", "c9", "c10"), machine.calls);
        assertEquals(List.of("9 c9@9", "10 c10@10"), told.ends);
        assertEquals(1, told.roles.stream().filter("recovered"::equals).count());
    }

    @Test
    void shouldTakePartAtOnceWhenThereIsNothingToReplay()
    {
        start(3, 0);
        cycle();
        assertEquals(List.of("recovered"), told.roles);
    }

    @Test
    void shouldNotTakeCommandsWhenItDoesNotLead()
    {
        start(3, 0);
        cycle();
        assertEquals(Refusal.NOT_LEADER.code, propose(1, "a"));
        assertEquals(0, replica.pendingCount());
    }

    @Test
    void shouldPushBackWhenTooManyAreInFlight()
    {
        pendingLimit = 2;
        start(3, 0);
        lead(3);
        assertTrue(propose(1, "a") > 0);
        assertTrue(propose(2, "b") > 0);
        assertEquals(Refusal.BACK_PRESSURED.code, propose(3, "c"));
        acknowledge();
        assertEquals(List.of("1 a@2 mine", "2 b@3 mine"), told.ends);
        assertTrue(propose(3, "c") > 0);
    }

    @Test
    void shouldSayThatItDoesNotLeadRatherThanPushBackWhenTooManyWait()
    {
        pendingLimit = 1;
        start(3, 0);
        lead(3);
        assertTrue(propose(1, "a") > 0);
        replica.raft().stepDown();
        assertEquals(Refusal.NOT_LEADER.code, propose(2, "b"));
    }

    @Test
    void shouldHandOnThatStorageIsFull()
    {
        start(1, 0);
        lead(1);
        log.full(true);
        assertEquals(Refusal.STORAGE_FULL.code, propose(1, "a"));
        log.full(false);
        log.room(0);
        assertEquals(Refusal.BACK_PRESSURED.code, propose(2, "b"));
        assertEquals(0, replica.pendingCount());
        log.ampleRoom();
        propose(3, "c");
        cycle();
        assertEquals(List.of("3 c@2 mine"), told.ends);
    }

    @Test
    void shouldHoldCommandsBackUntilTheLeaderCanRenewSessions()
    {
        hardState.store(1, 0);
        write(log, 1, 9, "backlog");
        start(3, 0);
        lead(3);
        assertEquals(Refusal.BACK_PRESSURED.code, propose(1, "early"));

        acknowledge();
        assertTrue(replica.gate().isDeciding());
        assertTrue(propose(1, "later") > 0);
    }
}
