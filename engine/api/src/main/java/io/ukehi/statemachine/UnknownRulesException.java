package io.ukehi.statemachine;

/**
 * The cluster follows a version of the state machine's rules that this program does not know: see {@link
 * StateMachine#rulesVersion()}. The node stops before it applies an entry by the wrong rules.
 */
public final class UnknownRulesException extends RuntimeException
{
    private static final long serialVersionUID = 1L;

    private final int version;

    public UnknownRulesException(final int version, final long index, final int known)
    {
        super("since entry " + index + " the cluster follows version " + version +
            " of the state machine's rules, and this program knows versions up to " + known +
            ": start the program that the other members run");
        this.version = version;
    }

    /** The version that the cluster follows. */
    public int version()
    {
        return version;
    }
}
