package io.ukehi.internal.checks;

import io.ukehi.internal.raft.Configuration;
import io.ukehi.internal.raft.ReconfigurationOutcome;
import io.ukehi.statemachine.StateMachine;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Member 3 has become a learner, and is to vote again. */
class NewcomersTest extends ThreeMembers
{
    private void beginWithLearner(final Supplier<StateMachine> build)
    {
        begin(build);
        change(one.replica.raft().configuration().plusLearner(3, "member:3"));
        three.stop();
    }

    private void change(final Configuration target)
    {
        assertTrue(one.replica.raft().reconfigure(target) > 0);
        run(3000);
    }

    /** Returns whether the member votes afterwards. */
    private boolean promote(final StateMachine machine)
    {
        three.start(machine);
        change(one.replica.raft().configuration().plusVoter(3, "member:3"));
        assertFalse(one.replica.raft().isReconfiguring());
        return one.replica.raft().configuration().isVoter(3);
    }

    @Test
    void shouldKeepALearnerWhoseStateDiffersAndPromoteItWithTheRightBuild()
    {
        beginWithLearner(Build::new);
        send("pay");

        assertFalse(promote(new Build().fee("2")));
        three.assertStopped("differs");
        assertTrue(promote(new Build()));
    }

    @Test
    void shouldRefuseABuildThatLacksTheVersionInForce()
    {
        beginWithLearner(Build::new);
        one.replica.raft().reconfigure(one.replica.raft().configuration().minus(3));
        run(500);
        one.start(new Build().filling(1));
        two.start(new Build().filling(1));
        run(2000);
        leader().replica.raft().transferLeadership(1);
        run(500);
        assertEquals(1, one.replica.raft().rules().inForce());

        three.start(new Build());
        run(200);
        three.isDeaf = true;
        one.replica.raft().reconfigure(one.replica.raft().configuration().plusVoter(3, "member:3"));
        run(100);
        assertEquals(ReconfigurationOutcome.NEWCOMER_LACKS_VERSION, one.lastOutcome);
    }

    @Test
    void shouldPromoteAMemberWithTheStateOfTheLeaderWhenNoMajorityHasOne()
    {
        beginWithLearner(Build::new);
        two.start(new Build().fee("2"));
        run(2000);
        leader().replica.raft().transferLeadership(1);
        run(500);
        send("pay");
        assertTrue(one.replica.checks().isDisputed());

        assertTrue(promote(new Build()));
        run(3000);
        two.assertStopped("differs");
    }

    @Test
    void shouldPromoteAMemberWhenTheVotersCannotDecideAboutAFailure()
    {
        beginWithLearner(Build::new);
        two.start(new Build().bug("pay"));
        run(2000);
        leader().replica.raft().transferLeadership(1);
        run(500);
        send("pay");
        assertTrue(two.replica.checks().isWaitingForMajority());

        assertTrue(promote(new Build()));
    }

    @Test
    void shouldNotTakeTheWordOfTheLeaderWhileAVoterIsOnlyLate()
    {
        beginWithLearner(Build::new);
        two.losesReports = true;
        send("pay");
        three.start(new Build());
        change(one.replica.raft().configuration().plusVoter(3, "member:3"));
        assertFalse(one.replica.raft().configuration().isVoter(3));

        two.losesReports = false;
        run(10_000);
        assertFalse(one.replica.raft().isReconfiguring());
        assertTrue(one.replica.raft().configuration().isVoter(3) || promote(new Build()));
    }

    @Test
    void shouldPromoteAMemberWhenChecksAreOff()
    {
        all.forEach(member -> member.intervalNs = 0);
        beginWithLearner(Build::new);
        send("pay");

        assertTrue(promote(new Build()));
    }
}
