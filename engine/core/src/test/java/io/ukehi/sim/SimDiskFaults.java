package io.ukehi.sim;

import java.util.function.BooleanSupplier;

/** Decides for each operation of a {@link SimDisk} whether it works. */
@FunctionalInterface
public interface SimDiskFaults
{
    /** What may fail, and what is counted. */
    enum Operation
    {
        CREATE, ALLOCATE, WRITE, FSYNC, RENAME, DELETE, FSYNC_DIRECTORY
    }

    /** The result of an operation. */
    enum Fate
    {
        /** It works. */
        DONE,

        /** It fails. A failed fsync may have made a part durable. */
        FAIL,

        /** It fails because the disk is full. */
        FULL,

        /** {@link Operation#WRITE} only: it seems to work, and never reaches the platter. */
        LOST,

        /** Power goes just before it. */
        POWER_CUT
    }

    /** Everything works. */
    SimDiskFaults NONE = (operation, name, number) -> Fate.DONE;

    /**
     * Called before each operation.
     *
     * @param operation to be done.
     * @param name      of the file, empty for the directory.
     * @param number    of operations done or tried before on this disk.
     * @return what becomes of it.
     */
    Fate before(Operation operation, String name, long number);

    /** What a process sees in a file that it opens for reading. The contents must not be changed. */
    default byte[] read(final String name, final byte[] contents)
    {
        return contents;
    }

    /** Power goes before the operation with this number (the first is 0). */
    static SimDiskFaults powerCutAt(final long number)
    {
        return (operation, name, current) -> current >= number ? Fate.POWER_CUT : Fate.DONE;
    }

    /** One kind of operation fails as long as a condition holds. */
    static SimDiskFaults failing(final Operation kind, final BooleanSupplier condition)
    {
        return (operation, name, number) -> operation == kind && condition.getAsBoolean() ? Fate.FAIL : Fate.DONE;
    }
}
