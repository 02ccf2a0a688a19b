package io.ukehi.internal.records;

import io.ukehi.internal.records.Shape.Component;
import io.ukehi.internal.records.Shape.Constant;
import io.ukehi.internal.records.Shape.Declared;
import io.ukehi.internal.records.Shape.EnumOf;
import io.ukehi.internal.records.Shape.ListOf;
import io.ukehi.internal.records.Shape.MapOf;
import io.ukehi.internal.records.Shape.Member;
import io.ukehi.internal.records.Shape.OptionalOf;
import io.ukehi.internal.records.Shape.RecordOf;
import io.ukehi.internal.records.Shape.SealedOf;
import io.ukehi.internal.records.Shape.SetOf;
import java.lang.reflect.AccessibleObject;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Field;
import java.lang.reflect.GenericArrayType;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;

/** Finds the {@link Shape} of a class by reflection, and refuses every type that the format cannot hold. */
final class Derivation
{
    private static final Set<Class<?>> CONTAINERS = Set.of(
        Optional.class, List.class, SortedSet.class, NavigableSet.class, SortedMap.class, NavigableMap.class);

    private final Marks marks;
    private final Map<Class<?>, Declared> known = new HashMap<>();
    /** These checks look into shapes that may still be incomplete, so they run last. */
    private final List<Runnable> lastChecks = new ArrayList<>();

    private Derivation(final Marks marks)
    {
        this.marks = marks;
    }

    static Shape shapeOf(final Class<?> type, final Marks marks)
    {
        final Derivation derivation = new Derivation(marks);
        final Shape shape = derivation.shape(type, type.getSimpleName());
        derivation.lastChecks.forEach(Runnable::run);
        return shape;
    }

    static IllegalArgumentException refusal(final String path, final String cause, final String remedy)
    {
        return new IllegalArgumentException("cannot derive a codec for " + path + ": " + cause + ". " + remedy);
    }

    /** Stored keys are in the order of the tags, and {@code compareTo} has the order of the declaration. */
    static void requireOrderOfTags(final EnumOf shape, final String path)
    {
        final List<Integer> tags = shape.constants().stream().map(Constant::tag).toList();
        if (!tags.equals(tags.stream().sorted().toList()))
        {
            throw refusal(path, shape.type().getSimpleName() + " is a key, but its tags " + tags + " do not rise",
                "Declare its constants in the order of their tags");
        }
    }

    /** An older version would leave out the new component, and so merge or reorder keys. */
    static void requireNoAdditions(final RecordOf shape, final String path)
    {
        if (shape.highestVersion() > 0)
        {
            throw refusal(path, shape.type().getSimpleName() + " is part of a key, and a key cannot gain components",
                "Put the new component into the value, or use a new table or map with a new type of key");
        }
    }

    private Shape shape(final Type type, final String path)
    {
        return switch (type)
        {
            case final Class<?> plain -> ofClass(plain, path);
            case final ParameterizedType generic -> ofGeneric(generic, path);
            case final GenericArrayType array -> throw refusal(path, array.getTypeName() + " is an array", "Use List");
            default -> throw refusal(path, type.getTypeName() + " is a wildcard or a type variable",
                "Name the exact type, such as a record or a sealed interface");
        };
    }

    private Shape ofClass(final Class<?> type, final String path)
    {
        final Shape found = known.containsKey(type) ? known.get(type) : Plain.of(type);
        if (null != found)
        {
            return found;
        }
        if (CONTAINERS.contains(type))
        {
            throw refusal(path, type.getName() + " is a raw type",
                "Make it a component of a record, and give it its type arguments");
        }
        final boolean isSealed = type.isInterface() && type.isSealed();
        if (!(type.isRecord() || type.isEnum() || isSealed) || type.getTypeParameters().length > 0)
        {
            throw unsupported(type, path);
        }
        if (null != marks.since(type) && null == marks.tag(type))
        {
            throw refusal(path, type.getSimpleName() + " has @Since but no @Tag",
                "Put @Since on the new component, or on the new member of a sealed interface");
        }
        return type.isRecord() ? ofRecord(type, path) : isSealed ? ofSealed(type, path) : ofEnum(type, path);
    }

