package io.ukehi.internal.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ukehi.raft.MemberState;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RoleReporterTest
{
    @ParameterizedTest
    @CsvSource({
        "LEADER, true, true",
        "FOLLOWER, false, true",
        "CANDIDATE, true, false",
        "CANDIDATE, false, false",
        "PRE_CANDIDATE, false, false",
        "FOLLOWER, true, false",
        "LEADER, false, false"})
    void shouldNotPrintARoleFromBeforeAnElectionWithTheLeaderFromAfterIt(
        final MemberState role, final boolean isOwnLeader, final boolean isPrinted)
    {
        assertEquals(isPrinted, RoleReporter.fits(role, isOwnLeader));
    }
}
