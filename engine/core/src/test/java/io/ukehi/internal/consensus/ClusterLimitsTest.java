package io.ukehi.internal.consensus;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.internal.raft.Configuration;
import io.ukehi.internal.raft.InMemoryCluster;
import io.ukehi.internal.raft.Introduction;
import io.ukehi.internal.raft.KeyTerms;
import io.ukehi.raft.Role;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What the members agree on: node 1 leads three. */
class ClusterLimitsTest
{
    private static final long IDENTITY = 4711;
    private static final long MIB = 1 << 20;
    private static final String NO_HEAP_LIMITS = Integer.MAX_VALUE + " " + Long.MAX_VALUE;

    private final SoloRaft solo = new SoloRaft(3);

    private void lead(final long capacity)
    {
        solo.config.runId = 77;
        solo.config.logId = 5;
        solo.config.newIdentity = IDENTITY;
        solo.config.stateCapacity = capacity;
        solo.holding(1).start(new InMemoryCluster());
    }

    private void introduce(final int fromId, final long runNumber, final long capacity)
    {
        final Introduction introduction = solo.introductionOf(fromId, runNumber);
        introduction.stateCapacity = capacity;
        solo.raft.onIntroduction(fromId, introduction);
    }

    private long agree()
    {
        for (int i = 0; i < 4; i++)
        {
            solo.cycle();
            solo.accept(2, 0, solo.log.lastIndex());
            solo.cycle();
        }
        return solo.raft.configuration().stateLimit();
    }

    @Test
    void shouldSetNoLimitForAnOldLogBeforeAllMembersHaveToldTheirCapacities()
    {
        lead(500);
        introduce(2, 1, 300);
        solo.lead();
        assertEquals(Configuration.NO_STATE_LIMIT, agree());
        introduce(3, 1, 400);
        assertEquals(300, agree());
    }

    @Test
    void shouldKeepALimitThatAnyMemberHasRoomFor()
    {
        lead(500);
        introduce(2, 1, 300);
        introduce(3, 1, 400);
        solo.lead();
        assertEquals(300, agree());
        introduce(2, 1, 200);
        assertEquals(300, agree(), "member 2 is told, the others go on");
        introduce(2, 1, 450);
        assertEquals(400, agree(), "all have more");
    }

    private static Configuration withLimit(final Configuration members, final long limit)
    {
        return members.withIdentity(IDENTITY).withStateLimit(limit);
    }

    @Test
    void shouldLowerALimitOnlyWhenNoVoterHasThatMuch()
    {
        solo.config.configuration = withLimit(Configuration.ofVoters(1, 2, 3), 500);
        lead(400);
        introduce(2, 1, 300);
        solo.lead();
        assertEquals(500, agree(), "member 3 may have that much");
        introduce(3, 1, 500);
        assertEquals(500, agree());
        assertTrue(solo.raft.limits().lackOf(2).contains("of state"));
        assertNull(solo.raft.limits().lackOf(3));

        introduce(3, 1, 499);
        assertEquals(300, agree());
        assertNull(solo.raft.limits().lackOf(2));
    }

    /** Member 2 goes on introducing itself and answering. */
    private long agreeAfter(final int seconds, final long capacityOfTwo)
    {
        for (long leftNs = TimeUnit.SECONDS.toNanos(seconds); leftNs > 0; leftNs -= solo.config.heartbeatIntervalNs)
        {
            solo.pass(solo.config.heartbeatIntervalNs);
            solo.accept(2, 0, solo.raft.leadership.replicators.heartbeatRound, 1, solo.log.lastIndex());
            introduce(2, 1, capacityOfTwo);
            agree();
            assertEquals(Role.LEADER, solo.raft.role());
        }
        return agree();
    }