    private Shape ofGeneric(final ParameterizedType type, final String path)
    {
        final Class<?> raw = (Class<?>)type.getRawType();
        if (!CONTAINERS.contains(raw))
        {
            throw unsupported(raw, path);
        }
        final Type[] arguments = type.getActualTypeArguments();
        if (Optional.class == raw)
        {
            return new OptionalOf(shape(arguments[0], path));
        }
        final String element = path + "[]";
        final Shape first = shape(arguments[0], element);
        if (List.class == raw)
        {
            return new ListOf(first);
        }
        lastChecks.add(() -> requireOrder(first, arguments[0], element));
        return 1 == arguments.length ? new SetOf(first) : new MapOf(first, shape(arguments[1], element));
    }

    private static void requireOrder(final Shape shape, final Type type, final String path)
    {
        if (shape instanceof SealedOf ||
            !(type instanceof final Class<?> plain && Comparable.class.isAssignableFrom(plain)))
        {
            throw refusal(path, type.getTypeName() + " has no natural order",
                "Use a number, a string, an enumeration or a Comparable record as the key, or use List");
        }
        for (final Declared declared : shape.declarations())
        {
            if (declared instanceof final EnumOf enumeration)
            {
                requireOrderOfTags(enumeration, path);
            }
            else if (declared instanceof final RecordOf record)
            {
                requireNoAdditions(record, path);
            }
        }
    }

    private static IllegalArgumentException unsupported(final Class<?> type, final String path)
    {
        final String name = type.getTypeName();
        for (final Class<?> container : List.of(List.class, SortedSet.class, SortedMap.class))
        {
            if (container.isAssignableFrom(type))
            {
                return refusal(path, name + " is a particular implementation",
                    "Declare it as " + container.getSimpleName());
            }
        }
        if (Map.class.isAssignableFrom(type) || Collection.class.isAssignableFrom(type))
        {
            return refusal(path, name + " has no order that is the same on all members",
                Map.class.isAssignableFrom(type) ? "Use SortedMap" : "Use SortedSet or List");
        }
        if (type.isArray())
        {
            return refusal(path, name + " is an array", "Use List");
        }
        if (type.isRecord() || type.isInterface() && type.isSealed())
        {
            return refusal(path, name + " has type parameters", "Declare a type without them for each use");
        }
        if (type.isInterface())
        {
            return refusal(path, name + " is an interface that is not sealed",
                "Seal it, and give each of its records a @Tag");
        }
        return refusal(path, name + " is not supported", "Use a record, a sealed interface, an enumeration, a " +
            "primitive, String, byte[], Instant, Duration, LocalDate, LocalTime, LocalDateTime, UUID, BigDecimal, " +
            "Optional, List, SortedSet or SortedMap");
    }

    private Shape ofRecord(final Class<?> type, final String path)
    {
        final RecordComponent[] components = type.getRecordComponents();
        if (components.length > Limits.MAX_COMPONENTS)
        {
            throw refusal(path, type.getSimpleName() + " has more than " + Limits.MAX_COMPONENTS + " components",
                "Group them in nested records");
        }
        final RecordOf shape;
        try
        {
            shape = new RecordOf(type, open(type.getDeclaredConstructor(
                Arrays.stream(components).map(RecordComponent::getType).toArray(Class<?>[]::new)), type, path),
                new ArrayList<>());
        }
        catch (final NoSuchMethodException ex)
        {
            throw new IllegalStateException(type + " has lost its canonical constructor", ex);
        }
        known.put(type, shape);
        for (final RecordComponent component : components)
        {
            shape.components().add(ofComponent(component, shape.highestVersion(), path + "." + component.getName()));
        }
        return shape;
    }

    private Component ofComponent(final RecordComponent component, final int versionBefore, final String path)
    {
        final Class<?> owner = component.getDeclaringRecord();
        if (null != marks.tag(field(owner, component.getName())))
        {
            throw refusal(path, "a component cannot have a @Tag, because its position identifies it", "Remove the tag");
        }
        final int since = since(component, path);
        if (since < versionBefore)
        {
            throw refusal(path, "it follows a component of the later version " + versionBefore,
                "Add new components at the end of the record, each with @Since");
        }
        final Shape shape = shape(component.getGenericType(), path);
        if (since > 0 && null == shape.defaultValue())
        {
            final String name = component.getType().getSimpleName();
            throw refusal(path, "older bytes lack this component, and " + name + " has no default",
                "Declare it as Optional<" + name + ">");
        }
        return new Component(component.getName(), since, shape, open(component.getAccessor(), owner, path));
    }

