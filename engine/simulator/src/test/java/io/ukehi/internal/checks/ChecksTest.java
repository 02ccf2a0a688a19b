package io.ukehi.internal.checks;

import io.ukehi.codecs.client.Consistency;
import io.ukehi.codecs.client.SourceKind;
import io.ukehi.internal.archive.link.ArchiveLink;
import io.ukehi.internal.consensus.Raft;
import io.ukehi.internal.raft.Digests;
import io.ukehi.internal.raft.Message;
import io.ukehi.internal.replica.SnapshotPolicy;
import io.ukehi.statemachine.ForwardingStateMachine;
import io.ukehi.statemachine.StateMachine;
import io.ukehi.statemachine.TableDigests;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

@Tag("compute")
class ChecksTest extends ThreeMembers
{
    private static final SnapshotPolicy AT_EACH_ENTRY = SnapshotPolicy.BY_HAND.withEntries(1).keeping(1000, 1000)
        .withSliceLength(4096);

    private int digestCount;

    /** A build without tables, as far as the engine knows. Its digest takes so long, or is 0 if that is negative. */
    private StateMachine plain(final Build build, final long costNs)
    {
        return new ForwardingStateMachine(build)
        {
            @Override
            public long stateDigest()
            {
                digestCount++;
                workNs += Math.max(0, costNs);
                return costNs < 0 ? 0 : super.stateDigest();
            }

            @Override
            public void tableDigests(final TableDigests digests)
            {
            }
        };
    }

    /** Returns the number of entries beside the commands. */
    private long load(final int commands, final int pauseMs)
    {
        final long before = one.replica.log().lastIndex();
        for (int i = 0; i < commands; i++)
        {
            offer("order " + i);
            run(pauseMs);
        }
        return one.replica.log().lastIndex() - before - commands;
    }

    @Test
    void shouldCheckOnceAfterTheLastCommandAndThenAppendNothing()
    {
        begin(Build::new);
        final long index = offer("pay");
        run(200);
        all.forEach(member -> assertEquals(index + 1, member.replica.checks().verifiedIndex()));
        run(20_000);
        assertEquals(index + 2, one.replica.log().lastIndex());
        all.forEach(member -> assertEquals(Long.MAX_VALUE, member.replica.checks().untilNs()));
    }

    /**
     * The log of a later leader may have another check at that index, or a failure before it. A start takes a result
     * for proof that its check is committed, and that the log has all failures up to there.
     */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldRecordNoResultFromReportsOfALaterTerm(final boolean isCheckCommitted)
    {
        begin(Build::new);
        final Raft raft = one.replica.raft();
        final long checkIndex = offer("pay") + 1;
        final long commitIndex = isCheckCommitted ? checkIndex : checkIndex - 1;
        while (raft.commitIndex() < commitIndex)
        {
            // The followers must not hear of the commit.
            nowNs += MS;
            List.of(two, three, one).forEach(Member::cycle);
        }
        two.stop();
        three.stop();
        run(120);
        assertEquals(List.of(checkIndex, commitIndex), List.of(one.replica.log().lastIndex(), raft.commitIndex()));

        final Digests digests = new Digests().reset(checkIndex).set(Digests.Part.MACHINE, 1);
        for (final int id : List.of(2, 3))
        {
            final Message report = raft.checks().message(Message.Type.CHECK_REPORT, id);
            report.term = raft.term() + 1;
            report.commitIndex = checkIndex + 1;
            raft.step(report.body(digests.buffer(), 0, Digests.LENGTH));
        }
        run(1);
        assertEquals(one, leader());
        assertEquals(checkIndex, one.replica.log().lastIndex());
        one.start(new Build());
        assertTrue(one.replica.raft().commitIndex() <= commitIndex);
    }

    @Test
    void shouldCheckOnceASecondUnderLoad()
    {
        begin(Build::new);
        assertEquals(2 * 5, load(550, 10));
    }

    @Test
    void shouldStopBeforeTakingPartWhenTheReplayDiffersAndStartWithTheEarlierBuild()
    {
        begin(Build::new);
        send("order");
        final long index = send("pay");
        three.start(new Build().fee("2"));
        run(1000);
        three.assertStopped("a majority in table 7, after entries " + (index - 1) + " to " + (index + 1));
        assertFalse(three.hasTakenPart);

        three.start(new Build());
        run(1000);
        assertAllHave(2);
    }

