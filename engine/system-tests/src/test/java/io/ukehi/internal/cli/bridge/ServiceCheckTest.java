package io.ukehi.internal.cli.bridge;

import io.aeron.CommonContext;
import io.ukehi.internal.shm.MemberDriver;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Checks services with the log of a real Aeron Cluster. A check waits most of its time, so several run at once. */
@Tag("long")
@Timeout(240)
class ServiceCheckTest
{
    private static final Map<Class<?>, Future<CheckReport>> REPORTS = new HashMap<>();

    @TempDir
    static Path directory;

    private static ExecutorService pool;
    private static Path purged;
    private static byte[] purgedRecordings;
    private static Future<CheckReport> ofPurged;
    private static Future<CheckReport> ofReopened;

    @BeforeAll
    static void checkAll() throws IOException
    {
        RecordedCluster.record(directory, false);
        purged = directory.resolve("purged");
        RecordedCluster.record(purged, true);
        purgedRecordings = Files.readAllBytes(purged.resolve("cluster/recording.log"));
        pool = Executors.newFixedThreadPool(6);
        for (final Class<?> type : List.of(
            Tallies.Stuck.class, Tallies.Closing.class, Tallies.Numbering.class, Tallies.EarlyLeader.class,
            Tallies.Harmless.class, Tallies.Secretive.class,
            Tallies.Hanging.class, Tallies.Good.class, Tallies.Unordered.class, Tallies.Forgetful.class,
            Tallies.ForgetfulLeader.class, Tallies.Clocked.class, Tallies.Resetting.class, Tallies.Demanding.class,
            Tallies.Single.class, Tallies.Unreadable.class, Tallies.HalfLoaded.class))
        {
            REPORTS.put(type, pool.submit(() -> check(type, directory, Tallies.Hanging.class == type ? 8 : 60)));
        }
        ofPurged = pool.submit(() -> check(Tallies.Imported.class, purged, 60));
        ofReopened = pool.submit(
            () -> ServiceCheck.run(settings(Tallies.Imported.class, 60), log(purged, 50), line -> {}, () -> false));
    }

    @AfterAll
    static void close()
    {
        pool.close();
        System.clearProperty(Tallies.Stuck.PROPERTY);
    }

    private static CheckReport check(final Class<?> type, final Path member, final int timeoutSeconds)
        throws IOException, InterruptedException
    {
        return ServiceCheck.run(settings(type, timeoutSeconds), log(member, 1000), line -> {}, () -> false);
    }

    private static CheckSettings settings(final Class<?> type, final int timeoutSeconds)
    {
        return new CheckSettings(
            type.getName(), List.of(), TimeUnit.MILLISECONDS, 1, null, Duration.ofSeconds(timeoutSeconds));
    }

    private static Workload log(final Path member, final int limit)
    {
        return Workload.ofLog(member.resolve("cluster"), member.resolve("archive"), limit);
    }

    /** The report on a service, which must have these problems and no others. */
    private static CheckReport report(final Class<?> type, final Verdict... problems)
        throws InterruptedException, ExecutionException
    {
        final CheckReport report = REPORTS.get(type).get();
        assertEquals(Set.of(problems), report.findings.stream().map(Findings.Item::verdict)
            .filter(verdict -> verdict.isProblem).collect(Collectors.toSet()), report::toString);
        assertEquals(0 == problems.length, report.isPassed());
        assertEquals(0 == problems.length, report.isRestoreShown(), report::toString);
        return report;
    }

    /** @param pattern must occur in the finding's text and line. */
    private static void assertFound(final CheckReport report, final Verdict verdict, final String pattern)
    {
        assertTrue(report.findings.stream().anyMatch(item -> verdict == item.verdict() &&
            (item.text() + " at " + item.line()).matches("(?s).*" + pattern + ".*")), report::toString);
    }