    @ParameterizedTest
    @CsvSource({"false, 400, 300", "true, 400, 300", "false, 480, 500", "true, 480, 500"})
    void shouldLowerALimitWithoutAVoterThatIsDownOnlyIfAllOthersAreTooSmall(
        final boolean wasHeard, final long ownCapacity, final long expected)
    {
        solo.config.configuration = withLimit(Configuration.ofVoters(1, 2, 3), 500);
        lead(ownCapacity);
        introduce(2, 1, 300);
        if (wasHeard)
        {
            introduce(3, 1, 500);
        }
        solo.listen(TimeUnit.MINUTES.toNanos(1)).lead();
        assertEquals(500, agreeAfter(8, 300), "member 3 may be back soon");
        assertEquals(expected, agreeAfter(4, 300));
    }

    @Test
    void shouldReportASmallLearnerOnceAndLetTheLimitRiseWithoutIt()
    {
        solo.config.configuration = withLimit(Configuration.ofVoters(1, 2).plusLearner(3, ""), 300 * MIB);
        lead(500 * MIB);
        introduce(2, 1, 400 * MIB);
        solo.lead();
        assertEquals(400 * MIB, agree(), "the learner has not been heard");

        solo.operator.limits.clear();
        introduce(3, 1, 16 * MIB);
        introduce(3, 1, 16 * MIB);
        assertEquals(400 * MIB, agree());
        assertEquals(1, solo.operator.limits.size());
        assertTrue(solo.operator.limits.getFirst().startsWith("3 has room for 16.0 MiB of state, and its group may " +
            "hold 400.0 MiB. The cause is the memory of member 3"), solo.operator.limits::toString);
    }

    @Test
    void shouldNameTheVoterAndTheResourceThatKeepALimitFromRising()
    {
        solo.config.configuration = withLimit(Configuration.ofVoters(1, 2, 3), 300 * MIB);
        lead(500 * MIB);
        introduce(2, 1, 400 * MIB);
        solo.lead();
        agree();
        assertEquals("300.0 MiB of state (the absence of member 3)", solo.raft.limits().summary());

        final Introduction introduction = solo.introductionOf(3, 1);
        introduction.stateCapacity = 350 * MIB;
        introduction.limitCauses = SharedLimit.STATE.causeBits(true, false);
        solo.raft.onIntroduction(3, introduction);
        agree();
        assertEquals("low: allows 350.0 MiB of state. The limit is set by the disk of member 3. To raise it, " +
            "enlarge the data directory's volume on each voter that has no more room", solo.operator.limits.getLast());

        introduce(3, 1, 600 * MIB);
        agree();
        assertEquals("400.0 MiB of state (the memory of member 2)", solo.raft.limits().summary());
    }

    private void leadWithHeap(final int timerCapacity, final long replyCapacity)
    {
        solo.config.timerCapacity = timerCapacity;
        solo.config.replyCapacity = replyCapacity;
        lead(500);
    }

    private void introduceHeap(final int fromId, final int timerCapacity, final long replyCapacity)
    {
        final Introduction introduction = solo.introductionOf(fromId, 1);
        introduction.timerCapacity = timerCapacity;
        introduction.replyCapacity = replyCapacity;
        solo.raft.onIntroduction(fromId, introduction);
    }

    private String agreeOnHeap()
    {
        agree();
        return solo.raft.configuration().timerLimit() + " " + solo.raft.configuration().replyLimit();
    }

    @Test
    void shouldSetNoHeapLimitsUntilAllHaveToldTheirHeap()
    {
        leadWithHeap(50, 5000);
        introduceHeap(2, 30, 6000);
        solo.lead();
        assertEquals(NO_HEAP_LIMITS, agreeOnHeap(), "member 3 is silent");
        introduceHeap(3, 40, 4000);
        assertEquals("30 4000", agreeOnHeap());
    }

    @Test
    void shouldSetNoHeapLimitsInTheFirstEntryWhenAMemberIsSilent()
    {
        solo.config.newIdentity = IDENTITY;
        solo.config.timerCapacity = 50;
        solo.start(new InMemoryCluster());
        introduceHeap(2, 30, 6000);
        solo.lead();
        assertEquals(NO_HEAP_LIMITS, agreeOnHeap());
        assertEquals(IDENTITY, solo.raft.configuration().identity());
    }

