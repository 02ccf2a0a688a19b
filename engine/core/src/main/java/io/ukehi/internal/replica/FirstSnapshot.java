package io.ukehi.internal.replica;

import io.ukehi.fencing.FencingToken;
import io.ukehi.internal.raft.Configuration;
import io.ukehi.internal.snapshot.SnapshotConfig;
import io.ukehi.internal.snapshot.SnapshotHold;
import io.ukehi.internal.snapshot.SnapshotManifest;
import io.ukehi.internal.snapshot.SnapshotOutput;
import io.ukehi.internal.snapshot.SnapshotStore;
import io.ukehi.internal.statemachine.Sessions;
import io.ukehi.internal.storage.Storage;
import io.ukehi.internal.timing.CycleBudget;
import io.ukehi.log.StorageException;
import io.ukehi.statemachine.SnapshotWriter;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Writes a snapshot at index 1 from records of a state machine, for a cluster that begins with a state from elsewhere.
 * It has no sessions, timers or messages. The calling thread does all the work.
 */
public final class FirstSnapshot implements SnapshotWriter
{
    private static final int SLICE_LENGTH = 1024 * 1024;

    private final SnapshotStore store;
    private final SnapshotOutput output;
    private final RecordWriter writer;
    private final long term;

    /** @param storage an empty directory. */
    public FirstSnapshot(final Storage storage, final long clusterId, final long term)
    {
        this.term = term;
        store = SnapshotStore.open(storage, new SnapshotConfig(clusterId, 0, SnapshotConfig.CHUNK_LENGTH_DEFAULT, 1));
        output = store.take(1, term);
        writer = new RecordWriter(output, new CycleBudget());
        writer.kind(RecordWriter.SESSIONS);
        write(new UnsafeBuffer(new byte[Sessions.HEAD_LENGTH]), 0, Sessions.HEAD_LENGTH);
        writer.kind(RecordWriter.STATE);
    }

    /** Writes the whole record, and so returns true. */
    @Override
    public boolean write(final DirectBuffer buffer, final int offset, final int length)
    {
        writer.beginSlice(SLICE_LENGTH);
        while (!writer.write(buffer, offset, length))
        {
            work();
            writer.beginSlice(SLICE_LENGTH);
        }
        return true;
    }

    /** Makes the snapshot durable, and returns it. */
    public SnapshotHold finish(final long clusterTimeNs, final long stateDigest)
    {
        writer.kind(RecordWriter.END);
        write(new UnsafeBuffer(new byte[0]), 0, 0);
        writer.end();
        // A restore replaces the members.
        final Configuration members = Configuration.ofVoters(1);
        output.finish(new SnapshotManifest(store.config().clusterId(), 0, store.config().chunkLength(), 1, term,
            FencingToken.NONE, clusterTimeNs, stateDigest, 0, 1, 0, members.toBytes())::withContent);
        while (null == store.newest())
        {
            work();
        }
        return store.hold();
    }

    private void work()
    {
        store.worker().doWork();
        store.doWork();
        if (SnapshotOutput.Outcome.DISK_FULL == output.outcome())
        {
            throw new StorageException("the disk is full: make room, and repeat this");
        }
    }
}
