package io.ukehi.internal.statemachine;

/** How a command of a session has ended. The session keeps it with the reply; snapshots have its code. */
public enum Verdict
{
    /** It was carried out. */
    APPLIED(0),
    /** An earlier command with its key was applied, and the reply is that command's. */
    REPEATED(1),
    /** An earlier command with its key had other bytes. */
    KEY_REUSED(2),
    /** Its key is settled, and was never applied. */
    KEY_BARRED(3),
    /** Its key is settled, and may have been applied before the table forgot or lost it. */
    KEY_FORGOTTEN(4),
    /** Its key is new, and the table has no room. */
    KEYS_FULL(5),
    /** Its number is not above the sender's last one. */
    NUMBER_USED(6),
    /** The state machine has thrown and undone it, or an operator has passed over it; or so for its key before. */
    FAILED(7);

    private static final Verdict[] BY_CODE = new Verdict[values().length];

    static
    {
        for (final Verdict verdict : values())
        {
            BY_CODE[verdict.code] = verdict;
        }
    }

    final int code;

    Verdict(final int code)
    {
        this.code = code;
    }

    /** The verdict with a code; null if there is none. */
    static Verdict of(final int code)
    {
        return code >= 0 && code < BY_CODE.length ? BY_CODE[code] : null;
    }
}
