package io.ukehi.internal.replica;

import io.ukehi.internal.checks.Checks;
import io.ukehi.internal.observe.StateSchema;
import io.ukehi.internal.snapshot.SchemaFile;
import io.ukehi.internal.snapshot.SnapshotStore;
import io.ukehi.internal.statemachine.CommandApplier;

/**
 * Keeps the description of a state's records where the next build will find it.
 * <ul>
 *   <li>The last record of each snapshot has it, so it travels with transfers, backups and archives. Releases up to
 *   0.6.0 ignore the content of that record.</li>
 *   <li>A {@link SchemaFile} has it for what no snapshot describes: a state that is only in the log, the tables that
 *   got their first rows after the last snapshot, and the snapshots of earlier releases.</li>
 * </ul>
 * Like a snapshot, the file waits until a check has confirmed the state that it describes. Otherwise a faulty build
 * could leave a description that keeps the earlier build from starting. Duty-cycle thread.
 */
final class SchemaKeeper
{
    private static final String FILE = "the file " + SnapshotStore.DIRECTORY + "/" + SchemaFile.FILE_NAME;

    private final CommandApplier applier;
    private final Checks checks;
    private final CatchUp catchUp;
    private final SchemaFile file;
    private String ofFile = StateSchema.EMPTY;
    /** The description in the last cycle, and the last entry that had changed the state when it first came. */
    private String description;
    private long describedIndex;
    private boolean isKept;
    /** The index of the loaded snapshot if that has no description; otherwise 0. */
    private long undescribedIndex;

    SchemaKeeper(final CommandApplier applier, final Checks checks, final CatchUp catchUp, final SchemaFile file)
    {
        this.applier = applier;
        this.checks = checks;
        this.catchUp = catchUp;
        this.file = file;
    }

    /** The state machine has started, and has not seen a snapshot or an entry yet. */
    void start()
    {
        if (applier.schema().exists())
        {
            ofFile = file.read();
            applier.schema().check(ofFile, FILE);
        }
    }

    /** A snapshot has replaced the state. Its own description, if it has one, was checked already. */
    void onLoaded(final StateLoad load)
    {
        final boolean isDescribed = !load.description().isEmpty();
        if (!isDescribed)
        {
            applier.schema().check(ofFile, FILE);
        }
        undescribedIndex = isDescribed || applier.schema().forSnapshot().isEmpty() ? 0 : load.manifest().index();
        description = null;
    }

    /** Replaces the file when the description has changed, and a check has confirmed the state since. */
    void doWork()
    {
        if (!applier.schema().exists())
        {
            return;
        }
        final String present = applier.schema().describe();
        if (present != description)
        {
            description = present;
            describedIndex = applier.failedCalls().changedIndex();
            isKept = false;
        }
        if (!isKept && catchUp.isUpToDate() && checks.isConfirmed() &&
            (!checks.areOn() || !checks.areAgreed() || checks.settledIndex() >= describedIndex))
        {
            isKept = file.write(description);
            ofFile = description;
        }
    }

    /** Whether the newest snapshot should be replaced, because a member that receives it could not check its build. */
    boolean wantsSnapshot(final long newestIndex)
    {
        return isKept && 0 != undescribedIndex && newestIndex == undescribedIndex;
    }
}
