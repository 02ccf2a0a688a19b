package io.ukehi.internal.replica;

import io.ukehi.internal.snapshot.SnapshotManifest;
import io.ukehi.internal.statemachine.CommandApplier;
import io.ukehi.log.StorageException;
import io.ukehi.statemachine.SnapshotTask;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The replicated state at one index, written as the records of a snapshot over many cycles: the timers, the state
 * machine, the sessions, the messages to clients, the request keys, then the log's branches. Without timers, messages,
 * keys or branches there is no record of them. {@link StateLoad} reads the records. Duty-cycle thread.
 */
final class FrozenState
{
    /** Length of the pieces in which the table of sessions is written. */
    private static final int PIECE_LENGTH = 16 * 1024;
    /** A second digest that takes longer would be a noticeable part of an election timeout. */
    private static final long MAX_DIGEST_NS = 10_000_000;

    private final CommandApplier applier;
    private final RecordWriter writer;
    private final CheckedTask task;
    private final SnapshotManifest manifest;
    /** The state machine's part of the manifest's digest. */
    private final long machineDigest;
    private final UnsafeBuffer sessions;
    private final int sessionsLength;
    /** Null if there are none. */
    private final SnapshotTask timers;
    /** Null if there are none. */
    private final SnapshotTask pushes;
    /** Null if there are none. */
    private final SnapshotTask keys;
    private final DirectBuffer branches;
    private final UnsafeBuffer description;
    private int sessionsWritten;
    private boolean isTaskOpen = true;
    private boolean hasHadRoom;
    /** The kinds of records that are not completely written yet, in their order. */
    private final ArrayDeque<Integer> kinds = new ArrayDeque<>();

    /**
     * @param task     of the state machine.
     * @param manifest has the index and the digest of the state.
     * @param sessions memory for the table of sessions, which nothing else uses meanwhile; enlarged if necessary.
     */
    FrozenState(
        final CommandApplier applier,
        final RecordWriter writer,
        final SnapshotTask task,
        final SnapshotManifest manifest,
        final UnsafeBuffer sessions)
    {
        this.applier = applier;
        this.writer = writer;
        this.task = new CheckedTask(task, writer, applier.spotChecks().hashesEachRecord);
        this.manifest = manifest;
        this.machineDigest = manifest.stateDigest() - applier.engineDigest();
        this.sessions = sessions;
        final int maxLength = applier.sessions().maxEncodedLength();
        if (maxLength > sessions.capacity())
        {
            sessions.wrap(new byte[maxLength]);
        }
        this.sessionsLength = applier.sessions().writeTo(sessions, 0);
        this.timers = applier.timers().freeze();
        this.pushes = applier.pushes().freeze();
        this.keys = applier.keys().freeze();
        this.branches = applier.branches().toRecord();
        this.description = new UnsafeBuffer(applier.schema().forSnapshot().getBytes(StandardCharsets.UTF_8));
        planKinds();
        writer.kind(kinds.element());
        applier.frozen(true);
    }

    /** Writes records until the writer has no room for more in this cycle. Returns whether the last one is written. */
    boolean doWork()
    {
        while (writeKind())
        {
            if (RecordWriter.END == kinds.element())
            {
                writer.end();
                return true;
            }
            kinds.remove();
            writer.kind(kinds.element());
        }
        return false;
    }

    private void planKinds()
    {
        final boolean areSessionsLate = applier.appliedLimits().agreed().logRules().writesSessionsLate();
        plan(RecordWriter.SESSIONS, !areSessionsLate);
        plan(RecordWriter.TIMERS, null != timers);
        plan(RecordWriter.STATE, true);
        plan(RecordWriter.SESSIONS, areSessionsLate);
        plan(RecordWriter.PUSHES, null != pushes);
        plan(RecordWriter.KEYS, null != keys);
        plan(RecordWriter.BRANCHES, branches.capacity() > 0);
        plan(RecordWriter.END, true);
    }

    private void plan(final int kind, final boolean isWritten)
    {
        if (isWritten)
        {
            kinds.add(kind);
        }
    }

