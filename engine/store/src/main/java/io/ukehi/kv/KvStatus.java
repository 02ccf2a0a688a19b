package io.ukehi.kv;

import io.ukehi.internal.settings.LimitCause;

/** How a command of the key-value store ended: the first byte of every reply. Values are never reused. */
public final class KvStatus
{
    /** The command has succeeded. */
    public static final int OK = 0;

    /** There is no value under the key. */
    public static final int NOT_FOUND = 1;

    /** The value is not the one that the compare-and-set expected. The reply has the present one, if there is one. */
    public static final int CAS_MISMATCH = 2;

    /** The key or a value is longer than the store accepts. Nothing has changed. */
    public static final int TOO_LARGE = 3;

    /** The store is full; see {@link KvStateMachine}. Nothing has changed. Deletions make room. */
    public static final int FULL = 4;

    /** The bytes are not a valid command. Nothing has changed. */
    public static final int MALFORMED = 5;

    /**
     * The key is a held lock. Nothing has changed. The reply to an ACQUIRE has the token of the session that holds it,
     * and the end of its lease.
     */
    public static final int HELD = 6;

    /** The lock is not held under that token by that session, or its lease has run out. Nothing has changed. */
    public static final int NOT_HELD = 7;

    /** The key has a value that is not a lock. Nothing has changed. */
    public static final int NOT_A_LOCK = 8;

    private static final String[] NAMES = {
        "OK", "NOT_FOUND", "CAS_MISMATCH", "TOO_LARGE", "FULL", "MALFORMED", "HELD", "NOT_HELD", "NOT_A_LOCK"};

    private KvStatus()
    {
    }

    /** Returns the name of a status, for use in messages. */
    public static String name(final int status)
    {
        return status >= 0 && status < NAMES.length ? NAMES[status] : "UNKNOWN(" + status + ")";
    }

    /**
     * What a refusal means and what can be done, for messages to people.
     *
     * @param limitCause what sets the store's limit, as a code of {@link LimitCause}.
     */
    static String explain(final int status, final long limitCause)
    {
        return switch (status)
        {
            case TOO_LARGE -> "a key has 1 to " + KvCodec.MAX_KEY_LENGTH + " bytes and a value at most " +
                KvCodec.MAX_VALUE_LENGTH;
            case FULL -> "the store is full: delete keys to make room, or raise its limit. " +
                LimitCause.explain(limitCause);
            case HELD -> "the command would change a lock that is held: take another key, or break the lock with " +
                "\"ukehi delete --lock\"";
            case NOT_A_LOCK -> "there is a value under this key, so it cannot be a lock: delete the value, or take " +
                "another name";
            default -> "the store refuses the command";
        } + " (" + name(status) + ")";
    }
}