    @Test
    void shouldRaiseAHeapLimitWhenAllHaveMoreAndLowerItWhenNobodyHasAsMuch()
    {
        solo.config.configuration = Configuration.ofVoters(1, 2, 3).withIdentity(IDENTITY).withHeapLimits(60, 3000);
        leadWithHeap(50, 5000);
        introduceHeap(2, 60, 3000);
        introduceHeap(3, 40, 4000);
        solo.lead();
        assertEquals("60 3000", agreeOnHeap());
        introduceHeap(2, 45, 6000);
        assertEquals("40 4000", agreeOnHeap());
    }

    private void introduceProgram(final int fromId, final long runNumber, final int rulesVersion)
    {
        final Introduction introduction = solo.introductionOf(fromId, runNumber);
        introduction.rulesVersion = rulesVersion;
        solo.raft.onIntroduction(fromId, introduction);
    }

    @Test
    void shouldRaiseTheVersionWhenAllMembersKnowItAndNeverLowerIt()
    {
        solo.config.rulesVersion = 5;
        lead(500);
        introduceProgram(2, 1, 4);
        solo.lead();
        agree();
        assertEquals(0, solo.raft.configuration().rulesVersion(), "nothing is known of member 3");
        introduceProgram(3, 1, 3);
        agree();
        assertEquals(3, solo.raft.configuration().rulesVersion());
        introduceProgram(3, 1, 2);
        agree();
        assertEquals(3, solo.raft.configuration().rulesVersion());
        introduceProgram(3, 1, 9);
        agree();
        assertEquals(4, solo.raft.configuration().rulesVersion());
    }

    private void introduceKeys(final int fromId, final long keyCapacity)
    {
        final Introduction introduction = solo.introductionOf(fromId, 1);
        introduction.timerCapacity = 50;
        introduction.replyCapacity = 5000;
        introduction.keyCapacity = keyCapacity;
        introduction.keyRetentionNs = 1000;
        introduction.rulesVersion = 0 == keyCapacity ? 1 : 2;
        solo.raft.onIntroduction(fromId, introduction);
    }

    @Test
    void shouldTakeKeysNoEarlierThanTheVersionOfTheSameUpgrade()
    {
        solo.config.rulesVersion = 2;
        solo.config.keys = new KeyTerms(1 << 20, 1000);
        leadWithHeap(50, 5000);
        introduceKeys(2, 0);
        introduceKeys(3, 1 << 20);
        solo.listen(TimeUnit.MINUTES.toNanos(1)).lead();
        introduceKeys(2, 1 << 20);
        agree();
        assertEquals(KeyTerms.NONE, solo.raft.configuration().keys(), "member 3 is down");

        introduceKeys(3, 1 << 20);
        agree();
        assertEquals(solo.config.keys, solo.raft.configuration().keys());
        assertEquals(2, solo.raft.configuration().rulesVersion());
    }

    @ParameterizedTest
    @CsvSource({"1500, 0", "1499, 1"})
    void shouldTellAMemberAtItsStartThatItHasClearlyLessThanWasAgreed(final int timers, final int reports)
    {
        solo.config.timerCapacity = timers;
        solo.config.configuration = Configuration.ofVoters(1, 2, 3).withIdentity(IDENTITY).withHeapLimits(1600, 3000);
        solo.holding(1).start(new InMemoryCluster());

        assertEquals(reports, solo.operator.limits.size());
    }

    @Test
    void shouldReportMembersThatTakeCommandsOfOtherLengthsOnce()
    {
        solo.config.runId = 77;
        solo.config.maxCommandLength = 100;
        solo.start(new InMemoryCluster());
        final Introduction introduction = solo.introductionOf(2, 1);
        introduction.maxCommandLength = 100;
        solo.raft.onIntroduction(2, introduction);
        assertEquals(List.of(), solo.operator.heard);
        assertEquals(100, solo.raft.maxCommandLength());
        introduction.maxCommandLength = 50;
        solo.raft.onIntroduction(2, introduction);
        solo.raft.onIntroduction(2, introduction);
        assertEquals(List.of("commands of 2 up to 50, not 100"), solo.operator.heard);
        assertEquals(50, solo.raft.maxCommandLength());
    }
}
