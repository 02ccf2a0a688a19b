package io.ukehi;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Finds the groups of classes in which each depends on all others, directly or not: the strongly connected components.
 * A nested class counts as the class around it. Constants do not count, because the compiler copies them.
 */
final class ClassCycles
{
    private final Map<String, Set<String>> uses = new TreeMap<>();

    ClassCycles(final JavaClasses classes)
    {
        for (final JavaClass type : classes)
        {
            final Set<String> used = uses.computeIfAbsent(fileOf(type), file -> new TreeSet<>());
            type.getDirectDependenciesFromSelf().stream().map(use -> use.getTargetClass())
                .filter(target -> classes.contain(target.getBaseComponentType().getName())).map(ClassCycles::fileOf)
                .forEach(used::add);
        }
    }

    /** The simple name of the outermost class, also for an array of it. */
    static String fileOf(final JavaClass type)
    {
        return type.getBaseComponentType().getName().replaceAll(".*\\.|\\$.*", "");
    }

    /** The cycles with more classes than this. With 1, these are all cycles. */
    List<List<String>> largerThan(final int size)
    {
        final Map<String, Set<String>> reached = new TreeMap<>();
        uses.keySet().forEach(file -> reached.put(file, reach(file, new TreeSet<>())));
        return reached.keySet().stream()
            .map(file -> reached.get(file).stream().filter(other -> reached.get(other).contains(file)).toList())
            .filter(cycle -> cycle.size() > size).distinct().toList();
    }

    private Set<String> reach(final String file, final Set<String> reached)
    {
        if (reached.add(file))
        {
            uses.get(file).forEach(used -> reach(used, reached));
        }
        return reached;
    }
}
