package io.ukehi.internal.cli.bridge;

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
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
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

    @BeforeAll
    static void checkAll()
    {
        RecordedCluster.record(directory, false);
        pool = Executors.newFixedThreadPool(4);
        for (final Class<?> type : List.of(
            Tallies.Hanging.class, Tallies.Good.class, Tallies.Unordered.class, Tallies.Forgetful.class,
            Tallies.ForgetfulLeader.class, Tallies.Clocked.class, Tallies.Resetting.class, Tallies.Demanding.class,
            Tallies.Single.class, Tallies.Unreadable.class, Tallies.HalfLoaded.class))
        {
            REPORTS.put(type, pool.submit(() -> check(type, directory, Tallies.Hanging.class == type ? 8 : 60)));
        }
    }

    @AfterAll
    static void close()
    {
        pool.close();
    }

    private static CheckReport check(final Class<?> type, final Path member, final int timeoutSeconds)
        throws IOException, InterruptedException
    {
        return ServiceCheck.run(
            new CheckSettings(
                type.getName(), List.of(), TimeUnit.MILLISECONDS, 1, null, Duration.ofSeconds(timeoutSeconds)),
            Workload.ofLog(member.resolve("cluster"), member.resolve("archive"), 1000), line -> {}, () -> false);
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
        assertEquals(List.of(), report.findings);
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
        final Path member = directory.resolve("purged");
        RecordedCluster.record(member, true);
        final byte[] before = Files.readAllBytes(member.resolve("cluster/recording.log"));
        final CheckReport report = check(Tallies.Imported.class, member, 60);
        assertTrue(report.isPassed() && report.isRestoreShown(), report::toString);
        assertFound(report, Verdict.NOT_CHECKED, "all members begin with the snapshot");
        assertEquals(RecordedCluster.MESSAGE_COUNT * 2 / 3, report.coverage.messages());
        assertEquals(2, report.coverage.restores());
        assertArrayEquals(before, Files.readAllBytes(member.resolve("cluster/recording.log")));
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
