package io.ukehi.internal.cli.bridge;

import io.aeron.Aeron;
import io.aeron.cluster.service.ClusteredService;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.ukehi.internal.aeron.driver.DriverLaunch;
import io.ukehi.internal.shm.DriverDirectory;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.agrona.CloseHelper;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.SleepingMillisIdleStrategy;

/** Runs a service of Aeron Cluster through the {@link Phases} in a temporary directory, and compares its starts. */
public final class ServiceCheck
{
    /** When the process ends, a check has so long to end too. Then its files are removed under it. */
    public static final Duration STOP_WAIT = Duration.ofSeconds(12);

    /** A pause of this process must not count as the death of a media driver or a client within it. */
    private static final Duration LIVENESS_TIMEOUT = Duration.ofDays(1);

    private final Observations observations;
    private final Findings findings;
    private final Waiter waiter;
    private int phaseCount;
    private List<SnapshotCopies.Copy> snapshots = List.of();
    private String snapshotMethod;

    private ServiceCheck(final Observations observations, final BooleanSupplier isStopAsked)
    {
        this.observations = observations;
        findings = observations.findings;
        waiter = new Waiter(observations, isStopAsked);
    }

    /**
     * Runs a check. It ends also if the service hangs, but that service's threads may then live on.
     *
     * @param progress    gets a line at the beginning of each phase.
     * @param isStopAsked whether to end early.
     * @throws IllegalArgumentException if the service's class or the workload is missing or unfit.
     */
    public static CheckReport run(
        final CheckSettings settings,
        final Workload workload,
        final Consumer<String> progress,
        final BooleanSupplier isStopAsked) throws IOException, InterruptedException
    {
        try (TemporaryDirectory scratch = new TemporaryDirectory(STOP_WAIT))
        {
            final Observations observations = new Observations(settings, scratch.path);
            try
            {
                final ServiceCheck check = new ServiceCheck(observations, isStopAsked);
                if (check.canCreateService())
                {
                    check.exercise(workload, progress);
                }
                return check.judge();
            }
            finally
            {
                observations.starts.forEach(start -> CloseHelper.quietClose(start.trace));
            }
        }
    }

    /** Each start has classes of its own, which would hide a factory that returns one object. */
    private boolean canCreateService()
    {
        final ServiceClasses classes = observations.newClasses();
        final Class<?> type = classes.constructor().getDeclaringClass();
        try
        {
            waiter.run("the service's constructor", () -> observations.calls.call(
                "the constructor", "a first trial", classes, () -> tryFactory(classes, type)));
            return true;
        }
        catch (final Exception | LinkageError | AssertionError ignore)
        {
            // The findings have it.
            observations.calls.abandon();
            return false;
        }
    }

    private void tryFactory(final ServiceClasses classes, final Class<?> type)
    {
        Class<?> serviceType = type;
        if (!ClusteredService.class.isAssignableFrom(type))
        {
            final Supplier<ClusteredService> factory = classes.factory();
            final ClusteredService service = factory.get();
            serviceType = service.getClass();
            if (service == factory.get())
            {
                findings.add(Verdict.ONE_OBJECT, "the factory returns the same service twice", type.getName() + ".get");
            }
        }
        snapshotMethod = serviceType.getName() + ".onTakeSnapshot";
        if (classes.isShared(serviceType.getName()) || !observations.settings.sharedPackages().isEmpty())
        {
            findings.add(Verdict.NOT_CHECKED, ServiceClasses.class, "all members share the static fields of " +
                (classes.isShared(serviceType.getName()) ? serviceType.getName() :
                String.join(", ", observations.settings.sharedPackages())) +
                ". State in these fields can hide differences, or cause them", null);
        }
    }

