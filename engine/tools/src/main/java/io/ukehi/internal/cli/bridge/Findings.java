package io.ukehi.internal.cli.bridge;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Collects what a check finds, and keeps the first of each cause. Any thread. */
final class Findings
{
    /** A service may throw at many lines. */
    private static final int LIMIT_OF_VERDICT = 10;

    /** @param line where in the service's source; null if unknown. */
    record Item(Verdict verdict, String text, String line, String remedy)
    {
    }

    private record Key(Verdict verdict, Object cause)
    {
    }

    private final Map<Key, Item> items = new LinkedHashMap<>();

    /** Adds a finding, unless there is one with that verdict. */
    void add(final Verdict verdict, final String text, final String line)
    {
        add(verdict, verdict, text, line);
    }

    /** Adds a finding, unless there is one with that verdict and an equal cause. */
    void add(final Verdict verdict, final Object cause, final String text, final String line)
    {
        add(cause, new Item(verdict, text, line, verdict.remedy));
    }

    /** Likewise, for a cause that has a remedy of its own and no line. */
    void addWithRemedy(final Verdict verdict, final Object cause, final String text, final String remedy)
    {
        add(cause, new Item(verdict, text, null, remedy));
    }

    private synchronized void add(final Object cause, final Item item)
    {
        if (items.keySet().stream().filter(key -> item.verdict == key.verdict).count() < LIMIT_OF_VERDICT)
        {
            items.putIfAbsent(new Key(item.verdict, cause), item);
        }
    }

    synchronized boolean has(final Verdict verdict)
    {
        return items.keySet().stream().anyMatch(key -> verdict == key.verdict);
    }

    /** The most serious first. */
    synchronized List<Item> items()
    {
        return items.values().stream().sorted(Comparator.comparing(Item::verdict)).toList();
    }
}
