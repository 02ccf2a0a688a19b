package io.ukehi.statemachine;

/**
 * The cluster uses a state machine version that this program does not know: see {@link StateMachine#rulesVersion()}.
 * The node stops before it applies an entry with the wrong version.
 */
public final class UnknownRulesException extends RuntimeException
{
    private static final long serialVersionUID = 1L;

    private final int version;

    public UnknownRulesException(final int version, final long index, final int known)
    {
        super("since entry " + index + " the cluster uses state machine version " + version +
            ", but this program knows only versions up to " + known +
            ": start the program that the other members run");
        this.version = version;
    }

    /** For a version below {@link StateMachine#lowestRulesVersion()}. */
    public UnknownRulesException(final int version, final long index, final int lowest, final int known)
    {
        super("the log or snapshot at entry " + index + " needs state machine version " + version +
            ", but this program has only the code of versions " + lowest + " to " + known +
            ": start a program that has the versions from " + version + " on, and remove the old code only when " +
            "every member has a snapshot of version " + lowest + " or higher");
        this.version = version;
    }

    /** The state machine version that the cluster uses. */
    public int version()
    {
        return version;
    }
}