    private void exercise(final Workload workload, final Consumer<String> progress)
        throws IOException, InterruptedException
    {
        final ErrorHandler errors = error -> findings.add(
            Verdict.CLIENT, error.getClass(), "the media driver reports: " + error.getMessage(), null);
        try (DriverDirectory files = DriverDirectory.adopt(observations.directory.resolve("driver").toString(), false);
            MediaDriver driver = DriverLaunch.launch(new MediaDriver.Context().errorHandler(errors)
                .threadingMode(ThreadingMode.SHARED).sharedIdleStrategy(new SleepingMillisIdleStrategy(1))
                .termBufferSparseFile(true).clientLivenessTimeoutNs(LIVENESS_TIMEOUT.toNanos())
                .publicationUnblockTimeoutNs(2 * LIVENESS_TIMEOUT.toNanos()), files, true))
        {
            final Aeron aeron = Aeron.connect(new Aeron.Context().aeronDirectoryName(driver.aeronDirectoryName())
                .driverTimeoutMs(LIVENESS_TIMEOUT.toMillis()).errorHandler(errors));
            final SnapshotCopies copies = new SnapshotCopies(aeron, observations.calls);
            final Members members =
                new Members(observations, copies, waiter, driver.aeronDirectoryName(), workload.gatewayPlace());
            final Phases phases = new Phases(observations, waiter, members, copies, workload, progress);
            try
            {
                phases.run(workload.open(observations, waiter, aeron));
            }
            catch (final Waiter.GivenUp ignore)
            {
                // What was seen until now is still worth comparing.
            }
            finally
            {
                phaseCount = phases.endedCount;
                snapshots = List.copyOf(copies.taken);
                observations.calls.abandon();
                workload.close();
                phases.closeGateway();
                // A service that hangs may still write to the client's memory.
                if (members.close())
                {
                    aeron.close();
                }
            }
        }
    }

    private CheckReport judge() throws IOException
    {
        final List<Start> starts = List.copyOf(observations.starts);
        final TraceComparison traces = new TraceComparison(findings);
        final int positions = compare(starts, traces);
        final List<Start> restored = starts.stream().filter(start -> start.isRestored).toList();
        if (Phases.COUNT == phaseCount)
        {
            noteGaps(restored, traces);
            noteDoubts(traces);
        }
        return new CheckReport(findings.items(), new CheckReport.Coverage(phaseCount, observations.messageCount(),
            traces.count(Event.Kind.OPEN), traces.count(Event.Kind.TIMER), traces.count(Event.Kind.OWN_MESSAGE),
            traces.count(Event.Kind.TERM), starts.size(), restored.size(), traces.events.comparedCount,
            traces.events.restoredAnswerCount, positions));
    }

    /** Returns the number of positions at which snapshots were compared. */
    private int compare(final List<Start> starts, final TraceComparison traces) throws IOException
    {
        try
        {
            traces.compare(starts, waiter);
            return SnapshotComparison.compare(snapshots, snapshotMethod, findings);
        }
        catch (final Waiter.GivenUp ignore)
        {
            // The findings have it.
            return 0;
        }
    }

    /** Says why equal answers and snapshots do not show the restore, unless a finding does so already. */
    private void noteDoubts(final TraceComparison traces)
    {
        if (findings.items().stream().anyMatch(item -> item.verdict().isAgainstSnapshot()))
        {
            return;
        }
        if (findings.has(Verdict.ONLY_AS_LEADER) && !traces.events.hasRestoredLeaderAnswer)
        {
            findings.add(Verdict.RESTORE_NOT_SHOWN, Verdict.ONLY_AS_LEADER,
                "no message that only the leader sends could be compared after the restore", null);
        }
        observations.calls.failuresOnlyAfterRestore().forEach(failure -> findings.add(Verdict.RESTORE_NOT_SHOWN,
            failure, "only restored members have " + failure.type() + " in " + failure.call(), failure.line()));
    }

    private void noteGaps(final List<Start> restored, final TraceComparison traces)
    {
        if (restored.stream().allMatch(start -> start.inheritedSessions.isEmpty()))
        {
            findings.add(Verdict.NOT_CHECKED, Start.class, restored.isEmpty() ? "no member was restored" :
                "no session was open at the snapshot, so a list of sessions in the service is not checked", null);
        }
        if (restored.stream().anyMatch(start -> !start.hasListedSessions) && !findings.has(Verdict.FORGETS_SESSIONS))
        {
            findings.add(Verdict.IGNORES_SESSIONS, "onStart does not look at cluster.clientSessions()", null);
        }
        if (traces.hasSetTimer() && 0 == traces.count(Event.Kind.TIMER))
        {
            findings.add(Verdict.NOT_CHECKED, Event.Kind.TIMER, "the service has set timers, but none has fired", null);
        }
    }
}
