package io.ukehi.internal.report;

/** Describes the state machine version in the same words in logs, answers and the command line. */
public final class VersionText
{
    private VersionText()
    {
    }

    /** Describes the cluster's version, which is negative if it is unknown. */
    public static String inForce(final long version, final boolean isHeld)
    {
        return version < 0 ? "the state machine version is not known yet" :
            "state machine version " + version + " is in force, and " + (isHeld ? "is held" : "rises automatically");
    }

    /** Describes the versions that a program runs. */
    public static String range(final long lowest, final long highest)
    {
        return lowest == highest ? "version " + highest : "versions " + lowest + " to " + highest;
    }

    /** The line that a member logs. */
    public static String ofMember(final long version, final boolean isHeld, final long lowest, final long highest)
    {
        return inForce(version, isHeld) + "; this program runs " + range(lowest, highest);
    }
}
