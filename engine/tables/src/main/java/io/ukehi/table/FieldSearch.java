package io.ukehi.table;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.ConcurrentModificationException;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Finds the fields in which a machine keeps some objects. It also looks into the objects, arrays, lists and maps that
 * the fields have, and then names a path, such as {@code books[BUY].orders}. The shortest path wins.
 */
final class FieldSearch
{
    /** A field may lead to the whole application, so the search is bounded. */
    private static final int MAX_DEPTH = 4;
    private static final int MAX_OBJECTS = 20_000;
    private static final Set<String> BASE_CLASSES =
        Set.of(TableMachine.class.getName(), "io.ukehi.typed.TypedMachine", DeferredServices.class.getName());

    private record Step(Object object, String path, int depth)
    {
    }

    private final Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
    private final ArrayDeque<Step> steps = new ArrayDeque<>();

    private FieldSearch()
    {
    }

    /**
     * Returns the path to each place that the search has found.
     *
     * @param places of the wanted objects, by their identity. Several objects may stand for one place.
     */
    static Map<String, String> find(final Object machine, final Map<Object, String> places)
    {
        final FieldSearch search = new FieldSearch();
        final Map<String, String> paths = new TreeMap<>();
        final int count = Set.copyOf(places.values()).size();
        search.seen.add(machine);
        search.expand(new Step(machine, "", 0));
        for (Step step = search.steps.poll(); null != step && paths.size() < count; step = search.steps.poll())
        {
            if (places.containsKey(step.object))
            {
                paths.putIfAbsent(places.get(step.object), step.path);
            }
            else if (step.depth < MAX_DEPTH)
            {
                search.expand(step);
            }
        }
        return paths;
    }

    private void expand(final Step step)
    {
        try
        {
            if (step.object instanceof final Object[] array)
            {
                addElements(step, array);
            }
            else if (Object.class.getModule() != step.object.getClass().getModule())
            {
                addFields(step);
            }
            else if (step.object instanceof final List<?> list && list.size() <= TableMachine.MAX_TABLE_NUMBER)
            {
                addElements(step, list.toArray());
            }
            else if (step.object instanceof final Map<?, ?> map && map.size() <= TableMachine.MAX_TABLE_NUMBER)
            {
                map.forEach((key, value) -> addEntry(step, key, value));
            }
        }
        catch (final IllegalAccessException | LinkageError | ConcurrentModificationException ignore)
        {
            // The object belongs to a library or to another thread, and so has no table.
        }
    }

    private void addElements(final Step step, final Object[] elements)
    {
        for (int i = 0; i < Math.min(elements.length, TableMachine.MAX_TABLE_NUMBER); i++)
        {
            addEntry(step, i, elements[i]);
        }
    }

    private void addEntry(final Step step, final Object key, final Object value)
    {
        // The texts of other keys may differ from process to process.
        if (key instanceof String || key instanceof Enum || key instanceof Integer || key instanceof Long)
        {
            final String text = key instanceof final Enum<?> constant ? constant.name() : key.toString();
            add(step, "[" + text + "]", value);
        }
    }

    private void addFields(final Step step) throws IllegalAccessException
    {
        // The fields of a lambda have no names.
        for (Class<?> type = step.object.getClass();
            null != type && !type.isHidden() && !BASE_CLASSES.contains(type.getName()); type = type.getSuperclass())
        {
            for (final Field field : type.getDeclaredFields())
            {
                if (!Modifier.isStatic(field.getModifiers()) && !field.isSynthetic() &&
                    !field.getType().isPrimitive() && field.trySetAccessible())
                {
                    add(step, (0 == step.depth ? "" : ".") + field.getName(), field.get(step.object));
                }
            }
        }
    }

    private void add(final Step parent, final String name, final Object object)
    {
        if (null != object && seen.size() < MAX_OBJECTS && seen.add(object))
        {
            // A description is text with a word for each path.
            steps.add(new Step(object, parent.path + name.replaceAll("(?U)\\s", "_"), parent.depth + 1));
        }
    }
}