    @Test
    void shouldPassAndCountWhenTheServiceIsCorrect() throws Exception
    {
        final CheckReport report = report(Tallies.Good.class);
        assertEquals(1, report.findings.size(), report::toString);
        assertFound(report, Verdict.NOT_CHECKED, "opened sessions anew.*Such sessions: 1");
        assertTrue(report.toString().contains("run the check with your client too, with --ingress"), report::toString);
        assertEquals(RecordedCluster.MESSAGE_COUNT, report.coverage.messages());
        assertEquals(2, report.coverage.restores());
        assertEquals(3, report.coverage.snapshotPositions());
        assertTrue(report.coverage.timers() > RecordedCluster.MESSAGE_COUNT / 2, report::toString);
        assertTrue(report.coverage.ownMessages() > RecordedCluster.MESSAGE_COUNT / 2, report::toString);
        assertTrue(report.coverage.restoredAnswers() > RecordedCluster.MESSAGE_COUNT, report::toString);
    }

    @Test
    void shouldBeginWithTheOldestUsableSnapshotAndChangeNoFileWhenTheLogIsPurged() throws Exception
    {
        final CheckReport report = ofPurged.get();
        assertTrue(report.isPassed() && report.isRestoreShown(), report::toString);
        assertFound(report, Verdict.NOT_CHECKED, "all members begin with the snapshot");
        assertEquals(RecordedCluster.MESSAGE_COUNT * 2 / 3, report.coverage.messages());
        assertEquals(2, report.coverage.restores());
        assertArrayEquals(purgedRecordings, Files.readAllBytes(purged.resolve("cluster/recording.log")));
    }

    @Test
    void shouldNotShowTheRestoreWhenAllLaterSessionsLackTheirBeginning() throws Exception
    {
        final CheckReport report = ofReopened.get();
        assertTrue(report.isPassed() && !report.isRestoreShown(), report::toString);
        assertFound(report, Verdict.NOT_CHECKED, "opened sessions anew.*Such sessions: 2");
        assertFound(report, Verdict.RESTORE_NOT_SHOWN, "sessions that were opened anew");
    }

    /** How many are on their way at the closing depends on the machine, so this compares two parts of the report. */
    @Test
    void shouldCountTheMessagesThatDoNotArrive() throws Exception
    {
        final CheckReport report = report(Tallies.Closing.class);
        final long lost = RecordedCluster.MESSAGE_COUNT - report.coverage.messages();
        assertEquals(0 == lost ? List.of() : List.of(lost + " of the " + RecordedCluster.MESSAGE_COUNT),
            report.findings.stream().map(Findings.Item::text).filter(text -> text.contains(" replayed messages"))
            .map(text -> text.split(" replayed messages")[0]).toList(), report::toString);
    }

    @Test
    void shouldBlameTheSnapshotWhenItLacksWhatOnlyTheLeaderSendsToItself() throws Exception
    {
        assertFound(report(Tallies.Numbering.class, Verdict.DIFFERS_AFTER_RESTORE), Verdict.DIFFERS_AFTER_RESTORE,
            "\\(restored\\), as leader, sends \"id \\d+\" to itself");
    }

    @Test
    void shouldNotShowTheRestoreWhenNoAnswerThatOnlyALeaderSendsWasCompared() throws Exception
    {
        final CheckReport report = REPORTS.get(Tallies.EarlyLeader.class).get();
        assertTrue(report.isPassed() && !report.isRestoreShown(), report::toString);
        assertFound(report, Verdict.RESTORE_NOT_SHOWN, "only the leader sends");
    }

    @Test
    void shouldOnlyNoteAnOrderOfSessionsATimerAfterEachStartAndAWarning() throws Exception
    {
        final CheckReport report = report(Tallies.Harmless.class);
        assertFound(report, Verdict.MESSAGE_ORDER, "another order.*Tally.java:\\d+");
        assertFound(report, Verdict.LEADER_DECIDES, "\\(restored\\) sets timer 1");
        assertFound(report, Verdict.WARNING, "many");
    }

