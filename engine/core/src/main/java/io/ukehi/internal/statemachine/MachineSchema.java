package io.ukehi.internal.statemachine;

import io.ukehi.internal.observe.SchemaOffer;
import io.ukehi.internal.observe.StateSchema;
import java.util.List;

/** The {@link StateSchema} of a state machine, if it has one. Duty-cycle thread. */
public final class MachineSchema
{
    private final AppliedState state;
    /** Null if the machine has none. */
    private StateSchema schema;
    private long acceptedFrom;
    private long acceptedTo = -1;

    MachineSchema(final AppliedState state)
    {
        this.state = state;
    }

    /**
     * Lets this build overrule the descriptions of a state whose snapshot lies within a range of indexes. A description
     * can be wrong, because a check confirms only bytes, and no check can tell what the records of an earlier release
     * meant. The range of an accepted difference begins after the snapshot, and so overrules nothing.
     */
    public void accept(final long fromIndex, final long toIndex)
    {
        acceptedFrom = fromIndex;
        acceptedTo = toIndex;
    }

    private boolean isAccepted(final long index)
    {
        return acceptedFrom <= index && index <= acceptedTo;
    }

    /** Starts the state machine, which offers its schema meanwhile. */
    void start()
    {
        schema = SchemaOffer.takeFrom(state::start);
    }

    public boolean exists()
    {
        return null != schema;
    }

    /** As {@link StateSchema#describe()}. The schema must exist. */
    public String describe()
    {
        return schema.describe();
    }

    /**
     * Describes the present rows. The text is empty if a wrapper hides the machine's digest: members then compare the
     * bytes of their snapshots, which must not depend on the names in a build.
     */
    public String forSnapshot()
    {
        if (null == schema)
        {
            return StateSchema.EMPTY;
        }
        schema.forgetEmptyTables();
        return 0 == state.get("stateDigest", state.stateMachine::stateDigest) ? StateSchema.EMPTY : schema.describe();
    }

    /**
     * Compares this build with a stored description.
     *
     * @param source        names the place of the description, for the message.
     * @param snapshotIndex of the snapshot with which the state begins; 0 if there is none.
     * @return whether the description stands. If not, the operator has overruled it.
     * @throws MisreadStateException if the build would misread the state.
     */
    public boolean check(final String stored, final String source, final long snapshotIndex)
    {
        if (null == schema || stored.isEmpty())
        {
            return true;
        }
        final List<String> misreadings;
        try
        {
            misreadings = schema.misreadingsOf(stored);
        }
        catch (final IllegalArgumentException ex)
        {
            // A checksum has shown that the text is whole, so a later release has written it.
            state.services.report(new IllegalStateException("this release cannot read the description of the " +
                "records in " + source + ", and does not compare this build with it. Upgrade this member", ex));
            return true;
        }
        if (misreadings.isEmpty())
        {
            return true;
        }
        if (!isAccepted(snapshotIndex))
        {
            throw refusal(source, misreadings, snapshotIndex, snapshotIndex);
        }
        state.services.report(new IllegalStateException(MisreadStateException.describe(source, misreadings) +
            ". The member goes on, because ukehi.check.accept is set. Remove that after its next snapshot"));
        return false;
    }

    /** The advised range includes the accepted one, which another stop of the member may need. */
    private MisreadStateException refusal(
        final String source, final List<String> misreadings, final long fromIndex, final long toIndex)
    {
        return new MisreadStateException(source, misreadings,
            acceptedTo < 0 ? fromIndex : Math.min(fromIndex, acceptedFrom), Math.max(toIndex, acceptedTo));
    }

    /** Whether this build could not decode a command up to an index. */
    public boolean hasUnreadCommand(final long toIndex)
    {
        return null != schema && schema.firstUnreadIndex() <= toIndex;
    }

    /**
     * Stops a build that could not decode a command up to an index, if the described build had other commands.
     * Otherwise a client has sent malformed bytes, which each build refuses.
     *
     * @throws MisreadStateException unless the operator has accepted that the command is lost.
     */
    public void checkUnreadCommand(final String stored, final String source, final long toIndex)
    {
        final long index = schema.firstUnreadIndex();
        final List<String> changes;
        try
        {
            changes = stored.isEmpty() || isAccepted(index) ? List.of() : schema.commandChangesOf(stored);
        }
        catch (final IllegalArgumentException ignore)
        {
            // The method check has reported that a later release wrote the description.
            return;
        }
        if (!changes.isEmpty())
        {
            throw refusal(source,
                List.of("The command of entry " + index + " is unreadable: " + String.join(". ", changes)),
                index, toIndex);
        }
    }
}
