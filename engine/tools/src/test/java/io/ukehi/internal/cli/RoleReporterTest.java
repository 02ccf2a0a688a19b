package io.ukehi.internal.cli;

import io.ukehi.node.NodeContext;
import io.ukehi.node.RoleChange;
import io.ukehi.raft.MemberState;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;

class RoleReporterTest
{
    private final List<String> lines = new ArrayList<>();
    private final RoleReporter reporter = new RoleReporter(line -> lines.add(line.substring(line.indexOf("member"))));

    @Test
    void shouldPrintEachLeaderWithItsOwnTermBetweenBeginAndEnd()
    {
        reporter.onRoleChange(new RoleChange(MemberState.FOLLOWER, 1, 2));
        assertEquals(List.of(), lines);
        reporter.begin(new NodeContext().memberId(1));
        reporter.onRoleChange(new RoleChange(MemberState.PRE_CANDIDATE, 1, -1));
        reporter.onRoleChange(new RoleChange(MemberState.FOLLOWER, 1, 2));
        reporter.onRoleChange(new RoleChange(MemberState.CANDIDATE, 2, -1));
        reporter.onRoleChange(new RoleChange(MemberState.LEADER, 2, 1));
        reporter.end();
        reporter.onRoleChange(new RoleChange(MemberState.FOLLOWER, 3, 2));
        assertEquals(List.of("member 1: follower, term 1, leader 2", "member 1: leader, term 2, leader 1"), lines);
    }
}
