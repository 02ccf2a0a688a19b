package io.ukehi.internal.observe;

/**
 * Splits a command into the parts of which a state machine might make its keys. A part has a <b>place</b>, a number
 * that is the same in all commands of a kind. A command has a place several times if that lies within a collection.
 * <p>
 * The results only steer a {@link Lookahead}, so they may be wrong for malformed bytes. No method may throw.
 */
public interface CommandParts
{
    /** Only so many bytes of a command are split. Its array has a word to spare after them. */
    int MAX_COMMAND_LENGTH = 1024;

    /** Places are numbers below this one, and no command has more parts. */
    int MAX_PARTS = 1024;

    /**
     * Lists the parts of a command in their order, and returns how many there are.
     *
     * @param wanted the places that the caller needs, rising and ended by -1; null for all. Others may be listed too.
     * @param places gets the place of each part.
     */
    int split(byte[] command, int length, int[] wanted, int[] places);

    /** Whether a place lies within a collection. */
    default boolean isRepeated(final int place)
    {
        return false;
    }

    /**
     * Writes a part of the last command as a key would have it.
     *
     * @param part counts the parts of that command from 0.
     * @return the end of the part in the key, or -1 if the key has no room for it and a further word.
     */
    int putIntoKey(byte[] command, int part, int place, byte[] key, int index);
}