    private static <M extends AccessibleObject> M open(final M member, final Class<?> owner, final String path)
    {
        if (!member.trySetAccessible())
        {
            final Module own = Derivation.class.getModule();
            final String module = owner.getModule().getName();
            final String pack = owner.getPackageName();
            throw refusal(path, "the module " + module + " does not open the package " + pack, own.isNamed() ?
                "Add \"opens " + pack + " to " + own.getName() + ";\" to its module-info.java" :
                "Start Java with --add-opens " + module + "/" + pack + "=ALL-UNNAMED");
        }
        return member;
    }

    private Shape ofSealed(final Class<?> type, final String path)
    {
        final SealedOf shape = new SealedOf(type, new ArrayList<>());
        known.put(type, shape);
        final Set<Class<?>> members = new LinkedHashSet<>();
        collectMembers(type, members, path);
        final Map<Integer, String> taken = new HashMap<>();
        for (final Class<?> member : members)
        {
            final String at = path + "(" + member.getSimpleName() + ")";
            if (!member.isRecord() && !member.isEnum())
            {
                throw refusal(at, member.getName() + " is no record, enumeration or sealed interface", "Make it one");
            }
            final int tag = tag(member, member.getSimpleName(), taken, at);
            shape.members().add(new Member(tag, since(member, at), (Declared)ofClass(member, at)));
        }
        shape.members().sort(Comparator.comparingInt(Member::tag));
        return shape;
    }

    private void collectMembers(final Class<?> type, final Set<Class<?>> members, final String path)
    {
        if (null != marks.tag(type) || null != marks.since(type))
        {
            throw refusal(path, "the sealed interface " + type.getSimpleName() + " has @Tag or @Since",
                "Put them on each of its records");
        }
        for (final Class<?> member : type.getPermittedSubclasses())
        {
            if (member.isInterface() && member.isSealed())
            {
                collectMembers(member, members, path);
            }
            else
            {
                members.add(member);
            }
        }
    }

    private Shape ofEnum(final Class<?> type, final String path)
    {
        final EnumOf shape = new EnumOf(type, new ArrayList<>());
        known.put(type, shape);
        final Map<Integer, String> taken = new HashMap<>();
        final Object[] constants = type.getEnumConstants();
        if (null == constants)
        {
            throw refusal(path, "the enumeration " + type.getSimpleName() + " is still being initialized",
                "Keep the codec in another class than the enumeration and its interfaces");
        }
        for (final Object constant : constants)
        {
            final Enum<?> value = (Enum<?>)constant;
            final Field field = field(type, value.name());
            final int tag = tag(field, type.getSimpleName() + "." + value.name(), taken, path);
            shape.constants().add(new Constant(tag, since(field, path + "(" + value.name() + ")"), value));
        }
        return shape;
    }

    private int tag(
        final AnnotatedElement element, final String name, final Map<Integer, String> taken, final String path)
    {
        final Integer tag = marks.tag(element);
        if (null == tag)
        {
            throw refusal(path, name + " has no @Tag", "Give it a number that never changes, as in @Tag(1)" +
                (element instanceof Field ? ". Replace an enumeration of a library with one of your own" : ""));
        }
        if (tag < 0 || tag > Limits.MAX_TAG)
        {
            throw refusal(path, name + " has the tag " + tag, "Use a tag from 0 to " + Limits.MAX_TAG);
        }
        final String other = taken.putIfAbsent(tag, name);
        if (null != other)
        {
            throw refusal(path, other + " and " + name + " both have the tag " + tag,
                "Give the newer one a tag that has never been used");
        }
        return tag;
    }

    private int since(final AnnotatedElement element, final String path)
    {
        final Integer since = marks.since(element);
        if (null != since && since < 1)
        {
            throw refusal(path, "it has @Since(" + since + ")",
                "Use a version of 1 or more, or no @Since for what the first release had");
        }
        return null == since ? 0 : since;
    }

    private static Field field(final Class<?> type, final String name)
    {
        try
        {
            return type.getDeclaredField(name);
        }
        catch (final NoSuchFieldException ex)
        {
            throw new IllegalStateException(type + " has lost its field " + name, ex);
        }
    }
}