    @Test
    void shouldFindExitsThatTheServiceCatchesOrMakesOnItsOwnThread() throws Exception
    {
        final CheckReport report = REPORTS.get(Tallies.Secretive.class).get();
        assertFound(report, Verdict.EXITS, "onSessionMessage on member . calls System.exit\\(3\\).*Tallies.java:\\d+");
        assertFound(report, Verdict.EXITS, "the thread own calls System.exit\\(4\\).*Tallies.java:\\d+");
    }

    @Test
    void shouldNotShowTheRestoreWhenOnlyRestoredServicesThrowOutsideOfEvents() throws Exception
    {
        final CheckReport report = REPORTS.get(Tallies.Secretive.class).get();
        assertFalse(report.isRestoreShown(), report::toString);
        assertFound(report, Verdict.RESTORE_NOT_SHOWN, "only restored members.*onRoleChange");
    }

    @Test
    void shouldEscapeControlCharacters() throws Exception
    {
        final String text = REPORTS.get(Tallies.Secretive.class).get().toString();
        assertTrue(text.contains("no \\x1b[2Jlistener\\x0d\\u009b"), text);
    }

    @Test
    void shouldReportAndLeaveNoFilesWhenTheServiceHangsAtItsEnd() throws Exception
    {
        assertFound(report(Tallies.Stuck.class, Verdict.HANGS), Verdict.HANGS, "Stuck.onTerminate\\(Tallies.java:\\d+");
        final Path scratch = Path.of(System.getProperty(Tallies.Stuck.PROPERTY));
        assertFalse(Files.exists(scratch));
        assertFalse(Files.exists(Path.of(MemberDriver.directoryName(
            CommonContext.getAeronDirectoryName(), 1, 0, Members.RESTORED, scratch.resolve("node-2")))));
    }

    @Test
    void shouldCompareNothingWhenAskedToStop() throws Exception
    {
        final AtomicBoolean isAsked = new AtomicBoolean();
        final CheckReport report = ServiceCheck.run(settings(Tally.class, 60), log(directory, 1000),
            line -> isAsked.set(line.startsWith("phase 2")), isAsked::get);
        assertFound(report, Verdict.INCOMPLETE, "the process ends");
        assertEquals(0, report.coverage.events());
    }

    @Test
    void shouldNeitherSurveyNorImportALogWhenAskedToStop(@TempDir final Path scratch)
    {
        final Observations observations = new Observations(settings(Tally.class, 60), scratch);
        for (final Path member : List.of(directory, purged))
        {
            assertThrows(Waiter.GivenUp.class,
                () -> log(member, 1000).open(observations, new Waiter(observations, () -> true), null));
        }
        assertFalse(Files.exists(scratch.resolve("first.backup")));
    }

    @Test
    void shouldNameTheSessionsWhenARestoredServiceForgetsOnlyThem() throws Exception
    {
        final CheckReport report = report(Tallies.Unordered.class, Verdict.FORGETS_SESSIONS);
        assertFound(report, Verdict.FORGETS_SESSIONS, "member 2 \\(restored\\) does not.*Tally.java:\\d+");
        assertFound(report, Verdict.SNAPSHOT_ORDER, "another order");
    }

    @Test
    void shouldBlameTheSnapshotWhenOnlyARestoredServiceThrows() throws Exception
    {
        final CheckReport report = report(
            Tallies.HalfLoaded.class, Verdict.EXCEPTION, Verdict.DIFFERS_AFTER_RESTORE, Verdict.SNAPSHOTS_DIFFER);
        assertFound(report, Verdict.DIFFERS_AFTER_RESTORE, "\\(restored\\) throws java.lang.IllegalStateException");
        assertFound(report, Verdict.SNAPSHOTS_DIFFER, "Members without a restore agree");
    }

    @Test
    void shouldFindWhatTheSnapshotLeavesOutWhenSessionsAreForgottenToo() throws Exception
    {
        assertFound(report(Tallies.Forgetful.class, Verdict.FORGETS_SESSIONS, Verdict.DIFFERS_AFTER_RESTORE),
            Verdict.DIFFERS_AFTER_RESTORE, "member 1 sends \"sum \\d+\".*\\(restored\\).* sends \"sum \\d+\"");
    }

