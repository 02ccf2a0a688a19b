package io.ukehi.sim.scenario.archives;

import io.ukehi.internal.archive.ArchivePolicy;
import io.ukehi.internal.archive.Contents;
import io.ukehi.internal.archive.History;
import io.ukehi.internal.checksum.Crc32c;
import io.ukehi.internal.raft.EntryCursor;
import io.ukehi.internal.raft.RaftLog;
import io.ukehi.internal.segment.EntryFrame;
import io.ukehi.internal.segment.SegmentHeader;
import io.ukehi.internal.snapshot.SnapshotManifest;
import io.ukehi.log.StorageException;
import io.ukehi.sim.SimDisk;
import io.ukehi.sim.environment.Rule;
import io.ukehi.sim.environment.SimArchive;
import io.ukehi.sim.environment.SmallStorage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The promises of the archive, as {@link Archives} checks them. They read the files' bytes themselves.
 * <p>
 * The rules are:
 * <ul>
 *   <li>A file is complete when it gets its name, and has only committed entries.</li>
 *   <li>The archive has no gap, unless the backlog or the disk is small, or a member was away.</li>
 *   <li>A gap is reported, and a snapshot follows it.</li>
 *   <li>The log for the archive stays within its limit and fills no disk, unless a member was away.</li>
 *   <li>A healthy archive is at most ten seconds behind, also when a member is lost.</li>
 *   <li>A cluster changes no file of another one.</li>
 *   <li>Retention keeps what the oldest promised time needs, and removes what exceeds the length.</li>
 * </ul>
 */
final class ArchiveRules implements SimArchive.Witness
{
    private static final long MAX_LAG_NS = TimeUnit.SECONDS.toNanos(10);
    /** The log for snapshots and for absent members, the snapshots themselves, and spare segments. */
    private static final int OTHER_SEGMENTS = 28;

    private record Committed(int crc, long clusterTimeNs, long sinceNs)
    {
    }

    private final Archives world;
    /** The entries of the present cluster, by index. */
    private final List<Committed> ledger = new ArrayList<>();
    /** The entries that were ever in a file, and the indexes after which a gap was reported. */
    private final BitSet archived = new BitSet();
    private final BitSet reported = new BitSet();
    private Map<String, byte[]> earlierFiles;
    private boolean hasHadAbsentMember;
    private long reachedIndex;

    ArchiveRules(final Archives world)
    {
        this.world = world;
    }

    void onNewCluster()
    {
        earlierFiles = new TreeMap<>(world.archive.files);
        ledger.clear();
        ledger.add(new Committed(0, 0, 0));
        archived.clear();
        reported.clear();
        reachedIndex = 0;
        hasHadAbsentMember = false;
    }

    void onFault(final boolean isOfMember)
    {
        hasHadAbsentMember |= isOfMember;
    }

    void afterCycle(final ArchiveMember member)
    {
        final RaftLog log = member.replica.log();
        final long commitIndex = member.replica.raft().commitIndex();
        while (ledger.size() <= commitIndex)
        {
            final EntryCursor entry = log.newCursor();
            log.read(ledger.size(), commitIndex, Integer.MAX_VALUE, entry);
            while (entry.next())
            {
                ledger.add(new Committed(entry.frameCrc(), entry.clusterTimeNs(), world.timeNs()));
            }
        }
        Rule.check(!log.isFull() || hasHadAbsentMember, "an archive fills no member's disk", member.id, 0);
        Rule.check(hasHadAbsentMember ||
            member.disk.allocated() <= world.policy.backlogLength() + OTHER_SEGMENTS * SmallStorage.SEGMENT,
            "a member keeps log for the archive only up to its limit", member.id, member.disk.allocated());
    }

    void onReport(final ArchiveMember member, final Throwable error)
    {
        world.say(error.getMessage());
        final Matcher gap = Pattern.compile("lacks entries (\\d+) to (\\d+)").matcher(error.getMessage());
        if (gap.find())
        {
            final boolean hasRoom =
                SimDisk.UNBOUNDED == world.capacity && world.policy.backlogLength() > 100 * SmallStorage.SEGMENT;
            world.check(!hasRoom || hasHadAbsentMember, "members keep the log that the archive lacks", member.id);
            reported.set(Integer.parseInt(gap.group(1)), Integer.parseInt(gap.group(2)) + 1);
        }
        final Throwable cause = error.getCause();
        world.check(null == cause || cause instanceof IOException || cause instanceof StorageException,
            "an archiver has no bug: " + cause, member.id);
    }

