package io.ukehi.internal.replay;

import io.ukehi.internal.archive.EntryFeed;
import io.ukehi.internal.archive.Lookahead;
import io.ukehi.internal.archive.Recording;
import io.ukehi.internal.checks.ReplayChecks;
import io.ukehi.internal.raft.DifferentStateException;
import io.ukehi.internal.raft.EntryCursor;
import io.ukehi.internal.raft.Failure;
import io.ukehi.internal.raft.Findings;
import io.ukehi.internal.replica.StateLoad;
import io.ukehi.internal.snapshot.BackupReader;
import io.ukehi.internal.snapshot.SnapshotChunks;
import io.ukehi.internal.snapshot.SnapshotManifest;
import io.ukehi.internal.statemachine.AppliedListener;
import io.ukehi.internal.statemachine.Branches;
import io.ukehi.internal.statemachine.CommandApplier;
import io.ukehi.internal.statemachine.EntryHeader;
import io.ukehi.statemachine.StateMachine;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.List;
import org.agrona.DirectBuffer;

/**
 * Runs a recording through a state machine, with the applier and the snapshot loader of a member. It has no network and
 * no clock, and writes nothing. Its memory does not grow with the recording. One thread.
 */
public final class Replayer implements AutoCloseable
{
    /** The highest value of {@code ukehi.max.reply.length}, since the members' setting is not recorded. */
    private static final int MAX_REPLY_LENGTH = 16_383 * 1024;
    private static final int BATCH = 4096;

    private final Recording.Start start;
    private final EntryFeed feed;
    private final Lookahead ahead;
    private final CommandApplier applier;
    private final ReplayChecks checks;
    /** Failures in the last entries, whose records a growing archive may still get. */
    private final ArrayDeque<Failure> unrecorded = new ArrayDeque<>();

    /** @param onApplied is called after each entry. */
    public Replayer(final Recording.Start start, final StateMachine machine, final Runnable onApplied)
    {
        this.start = start;
        feed = new EntryFeed(start);
        ahead = new Lookahead(start);
        machine.onMemoryPlan(1, 0);
        applier = new CommandApplier(feed, machine, new Unheard(), MAX_REPLY_LENGTH);
        applier.failedCalls().follow(ahead.findings, List.of());
        checks = new ReplayChecks(applier, onApplied);
    }

    /** Starts the state machine, and loads the snapshot if there is one. */
    public void start()
    {
        applier.claim();
        applier.start();
        applier.checkEmpty(null != start.backup());
        if (null != start.backup())
        {
            final SnapshotManifest loaded = start.read(this::load);
            checks.onLoaded(loaded.index(), 0 != loaded.stateDigest());
        }
    }

    private SnapshotManifest load(final BackupReader backup) throws IOException
    {
        final OneChunk chunks = new OneChunk(backup.manifest());
        final StateLoad load = new StateLoad(applier, chunks);
        for (chunks.buffer = backup.next(); null != chunks.buffer; chunks.buffer = backup.next())
        {
            // The clock stands still, so the load does not wait long for a loader that is not ready.
            for (chunks.count++; chunks.position < chunks.count;)
            {
                load.doWork(0);
            }
        }

        return load.complete();
    }

    /**
     * Applies the entries up to an index that the recording has.
     *
     * @throws DifferentStateException if the state machine departs from the recorded checks or failures.
     */
    public void applyTo(final long toIndex)
    {
        while (applier.appliedIndex() < toIndex)
        {
            if (applier.appliedIndex() == feed.lastIndex())
            {
                feed.advance();
            }
            final long endIndex = Math.min(toIndex, Math.min(feed.lastIndex(), applier.appliedIndex() + BATCH));
            ahead.cover(endIndex);
            compareLateRecords();
            final Findings.Recorded next = ahead.findings.nextFailure();
            applier.apply(null == next ? endIndex : Math.min(endIndex, next.failure().index()), BATCH);
            decideFailure(next);
        }
    }

    /** Takes in what an archive has got meanwhile, and returns its last index; 0 for any other recording. */
    public long extend()
    {
        return feed.extend();
    }

    private void compareLateRecords()
    {
        for (Findings.Recorded late = ahead.findings.nextFailure();
            null != late && late.failure().index() <= applier.appliedIndex(); late = ahead.findings.nextFailure())
        {
            if (!late.failure().equals(unrecorded.poll()))
            {
                throw ReplayChecks.departure("other calls have failed in entry " + late.failure().index(), null);
            }
            ahead.findings.onFailureFollowed();
        }
    }

    /** A failure in the last entries may have no record yet. Nothing speaks against it then. */
    private void decideFailure(final Findings.Recorded next)
    {
        final long index = applier.appliedIndex();
        final Failure own = applier.undecidedFailure();
        if (null != next && next.failure().index() == index)
        {
            if (!next.failure().equals(own))
            {
                throw ReplayChecks.departure("other calls have failed in entry " + index, null);
            }
            ahead.findings.onFailureFollowed();
        }
        else if (null != own && (null != next || ahead.findings.result().index() > index))
        {
            final Throwable thrown = applier.failedCalls().thrown().getCause();
            throw ReplayChecks.departure("entry " + index + " was applied, but now throws " + thrown, thrown);
        }
        else if (null != own)
        {
            unrecorded.add(own);
        }
        if (null != own)
        {
            applier.onFailureDecided();
        }
    }

    /** The entry that is being applied, during a call of the state machine. */
    public EntryCursor entry()
    {
        return feed.current();
    }

    /** Cluster time of the last applied entry. */
    public long timeNs()
    {
        return applier.appliedClusterTimeNs();
    }

    /** The number of the last message of a topic; 0 if there was none. */
    public long lastPublished(final long topic)
    {
        return applier.pushes().lastOfTopic(topic);
    }

    public Branches branches()
    {
        return applier.branches();
    }

    public ReplayChecks checks()
    {
        return checks;
    }

    /** As a member shows it in its status. */
    public long stateDigest()
    {
        return applier.stateDigest();
    }

    /** Stops the state machine. */
    @Override
    public void close()
    {
        applier.stop();
    }

    /** The chunk that a backup's reader has just verified. */
    private static final class OneChunk implements SnapshotChunks
    {
        private final SnapshotManifest manifest;
        private DirectBuffer buffer;
        private int count;
        private int position;

        OneChunk(final SnapshotManifest manifest)
        {
            this.manifest = manifest;
        }

        @Override
        public SnapshotManifest manifest()
        {
            return manifest;
        }

        @Override
        public boolean isDamaged()
        {
            return false;
        }

        @Override
        public void position(final int chunk)
        {
            position = chunk;
        }

        @Override
        public boolean isReady(final int chunk)
        {
            return chunk < count;
        }

        @Override
        public DirectBuffer buffer(final int chunk)
        {
            return buffer;
        }

        @Override
        public int offset(final int chunk)
        {
            return 0;
        }

        @Override
        public void close()
        {
            buffer = null;
        }
    }

    /** No client waits for a reply, and the cluster's operator has had the reports. */
    private static final class Unheard implements AppliedListener
    {
        @Override
        public void onApplied(final EntryHeader header, final DirectBuffer reply, final int offset, final int length)
        {
        }

        @Override
        public void onMalformed(final long index, final long term, final int payloadLength)
        {
        }

        @Override
        public void onTimers()
        {
        }

        @Override
        public void onReported(final Throwable problem)
        {
        }
    }
}
