package io.ukehi.internal.consensus;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ukehi.internal.raft.AckKind;
import io.ukehi.internal.raft.Message;
import io.ukehi.internal.raft.Messages;
import io.ukehi.internal.raft.PeerMessage;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The clock stands still in these tests, so each heartbeat is one that the leader sends at once. */
class SubscribedCommitsTest
{
    private final SoloRaft leader = new SoloRaft(3).start().lead().cycle();

    SubscribedCommitsTest()
    {
        acknowledge(2, 1, false);
        acknowledge(3, 1, false);
        leader.cycle().propose("x");
        leader.cycle().sender.clear();
    }

    /** Each append has had one entry. */
    private void acknowledge(final int fromId, final long index, final boolean hasSubscribers)
    {
        final Message ack =
            Messages.ack(fromId, AckKind.ACCEPTED, leader.raft.term(), index, 1, 1, index, index, 0, 0);
        ack.hasSubscribers = hasSubscribers;
        leader.raft.step(ack);
    }

    private List<Long> toldCommits()
    {
        leader.cycle().cycle().cycle();
        return leader.sender.sent(PeerMessage.Heartbeat.class).stream().map(PeerMessage.Heartbeat::commitIndex)
            .toList();
    }

    @Test
    void shouldTellNobodyAtOnceWhenNoMemberHasSubscribers()
    {
        acknowledge(2, 2, false);
        assertEquals(List.of(), toldCommits());
        assertEquals(2, leader.raft.commitIndex());
    }

    @Test
    void shouldTellACommitOnceWhenOneMemberHasSubscribers()
    {
        acknowledge(2, 2, true);
        acknowledge(3, 2, false);
        assertEquals(List.of(2L), toldCommits());
    }

    @Test
    void shouldTellACommitWhenTheMemberWithSubscribersAnswersAfterIt()
    {
        acknowledge(2, 2, false);
        assertEquals(List.of(), toldCommits());
        acknowledge(3, 2, true);
        assertEquals(List.of(2L), toldCommits());
    }

    @Test
    void shouldSendNoHeartbeatWhenAnAppendTellsTheCommit()
    {
        acknowledge(2, 2, true);
        leader.raft.doProgress();
        leader.propose("y");
        assertEquals(List.of(), toldCommits());
        assertEquals(2, leader.sender.last(PeerMessage.Append.class).commitIndex());
    }
}
