package io.ukehi.internal.cli.offline;

import io.ukehi.internal.archive.Range;
import io.ukehi.internal.archive.Recording;
import io.ukehi.internal.archive.Timeline;
import io.ukehi.internal.assertion.Invariant;
import io.ukehi.internal.legacy.LogRules;
import io.ukehi.internal.log.LogConfig;
import io.ukehi.internal.log.ParentFile;
import io.ukehi.internal.log.SegmentedLog;
import io.ukehi.internal.protocol.Block;
import io.ukehi.internal.protocol.EntryType;
import io.ukehi.internal.raft.Configuration;
import io.ukehi.internal.raft.EntryCursor;
import io.ukehi.internal.raft.Failure;
import io.ukehi.internal.raft.PayloadRun;
import io.ukehi.internal.raft.Refusal;
import io.ukehi.internal.replica.MemberDirectory;
import io.ukehi.internal.replica.SnapshotStart;
import io.ukehi.internal.segment.EntryFrame;
import io.ukehi.internal.segment.LogTail;
import io.ukehi.internal.snapshot.SnapshotConfig;
import io.ukehi.internal.snapshot.SnapshotManifest;
import io.ukehi.internal.snapshot.SnapshotOutput;
import io.ukehi.internal.snapshot.SnapshotStore;
import io.ukehi.internal.storage.Storage;
import io.ukehi.log.Durability;
import io.ukehi.log.StorageException;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** What one group of a restored cluster begins with. It knows no paths, so the simulator restores with it too. */
public final class GroupRestore
{
    final Recording.Owner owner;
    /** Null if the group begins with entry 1. */
    final SnapshotManifest snapshot;
    /** The entries after the snapshot; null for a backup. */
    final ArchivedState archived;
    final Recording.Start start;
    /** With which the members begin; 0 until it is chosen. */
    private long term;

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
    public static GroupRestore of(final Range range, final long newestTerm)
    {
        return of(ArchivedState.verify(range, newestTerm));
    }

    static GroupRestore of(final ArchivedState state)
    {
        return new GroupRestore(state.start(), state.snapshot(), state);
    }

    /**
     * Chooses the term, once, before the first {@link #fill}. No entry depends on it, so members that are restored at
     * different times have the same log. They go on with the highest of their terms, which may take an election.
     */
    public GroupRestore timedBy(final TermClock clock)
    {
        term = 0 != term ? term : clock.termAfter(null == archived ? snapshot.term() : archived.newestTerm(), 0);
        return this;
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
        Invariant.check(0 != term, "a restore has chosen its term");
        try (MemberDirectory member = MemberDirectory.open(storage, owner.clusterId(), owner.groupId(), memberId,
            newLogId, config.durability(Durability.EVERY).hasPeers(true), () -> 0))
        {
            try
            {
                member.hardState().store(term, 0);
                member.cluster().identity(members.identity());
                if (null != snapshot)
                {
                    SnapshotStart.reconcile(store(snapshots, snapshot.withMembers(
                        members.succeeding(Configuration.decode(snapshot.members())).toBytes())), member.log());
                }
                appendEntries(member.log(), members);
                ParentFile.write(storage, parent());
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

    private ParentFile.Parent parent()
    {
        if (null == archived)
        {
            return new ParentFile.Parent(
                Configuration.decode(snapshot.members()).identity(), index(), start.timeNs(), 0, term);
        }
        final Timeline line = archived.range().timeline();
        // A directory that a person has renamed does not tell its identity.
        return new ParentFile.Parent(0 != line.ownerOf(index()) ? line.ownerOf(index()) : archived.identity(), index(),
            archived.last().clusterTimeNs(), line.times().shownNs(start.index(), start.timeNs()) - start.timeNs(),
            term);
    }

    /**
     * Appends the archive's entries to a log that ends with the snapshot, as committed ones. Each configuration gets
     * the new members and the new identity. Otherwise a member that joins later would take the old identity from them.
     */
    private void appendEntries(final SegmentedLog log, final Configuration members)
    {
        final Configuration[] newest =
            {null == snapshot ? members : members.succeeding(Configuration.decode(snapshot.members()))};
        final LogTail last = null == archived ? new LogTail() : archived.last();
        if (null == archived)
        {
            last.set(snapshot.index(), snapshot.term(), snapshot.token(), start.timeNs(), snapshot.frameCrc());
        }
        else
        {
            final PayloadRun block = new PayloadRun(Block.MAX_COUNT);
            start.forEach(index(), entry ->
            {
                if (EntryType.CONFIGURATION == entry.type())
                {
                    newest[0] = members.succeeding(
                        Configuration.decode(entry.buffer(), entry.bodyOffset(), entry.bodyLength()));
                    append(log, entry.type(), entry.term(), entry.token(), entry.clusterTimeNs(),
                        payloadOf(newest[0].toBytes()));
                }
                else if (0 == entry.restOfFrame() || entry.index() == Math.min(index(), lastOfRun(entry)))
                {
                    appendFrameUpTo(entry, block, log);
                }
                return true;
            });
            for (final Failure failure : archived.failures())
            {
                final UnsafeBuffer payload = new UnsafeBuffer(new byte[Failure.MAX_LENGTH]);
                append(log, EntryType.FAILURE, last.term(), last.token(), last.clusterTimeNs(),
                    new PayloadRun(1).of(payload, 0, failure.encode(payload, 0)));
            }
            log.onCommit(log.lastIndex());
        }
        // The first entry of the new term must already count as a restore, and it precedes the leader's configuration.
        if (0 != parent().identity() && !newest[0].logRules().hasTimedTerms())
        {
            append(log, EntryType.CONFIGURATION, last.term(), last.token(), last.clusterTimeNs(),
                payloadOf(newest[0].withProtocol(LogRules.WITH_TIMED_TERMS).toBytes()));
        }
    }

    /** The run ends within a frame if an earlier restore on this line has ended there. */
    private static long lastOfRun(final EntryCursor entry)
    {
        return EntryFrame.index(entry.buffer(), entry.offset()) + entry.skippedCount() + entry.count() - 1;
    }

    /** Appends the frame of an entry, without the commands after that entry. */
    private static void appendFrameUpTo(final EntryCursor entry, final PayloadRun block, final SegmentedLog log)
    {
        block.ofFrame(entry.type(), entry.ordinal() + entry.restOfFrame(), entry.buffer(),
            entry.frameOffset() + EntryFrame.HEADER_LENGTH,
            EntryFrame.length(entry.buffer(), entry.frameOffset()) - EntryFrame.HEADER_LENGTH);
        block.limit(entry.ordinal() + 1);
        append(log, entry.type(), entry.term(), entry.token() - entry.ordinal(), entry.clusterTimeNs(), block);
        Invariant.check(log.lastIndex() == entry.index(), "a frame at its indexes", log.lastIndex(), entry.index());
    }

    private static PayloadRun payloadOf(final byte[] bytes)
    {
        return new PayloadRun(1).of(new UnsafeBuffer(bytes), 0, bytes.length);
    }

    private static void append(
        final SegmentedLog log,
        final int type,
        final long term,
        final long token,
        final long clusterTimeNs,
        final PayloadRun payload)
    {
        for (long index; (index = log.append(type, term, token, clusterTimeNs, payload)) < 0;)
        {
            if (Refusal.STORAGE_FULL.is(index))
            {
                throw new StorageException("the disk is full: make room, empty the directory, and repeat this");
            }
            log.flush();
            log.flusher().doWork();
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
