package io.ukehi.log;

/**
 * Durable data is damaged, for example by a flipped bit, a lost or misplaced write, or a missing file. The node does
 * not start, since it might forget entries that it had acknowledged. Nothing on the disk was changed.
 */
public final class CorruptionException extends StorageException
{
    private static final long serialVersionUID = 1L;

    private final transient WalFault fault;

    /**
     * @param fault    what was found, and where.
     * @param hasPeers whether there are other members that may hold what is lost.
     */
    public CorruptionException(final WalFault fault, final boolean hasPeers)
    {
        super(fault.file() + (isMissing(fault) ? " is missing" : " is damaged at offset " + fault.offset()) +
            " (entry " + fault.index() + "): " + (isMissing(fault) ? "" : fault.row().text() + ", ") + fault.what() +
            ". " + whatToDo(hasPeers));
        this.fault = fault;
    }

    private static boolean isMissing(final WalFault fault)
    {
        return RecoveryCase.MISSING_SEGMENT == fault.row();
    }

    private static String whatToDo(final boolean hasPeers)
    {
        return hasPeers ?
            "The node does not start, and has not changed the log. Put the file back from a copy, or let the other " +
            "members repair this one: policy " + CorruptionPolicy.TRUNCATE_TO_LAST_GOOD + " keeps the entries before " +
            "the damage and sets the rest aside" :
            "The node does not start, and has not changed the log. It is the only voter, so no other member can " +
            "repair it: put the file back from a copy, or see with `ukehi wal verify DIR` what is lost and save the " +
            "rest with `ukehi wal salvage DIR TARGET`";
    }

    /** The damage that was found, and its place. */
    public WalFault fault()
    {
        return fault;
    }
}
