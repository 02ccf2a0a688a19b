package io.ukehi.internal.archive.link;

import io.ukehi.internal.log.ParentFile;
import io.ukehi.internal.raft.Rehearsal;
import io.ukehi.internal.snapshot.BackupSource;
import io.ukehi.internal.snapshot.SnapshotHold;
import io.ukehi.internal.snapshot.SnapshotManifest;
import io.ukehi.internal.storage.Storage;

/** All that the duty cycle and the {@code Archiver} know of each other. Neither ever waits for the other. */
public final class ArchiveLink
{
    /**
     * The member whose files are copied.
     *
     * @param runId      differs at each start.
     * @param startIndex the last entry of the log at the member's start.
     * @param parent     the cluster from which this one was restored or recovered; null if none is known.
     */
    public record Member(
        long clusterId, int groupId, int groupCount, int id, long runId, Storage log, BackupSource.Files snapshots,
        long logId, Place place, long startIndex, ParentFile.Parent parent)
    {
    }

    /**
     * Tells a member from its copies: see {@code Admission}.
     *
     * @param origin       of its files; 0 if the file system does not say.
     * @param formerOrigin of its files at the start before this one; 0 if that is not known.
     */
    public record Place(long origin, long formerOrigin, String address)
    {
    }

    // The duty cycle writes these.

    /** Of the cluster; 0 until it has one. It is written after the first index, and before the committed one. */
    public volatile long identity;
    /** Whether the cluster is a {@link Rehearsal}. The identity then stays 0, so the archiver does nothing. */
    public volatile boolean isRehearsal;
    /** The last entry that is both committed and in this member's files. */
    public volatile long committedIndex;
    public volatile long firstIndex;
    /**
     * The member expects the archive to get the entries after this one. It is 0 if the log began with entry 1 when the
     * member first knew a committed entry, and otherwise the last entry of that time. It is {@link Long#MAX_VALUE}
     * until then.
     */
    public volatile long expectedAfter = Long.MAX_VALUE;
    /** The time of day minus the cluster time, as this member sees it now. */
    public volatile long clockOffsetNs;
    /** Whether the member knows a leader, so that its cluster runs. */
    public volatile boolean hasLeader;
    /** Whether the member's disk is nearly full. */
    public volatile boolean isTight;
    /** A member with a nearly full disk waits for the archive to get this entry, so that it can purge its log. */
    public volatile long awaitedIndex;
    /** For how long the archive has lacked an entry up to the {@link #committedIndex}. */
    public volatile long lagNs;
    /** The member's newest snapshot; null if it has none, or if a majority may turn out to have another state. */
    public volatile SnapshotManifest snapshot;
    /**
     * The member's build has only shown that it can apply the entries after this one. A restore with that build may
     * need a snapshot that contains it.
     */
    public volatile long provenFromIndex;
    /** The {@link #end}, if the member's log cannot lead to it. */
    public volatile ArchiveFile contradicted;

    // The archiver writes these.

    /** The last file that continues the history, as far as this member knows. */
    public volatile ArchiveFile end = ArchiveFile.ORIGIN;
    /** Why the archiver cannot go on; null if it can. */
    public volatile String problem;
    /** The gaps that this member has reported since its start. */
    public volatile long gapCount;

    // The archiver asks, and the duty cycle answers.

    /** The archiver wants to copy a snapshot after this index; -1 if it wants none. */
    public volatile long wantedAfter = -1;
    /** That snapshot. The archiver closes and clears it. */
    public volatile SnapshotHold hold;
}