    @Test
    void shouldAnswerNoQueryWhenItDiffersWhileCatchingUp()
    {
        begin(Build::new);
        three.stop();
        offer("pay");
        load(3000, 1);
        three.start(new Build().fee("2"));
        for (int i = 0; i < 3000 && null != three.replica; i++)
        {
            three.replica.query(1, i, Consistency.STALE, Long.MAX_VALUE, new UnsafeBuffer(new byte[0]), 0, 0);
            run(1);
        }
        three.assertStopped("table 7");
        assertEquals(List.of("0 orders"), three.answers.stream().filter(a -> a.endsWith("orders")).distinct().toList());
    }

    @Test
    @Tag("long")
    void shouldSendNoMessageWhenItDiffersWhileCatchingUp()
    {
        begin(() -> new Build().publishing());
        three.stop();
        offer("pay");
        load(3000, 1);
        three.start(new Build().publishing().fee("2"));
        final StringBuilder wrong = three.subscribe(SourceKind.PUSH);
        run(3000);
        three.assertStopped("table 7");
        assertEquals(0, wrong.length());

        three.start(new Build().publishing());
        final StringBuilder right = three.subscribe(SourceKind.PUSH);
        run(3000);
        assertContains(right, "pay costs 1", "order 2999 costs 1");
    }

    @Test
    void shouldWarnOfTheMessagesThatAWrongMemberHasSent()
    {
        begin(new Build().publishing(), new Build().publishing(), new Build().publishing().fee("2"));
        three.subscribe(SourceKind.PUSH);
        final long index = send("pay");

        three.assertStopped("Its subscribers may have got wrong messages or commands for entries " + (index - 1));
    }

    @Test
    void shouldEndADisputeAtOnceWhenANewLeaderFindsAMajority()
    {
        begin(plain(new Build(), 5 * MS), plain(new Build(), 5 * MS), plain(new Build().fee("2"), 5 * MS));
        run(10_000);
        final long index = offer("pay");
        while (one.replica.log().lastIndex() == index)
        {
            run(1);
        }
        one.replica.raft().transferLeadership(2);
        run(1000);

        assertEquals("1 orders", one.query());
        three.assertStopped("the state machine's digest");
    }

    @Test
    void shouldKeepTheLeaderWhenADigestTakesLongerThanAnElectionTimeout()
    {
        begin(() -> plain(new Build(), 500 * MS));
        final long term = one.replica.raft().term();
        doDigestsStall = true;
        final long index = offer("pay");
        run(10);
        all.forEach(member -> member.replica.verify());
        run(3000);

        assertEquals(term, leader().replica.raft().term());
        assertTrue(one.replica.checks().verifiedIndex() > index);
    }

    @Test
    void shouldElectALeaderOnlyOnceWhenTheFirstDigestIsSlow()
    {
        doDigestsStall = true;
        restartAll(() -> plain(new Build(), 500 * MS));
        run(5000);

        assertEquals(1, leader().replica.raft().term());
    }

    @Test
    void shouldStopOnlyTheLeaderAndNameTheCommandWhenTheLeaderIsWrong()
    {
        begin(new Build().fee("2"), new Build(), new Build());
        load(300, 1);
        final long index = offer("pay");
        load(300, 1);
        run(2000);
        one.assertStopped("table 7", "begins with entry " + index + ".", "It was the leader");
        assertContains(two.warnings, "member 1 in table 7", "entry " + index + ".", "the other member stops");
        assertEquals("301 orders", two.query());
        assertEquals("301 orders", three.query());
    }

    @Test
    void shouldShowNoStateFromTheCycleInWhichTheLeaderRecordsAnother()
    {
        begin(new Build().fee("2"), new Build(), new Build());
        final long index = offer("pay");
        while (one.replica.raft().checks().findings().result().index() < index)
        {
            run(1);
        }

        assertFalse(one.replica.checks().isReadable());
    }

    @Test
    void shouldKeepNoSnapshotOfAStateThatDiffers()
    {
        snapshots = AT_EACH_ENTRY;
        begin(new Build(), new Build(), new Build().fee("2"));
        final long index = send("pay");
        three.assertStopped("table 7");
        assertTrue(three.store.newest().index() < index && two.store.newest().index() >= index);

        three.start(new Build());
        run(1000);
        assertAllHave(1);
    }

