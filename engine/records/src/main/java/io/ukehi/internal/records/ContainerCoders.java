package io.ukehi.internal.records;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.RandomAccess;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The coders of {@code Optional} and the collections. An optional is a flag and, after the flag 1, its content. A
 * collection is its count and its elements. Every element has at least one byte, even an empty record.
 */
final class ContainerCoders
{
    private ContainerCoders()
    {
    }

    record OfOptional(Coder content) implements Coder
    {
        @Override
        public void write(final Output out, final Object value)
        {
            final Optional<?> optional = (Optional<?>)value;
            out.putByte(optional.isPresent() ? 1 : 0);
            if (optional.isPresent())
            {
                content.write(out, optional.get());
            }
        }

        @Override
        public Object read(final Input in)
        {
            return in.getFlag() ? Optional.of(content.read(in)) : Optional.empty();
        }
    }

    record OfList(Coder element, boolean hasTexts) implements Coder
    {
        @Override
        public void write(final Output out, final Object value)
        {
            final List<?> list = value instanceof RandomAccess ? (List<?>)value : new ArrayList<>((List<?>)value);
            final int count = list.size();
            out.beginCollection(count);
            if (hasTexts && list instanceof final TextList texts)
            {
                out.putBytes(texts.bytes);
                return;
            }
            for (int i = 0; i < count; i++)
            {
                writeAt(i, element, out, list.get(i));
            }
        }

        @Override
        public Object read(final Input in)
        {
            final int count = in.beginCollection();
            if (0 == count)
            {
                return List.of();
            }
            final TextList texts = hasTexts ? TextList.read(in, count) : null;
            if (null != texts)
            {
                return texts;
            }
            final List<Object> list = new ArrayList<>(count);
            for (int i = 0; i < count; i++)
            {
                in.beginElements(1);
                list.add(readAt(i, element, in));
            }
            return Collections.unmodifiableList(list);
        }

        @Override
        public boolean isDefault(final Object value, final Object defaultValue)
        {
            return ((List<?>)value).isEmpty();
        }
    }

    record OfSet(Coder element) implements Coder
    {
        @Override
        public void write(final Output out, final Object value)
        {
            final SortedSet<?> set = (SortedSet<?>)value;
            requireNatural(set.comparator());
            out.beginCollection(set.size());
            int index = 0;
            Object previous = null;
            for (final Object key : set)
            {
                writeAt(index++, element, out, key);
                previous = requireRising(previous, key);
            }
        }

        @Override
        public Object read(final Input in)
        {
            final int count = in.beginCollection();
            if (0 == count)
            {
                return Collections.emptyNavigableSet();
            }
            final NavigableSet<Object> set = new TreeSet<>();
            Object previous = null;
            for (int i = 0; i < count; i++)
            {
                in.beginElements(1);
                final Object key = readAt(i, element, in);
                final boolean isNew;
                try
                {
                    isNew = isRising(previous, key) && set.add(key);
                }
                catch (final RuntimeException ex)
                {
                    throw incomparable(in, ex);
                }
                requireNew(in, isNew);
                previous = key;
            }
            return Collections.unmodifiableNavigableSet(set);
        }

        @Override
        public boolean isDefault(final Object value, final Object defaultValue)
        {
            return ((SortedSet<?>)value).isEmpty();
        }
    }

    record OfMap(Coder keys, Coder values) implements Coder
    {
        @Override
        public void write(final Output out, final Object value)
        {
            final SortedMap<?, ?> map = (SortedMap<?, ?>)value;
            requireNatural(map.comparator());
            out.beginCollection(map.size());
            int index = 0;
            Object previous = null;
            for (final Map.Entry<?, ?> entry : map.entrySet())
            {
                writeAt(index, keys, out, entry.getKey());
                writeAt(index++, values, out, entry.getValue());
                previous = requireRising(previous, entry.getKey());
            }
        }

        @Override
        public Object read(final Input in)
        {
            final int count = in.beginCollection();
            if (0 == count)
            {
                return Collections.emptyNavigableMap();
            }
            final NavigableMap<Object, Object> map = new TreeMap<>();
            Object previous = null;
            for (int i = 0; i < count; i++)
            {
                in.beginElements(1);
                final Object key = readAt(i, keys, in);
                final Object value = readAt(i, values, in);
                final boolean isNew;
                try
                {
                    isNew = isRising(previous, key) && null == map.put(key, value);
                }
                catch (final RuntimeException ex)
                {
                    throw incomparable(in, ex);
                }
                requireNew(in, isNew);
                previous = key;
            }
            return Collections.unmodifiableNavigableMap(map);
        }

        @Override
        public boolean isDefault(final Object value, final Object defaultValue)
        {
            return ((SortedMap<?, ?>)value).isEmpty();
        }
    }

    private static void writeAt(final int index, final Coder coder, final Output out, final Object value)
    {
        try
        {
            coder.write(out, Output.notNull(value));
        }
        catch (final Fault fault)
        {
            throw fault.within("[" + index + "]");
        }
    }

    private static Object readAt(final int index, final Coder coder, final Input in)
    {
        try
        {
            return coder.read(in);
        }
        catch (final Fault fault)
        {
            throw fault.within("[" + index + "]");
        }
    }

    private static void requireNatural(final Comparator<?> comparator)
    {
        if (null != comparator && Comparator.naturalOrder() != comparator)
        {
            throw new Fault("it has a comparator, which the bytes cannot keep. Use the natural order, or a List");
        }
    }

    @SuppressWarnings("unchecked")
    private static boolean isRising(final Object previous, final Object key)
    {
        return null == previous || ((Comparable<Object>)previous).compareTo(key) < 0;
    }

    private static Object requireRising(final Object previous, final Object key)
    {
        if (!isRising(previous, key))
        {
            throw new Fault("its keys are not in their own order. Correct their compareTo, and never change a key");
        }
        return key;
    }

    private static void requireNew(final Input in, final boolean isNew)
    {
        if (!isNew)
        {
            throw in.fault("the keys of a set or map are repeated or not in order");
        }
    }

    private static Fault incomparable(final Input in, final RuntimeException cause)
    {
        return in.fault("the keys of a set or map cannot be compared", cause);
    }
}
