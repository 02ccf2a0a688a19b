package io.ukehi.internal.node.admin;

import io.ukehi.codecs.client.AdminCode;
import io.ukehi.internal.consensus.RestartingMembers;
import io.ukehi.internal.consensus.RulesControl;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertTrue;

/** An operator asks just after member 3 has restarted, while the leader knows only the earlier program there. */
class VersionChangesTest implements NodeAdmin.Answer
{
    private RestartingMembers cluster;
    private VersionChanges changes;
    private String answer = "";

    private void restart(final int others, final int third, final boolean isHeld)
    {
        cluster = new RestartingMembers(others, isHeld);
        changes = new VersionChanges(cluster.raft(), TimeUnit.SECONDS.toNanos(1));
        cluster.restart(third);
        assertTrue(cluster.raft().rules().isMemberRestarting());
    }

    @Override
    public void onEnded(final AdminCode code, final String text)
    {
        answer = code + ": " + text;
    }

    private void assertAnswer(final String... parts)
    {
        for (int i = 0; i < 200 && answer.isEmpty(); i++)
        {
            cluster.listen();
            changes.doWork(cluster.nowNs());
            cluster.cycle();
        }
        assertTrue(Stream.of(parts).allMatch(answer::contains), answer);
    }

    @Test
    void shouldRaiseToTheVersionOfTheLastRestartedMember()
    {
        restart(2, 2, true);
        changes.raise(RulesControl.HIGHEST_COMMON, cluster.nowNs(), this);
        assertAnswer("DONE", "version 2 is in force");
    }

    @Test
    void shouldRefuseARaiseWhenOnlyTheRestartedMemberKnowsAHigherVersion()
    {
        restart(1, 2, true);
        changes.raise(RulesControl.HIGHEST_COMMON, cluster.nowNs(), this);
        assertAnswer("INVALID", "member 1 knows only versions up to 1");
    }

    @Test
    void shouldRefuseARaiseWhenTheRestartedMemberStopsAgain()
    {
        restart(1, 2, true);
        cluster.stop();
        changes.raise(RulesControl.HIGHEST_COMMON, cluster.nowNs(), this);
        assertAnswer("INVALID", "no contact with member 3");
    }

    @Test
    void shouldChangeNothingWhenNoMemberKnowsAHigherVersion()
    {
        restart(1, 1, true);
        changes.raise(RulesControl.HIGHEST_COMMON, cluster.nowNs(), this);
        assertAnswer("DONE", "version 1 is in force");
    }

    @Test
    void shouldEndAHoldWithTheVersionOfTheLastRestartedMember()
    {
        restart(2, 2, true);
        changes.release(cluster.nowNs(), this);
        assertAnswer("DONE", "version 2 is in force, and rises");
    }

    @Test
    void shouldEndAHoldWhenTheRestartedMemberStopsAgain()
    {
        restart(2, 2, true);
        cluster.stop();
        changes.release(cluster.nowNs(), this);
        assertAnswer("DONE", "version 1 is in force, and rises");
    }

    @Test
    void shouldHoldTheVersionBeforeTheLastRestartedMemberRaisesIt()
    {
        restart(2, 2, false);
        changes.hold(cluster.nowNs(), this);
        assertAnswer("DONE", "version 1 is in force, and is held");
        assertTrue(cluster.raft().rules().isMemberRestarting());
    }
}
