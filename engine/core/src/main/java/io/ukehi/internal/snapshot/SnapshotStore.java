package io.ukehi.internal.snapshot;

import io.ukehi.internal.checksum.Crc32c;
import io.ukehi.internal.storage.ScratchStorage;
import io.ukehi.internal.storage.Storage;
import io.ukehi.internal.storage.StorageFile;
import io.ukehi.log.StorageFullException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CancellationException;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.agrona.BufferUtil;
import org.agrona.DirectBuffer;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The snapshots in a directory. A snapshot exists if its manifest does. The manifest gets its name after all other
 * files are durable, and is deleted first. So a power cut leaves a complete snapshot, one whose transfer can continue,
 * or files without a manifest, which {@link #open} removes.
 * <p>
 * A <b>temporary</b> snapshot serves one backup. It has no manifest file, so no start loads it.
 * <p>
 * Only one snapshot is written at a time; several may be read. The duty-cycle thread calls all methods.
 */
public final class SnapshotStore
{
    /** Its usual name, within a member's directory. */
    public static final String DIRECTORY = "snapshot";

    private final Storage storage;
    private final SnapshotConfig config;
    private final SnapshotWorker worker;
    /** The newest last. */
    private final List<SnapshotManifest> snapshots = new ArrayList<>();
    private final List<SnapshotManifest> temporaries = new ArrayList<>();
    private long lastTemporaryIndex;
    private final List<SnapshotHold> uses = new ArrayList<>();
    private final List<String> damaged = new ArrayList<>();
    private ErrorHandler errors = error -> {};
    private BooleanSupplier isVerifyingNeedless = () -> false;
    /** The index of the newest snapshot in which a reader has found damage; 0 if none has. */
    private long damagedIndex;
    private boolean wasFull;
    private SnapshotOutput output;
    /** Removals that the helper may not have finished. */
    private final List<Removal> removals = new ArrayList<>();
    /** The chunk ring of the last snapshot that was written; null before the first. */
    private ChunkRing ring;

    private SnapshotStore(final Storage storage, final SnapshotConfig config)
    {
        this.storage = storage;
        this.config = config;
        this.worker = new SnapshotWorker(storage);
    }

    /**
     * Opens the directory. Removes the files of unfinished snapshots, and verifies the newest complete one. If that is
     * damaged, it is set aside, and the next older one is verified. This takes as long as reading the newest snapshot.
     *
     * @param storage in which this store owns the files named {@code snapshot-*}; the caller closes it.
     */
    public static SnapshotStore open(final Storage storage, final SnapshotConfig config)
    {
        return open(storage, config, null);
    }

    /**
     * As {@link #open(Storage, SnapshotConfig)}, but does not read one snapshot again.
     *
     * @param intact what {@link #newestIntact} has found since the directory was locked; may be null.
     */
    public static SnapshotStore open(final Storage storage, final SnapshotConfig config, final SnapshotManifest intact)
    {
        final SnapshotStore store = new SnapshotStore(storage, config);
        store.find();
        store.removeLeftovers();
        while (null != store.newest() && (null == intact || !intact.isSame(store.newest())) &&
            !store.isValid(store.newest()))
        {
            final SnapshotManifest bad = store.snapshots.removeLast();
            store.damaged.add(SnapshotFiles.stem(bad));
            store.setAside(SnapshotFiles.stem(bad));
        }
        // An earlier process may have died before the names were durable.
        storage.fsyncDirectory();
        return store;
    }

    /** An empty store without files, for a replica of a test or a benchmark. */
    public static SnapshotStore inMemory()
    {
        return open(new ScratchStorage(), new SnapshotConfig(1, 0, SnapshotConfig.CHUNK_LENGTH_DEFAULT, 1));
    }

    /** Whether a directory has any file of a snapshot. Changes nothing. */
    public static boolean isIn(final Storage storage)
    {
        return Stream.of(storage.list()).anyMatch(SnapshotFiles::isOurs);
    }

    /**
     * The snapshot that {@link #open} would find to be the newest. Changes nothing, and takes as long.
     *
     * @param isNeedless ends the search early, with a {@link CancellationException}.
     */
    public static Optional<SnapshotManifest> newestIntact(
        final Storage storage, final SnapshotConfig config, final BooleanSupplier isNeedless)
    {
        final SnapshotStore store = new SnapshotStore(storage, config);
        store.isVerifyingNeedless = isNeedless;
        // The names begin with the index and the term.
        for (final String name : new TreeSet<>(List.of(storage.list())).reversed())
        {
            final SnapshotManifest manifest = SnapshotFiles.isOurs(name) && name.endsWith(SnapshotFiles.MANIFEST) ?
                readManifest(storage, name) : null;
            if (null != manifest && SnapshotFiles.stemOf(name).equals(SnapshotFiles.stem(manifest)) &&
                store.isOurs(manifest) && store.isValid(manifest))
            {
                return Optional.of(manifest);
            }
        }
        return Optional.empty();
    }

    /** The names of a snapshot's files in a directory. */
    public static List<String> filesOf(final Storage storage, final SnapshotManifest manifest)
    {
        return Stream.of(storage.list()).filter(name -> name.startsWith(SnapshotFiles.stem(manifest) + '.')).toList();
    }

    private void find()
    {
        for (final String name : storage.list())
        {
            if (SnapshotFiles.isOurs(name) && name.endsWith(SnapshotFiles.MANIFEST))
            {
                final SnapshotManifest manifest = readManifest(storage, name);
                final String stem = SnapshotFiles.stemOf(name);
                if (null == manifest || !stem.equals(SnapshotFiles.stem(manifest)))
                {
                    damaged.add(stem);
                    setAside(stem);
                }
                else if (!isOurs(manifest))
                {
                    throw new SnapshotException("the snapshot " + name + " is of group " + manifest.groupId() +
                        " of cluster " + manifest.clusterId() + ", not of group " + config.groupId() +
                        " of cluster " + config.clusterId());
                }
                else
                {
                    snapshots.add(manifest);
                }
            }
        }
        snapshots.sort(Comparator.comparingLong(SnapshotManifest::index).thenComparingLong(SnapshotManifest::term));
    }

    private void removeLeftovers()
    {
        final List<String> names = List.of(storage.list());
        for (final String name : names)
        {
            final String stem = SnapshotFiles.stemOf(name);
            final boolean isKept = names.contains(stem + SnapshotFiles.MANIFEST) ?
                name.endsWith(SnapshotFiles.MANIFEST) || name.contains(SnapshotFiles.PART) ||
                name.endsWith(SnapshotFiles.NOTE) :
                names.contains(stem + SnapshotFiles.OFFER) && !name.endsWith(SnapshotFiles.NEW);
            if (SnapshotFiles.isOurs(name) && !isKept)
            {
                storage.delete(name);
            }
        }
    }

    private boolean isValid(final SnapshotManifest manifest)
    {
        // One chunk at a time stays in the CPU's cache, and a whole part would not.
        final ByteBuffer bytes = ByteBuffer.allocateDirect(manifest.chunkLength());
        try
        {
            return isValid(manifest, new UnsafeBuffer(bytes));
        }
        finally
        {
            BufferUtil.free(bytes);
        }
    }

    private boolean isValid(final SnapshotManifest manifest, final UnsafeBuffer room)
    {
        final Crc32c crc = new Crc32c();
        final ContentCrc content = new ContentCrc();
        final String stem = SnapshotFiles.stem(manifest);
        int chunk = 0;
        for (int number = 0; chunk < manifest.chunkCount(); number++)
        {
            if (isVerifyingNeedless.getAsBoolean())
            {
                throw new CancellationException();
            }
            final SnapshotPart part = SnapshotPart.open(
                storage, stem, number, manifest.chunkLength(), Storage.Mapping.READ_ONLY);
            if (null == part)
            {
                return false;
            }
            try (part)
            {
                for (; chunk < Math.min(part.end(), manifest.chunkCount()); chunk++)
                {
                    part.file().read(part.offset(chunk), room.byteBuffer().clear());
                    if (!SnapshotChunk.isValid(crc, room, 0, room.capacity(), manifest.index(), manifest.term(), chunk))
                    {
                        return false;
                    }
                    content.add(SnapshotChunk.crc(room, 0));
                }
            }
        }
        return content.value() == manifest.contentCrc();
    }

    /**
     * Renames damaged files, so that they can be examined but no node reads them. The manifest is renamed last, because
     * after a crash a start removes chunks without a manifest.
     */
    private void setAside(final String stem)
    {
        final String manifest = stem + SnapshotFiles.MANIFEST;
        filesOf(stem).stream().filter(name -> !manifest.equals(name)).forEach(
            name -> storage.rename(name, SnapshotFiles.DAMAGED + name));
        storage.fsyncDirectory();
        storage.rename(manifest, SnapshotFiles.DAMAGED + manifest);
        storage.fsyncDirectory();
    }

    private ArrayDeque<String> filesOf(final String stem)
    {
        final ArrayDeque<String> names = new ArrayDeque<>();
        for (final String name : storage.list())
        {
            if (name.startsWith(stem + '.'))
            {
                names.add(name);
            }
        }
        return names;
    }

    /** Whether a manifest belongs to this cluster and group. */
    public boolean isOurs(final SnapshotManifest manifest)
    {
        return manifest.clusterId() == config.clusterId() && manifest.groupId() == config.groupId();
    }

    /** The newest complete snapshot; null if there is none. */
    public SnapshotManifest newest()
    {
        return snapshots.isEmpty() ? null : snapshots.getLast();
    }

    /**
     * Whether a reader has found damage in the newest snapshot. It stays until another one replaces it: the log may
     * begin after it, and the disk may return the right bytes at the next start.
     */
    public boolean isNewestDamaged()
    {
        return 0 != damagedIndex && damagedIndex == newest().index();
    }

    /** Sets the handler that learns of damaged snapshots, and of those for which the disk had no room. */
    public void errorHandler(final ErrorHandler handler)
    {
        errors = handler;
    }

    /** Bytes that the disk had free when the helper last looked, which it does after each call. */
    public long freeLength()
    {
        return worker.freeLength();
    }

    /** The size of the disk when the helper last looked. */
    public long totalLength()
    {
        return worker.totalLength;
    }

    /** Bytes of all snapshots, also of one that is being written. */
    public long diskLength()
    {
        long length = null == output ? 0 : output.writtenLength();
        for (int i = 0; i < snapshots.size(); i++)
        {
            length += snapshots.get(i).contentLength();
        }
        for (int i = 0; i < temporaries.size(); i++)
        {
            length += temporaries.get(i).contentLength();
        }
        return length;
    }

    /** Index of the snapshot before the newest; 0 if there is none. */
    public long previousIndex()
    {
        return snapshots.size() < 2 ? 0 : snapshots.get(snapshots.size() - 2).index();
    }

    /** Whether the helper is removing a snapshot, whose bytes {@link #freeLength()} does not count yet. */
    public boolean isRemoving()
    {
        removals.removeIf(Removal::isDone);
        return !removals.isEmpty();
    }

    /** Whether the directory has this snapshot. */
    public boolean has(final SnapshotManifest manifest)
    {
        return snapshots.stream().anyMatch(manifest::isSame);
    }

    /** Number of complete snapshots. */
    public int count()
    {
        return snapshots.size();
    }

    /** Names of the damaged snapshots that were set aside when the directory was opened. */
    public List<String> damaged()
    {
        return List.copyOf(damaged);
    }

    /** The helper, which runs on its own thread. */
    public SnapshotWorker worker()
    {
        return worker;
    }

    /** Settings. */
    public SnapshotConfig config()
    {
        return config;
    }

    /**
     * Begins a snapshot of the state at an index.
     *
     * @return null if another one is being written, or a snapshot of this index exists. A damaged one is overwritten:
     *         after a crash in between, a start sets it aside, as it would have before.
     */
    public SnapshotOutput take(final long index, final long term)
    {
        final SnapshotManifest newest = newest();
        if (null != output || (null != newest && newest.index() >= (isNewestDamaged() ? index + 1 : index)))
        {
            return null;
        }
        return begin(new SnapshotOutput(storage, index, term, config.chunkLength(), null, ring));
    }

    /**
     * Begins to receive a snapshot, or continues an earlier transfer.
     *
     * @return null if another one is being written, or a snapshot of this index or a later one exists.
     */
    public SnapshotOutput receive(final SnapshotManifest offer)
    {
        final SnapshotManifest newest = newest();
        if (null != output || (null != newest && newest.index() >= offer.index()))
        {
            return null;
        }
        return begin(new SnapshotOutput(storage, offer.index(), offer.term(), offer.chunkLength(), offer, ring));
    }

    private SnapshotOutput begin(final SnapshotOutput begun)
    {
        removeUnusedTemporaries();
        final boolean isNameTaken = begun.index() == lastTemporaryIndex && (!temporaries.isEmpty() || isRemoving());
        if (isNameTaken || !worker.submit(begun))
        {
            return null;
        }
        output = begun;
        return begun;
    }

    /**
     * Opens a snapshot for reading. It is not removed until the reader has closed it.
     *
     * @param fromChunk first chunk that will be read.
     * @return null if the helper's queue is full.
     */
    public SnapshotInput read(final SnapshotManifest manifest, final int fromChunk)
    {
        final SnapshotInput input = new SnapshotInput(storage, manifest, fromChunk);
        if (!worker.submit(input))
        {
            return null;
        }
        uses.add(input);
        return input;
    }

    /**
     * Writes a note beside a complete snapshot that has none. The note is deleted with the snapshot. It may be lost in
     * a crash, and is not written if the helper's queue is full.
     */
    public void putNote(final SnapshotManifest manifest, final byte[] bytes)
    {
        worker.submit(new SnapshotNote(storage, noteOf(manifest), bytes));
    }

    /** Reads the note beside a snapshot; null if it is missing or damaged. */
    public DirectBuffer note(final SnapshotManifest manifest)
    {
        return SnapshotNote.read(storage, noteOf(manifest));
    }

    /** Creates the access to the file that describes the state's records. It belongs to no snapshot. */
    public SchemaFile newSchemaFile()
    {
        return new SchemaFile(storage, worker);
    }

    private static String noteOf(final SnapshotManifest manifest)
    {
        return SnapshotFiles.stem(manifest) + SnapshotFiles.NOTE;
    }

    /** Keeps the newest snapshot, whose files other threads may read, until it is closed; null if there is none. */
    public SnapshotHold hold()
    {
        if (snapshots.isEmpty())
        {
            return null;
        }
        final SnapshotHold hold = new SnapshotHold(newest());
        hold.isDamaged = isNewestDamaged();
        uses.add(hold);
        return hold;
    }

    /** Keeps the newest temporary snapshot until it is closed; null if none reaches this index. */
    public SnapshotHold holdTemporary(final long index)
    {
        if (temporaries.isEmpty() || temporaries.getLast().index() < index)
        {
            return null;
        }
        uses.add(new SnapshotHold(temporaries.getLast()));
        return uses.getLast();
    }

    private void removeUnusedTemporaries()
    {
        temporaries.removeIf(old ->
            uses.stream().noneMatch(use -> old == use.manifest()) && submit(new Removal(SnapshotFiles.stem(old))));
    }

    /**
     * Completes finished jobs, and removes old snapshots. Throws if the storage has failed.
     *
     * @return the snapshot whose writing has ended since the last call; otherwise null.
     */
    public SnapshotOutput doWork()
    {
        worker.checkFailure();
        checkUses();
        SnapshotOutput ended = null;
        if (null != output && output.isDone())
        {
            ended = output;
            ring = ended.ring();
            output = null;
            if (SnapshotOutput.Outcome.DURABLE == ended.outcome() && ended.isTemporary())
            {
                temporaries.add(ended.manifest());
                lastTemporaryIndex = ended.index();
            }
            else if (SnapshotOutput.Outcome.DURABLE == ended.outcome())
            {
                if (isNewestDamaged() && damagedIndex == ended.index())
                {
                    snapshots.removeLast();
                    damagedIndex = 0;
                }
                snapshots.add(ended.manifest());
            }
            else if (SnapshotOutput.Outcome.DISK_FULL == ended.outcome() && !wasFull)
            {
                errors.onError(new StorageFullException("the disk has no room for the snapshot at index " +
                    ended.index() + ". Make room in the data directory's file system", null));
            }
            wasFull = SnapshotOutput.Outcome.DISK_FULL == ended.outcome();
        }
        removeOldest(config.retention(), Long.MAX_VALUE, 0);
        return ended;
    }

    private void checkUses()
    {
        for (int i = uses.size() - 1; i >= 0; i--)
        {
            final SnapshotHold use = uses.get(i);
            if (use.isClosed)
            {
                uses.remove(i);
                if (temporaries.contains(use.manifest()))
                {
                    removeUnusedTemporaries();
                }
            }
            if (use.isDamaged() && use.manifest().index() > damagedIndex &&
                snapshots.stream().anyMatch(present -> present == use.manifest()))
            {
                damagedIndex = use.manifest().index();
                errors.onError(new SnapshotException("the snapshot at index " + damagedIndex +
                    " is damaged. The member replaces it. Check its disk"));
            }
        }
    }

    /** Unless a user has set their number, removes the long snapshots before an index, except the newest one. */
    public void removeOlder(final long index, final long keptLength)
    {
        if (!config.isRetentionSet())
        {
            removeOldest(1, index, keptLength);
        }
    }

    /** A snapshot in use stays. It does not keep younger ones, since it may be in use for long. */
    private void removeOldest(final int keptCount, final long keptIndex, final long keptLength)
    {
        for (int i = 0; i < snapshots.size() - keptCount;)
        {
            final SnapshotManifest old = snapshots.get(i);
            if (old.index() >= keptIndex || old.contentLength() < keptLength ||
                uses.stream().anyMatch(use -> old == use.manifest()))
            {
                i++;
            }
            else if (submit(new Removal(SnapshotFiles.stem(old))))
            {
                snapshots.remove(i);
            }
            else
            {
                return;
            }
        }
    }

    private boolean submit(final Removal removal)
    {
        removals.removeIf(Removal::isDone);
        return worker.submit(removal) && removals.add(removal);
    }

    /** Reads a manifest's file; null if it is missing or damaged. */
    static SnapshotManifest readManifest(final Storage storage, final String name)
    {
        if (!storage.exists(name))
        {
            return null;
        }
        try (StorageFile file = storage.open(name, Storage.Mapping.READ_ONLY))
        {
            SnapshotManifest.refuseIfLater(file.buffer(), name);
            return SnapshotManifest.decode(file.buffer(), 0, file.length());
        }
    }

    /** Writes a manifest's file atomically; durable on return. */
    static void writeManifest(final Storage storage, final SnapshotManifest manifest, final String name)
    {
        final String newName = SnapshotFiles.stemOf(name) + SnapshotFiles.NEW;
        if (storage.exists(newName))
        {
            storage.delete(newName);
        }
        try (StorageFile file = storage.create(newName, SnapshotManifest.FILE_LENGTH, Storage.Mapping.PRIVATE))
        {
            file.allocate(SnapshotManifest.FILE_LENGTH);
            manifest.encode(file.buffer(), 0);
            file.write(0, SnapshotManifest.FILE_LENGTH);
            file.fsync();
        }
        storage.rename(newName, name);
        storage.fsyncDirectory();
    }

    /** Removes a snapshot, step by step. */
    private final class Removal implements SnapshotJob
    {
        private final String stem;
        /** The remaining files; null while the manifest still exists. */
        private ArrayDeque<String> names;
        private volatile boolean isDone;

        Removal(final String stem)
        {
            this.stem = stem;
        }

        @Override
        public int doWork()
        {
            if (null == names)
            {
                if (storage.exists(stem + SnapshotFiles.MANIFEST))
                {
                    storage.delete(stem + SnapshotFiles.MANIFEST);
                    storage.fsyncDirectory();
                }
                names = filesOf(stem);
            }
            else if (!names.isEmpty() && storage.deletePart(names.getFirst(), Storage.DELETED_LENGTH))
            {
                names.removeFirst();
            }
            isDone = names.isEmpty();
            return 1;
        }

        @Override
        public boolean isDone()
        {
            return isDone;
        }
    }
}
