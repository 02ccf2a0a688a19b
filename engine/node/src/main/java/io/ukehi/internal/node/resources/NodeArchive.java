package io.ukehi.internal.node.resources;

import io.ukehi.internal.archive.ArchiveException;
import io.ukehi.internal.archive.ArchivePolicy;
import io.ukehi.internal.archive.Archiver;
import io.ukehi.internal.archive.FileArchive;
import io.ukehi.internal.archive.link.ArchiveLink;
import io.ukehi.internal.consensus.RaftConfig;
import io.ukehi.internal.http.Metrics;
import io.ukehi.internal.os.Platform;
import io.ukehi.internal.replica.MemberStart;
import io.ukehi.internal.replica.Replica;
import io.ukehi.internal.report.ErrorLog;
import io.ukehi.internal.storage.ReadOnlyStorage;
import io.ukehi.internal.thread.NodeThread;
import io.ukehi.node.NodeContext;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;

/** Runs a node's archiver on a thread of its own, and shows how far it is. */
public final class NodeArchive implements AutoCloseable
{
    private static final long IDLE_NS = TimeUnit.MILLISECONDS.toNanos(100);
    /** A member with a nearly full disk waits for the archiver before it purges its log. */
    private static final long TIGHT_IDLE_NS = TimeUnit.MILLISECONDS.toNanos(5);
    /** An archive that hangs must not keep a member from stopping. */
    private static final long END_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(5);
    private static final double NS_PER_SECOND = 1e9;

    public final ArchiveLink link = new ArchiveLink();

    private final NodeContext context;
    private ArchiveLink.Member member;
    private NodeThread thread;
    private ErrorLog errors;
    private volatile boolean isEnding;
    private volatile boolean isGivenUp;

    public NodeArchive(final NodeContext context)
    {
        this.context = context;
    }

    /** Connects the archive to a replica that has not started yet. */
    public void feedFrom(final Replica replica, final MemberStart start, final RaftConfig config)
    {
        member = start.forArchive(config, Platform.kubernetesNamespace(), context.groups(),
            new ReadOnlyStorage(Path.of(context.dataDirectoryName())), NodeStorage.snapshotFiles(context));
        replica.archive(link, context.archiveBacklog());
    }

    /** @param threads makes a thread whose error stops the node. */
    public void start(final Function<Runnable, NodeThread> threads, final ErrorLog errorLog)
    {
        errors = errorLog;
        final Archiver archiver = new Archiver(
            member,
            new FileArchive(Path.of(context.archiveDirectoryName()).toAbsolutePath(),
                Path.of(context.dataDirectoryName(), FileArchive.BEGUN_FILE)),
            new ArchivePolicy(context.archiveRetentionNs(), context.archiveLength(), context.archiveBacklog(),
                ArchivePolicy.FILE_LENGTH_DEFAULT),
            link, error ->
            {
                if (!isGivenUp)
                {
                    errors.onError(error);
                }
            });
        thread = threads.apply(() -> run(archiver));
        thread.start();
    }

    private void run(final Archiver archiver)
    {
        try (archiver)
        {
            while (!isEnding)
            {
                if (0 == archiver.doWork(System.nanoTime()))
                {
                    LockSupport.parkNanos(link.isTight ? TIGHT_IDLE_NS : IDLE_NS);
                }
            }
            archiver.end();
            while (!isGivenUp && archiver.doWork(System.nanoTime()) > 0)
            {
                Thread.onSpinWait();
            }
        }
    }

    /** Any thread. */
    public void describe(final Map<String, Object> status)
    {
        status.put("archivedIndex", link.end.last());
        status.put("archiveLagSeconds", TimeUnit.NANOSECONDS.toSeconds(link.lagNs));
        status.put("archiveGapCount", link.gapCount);
        status.put("archiveProblem", link.problem);
    }

    /** Any thread. */
    public void measure(final Metrics metrics)
    {
        metrics.gauge("ukehi_archive_index", "Newest index in the archive", link.end.last());
        metrics.gauge("ukehi_archive_lag_seconds",
            "Age of the oldest committed entry that the archive lacks", link.lagNs / NS_PER_SECOND);
        metrics.counter("ukehi_archive_gaps", "Gaps in the archive that this member could not fill", link.gapCount);
    }

    /** Archives the last entries, after the duty cycle has ended. */
    @Override
    public void close()
    {
        isEnding = true;
        LockSupport.unpark(thread);
        final long beganNs = System.nanoTime();
        while (null != thread && thread.isAlive() && System.nanoTime() - beganNs < END_TIMEOUT_NS)
        {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
        }
        isGivenUp = true;
        if (null != thread && thread.isAlive())
        {
            errors.onError(new ArchiveException("member " + context.memberId() + " stops although its archive ends " +
                "with entry " + link.end.last() + ", because the archive is slow or does not answer. Another member " +
                "or the next start adds the remaining entries", null));
        }
    }
}
