package io.ukehi.internal.observe;

import java.util.List;

/**
 * Describes the records in which a state machine has stored its state, and compares them with those of another build.
 * The engine keeps the description beside the state. It is in no digest, because builds may differ in their names.
 * The thread of the machine's callbacks calls all methods.
 */
public interface StateSchema
{
    /** The description of a state without rows. */
    String EMPTY = "";

    /**
     * Describes the commands and the tables that have had rows, at the state machine version in force. It allocates
     * nothing, and returns the same object, until one of these changes.
     */
    String describe();

    /** Whether it describes types, and not only the {@link FieldNames}. */
    default boolean hasRecords()
    {
        return true;
    }

    /** Leaves the tables that are empty now out of the description, until they have rows again. */
    void forgetEmptyTables();

    /**
     * Lists what this build would misread in bytes that a description covers. It may decode the present rows.
     *
     * @return a sentence for each change, with its remedy.
     * @throws IllegalArgumentException if the text is no description that this release knows.
     */
    List<String> misreadingsOf(String stored);

    /** Lists the changes that may make a command of the described build unreadable. The description must be valid. */
    List<String> commandChangesOf(String stored);

    /** The index of the first command that this build could not decode; {@link Long#MAX_VALUE} if there is none. */
    long firstUnreadIndex();
}