    @Test
    void shouldFinishNoSnapshotBeforeItsResultIsCommitted()
    {
        snapshots = AT_EACH_ENTRY;
        begin(Build::new);
        final long index = offer("pay");
        while (one.replica.checks().verifiedIndex() < index)
        {
            run(1);
        }
        two.stop();
        three.stop();
        run(1000);

        assertTrue(one.store.newest().index() < index);
    }

    @Test
    void shouldNameTheEntriesBeforeABlankResultToo()
    {
        begin(new Build(), plain(new Build(), -1), plain(new Build(), -1));
        send("pay");
        restartAll(Build::new);
        three.start(new Build().fee("2"));
        run(1000);

        three.assertStopped("after entries 1 to ");
    }

    @Test
    void shouldFinishARequestedSnapshotWithoutAMajority()
    {
        begin(Build::new);
        offer("pay");
        run(10);
        two.stop();
        three.stop();
        one.replica.takeSnapshot();
        run(3000);
        assertNotNull(one.store.newest());
    }

    @Test
    void shouldFinishAWaitingSnapshotForABackupWithoutAMajority()
    {
        snapshots = AT_EACH_ENTRY;
        begin(Build::new);
        final long index = offer("pay");
        while (one.replica.appliedIndex() < index)
        {
            run(1);
        }
        two.stop();
        three.stop();
        run(3000);
        assertTrue(one.store.newest().index() < index);
        one.replica.onSnapshotNeeded();
        run(100);
        assertEquals(index, one.store.newest().index());
    }

    @Test
    void shouldFinishNoDisputedSnapshotForABackupThatWasRefused()
    {
        begin(new Build(), new Build().fee("2"), new Build().fee("3"));
        offer("pay");
        run(10);
        one.replica.takeSnapshot();
        run(500);
        assertTrue(one.replica.checks().isDisputedByCheck());
        one.replica.onSnapshotNeedless();
        run(3000);

        assertNull(one.store.newest());
    }

    @Test
    void shouldStopNobodyAndRejectQueriesUntilAMajorityHasOneState()
    {
        snapshots = AT_EACH_ENTRY;
        begin(new Build(), new Build().fee("2"), new Build().fee("3"));
        final long index = send("pay");
        for (final Member member : all)
        {
            assertEquals("REJECTED_STATES_DIFFER", member.query());
            assertContains(member.warnings, "No majority", "entry " + index);
        }

        two.start(new Build());
        run(2000);
        three.assertStopped("table 7");
        assertEquals("1 orders", one.query());
    }

    @Test
    void shouldOnlyReportOtherRepliesLiveAndInAReplay()
    {
        begin(new Build(), new Build(), new Build().words("fine"));
        send("pay");
        all.forEach(member -> assertEquals(1, member.replica.checks().replyDifferenceCount()));

        two.start(new Build().words("fine"));
        run(1000);
        assertContains(two.warnings, "replies of member 2", "a majority");
        assertAllHave(1);
    }

    @Test
    void shouldAcceptADifferenceOnlyInItsRangeAndNeedTheSettingOnce()
    {
        begin(Build::new);
        send("pay");
        send("order");
        restartAll(() -> new Build().fee("2"));
        all.forEach(member -> member.accept = member.advised("ukehi.check.accept"));
        restartAll(() -> new Build().fee("2"));
        assertAllHave(2);
        assertContains(one.warnings, "ukehi.check.accept");

        send("pay again");
        three.start(new Build().fee("3"));
        run(1000);
        three.assertStopped("table 7");

        all.forEach(member -> member.accept = null);
        restartAll(() -> new Build().fee("2"));
        assertAllHave(3);
    }

    /** Any member may have archived a snapshot of the old state, and a restore begins with the newest one. */
    @Test
    void shouldTakeTheSnapshotOfAnAcceptedDifferenceAfterAllThatTheOldBuildHasApplied()
    {
        begin(Build::new);
        final long index = send("pay");
        final long oldIndex = one.replica.appliedIndex();
        all.forEach(member -> member.accept = index + "-" + oldIndex);
        restartAll(() -> new Build().fee("2"));
        assertAllHave(1);
        all.forEach(member -> assertTrue(member.replica.snapshotIndex() > oldIndex));
    }

