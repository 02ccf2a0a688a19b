package io.ukehi.internal.records;

import io.ukehi.internal.records.Description.Declaration;
import io.ukehi.internal.records.Description.Entry;
import io.ukehi.internal.records.Description.Root;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.ToIntFunction;

/** Makes the {@link Description} of some formats. */
public final class Describer
{
    private final Map<Class<?>, Shape.Declared> shapes = new HashMap<>();

    private Describer()
    {
    }

    /**
     * @param formats the format of each codec by its name; empty for a codec that was not derived.
     * @param sinceOf the version from which the codec of a name is used.
     */
    public static Description describe(
        final int version, final Map<String, Optional<Format>> formats, final ToIntFunction<String> sinceOf)
    {
        final Describer describer = new Describer();
        formats.values().stream().flatMap(Optional::stream).flatMap(format -> format.shape.declarations().stream())
            .forEach(shape -> describer.shapes.put(shape.type(), shape));
        final Description description = new Description(version);
        formats.forEach((name, derived) -> description.roots.put(name, derived
            .map(format -> new Root(format.isKey, describer.type(format.shape), sinceOf.applyAsInt(name)))
            .orElse(new Root(false, Description.CUSTOM, sinceOf.applyAsInt(name)))));
        describer.shapes.values().forEach(
            shape -> description.declarations.put(describer.type(shape), describer.declaration(shape)));
        return description;
    }

    private Declaration declaration(final Shape.Declared shape)
    {
        return switch (shape)
        {
            case final Shape.RecordOf record -> new Declaration(Description.RECORD, record.components().stream()
                .map(component -> new Entry(component.name(), type(component.shape()), component.since())).toList());
            case final Shape.SealedOf choice -> new Declaration(Description.SEALED, choice.members().stream()
                .map(member -> new Entry("" + member.tag(), type(member.shape()), member.since())).toList());
            case final Shape.EnumOf choice -> new Declaration(Description.ENUM, choice.constants().stream()
                .sorted(Comparator.comparingInt(Shape.Constant::tag))
                .map(constant -> new Entry("" + constant.tag(), constant.value().name(), constant.since())).toList());
        };
    }

    private String type(final Shape shape)
    {
        return switch (shape)
        {
            case final Plain plain -> plain.word();
            case final Shape.OptionalOf optional -> "optional<" + type(optional.content()) + ">";
            case final Shape.ListOf list -> "list<" + type(list.element()) + ">";
            case final Shape.SetOf set -> "set<" + type(set.element()) + ">";
            case final Shape.MapOf map -> "map<" + type(map.key()) + ", " + type(map.value()) + ">";
            case final Shape.Declared declared -> name(declared.type());
        };
    }

    /** The simple name where that is unique, so that moving a class does not change the text. */
    private String name(final Class<?> type)
    {
        final String simple = type.getSimpleName();
        final boolean isAmbiguous = Description.WORDS.contains(simple) ||
            shapes.keySet().stream().anyMatch(other -> other != type && other.getSimpleName().equals(simple));
        return isAmbiguous ? type.getName() : simple;
    }
}
