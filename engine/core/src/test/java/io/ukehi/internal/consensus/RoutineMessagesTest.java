package io.ukehi.internal.consensus;

import static io.ukehi.internal.consensus.SoloRaft.MS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.internal.raft.Message;
import io.ukehi.internal.raft.Messages;
import io.ukehi.internal.raft.PeerMessage;
import org.junit.jupiter.api.Test;

/** The transport checks for the loss of each message that is not routine, which costs datagrams. */
class RoutineMessagesTest
{
    private static long nextRound(final SoloRaft leader)
    {
        leader.sender.clear();
        while (leader.sender.sent(PeerMessage.Heartbeat.class).isEmpty())
        {
            leader.pass(MS);
        }
        return leader.sender.last(PeerMessage.Heartbeat.class).sequence();
    }

    /** Member 2 answers, and member 3 is down. */
    private static SoloRaft idleLeader()
    {
        final SoloRaft leader = new SoloRaft(3).start().lead().cycle();
        leader.accept(2, 1, 1);
        for (int i = 0; i < 3; i++)
        {
            leader.accept(2, 1, nextRound(leader), 1, 1);
        }
        return leader;
    }

    @Test
    void shouldCallAHeartbeatRoutineOnlyIfTheLastOneWasAnswered()
    {
        final SoloRaft leader = idleLeader();
        nextRound(leader);
        assertTrue(leader.sender.wasRoutine(2));
        assertFalse(leader.sender.wasRoutine(3));
        nextRound(leader);
        assertFalse(leader.sender.wasRoutine(2));
    }

    @Test
    void shouldNotCallAHeartbeatRoutineThatTellsACommit()
    {
        final SoloRaft leader = idleLeader();
        final long round = leader.sender.last(PeerMessage.Heartbeat.class).sequence();
        leader.propose("x");
        leader.cycle();
        leader.accept(2, 2, round, 1, 2);
        leader.cycle();
        nextRound(leader);
        assertEquals(2, leader.sender.last(PeerMessage.Heartbeat.class).commitIndex());
        assertFalse(leader.sender.wasRoutine(2));
    }

    @Test
    void shouldAnswerAHeartbeatInKindUnlessTheAnswerHasNews()
    {
        final SoloRaft follower = new SoloRaft(3).holding(1).start();
        follower.append(2, 1, 1, 1, 1, 1);
        follower.cycle();
        assertTrue(isAnswerRoutine(follower, 1, true));
        assertFalse(isAnswerRoutine(follower, 2, false), "a read waits");
        follower.append(2, 1, 2, 1, 1, 1, 1);
        assertFalse(isAnswerRoutine(follower, 3, true), "a command waits");
        assertTrue(isAnswerRoutine(follower, 4, true));
    }

    @Test
    void shouldCallOnlyTheRepetitionOfASnapshotsDigestRoutine()
    {
        final SoloRaft leader = idleLeader();
        leader.raft.snapshots().digests().onTaken(1, 7);
        assertFalse(leader.sender.wasRoutine(2));
        leader.raft.introduce(2);
        assertTrue(leader.sender.wasRoutine(2));
    }

    private static boolean isAnswerRoutine(final SoloRaft follower, final long round, final boolean isRoutine)
    {
        final Message heartbeat = Messages.heartbeat(2, 1, round, 1);
        heartbeat.isRoutine = isRoutine;
        follower.raft.step(heartbeat);
        assertEquals(round, follower.cycle().sender.last(PeerMessage.Ack.class).heartbeatSequence());
        return follower.sender.wasRoutine(2);
    }
}
