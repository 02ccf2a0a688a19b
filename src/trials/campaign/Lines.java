package campaign;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/** The lines of a {@link Journal} by their kinds, each kind in the order in which the clients wrote it. */
record Lines(Map<String, List<Line>> byKind)
{
    /** The named sender's command with the number N is the operation N above this one. */
    static final long FIRST_NUMBERED_OP = 1_000_000_000;

    static Lines parse(final String text)
    {
        final Map<String, List<Line>> byKind = new HashMap<>();
        text.lines().map(it -> new Line(it.split(" ")))
            .forEach(line -> byKind.computeIfAbsent(line.word(0), it -> new ArrayList<>()).add(line));
        return new Lines(byKind);
    }

    List<Line> all(final String kind)
    {
        return byKind.getOrDefault(kind, List.of());
    }

    Lines changed(final String kind, final Consumer<List<Line>> change)
    {
        final Map<String, List<Line>> copy = new HashMap<>(byKind);
        copy.put(kind, new ArrayList<>(all(kind)));
        change.accept(copy.get(kind));
        return new Lines(copy);
    }

    /** The commands for which the clients have neither an outcome nor a reason to have none. */
    List<Line> openOps()
    {
        final Set<Long> closed = new HashSet<>();
        for (final String kind : List.of("done", "refused", "never", "final", "unknown", "resumed"))
        {
            all(kind).forEach(line -> closed.add(line.at(1)));
        }
        return all("op").stream().filter(op -> !closed.contains(op.at(1))).toList();
    }
}