    @Override
    public void onPublish(final String name, final byte[] bytes)
    {
        if (isNote(name))
        {
            return;
        }
        final UnsafeBuffer file = new UnsafeBuffer(bytes);
        if (name.endsWith(".backup"))
        {
            final SnapshotManifest snapshot = SnapshotManifest.decode(file, 0, bytes.length);
            world.check(null != snapshot && bytes.length == SnapshotManifest.FILE_LENGTH + snapshot.contentLength(),
                "a file is complete when it gets its name", bytes.length);
            checkCommitted(snapshot.index(), snapshot.frameCrc());
            return;
        }

        world.check(bytes.length > SegmentHeader.LENGTH && null == SegmentHeader.fault(new Crc32c(), file),
            "a file is complete when it gets its name", bytes.length);
        for (int at = SegmentHeader.LENGTH; at < bytes.length;
            at += EntryFrame.alignedLength(file, at))
        {
            checkCommitted(EntryFrame.index(file, at), EntryFrame.crc(file, at));
            archived.set((int)EntryFrame.index(file, at), (int)EntryFrame.lastIndex(file, at) + 1);
        }
    }

    private void checkCommitted(final long index, final int crc)
    {
        world.check(index < ledger.size() && ledger.get((int)index).crc == crc,
            "the archive has only committed entries", index);
        reachedIndex = Math.max(reachedIndex, index);
    }

    @Override
    public void onDelete(final String name)
    {
        final ArchivePolicy policy = world.policy;
        world.check(!earlierFiles.containsKey(name), "a cluster leaves the files of another one alone", 0);
        if (isNote(name))
        {
            return;
        }
        final long last = lastIndexOf(name);
        final long promisedNs = ledger.getLast().clusterTimeNs - policy.retentionNs();
        final boolean isReplaced = ownFiles().filter(other -> other.endsWith(".backup") && !other.equals(name))
            .mapToLong(this::lastIndexOf)
            .anyMatch(index -> index >= last && ledger.get((int)index).clusterTimeNs <= promisedNs);
        world.check(isReplaced && (0 != policy.retentionNs() || 0 != policy.maxLength()),
            "retention keeps what the oldest promised time needs", last);
    }

    private Stream<String> ownFiles()
    {
        return world.archive.files.keySet().stream().filter(name -> !earlierFiles.containsKey(name) && !isNote(name));
    }

    private static boolean isNote(final String name)
    {
        return !name.endsWith(".seg") && !name.endsWith(".backup");
    }

    private long lastIndexOf(final String name)
    {
        final String[] parts = name.substring(name.lastIndexOf('/') + 1).split("-");

        return Long.parseLong(parts[parts.length - 3]);
    }

    void checkLag()
    {
        final long lagNs =
            reachedIndex + 1 < ledger.size() ? world.timeNs() - ledger.get((int)reachedIndex + 1).sinceNs : 0;
        Rule.check(lagNs <= MAX_LAG_NS, "a healthy archive is at most ten seconds behind", 0, lagNs);
    }

    void checkEnd() throws IOException
    {
        Rule.check(reachedIndex == ledger.size() - 1, "the archive gets the last entry", 0, reachedIndex);
        for (int index = archived.nextClearBit(1); index <= reachedIndex; index = archived.nextClearBit(index + 1))
        {
            Rule.check(reported.get(index), "a gap is reported", 0, index);
        }
        earlierFiles.forEach((name, bytes) -> Rule.check(
            bytes == world.archive.files.get(name), "a cluster leaves the files of another one alone", 0, 0));

        final Contents contents = new History(world.archive, "%016x".formatted(world.identity)).contents();
        Rule.check(contents.damage().isEmpty(), "the files fit together " + contents.damage(), 0, 0);
        Rule.check(contents.gaps().isEmpty() || !reported.isEmpty(), "no gap is new " + contents.gaps(), 0, 0);
        Rule.check(!contents.spans().isEmpty() && contents.spans().getLast().end().last() == reachedIndex,
            "a snapshot follows a gap", 0, reachedIndex);
        checkLength(contents);
    }

    /** Retention acts when a snapshot is added, so the files since the newest one come on top. */
    private void checkLength(final Contents contents)
    {
        final ArchivePolicy policy = world.policy;
        if (0 == policy.retentionNs() && 0 != policy.maxLength() && contents.snapshots().size() > 1)
        {
            final long newest = contents.snapshots().getLast().last();
            final long length = ownFiles().filter(name -> lastIndexOf(name) <= newest)
                .mapToLong(name -> world.archive.files.get(name).length).sum();
            Rule.check(length <= policy.maxLength(), "retention removes what is too much", 0, length);
        }
    }
}