    /** Writes records of the present kind. Returns whether all are written. */
    private boolean writeKind()
    {
        return switch (kinds.element())
        {
            case RecordWriter.SESSIONS -> writeSessions();
            case RecordWriter.STATE -> writeState();
            case RecordWriter.TIMERS -> timers.doWork(writer);
            case RecordWriter.PUSHES -> pushes.doWork(writer);
            case RecordWriter.KEYS -> keys.doWork(writer);
            case RecordWriter.BRANCHES -> writer.write(branches, 0, branches.capacity());
            default -> writer.write(description, 0, description.capacity());
        };
    }

    private boolean writeSessions()
    {
        int length = Math.min(PIECE_LENGTH, sessionsLength - sessionsWritten);
        while (length > 0 && writer.write(sessions, sessionsWritten, length))
        {
            sessionsWritten += length;
            length = Math.min(PIECE_LENGTH, sessionsLength - sessionsWritten);
        }
        return 0 == length;
    }

    private boolean writeState()
    {
        // The task of a small state should see no refusal only because the first file is not open yet.
        hasHadRoom |= writer.hasRoom();
        if (!hasHadRoom)
        {
            return false;
        }
        writer.isTimed = !applier.spotChecks().isTaskFaulty;
        final boolean isDone = runTask();
        writer.isTimed = false;
        if (isDone)
        {
            closeTask();
            checkStateIsUnchanged();
        }
        if (null != task.mistake())
        {
            // A stop would hit every member, while the log still has all that the snapshot lacks.
            applier.report(new IllegalStateException("the node has discarded the snapshot at index " +
                manifest.index() + ", and keeps its log, because " + task.mistake()));
        }
        applier.spotChecks().isTaskFaulty |=
            null != task.mistake() ? writer.hasLackedTime : task.hasFailed() && writer.lacksTime;
        applier.spotChecks().hashesEachRecord |= task.needsEachHash();
        return isDone && !task.hasFailed();
    }

    /** The member would answer from a state that no log explains. Only a state without later entries can show that. */
    private void checkStateIsUnchanged()
    {
        if (0 != manifest.stateDigest() && manifest.index() == applier.appliedIndex() && !applier.isPaused() &&
            applier.spotChecks().digestCostNs.getAsLong() <= MAX_DIGEST_NS && machineDigest != applier.machineDigest())
        {
            throw new IllegalStateException("the state machine's digest has changed while it wrote the snapshot at " +
                "index " + manifest.index() + ", although it has applied nothing. A snapshot task, onQuery and " +
                "doBackgroundWork must only read the state, as must onRoleChange and other threads, and the digest " +
                "must depend on the state alone. Correct the state machine, then start the member again: its log is " +
                "intact");
        }
    }

    private boolean runTask()
    {
        try
        {
            return task.doWork();
        }
        catch (final StorageException ex)
        {
            // The disk has failed, not the state machine that called the writer.
            throw ex;
        }
        catch (final Throwable thrown)
        {
            if (writer.lacksTime && (thrown instanceof Exception || thrown instanceof AssertionError) &&
                !(thrown.getCause() instanceof StorageException))
            {
                // The task of a small state may never have seen a refusal. Its next attempt has no limit of time.
                task.fail("it has thrown " + thrown + " after write returned false. " + CheckedTask.RULE);
                return false;
            }
            throw applier.failure("SnapshotTask.doWork", thrown);
        }
    }

    /** Whether the state machine's task has not ended, so that commands may have to wait. */
    boolean isTaskOpen()
    {
        return isTaskOpen;
    }

    /** Whether the state machine's task has given up, or has lost a record. */
    boolean hasFailed()
    {
        return task.hasFailed();
    }

    private void closeTask()
    {
        if (isTaskOpen)
        {
            isTaskOpen = false;
            applier.frozen(false);
            task.close();
        }
    }

    /** Releases what is frozen. Once. */
    void close()
    {
        closeTask();
        if (null != timers)
        {
            timers.close();
        }
        if (null != pushes)
        {
            pushes.close();
        }
        if (null != keys)
        {
            keys.close();
        }
    }
}
