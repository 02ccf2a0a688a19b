package io.ukehi.internal.node.assembly;

import io.ukehi.internal.http.ServedMember;
import io.ukehi.internal.node.cycle.NodeAgent;
import io.ukehi.internal.node.resources.NodeStorage;
import io.ukehi.internal.replica.Replica;
import io.ukehi.internal.replica.SnapshotPolicy;
import io.ukehi.internal.snapshot.BackupSource;
import io.ukehi.internal.snapshot.SnapshotHold;
import io.ukehi.internal.thread.Sleeper;
import io.ukehi.node.NodeContext;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;

/**
 * Serves the newest snapshot as a backup. A thread of the HTTP endpoint reads the files. The duty cycle only protects
 * them from deletion, and takes a snapshot if the newest one is too old. The agent is null while the node opens.
 */
record NodeBackup(NodeContext context, NodeAgent agent, Sleeper sleeper)
{
    /** Shorter than the time that the HTTP endpoint allows for a request. */
    private static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(3);
    private static final long POLL_MS = 100;

    /** What the duty cycle finds. */
    private record Found(SnapshotHold snapshot, long index, boolean isTaken, boolean isOffered, boolean isDisputed)
    {
    }

    /** As {@link ServedMember#backUp}. */
    ServedMember.Backup open(final long index) throws InterruptedException
    {
        final long deadlineNs = System.nanoTime() + TIMEOUT_NS;
        Found found = find(index);
        while (null != found && null == found.snapshot && found.isOffered && System.nanoTime() - deadlineNs < 0)
        {
            Thread.sleep(POLL_MS);
            found = find(found.index);
        }
        if (null == found)
        {
            return ServedMember.Backup.refused("the member is starting, stopping or busy: try again, or ask another");
        }
        if (0 == found.index)
        {
            return ServedMember.Backup.refused("there is nothing to back up yet");
        }
        if (found.isDisputed)
        {
            return ServedMember.Backup.refused("the members' states differ, so this one may be wrong: see " +
                "\"ukehi status\". To keep this state anyway, stop the member and copy its data directory");
        }
        if (!found.isOffered)
        {
            return ServedMember.Backup.refused("the state machine of this cluster has no snapshots: stop a " +
                "follower, and copy its data directory");
        }
        return null == found.snapshot ?
            ServedMember.Backup.awaited(found.index, found.isTaken) : contentOf(found.snapshot);
    }

    private ServedMember.Backup contentOf(final SnapshotHold snapshot)
    {
        if (snapshot.isDamaged())
        {
            snapshot.close();
            return ServedMember.Backup.refused(
                "this member's snapshot is damaged, and not replaced yet: ask another member");
        }
        final BackupSource content = new BackupSource(NodeStorage.snapshotFiles(context), snapshot);
        final int rate = context.snapshotTransferRate();
        return new ServedMember.Backup(null, snapshot.manifest().index(), false, content, content.left(),
            NodeContext.UNSET == rate ? SnapshotPolicy.TRANSFER_RATE_DEFAULT : rate);
    }

    /** Null if the duty cycle does not answer, or does not run yet. */
    private Found find(final long index) throws InterruptedException
    {
        if (null == agent)
        {
            return null;
        }
        final CompletableFuture<Found> answer = new CompletableFuture<>();
        agent.execute(replica ->
        {
            final Found found = look(replica, index);
            if (!answer.complete(found) && null != found.snapshot)
            {
                found.snapshot.close();
            }
        });
        sleeper.wake();
        try
        {
            return answer.completeOnTimeout(null, TIMEOUT_NS, TimeUnit.NANOSECONDS).get();
        }
        catch (final ExecutionException ex)
        {
            throw new IllegalStateException(ex);
        }
        finally
        {
            // An interrupted thread will not close what the duty cycle still finds.
            answer.cancel(false);
        }
    }

    /** Duty-cycle thread. */
    private static Found look(final Replica replica, final long asked)
    {
        final long index = asked > 0 ?
            asked : Math.max(replica.appliedIndex(), replica.raft().leaderCommitIndex());
        if (replica.checks().isDisputedByCheck())
        {
            // A snapshot for which the backup has asked would keep the earlier build from correcting this state.
            replica.onSnapshotNeedless();
            return new Found(null, index, false, false, true);
        }
        final SnapshotHold snapshot = index > 0 ? replica.holdSnapshotForBackup(index) : null;
        if (null != snapshot)
        {
            return new Found(snapshot, index, false, true, false);
        }
        replica.onSnapshotNeeded();
        final boolean isTaken = replica.snapshotTakenBytes() >= 0;
        // A snapshot that was begun earlier may end before the index.
        final boolean isOffered = isTaken || replica.appliedIndex() < index || replica.takeSnapshotForBackup();
        return new Found(null, index, isTaken, isOffered, false);
    }
}
