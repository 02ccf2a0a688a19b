package io.ukehi.internal.replica;

import io.ukehi.internal.raft.Configuration;
import io.ukehi.internal.snapshot.SnapshotChunks;
import io.ukehi.internal.snapshot.SnapshotException;
import io.ukehi.internal.snapshot.SnapshotManifest;
import io.ukehi.internal.statemachine.CommandApplier;
import io.ukehi.statemachine.SnapshotLoader;
import java.util.ArrayDeque;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Replaces the state by that of a snapshot, slice by slice. Nothing may be applied meanwhile. Duty-cycle thread. */
public final class StateLoad
{
    /** Bytes of state that are loaded in one cycle. The node does nothing else meanwhile. */
    private static final int SLICE_LENGTH = 256 * 1024;
    /** A cycle begins no further chunk after so many records. Short ones cost far more than their bytes. */
    private static final int SLICE_RECORDS = 2048;
    /** A loader may wait for a pool that the program has filled with its own tasks. */
    private static final long PATIENCE_NS = 100_000_000L;

    private final CommandApplier applier;
    private final SnapshotChunks input;
    private final Configuration agreed;
    private final SnapshotLoader loader;
    private final SnapshotLoader pushes;
    private final SnapshotLoader keys;
    private final RecordReader reader;
    /** The table of sessions in pieces, because a growing buffer would need a multiple of its memory. */
    private final ArrayDeque<byte[]> sessionPieces = new ArrayDeque<>();
    private int sessionsLength;
    private int recordsInSlice;
    /** Whether the node still asks if the loader is ready. */
    private boolean isPatient = true;
    private boolean isWaiting;
    private long waitingSinceNs;
    private int waitsAtOneTime;
    private boolean isDescribed;

    public StateLoad(final CommandApplier applier, final SnapshotChunks input)
    {
        this.applier = applier;
        this.input = input;
        this.agreed = Configuration.decode(input.manifest().members());
        // The state machine version comes first, because the format of the records may depend on it.
        applier.appliedLimits().applyRulesVersion(agreed, input.manifest().index());
        this.loader = applier.load();
        this.pushes = applier.pushes().load();
        this.keys = applier.loadKeys();
        this.reader = new RecordReader(input, this::onRecord, applier.budget().slice);
    }

    SnapshotManifest manifest()
    {
        return input.manifest();
    }

    /** Loads a slice. Returns work done. */
    public int doWork(final long nowNs)
    {
        final int chunkLength = input.manifest().chunkLength();
        int chunks = 0;
        recordsInSlice = 0;
        applier.budget().slice.begin(applier.budget().cycleNs());
        while (chunks * chunkLength < SLICE_LENGTH && recordsInSlice < SLICE_RECORDS && !waitsForLoader(nowNs) &&
            reader.doWork(chunkLength) > 0)
        {
            chunks++;
        }
        return Math.max(chunks, Math.min(1, recordsInSlice));
    }

    private boolean waitsForLoader(final long nowNs)
    {
        final boolean wasWaiting = isWaiting;
        isWaiting = isPatient && !isLoaderReady();
        waitingSinceNs = wasWaiting ? waitingSinceNs : nowNs;
        // A clock that stands still, as the test kit's does, would never end the wait.
        waitsAtOneTime = wasWaiting && nowNs == waitingSinceNs ? waitsAtOneTime + 1 : 0;
        isPatient &= !isWaiting || waitsAtOneTime < 2 && nowNs - waitingSinceNs < PATIENCE_NS;
        return isWaiting && isPatient;
    }

    private boolean isLoaderReady()
    {
        try
        {
            return loader.isReady();
        }
        catch (final Throwable thrown)
        {
            throw applier.failure("SnapshotLoader.isReady", thrown);
        }
    }

    /** Whether all records are loaded. */
    boolean isEnded()
    {
        return reader.isEnded();
    }

    /** After {@link #complete()}: whether the snapshot describes its records, and the build agrees with that. */
    boolean isDescribed()
    {
        return isDescribed;
    }

    private void onRecord(final int kind, final DirectBuffer buffer, final int offset, final int length)
    {
        recordsInSlice++;
        if (RecordWriter.STATE == kind)
        {
            try
            {
                loader.onRecord(buffer, offset, length);
            }
            catch (final Throwable thrown)
            {
                throw applier.failure("SnapshotLoader.onRecord", thrown);
            }
        }
        else if (RecordWriter.SESSIONS == kind)
        {
            sessionPieces.add(new byte[length]);
            buffer.getBytes(offset, sessionPieces.getLast());
            sessionsLength += length;
        }
        else if (RecordWriter.TIMERS == kind)
        {
            applier.timers().load(buffer, offset, length);
        }
        else if (RecordWriter.PUSHES == kind)
        {
            pushes.onRecord(buffer, offset, length);
        }
        else if (RecordWriter.KEYS == kind)
        {
            keys.onRecord(buffer, offset, length);
        }
        else if (RecordWriter.BRANCHES == kind)
        {
            applier.branches().load(buffer, offset, length);
        }
        else
        {
            throw new SnapshotException("the snapshot at index " + input.manifest().index() +
                " has a record of unknown kind " + kind + ": a later version wrote it");
        }
    }

    /** Puts the loaded state into force. Returns the manifest. */
    public SnapshotManifest complete()
    {
        final SnapshotManifest loaded = input.manifest();
        try
        {
            loader.onEnd();
        }
        catch (final Throwable thrown)
        {
            throw applier.failure("SnapshotLoader.onEnd", thrown);
        }
        isDescribed = !reader.description().isEmpty() &&
            applier.schema().check(reader.description(), "the snapshot at index " + loaded.index(), loaded.index());
        pushes.onEnd();
        loadSessions();
        applier.appliedLimits().applyLimits(agreed);
        applier.restore(loaded.index(), loaded.term(), loaded.token(), loaded.clusterTimeNs());
        // A later build may have a digest where the one that wrote the snapshot had none.
        if (0 != loaded.stateDigest() && loaded.stateDigest() != applier.stateDigest())
        {
            throw new SnapshotException("the snapshot at index " + loaded.index() + " has digest " +
                loaded.stateDigest() + ", but the state that was loaded from it has digest " + applier.stateDigest() +
                ". If another build has written it, start that build, or replace the member. Otherwise correct the " +
                "state machine's snapshots or its digest");
        }
        return loaded;
    }

    private void loadSessions()
    {
        applier.sessions().clear();
        final UnsafeBuffer sessions = new UnsafeBuffer(new byte[sessionsLength]);
        for (int at = 0; at < sessionsLength; at += sessionPieces.remove().length)
        {
            sessions.putBytes(at, sessionPieces.element());
        }
        applier.sessions().readFrom(sessions, 0, sessionsLength);
    }

    /** Progress in percent. */
    int percent()
    {
        return (int)(100L * reader.chunk() / input.manifest().chunkCount());
    }

    void close()
    {
        input.close();
    }
}
