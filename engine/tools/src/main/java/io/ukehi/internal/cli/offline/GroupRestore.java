package io.ukehi.internal.cli.offline;

import io.ukehi.internal.archive.Recording;
import io.ukehi.internal.archive.Timeline;
import io.ukehi.internal.log.LogConfig;
import io.ukehi.internal.raft.Configuration;
import io.ukehi.internal.replica.MemberDirectory;
import io.ukehi.internal.replica.SnapshotStart;
import io.ukehi.internal.snapshot.SnapshotConfig;
import io.ukehi.internal.snapshot.SnapshotManifest;
import io.ukehi.internal.snapshot.SnapshotOutput;
import io.ukehi.internal.snapshot.SnapshotStore;
import io.ukehi.internal.storage.Storage;
import io.ukehi.log.Durability;
import io.ukehi.log.StorageException;
import org.agrona.DirectBuffer;

/** What one group of a restored cluster begins with. It knows no paths, so the simulator restores with it too. */
public final class GroupRestore
{
    final Recording.Owner owner;
    /** Null if the group begins with entry 1. */
    final SnapshotManifest snapshot;
    /** The entries after the snapshot; null for a backup. */
    final ArchivedState archived;
    private final Recording.Start start;

    GroupRestore(final Recording.Start start, final SnapshotManifest snapshot, final ArchivedState archived)
    {
        this.owner = null == snapshot ? archived.range().recording().owner() :
            new Recording.Owner(snapshot.clusterId(), snapshot.groupId());
        this.start = start;
        this.snapshot = snapshot;
        this.archived = archived;
    }

    /** From a backup that has been verified. */
    public static GroupRestore of(final SnapshotManifest snapshot, final Recording.Start backup)
    {
        return new GroupRestore(backup, snapshot, null);
    }

    /**
     * From the end of a range of an archive, which this verifies.
     *
     * @param newestTerm of the other clusters that the archive knows for this group.
     */
    public static GroupRestore of(final Timeline.Range range, final long newestTerm)
    {
        return of(ArchivedState.verify(range, newestTerm));
    }

    static GroupRestore of(final ArchivedState state)
    {
        return new GroupRestore(state.start(), state.snapshot(), state);
    }

    /** The last entry of the restored state. */
    long index()
    {
        return null == archived ? snapshot.index() : archived.last().index();
    }

    /**
     * Makes the directory of a member from two empty storages; durable on return.
     *
     * @param members with the identity of the new cluster.
     */
    public void fill(
        final Storage storage,
        final Storage snapshots,
        final int memberId,
        final Configuration members,
        final LogConfig config,
        final long newLogId)
    {
        try (MemberDirectory member = MemberDirectory.open(storage, owner.clusterId(), owner.groupId(), memberId,
            newLogId, config.durability(Durability.EVERY).hasPeers(true), () -> 0))
        {
            try
            {
                member.hardState().store(
                    (null == archived ? snapshot.term() : archived.newestTerm()) + ClusterRestore.SKIPPED_TERMS, 0);
                member.cluster().identity(members.identity());
                if (null != snapshot)
                {
                    SnapshotStart.reconcile(store(snapshots, snapshot.withMembers(
                        members.succeeding(Configuration.decode(snapshot.members())).toBytes())), member.log());
                }
                if (null != archived)
                {
                    archived.appendTo(member.log(), members);
                }
                member.log().close();
                member.doubt().clear();
            }
            finally
            {
                // This does nothing if it was already closed cleanly.
                member.log().abandon();
            }
        }
    }

    /** Stores the backup as a received snapshot. */
    private SnapshotStore store(final Storage storage, final SnapshotManifest manifest)
    {
        final SnapshotStore store = SnapshotStore.open(storage, new SnapshotConfig(
            manifest.clusterId(), manifest.groupId(), SnapshotConfig.CHUNK_LENGTH_DEFAULT,
            SnapshotConfig.RETENTION_DEFAULT));
        final SnapshotOutput output = store.receive(manifest);
        start.read(reader ->
        {
            for (DirectBuffer chunk = reader.next(); null != chunk; chunk = reader.next())
            {
                while (!output.hasRoom())
                {
                    work(store, output);
                }
                if (!output.put(chunk, 0, chunk.capacity()))
                {
                    throw new StorageException(start.name() + " has changed while it was read");
                }
            }
            return null;
        });
        output.finish();
        while (!output.isDone())
        {
            work(store, output);
        }
        return store;
    }

    private static void work(final SnapshotStore store, final SnapshotOutput output)
    {
        store.worker().doWork();
        store.doWork();
        if (SnapshotOutput.Outcome.DISK_FULL == output.outcome())
        {
            throw new StorageException("the disk is full: make room, empty the directory, and repeat this");
        }
    }
}
