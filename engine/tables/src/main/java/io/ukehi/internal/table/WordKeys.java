package io.ukehi.internal.table;

import io.ukehi.internal.bounded.Memory;

/**
 * The two keys of eight bytes that a table has used last. Such keys are the commonest, and a command often reads and
 * writes the same one or two rows. It then searches for each of them once.
 */
public final class WordKeys
{
    private final RowKey first = new RowKey().length(Long.BYTES);
    private final RowKey second = new RowKey().length(Long.BYTES);
    private long firstWord;
    private long secondWord;
    private boolean isFirstOlder;

    /** The key with the bytes of a little-endian word. The next call may give it other bytes. */
    public RowKey of(final long word)
    {
        return word == firstWord ? first : word == secondWord ? second : replace(word);
    }

    private RowKey replace(final long word)
    {
        isFirstOlder = !isFirstOlder;
        final RowKey key = isFirstOlder ? second : first;
        firstWord = isFirstOlder ? firstWord : word;
        secondWord = isFirstOlder ? word : secondWord;
        Memory.putWord(key.bytes(), 0, word);
        key.layout = RowKey.UNKNOWN;
        return key;
    }
}
