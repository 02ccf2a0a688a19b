package io.ukehi.internal.log;

import io.ukehi.internal.assertion.Invariant;
import java.util.Arrays;

/**
 * Knows the term of each entry, by the index at which each term begins. Terms change only with elections, so a few
 * numbers describe millions of entries. Owned by the duty-cycle thread; grows only when a term begins.
 */
final class TermIndex
{
    private long[] firstIndexes = new long[16];
    private long[] terms = new long[16];
    private int size;

    /** Starts again with the entry before the log's first, whose term is also known. */
    void reset(final long indexBefore, final long termBefore)
    {
        size = 0;
        add(indexBefore, termBefore);
    }

    void onAppend(final long index, final long term)
    {
        if (terms[size - 1] != term)
        {
            add(index, term);
        }
    }

    private void add(final long index, final long term)
    {
        if (size == terms.length)
        {
            firstIndexes = Arrays.copyOf(firstIndexes, size * 2);
            terms = Arrays.copyOf(terms, size * 2);
        }
        firstIndexes[size] = index;
        terms[size++] = term;
    }

    /** Forgets an entry and all after it. */
    void truncateFrom(final long index)
    {
        Invariant.check(index > firstIndexes[0], "the entry before the log's first stays", index);
        while (firstIndexes[size - 1] >= index)
        {
            size--;
        }
    }

    /**
     * Term of an entry, or of the one before the log's first. The search begins with the newest terms, which callers
     * need most.
     */
    long termAt(final long index)
    {
        int run = size - 1;
        if (firstIndexes[run] > index)
        {
            final int found = Arrays.binarySearch(firstIndexes, 0, run, index);
            run = found >= 0 ? found : -found - 2;
        }
        return terms[run];
    }
}