    @Test
    void shouldFindWhatTheSnapshotLeavesOutWhenOnlyTheLeaderAnswers() throws Exception
    {
        final CheckReport report = report(Tallies.ForgetfulLeader.class, Verdict.DIFFERS_AFTER_RESTORE);
        assertFound(report, Verdict.DIFFERS_AFTER_RESTORE, "\\(restored\\), as leader, sends \"-+ sum \\d+\"");
        assertFound(report, Verdict.ONLY_AS_LEADER, "only the leader sends \"-+\" \\(from byte 0 of 106");
        assertFound(report, Verdict.LEADER_DECIDES, "only the leader sets timer 1");
        assertFound(report, Verdict.IGNORES_SESSIONS, "clientSessions");
        assertTrue(report.toString().contains("rebuild that in onStart"), report::toString);
        assertFound(report, Verdict.NOT_CHECKED, "none has fired");
    }

    @Test
    void shouldNotBlameTheSnapshotWhenTheServiceReadsAClock() throws Exception
    {
        final CheckReport report =
            report(Tallies.Clocked.class, Verdict.DIFFERS_WITHOUT_RESTORE, Verdict.SNAPSHOTS_DIFFER);
        assertFound(report, Verdict.DIFFERS_WITHOUT_RESTORE, "a message of session.*Tally.java:\\d+");
        assertFound(report, Verdict.SNAPSHOTS_DIFFER, "Neither was restored");
    }

    @Test
    void shouldGoOnWhenTheSnapshotChangesTheStateAndTheServiceExits() throws Exception
    {
        final CheckReport report = report(Tallies.Resetting.class, Verdict.SNAPSHOT_CHANGES_STATE, Verdict.EXITS);
        assertFound(report, Verdict.SNAPSHOT_CHANGES_STATE, "member 2 sends \"count 1\"");
        assertFound(report, Verdict.EXITS, "onTerminate on member 2 calls System.exit\\(0\\).*Tallies.java:\\d+");
        assertEquals(Phases.COUNT, report.coverage.phases());
    }

    @Test
    void shouldNameTheLinesWhenTheServiceUsesWhatUkehiLacks() throws Exception
    {
        final CheckReport report =
            report(Tallies.Demanding.class, Verdict.UNSUPPORTED, Verdict.EXCEPTION, Verdict.SNAPSHOT_EMPTY);
        assertFound(report, Verdict.UNSUPPORTED, "archiveContext.*Demanding.answer\\(Tallies.java:\\d+");
        assertFound(report, Verdict.EXCEPTION, "Only Aeron's container.*Tallies.java:\\d+");
        assertFound(report, Verdict.EXCEPTION, "2000000 bytes is longer.*Tallies.java:\\d+");
        assertFound(report, Verdict.LEADERS_DIFFER, "as leader, sends \"time");
        assertEquals(2, report.findings.stream().filter(item -> Verdict.EXCEPTION == item.verdict()).count());
    }

    @Test
    void shouldFindOneObjectAndASnapshotThatSends() throws Exception
    {
        assertFound(report(Tallies.Single.class, Verdict.ONE_OBJECT, Verdict.SNAPSHOT_FAILS), Verdict.SNAPSHOT_FAILS,
            "may send messages.*onTakeSnapshot\\(Tallies.java:\\d+");
    }

    @Test
    void shouldEndEarlyWhenTheSnapshotCannotBeLoaded() throws Exception
    {
        assertFound(report(Tallies.Unreadable.class, Verdict.EXCEPTION, Verdict.INCOMPLETE), Verdict.EXCEPTION,
            "onStart on member 2 \\(restored\\).*unknown format.*Unreadable.load");
    }

    @Test
    void shouldNameTheLineWhenTheServiceHangs() throws Exception
    {
        assertFound(report(Tallies.Hanging.class, Verdict.HANGS), Verdict.HANGS, "Hanging.answer\\(Tallies.java:\\d+");
    }
}