    @Test
    void shouldTakeTheSnapshotOfAnAcceptedDifferenceWithoutChecksToo()
    {
        three.intervalNs = 0;
        begin(Build::new);
        final long index = send("pay");
        all.forEach(member -> member.accept = index + "-" + (index + 1));
        restartAll(() -> new Build().fee("2"));
        final long snapshotIndex = three.replica.snapshotIndex();
        assertTrue(snapshotIndex > index);

        restartAll(() -> new Build().fee("2"));
        assertEquals(snapshotIndex, three.replica.snapshotIndex(), "a setting that is left over has no effect");
    }

    @Test
    void shouldGiveTheArchiveNoSnapshotDuringADispute()
    {
        all.forEach(member -> member.archive = new ArchiveLink());
        begin(new Build(), new Build().fee("2"), new Build().fee("3"));
        send("order");
        all.forEach(member -> member.replica.takeSnapshot());
        run(1000);
        all.forEach(member -> assertNotNull(member.archive.snapshot));

        send("pay");
        all.forEach(member -> member.archive.wantedAfter = 0);
        run(1000);
        all.forEach(member -> assertNull(member.archive.snapshot));
        all.forEach(member -> assertNull(member.archive.hold));

        restartAll(Build::new);
        all.forEach(member -> assertNotNull(member.archive.snapshot));
        all.forEach(member -> assertNotNull(member.archive.hold));
    }

    @Test
    void shouldKeepTheWayBackWhenOnlyOneMemberAcceptsADifference()
    {
        begin(Build::new);
        three.accept = "1-" + (send("pay") + 1);
        three.start(new Build().fee("2"));
        run(3000);
        send("order");
        three.assertStopped("table 7");

        three.start(new Build());
        run(1000);
        assertAllHave(2);
    }

    @Test
    void shouldNotLetAMemberWithoutChecksSettleADispute()
    {
        three.intervalNs = 0;
        begin(new Build(), new Build().fee("2"), new Build());
        send("pay");
        assertEquals("REJECTED_STATES_DIFFER", two.query());
    }

    @Test
    void shouldBoundTheLogDuringADispute()
    {
        snapshots = AT_EACH_ENTRY.amortized(0, 4096);
        begin(new Build(), new Build().fee("2"), new Build().fee("3"));
        final long index = send("pay");
        load(200, 10);
        assertTrue(one.store.newest().index() >= index);
    }

    @Test
    void shouldNotRepeatASlowDigestForEachNewLeader()
    {
        begin(() -> plain(new Build(), 500 * MS));
        for (int id = 2; id <= 3; id++)
        {
            digestCount = 0;
            leader().replica.raft().transferLeadership(id);
            run(1000);
        }
        assertEquals(0, digestCount);
    }

    @Test
    void shouldRecordWhatAMajorityHasAppliedWithoutADigest()
    {
        begin(() -> plain(new Build().stopping(), -1));
        final long index = send("pay");
        assertTrue(one.replica.checks().verifiedIndex() > index);
        assertEquals(0, one.replica.checks().comparedIndex());

        restartAll(() -> plain(new Build().stopping().bug("pay"), -1));
        all.forEach(member -> member.assertStopped("A majority has applied this entry"));
    }

    private StateMachine withoutDigest(final Build build)
    {
        return plain(build, -1);
    }

    @Test
    void shouldStopAReplayWithOtherRepliesWhenThereIsNoDigest()
    {
        begin(() -> withoutDigest(new Build()));
        final long index = send("pay");
        restartAll(() -> withoutDigest(new Build().words("less")));
        all.forEach(member -> member.assertStopped("in the replies", " to " + (index + 1)));
        assertFalse(one.hasTakenPart);

        restartAll(() -> new Build().words("less"));
        all.forEach(member -> member.assertStopped("in the replies"));

        restartAll(() -> withoutDigest(new Build()));
        assertAllHave(1);
    }

    @Test
    void shouldStopABuildWithOtherRepliesWhenItHidesTheDigest()
    {
        begin(Build::new);
        send("pay");
        three.start(withoutDigest(new Build().words("less")));
        run(100);
        three.assertStopped("in the replies");
    }

    @Test
    void shouldStopOnlyTheMemberWithOtherMessagesWhenThereIsNoDigest()
    {
        begin(withoutDigest(new Build().publishing().fee("2")), withoutDigest(new Build().publishing()),
            withoutDigest(new Build().publishing()));
        send("pay");
        one.assertStopped("in the messages to clients,");
        assertNull(two.failure);
        assertNull(three.failure);
    }

