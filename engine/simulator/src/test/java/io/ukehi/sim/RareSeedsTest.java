package io.ukehi.sim;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.sim.environment.Simulation;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs seeds whose situations are too rare for the fixed seeds of {@link SwarmTest}. */
@Tag("long")
@Tag("compute")
class RareSeedsTest
{
    @ParameterizedTest(name = "{2}")
    @CsvSource({
        "ARCHIVES, 7, a member purges the entries after a snapshot that it has copied while it waits at a gap",
        "DISASTERS, 74001159, a backup of a salvaged log is restored beside the archive of the lost log",
        "DISASTERS, 74001588, a backup of a log from old copies is restored beside the archive of the lost log",
        "DISASTERS, 74002232, a history continues a log that was never archived and lacks its first snapshot",
        "DISASTERS, 74000096, the first leader after a restore commits nothing",
        "DISASTERS, 73004533, the old cluster drops a command that the recovered one has applied",
        "DISASTERS, 79000321, a line joins the archive of a lost log to a snapshot of the salvaged one",
        "DISASTERS, 82001717, a member that is restored late makes the serving cluster skip terms",
        "DISASTERS, 183702160565093, a line without files of its own has only the lost log of its parent",
        "DISASTERS, 204395551591517, the archive replays a command whose id the old cluster has used again",
        "DISASTERS, 270417487969281, the first leader after an outage is replaced before it has sent an entry",
        "OVERLOADS, 121000690, cancelled queries fill a client's share at a follower that is slow to apply",
        "PROCEDURES, 246228572119889, a late introduction names the run of a member's former directory",
        "PROCEDURES, 71282491844060, the files that three starts have set aside fill a tight disk",
        "REBOOTS, 82818612763280, a leader skips snapshots by the state's stated size but not by their length",
        "UPGRADES, 73001093, a snapshot replaces the state of a member that is about to stop"})
    void shouldViolateNoRule(final SmallSimulation kind, final long seed, final String situation)
    {
        final Simulation simulation = kind.create(seed);

        assertDoesNotThrow(simulation::run, () -> situation + ": " + simulation.describe());
    }

    @ParameterizedTest(name = "{1}")
    @CsvSource({
        "73007427, a client sends a burst while a datagram is longer than the longest message",
        "121002805, users send bursts to members that are far apart and accept one command at a time",
        "165435707566819, a client's machine gets a new address just before the client first reaches the leader",
        "183702160561507, a client sends a numbered command to a cluster that has just taken its leader's address",
        "200914234252119, a follower answers a delayed offer of a snapshot after it has answered a later one",
        "243206998088387, only bars have expired, and a change of leader has stopped their time",
        "270417487968179, unused names fill the memory for replies while other clients have all sessions"})
    void shouldViolateNoRuleInAWholeCluster(final long seed, final String situation)
    {
        final int events = 20_000;

        assertTrue(new Swarm(seed, 1, events).run(1), () -> situation + ": " + Simulate.report(seed, events));
    }
}
