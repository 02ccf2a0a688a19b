package io.ukehi.internal.statemachine;

/** How a command of a session has ended. The session keeps it with the reply; snapshots have its ordinal. */
public enum Verdict
{
    /** It was carried out. */
    APPLIED,
    /** An earlier command with its key was applied, and the reply is that command's. */
    REPEATED,
    /** An earlier command with its key had other bytes. */
    KEY_REUSED,
    /** Its key is settled, and was never applied. */
    KEY_BARRED,
    /** Its key is settled, and may have been applied before the table forgot or lost it. */
    KEY_FORGOTTEN,
    /** Its key is new, and the table has no room. */
    KEYS_FULL,
    /** Its number is not above the sender's last one. */
    NUMBER_USED;

    private static final Verdict[] ALL = values();

    /** The verdict with an ordinal; null if there is none. */
    static Verdict of(final int ordinal)
    {
        return ordinal >= 0 && ordinal < ALL.length ? ALL[ordinal] : null;
    }
}
