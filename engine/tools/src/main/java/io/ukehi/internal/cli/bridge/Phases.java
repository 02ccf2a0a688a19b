package io.ukehi.internal.cli.bridge;

import io.aeron.cluster.ConsensusModule;
import io.ukehi.bridge.ClusterGateway;
import java.io.IOException;
import java.util.Optional;
import java.util.function.Consumer;
import org.agrona.CloseHelper;

/**
 * The story of a check: what happens to the members, and when the clients work. Members 1 and 3 never load the snapshot
 * that the check takes, so they show what the service should do. Messages arrive in each of the first six phases.
 * <ol>
 *   <li>Member 3 leads.</li>
 *   <li>Member 2 takes a snapshot. The clients work before and after it.</li>
 *   <li>Member 2 starts again, from its snapshot.</li>
 *   <li>Member 2 leads.</li>
 *   <li>Member 2 stops, and member 3 leads.</li>
 *   <li>All members and the gateway stop, and start again. While members 1 and 3 replay the log, the check tells their
 *   services that they lead where another member has led. So it can also compare answers that only a leader sends.</li>
 *   <li>The leader changes once more.</li>
 * </ol>
 * In the phases 4, 6 and 7, all services also write a snapshot at the same position, only for comparison. Members stop
 * cleanly. They ignore the variables {@code UKEHI_*} and the properties {@code ukehi.*}.
 */
final class Phases
{
    static final int COUNT = 7;
    /** How often the clients work: twice in the phase of the snapshot, and not in the last one. */
    static final int WORKING_COUNT = 7;
    /** So many of these rounds begin before the snapshot is taken. */
    static final int WORKING_UNTIL_SNAPSHOT = 2;

    /** The number of phases that have begun, and that have ended. */
    private int begunCount;
    int endedCount;

    private final Observations observations;
    private final Waiter waiter;
    private final Members members;
    private final SnapshotCopies copies;
    private final Workload workload;
    private final Consumer<String> progress;
    private ClusterGateway gateway;

    Phases(
        final Observations observations,
        final Waiter waiter,
        final Members members,
        final SnapshotCopies copies,
        final Workload workload,
        final Consumer<String> progress)
    {
        this.observations = observations;
        this.waiter = waiter;
        this.members = members;
        this.copies = copies;
        this.workload = workload;
        this.progress = progress;
    }

    void run(final ConsensusModule.Context ingress) throws IOException, InterruptedException
    {
        begin("work");
        if (null != observations.firstState)
        {
            members.restore(observations.firstState.backup());
        }
        startAll(ingress);
        work();
        if (0 == observations.messageCount())
        {
            workload.reportNoMessages();
            endedCount++;
            return;
        }

        begin("a snapshot on a follower");
        members.lead(Members.CONTROL);
        // At a message its session is open, which the restored service then has to know.
        observations.atNextMessage.set(members::askForSnapshot);
        work();
        Optional.ofNullable(observations.atNextMessage.getAndSet(null)).ifPresent(Runnable::run);
        members.awaitSnapshot();
        // Only messages between the snapshot and the restart show that writing it has changed the state.
        work();

        begin("a restart of that follower");
        members.stop(Members.RESTORED);
        observations.isTakingSnapshot = false;
        members.start(Members.RESTORED);
        work();

        begin("the restored member leads");
        copies.chooseNextTerm();
        members.lead(Members.RESTORED);
        work();

        begin("the leader stops");
        members.stop(Members.RESTORED);
        members.lead(Members.CONTROL);
        work();

        begin("a restart of all members");
        members.stop(Members.REFERENCE);
        members.stop(Members.CONTROL);
        closeGateway();
        observations.onAllStopped();
        workload.onSessionsEnded();
        copies.chooseNextTerm();
        startAll(ingress);
        work();

        begin("snapshots of all members at one position");
        copies.chooseNextTerm();
        members.lead(Members.RESTORED == members.leader() ? Members.CONTROL : Members.RESTORED);
        // A service may also fail in onTerminate.
        Members.ALL.forEach(members::stop);
        workload.noteGaps();
        endedCount++;
    }

    private void begin(final String name)
    {
        endedCount = begunCount;
        progress.accept("phase " + ++begunCount + " of " + COUNT + ": " + name);
    }

    private void work() throws IOException, InterruptedException
    {
        final long before = observations.messageCount();
        workload.work();
        members.catchUp();
        if (before > 0 && before == observations.messageCount())
        {
            observations.findings.add(Verdict.NOT_CHECKED, Phases.class,
                "no message has reached the service in phase " + begunCount, null);
        }
    }

    private void startAll(final ConsensusModule.Context ingress)
    {
        Members.ALL.forEach(members::start);
        // The reference follows, so that it shows what a follower does.
        members.lead(Members.CONTROL);
        gateway = workload.launchGateway(ingress.errorHandler(error -> observations.findings.add(
            Verdict.CLIENT, error.getClass(), "the gateway reports: " + error.getMessage(), null)),
            members.clientSettings());
        waiter.await("the gateway to reach the members", gateway::isAttached);
    }

    void closeGateway()
    {
        CloseHelper.quietClose(gateway);
    }
}
