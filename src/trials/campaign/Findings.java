package campaign;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The rules that a journal breaks, each with its evidence. */
final class Findings
{
    private final Map<String, List<Object>> byRule = new TreeMap<>();

    /** Returns {@code isRight}. Only {@link #print()} turns the evidence into text, so that may be costly. */
    boolean check(final boolean isRight, final String rule, final Object evidence)
    {
        if (!isRight)
        {
            byRule.computeIfAbsent(rule, it -> new ArrayList<>()).add(evidence);
        }
        return isRight;
    }

    boolean isEmpty()
    {
        return byRule.isEmpty();
    }

    boolean has(final String rule)
    {
        return byRule.containsKey(rule);
    }

    void print()
    {
        byRule.forEach((rule, cases) ->
            System.out.println("BAD: " + rule + ", " + cases.size() + " times, first: " + cases.getFirst()));
    }
}
