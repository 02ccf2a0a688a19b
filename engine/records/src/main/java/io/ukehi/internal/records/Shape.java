package io.ukehi.internal.records;

import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** What the format knows about a Java type. Shapes may form cycles, so compare them by identity. */
sealed interface Shape permits Plain, Shape.OptionalOf, Shape.ListOf, Shape.SetOf, Shape.MapOf, Shape.Declared
{
    /** The shapes directly within this one. */
    List<Shape> parts();

    /** The value of a component that the bytes lack, or null if the type has no default. */
    default Object defaultValue()
    {
        return null;
    }

    /** The records, sealed interfaces and enumerations that a value of this shape can contain, each once. */
    default List<Declared> declarations()
    {
        final Set<Shape> seen = Collections.newSetFromMap(new IdentityHashMap<>());
        final List<Declared> found = new ArrayList<>();
        final ArrayDeque<Shape> open = new ArrayDeque<>(List.of(this));
        while (!open.isEmpty())
        {
            final Shape shape = open.remove();
            if (seen.add(shape))
            {
                open.addAll(shape.parts());
                if (shape instanceof final Declared declared)
                {
                    found.add(declared);
                }
            }
        }
        return found;
    }

    record OptionalOf(Shape content) implements Shape
    {
        @Override
        public List<Shape> parts()
        {
            return List.of(content);
        }

        @Override
        public Object defaultValue()
        {
            return Optional.empty();
        }
    }

    record ListOf(Shape element) implements Shape
    {
        @Override
        public List<Shape> parts()
        {
            return List.of(element);
        }

        @Override
        public Object defaultValue()
        {
            return List.of();
        }
    }

    record SetOf(Shape element) implements Shape
    {
        @Override
        public List<Shape> parts()
        {
            return List.of(element);
        }

        @Override
        public Object defaultValue()
        {
            return Collections.emptyNavigableSet();
        }
    }

    record MapOf(Shape key, Shape value) implements Shape
    {
        @Override
        public List<Shape> parts()
        {
            return List.of(key, value);
        }

        @Override
        public Object defaultValue()
        {
            return Collections.emptyNavigableMap();
        }
    }

    /** A type of the user. Its list is filled after it has been created, so that it can contain itself. */
    sealed interface Declared extends Shape
    {
        Class<?> type();

        /** The highest version of its own components, members or constants. */
        int highestVersion();
    }

    /** The constructor and the accessors have been made accessible. */
    record RecordOf(Class<?> type, Constructor<?> constructor, List<Component> components) implements Declared
    {
        @Override
        public List<Shape> parts()
        {
            return components.stream().map(Component::shape).toList();
        }

        @Override
        public int highestVersion()
        {
            return components.stream().mapToInt(Component::since).max().orElse(0);
        }
    }

    /** The members include those of nested sealed interfaces, and are in the order of their tags. */
    record SealedOf(Class<?> type, List<Member> members) implements Declared
    {
        @Override
        public List<Shape> parts()
        {
            return members.stream().<Shape>map(Member::shape).toList();
        }

        @Override
        public int highestVersion()
        {
            return members.stream().mapToInt(Member::since).max().orElse(0);
        }
    }

    /** The constants are in the order of their declaration. */
    record EnumOf(Class<?> type, List<Constant> constants) implements Declared
    {
        @Override
        public List<Shape> parts()
        {
            return List.of();
        }

        @Override
        public int highestVersion()
        {
            return constants.stream().mapToInt(Constant::since).max().orElse(0);
        }
    }

    record Component(String name, int since, Shape shape, Method accessor)
    {
    }

    record Member(int tag, int since, Declared shape)
    {
    }

    record Constant(int tag, int since, Enum<?> value)
    {
    }
}
