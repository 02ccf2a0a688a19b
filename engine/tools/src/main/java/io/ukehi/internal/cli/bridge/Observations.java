package io.ukehi.internal.cli.bridge;

import io.aeron.exceptions.AeronException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;

/** What the observers of all members share with each other, and with the thread that runs the phases. */
final class Observations
{
    final Findings findings = new Findings();
    final ServiceCalls calls = new ServiceCalls(findings);
    final List<Start> starts = new CopyOnWriteArrayList<>();
    final CheckSettings settings;
    final Path directory;

    /** Runs once, when the member that takes the snapshot has handled its next message. */
    final AtomicReference<Runnable> atNextMessage = new AtomicReference<>();
    /** From the call of {@code onTakeSnapshot} for a node until that service's next event. */
    volatile boolean isTakingSnapshot;
    volatile boolean hasSnapshotFailed;
    /** Whether any client has connected. */
    volatile boolean hasOpenedSession;
    /** The state with which all members begin; null if they begin empty. */
    volatile FirstState firstState;
    /** Of the recorded sessions, by their ids. A member finds those that are open in the first state. */
    final Map<Long, byte[]> principals = new ConcurrentHashMap<>();
    private volatile List<Start> endedStarts = List.of();

    Observations(final CheckSettings settings, final Path directory)
    {
        this.settings = settings;
        this.directory = directory;
    }

    ServiceClasses newClasses()
    {
        return new ServiceClasses(settings, file -> UnsupportedCalls.inspect(file, findings), calls::onExit);
    }

    synchronized Start newStart(final int memberId)
    {
        final boolean isFirst = starts.stream().noneMatch(other -> memberId == other.memberId);
        final Start start = new Start(memberId, isFirst, new Trace(directory.resolve("trace-" + starts.size())),
            isFirst || Members.RESTORED == memberId ? null : modelOf(memberId));
        starts.add(start);
        return start;
    }

    /**
     * The two members without a snapshot start again only after all have stopped. Each then acts as one of the two
     * leaders, but not as itself, so that an answer that depends on the member's id is not blamed on the snapshot.
     */
    private Start modelOf(final int memberId)
    {
        final int leaderId = Members.REFERENCE == memberId ? Members.CONTROL : Members.RESTORED;
        return endedStarts.stream().filter(start -> leaderId == start.memberId).reduce((older, newer) -> newer)
            .orElse(null);
    }

    /** All members have stopped. */
    void onAllStopped()
    {
        endedStarts = List.copyOf(starts);
    }

    /** The number of clients' messages that have reached the service. */
    long messageCount()
    {
        return starts.stream().mapToLong(start -> start.messageCount).max().orElse(0);
    }

    /** The error handler of a member's bridge. The bridge tells it why it has given up a snapshot. */
    void onError(final int memberId, final Throwable error)
    {
        final boolean isOfSnapshot = isTakingSnapshot && Members.RESTORED == memberId;
        final String prefix = "member " + memberId + " reports ";
        if (error instanceof AeronException warning && AeronException.Category.WARN == warning.category())
        {
            calls.report(Verdict.WARNING, prefix, error);
        }
        else if (!isOfSnapshot || !hasSnapshotFailed)
        {
            final boolean isNew =
                calls.report(isOfSnapshot ? Verdict.SNAPSHOT_FAILS : Verdict.EXCEPTION, prefix, error);
            if (isNew)
            {
                starts.stream().filter(start -> memberId == start.memberId).reduce((older, newer) -> newer)
                    .ifPresent(start -> calls.onFailure("a report to the error handler", start, error));
            }
            if (isNew && isOfSnapshot)
            {
                hasSnapshotFailed = true;
            }
        }
    }
}