    @Test
    void shouldCompareTheRepliesThatFollowASnapshotWhenThereIsNoDigest()
    {
        begin(() -> withoutDigest(new Build()));
        send("order");
        three.replica.takeSnapshot();
        run(500);
        send("pay");
        three.start(withoutDigest(new Build().words("less")));
        run(100);
        three.assertStopped("in the replies");

        three.start(withoutDigest(new Build()));
        run(1000);
        assertAllHave(2);
    }

    @Test
    void shouldLetTheEarlierBuildReturnAfterASnapshotWhenThereIsNoDigest()
    {
        snapshots = AT_EACH_ENTRY;
        begin(withoutDigest(new Build()), withoutDigest(new Build()), withoutDigest(new Build().words("less")));
        final long index = send("pay");
        three.assertStopped("in the replies");
        assertTrue(three.store.newest().index() < index);
    }

    @Test
    void shouldNotStopAMemberThatReceivesASnapshotBetweenTwoChecks()
    {
        snapshots = SnapshotPolicy.BY_HAND.keeping(0, 0).withEntries(333);
        begin(() -> withoutDigest(new Build()));
        three.loseDisk();
        load(1500, 1);
        assertTrue(one.replica.log().firstIndex() > 1);
        three.start(withoutDigest(new Build()));
        load(1500, 1);
        run(1000);
        assertAllHave(1500);
        all.forEach(member -> assertEquals(List.of(), member.warnings));
    }

    @Test
    void shouldKeepADisputeAboutRepliesOpenWhenLaterChecksHaveNoCommands()
    {
        begin(withoutDigest(new Build()), withoutDigest(new Build().words("less")), withoutDigest(new Build()));
        three.stop();
        send("pay");
        run(10_000);
        assertEquals("REJECTED_STATES_DIFFER", one.query());

        three.start(withoutDigest(new Build()));
        run(20_000);
        two.assertStopped("in the replies");
        assertEquals("1 orders", one.query());
    }

    @Test
    void shouldAcceptOtherRepliesWhenThereIsNoDigest()
    {
        begin(() -> withoutDigest(new Build()));
        send("pay");
        send("order");
        restartAll(() -> withoutDigest(new Build().words("less")));
        all.forEach(member -> member.accept = member.advised("ukehi.check.accept"));
        restartAll(() -> withoutDigest(new Build().words("less")));
        all.forEach(member -> member.accept = null);
        restartAll(() -> withoutDigest(new Build().words("less")));
        send("another");
        assertAllHave(3);
    }

    @Test
    void shouldLetABuildAddADigest()
    {
        begin(() -> plain(new Build(), -1));
        send("pay");
        all.forEach(member -> member.replica.takeSnapshot());
        run(100);
        for (final Member member : all)
        {
            member.start(new Build());
            run(2000);
            send("order " + member.id);
        }
        assertAllHave(4);
    }

    @Test
    void shouldAskLessOftenForASlowDigestAndStillCompareTheReplay()
    {
        begin(() -> plain(new Build(), 5 * MS));
        assertEquals(2 * 6, load(62, 500));
        send("pay");
        run(5000);

        digestCount = 0;
        three.start(plain(new Build().fee("2"), 5 * MS));
        run(100);
        three.assertStopped("the state machine's digest");
        assertEquals(3, digestCount);
    }

    @Test
    void shouldFinishSnapshotsWhenTheOthersHaveChecksOff()
    {
        snapshots = AT_EACH_ENTRY;
        one.intervalNs = 0;
        two.intervalNs = 0;
        begin(Build::new);
        final long index = send("pay");
        assertTrue(three.store.newest().index() >= index);
        assertNull(three.failure);
    }

    @Test
    void shouldReadARangeAsPeopleWriteIt()
    {
        for (final String text : List.of("47-50", " 47 - 50 ", "47\u201350", "47..50", "47 to 50"))
        {
            assertEquals(new EntryRange(47, 50), EntryRange.parse(text));
        }
        for (final String text : List.of("47", "50-47", "true", "1-99999999999999999999"))
        {
            assertThrows(IllegalArgumentException.class, () -> EntryRange.parse(text));
        }
    }
}
