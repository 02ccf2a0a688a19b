package io.ukehi.internal.cli.offline;

import io.ukehi.internal.backup.BackupFile;
import io.ukehi.internal.log.IdentityFile;
import io.ukehi.internal.log.LogConfig;
import io.ukehi.internal.raft.Configuration;
import io.ukehi.internal.raft.Terms;
import io.ukehi.internal.replica.MemberDirectory;
import io.ukehi.internal.replica.SnapshotStart;
import io.ukehi.internal.settings.NodeAddress;
import io.ukehi.internal.snapshot.BackupReader;
import io.ukehi.internal.snapshot.SnapshotConfig;
import io.ukehi.internal.snapshot.SnapshotManifest;
import io.ukehi.internal.snapshot.SnapshotOutput;
import io.ukehi.internal.snapshot.SnapshotStore;
import io.ukehi.internal.storage.BootId;
import io.ukehi.internal.storage.FileStorage;
import io.ukehi.log.Durability;
import io.ukehi.log.StorageException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.SystemNanoClock;

/**
 * Makes data directories of a new cluster from a backup. Each gets the backup as its snapshot, with the new members,
 * and a log that continues it.
 * <p>
 * The cluster has an identity of its own, so members of the old one cannot join it. The identity must be new for each
 * restore: two clusters from one backup have different entries at the same index.
 *
 * @param configuration the members and the identity of the new cluster.
 */
public record ClusterRestore(List<BackupFile.Part> groups, Configuration configuration)
{
    /**
     * The number of terms that a restore skips. The old cluster had elections after the backup, and its fencing tokens
     * begin with their terms. The tokens of the new cluster must be higher, so that a protected resource accepts them.
     */
    static final long SKIPPED_TERMS = Terms.SKIPPED;

    /** The members create segments of their own lengths. */
    private static final int SEGMENT_LENGTH = 2 * 1024 * 1024;

    /** A file system's own directory. */
    private static final String LOST_AND_FOUND = "lost+found";

    /**
     * Verifies a backup, and changes nothing.
     *
     * @param backup   file to read.
     * @param members  of the new cluster, as in {@code ukehi.members}.
     * @param identity of the new cluster; 0 to choose one at random.
     * @throws IllegalArgumentException if the list is invalid.
     * @throws StorageException         if the backup is damaged.
     */
    public static ClusterRestore prepare(final Path backup, final String members, final long identity)
        throws IOException
    {
        final Configuration configuration = configurationOf(members, identity);
        return new ClusterRestore(BackupFile.verify(backup), configuration);
    }

    /** The members of a new cluster, with arguments as for {@link #prepare}. */
    public static Configuration configurationOf(final String members, final long identity)
    {
        final List<String> problems = new ArrayList<>();
        final List<NodeAddress> addresses = NodeAddress.parse(members, problems);
        if (!problems.isEmpty())
        {
            throw new IllegalArgumentException(String.join("\n  ", problems));
        }
        final long chosen = 0 == identity ? ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE) : identity;
        return Configuration.of(
            addresses.stream().mapToInt(NodeAddress::id).toArray(), new int[0],
            addresses.stream().collect(Collectors.toMap(NodeAddress::id, NodeAddress::endpoint)))
            .withIdentity(chosen);
    }

    /** Describes the state of each group. */
    public List<SnapshotManifest> manifests()
    {
        return groups.stream().map(BackupFile.Part::manifest).toList();
    }

    /**
     * Checks that a directory can be used: it is missing or empty.
     *
     * @throws StorageException otherwise.
     */
    public static void checkEmpty(final Path directory) throws IOException
    {
        if (Files.exists(directory))
        {
            try (Stream<Path> files = Files.list(directory))
            {
                if (files.anyMatch(file -> !LOST_AND_FOUND.equals(file.getFileName().toString())))
                {
                    throw new StorageException(directory + " is not empty: move its files away, or name another " +
                        "directory");
                }
            }
        }
    }

    /**
     * Makes the data directory of a member; durable on return. After a crash on the way, its member is in doubt and
     * does not vote. Empty the directory then, and repeat this.
     */
    public void restore(final int memberId, final Path directory) throws IOException
    {
        checkEmpty(directory);
        if (1 == groups.size())
        {
            restore(memberId, directory, groups.getFirst(), configuration.identity());
            return;
        }
        // First, so that after a crash the member refuses to start without the remaining groups.
        try (FileStorage storage = FileStorage.openHidden(directory))
        {
            IdentityFile.claim(storage, groups.getFirst().manifest().clusterId(), IdentityFile.ofGroups(groups.size()),
                memberId, ThreadLocalRandom.current().nextLong() | 1);
        }
        for (int id = 0; id < groups.size(); id++)
        {
            // Each group is a cluster of its own, and all members must derive the same identity for it.
            restore(memberId, directory.resolve("group-" + id), groups.get(id),
                Math.max(1, configuration.identity() ^ id));
        }
    }

    private void restore(final int memberId, final Path directory, final BackupFile.Part backup, final long identity)
        throws IOException
    {
        final Configuration members = configuration.withIdentity(identity)
            .succeeding(Configuration.decode(backup.manifest().members()));
        final SnapshotManifest manifest = backup.manifest().withMembers(members.toBytes());
        try (FileStorage storage = FileStorage.openHidden(directory);
            FileStorage snapshots = FileStorage.open(directory.resolve(MemberDirectory.SNAPSHOT_DIRECTORY));
            MemberDirectory member = MemberDirectory.open(
                storage, manifest.clusterId(), manifest.groupId(), memberId,
                ThreadLocalRandom.current().nextLong() | 1, new LogConfig()
                    .segmentLength(SEGMENT_LENGTH).durability(Durability.EVERY).hasPeers(true).bootId(BootId.read()),
                SystemNanoClock.INSTANCE))
        {
            try
            {
                member.hardState().store(manifest.term() + SKIPPED_TERMS, 0);
                member.cluster().identity(identity);
                SnapshotStart.reconcile(fill(snapshots, backup, manifest), member.log());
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
    private static SnapshotStore fill(
        final FileStorage storage, final BackupFile.Part backup, final SnapshotManifest manifest) throws IOException
    {
        final SnapshotStore store = SnapshotStore.open(storage, new SnapshotConfig(
            manifest.clusterId(), manifest.groupId(), SnapshotConfig.CHUNK_LENGTH_DEFAULT,
            SnapshotConfig.RETENTION_DEFAULT));
        final SnapshotOutput output = store.receive(manifest);
        try (InputStream in = backup.open())
        {
            final BackupReader reader = new BackupReader(in);
            for (DirectBuffer chunk = reader.next(); null != chunk; chunk = reader.next())
            {
                while (!output.hasRoom())
                {
                    work(store, output);
                }
                if (!output.put(chunk, 0, chunk.capacity()))
                {
                    throw new StorageException(backup.file() + " has changed while it was read");
                }
            }
        }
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
