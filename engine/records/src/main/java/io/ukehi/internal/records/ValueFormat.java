package io.ukehi.internal.records;

import java.util.IdentityHashMap;
import java.util.Map;

/**
 * Builds the coders of a value.
 * <p>
 * Null has no encoding, because {@code Optional} already says that a value is absent. Dates, times, {@code UUID},
 * enumerations and records have no default, because the year 1970 or the first constant would pass for real data.
 */
final class ValueFormat
{
    private final Map<Shape, Coder> known = new IdentityHashMap<>();

    private ValueFormat()
    {
    }

    static Coder coderOf(final Shape shape)
    {
        return new ValueFormat().coder(shape);
    }

    private Coder coder(final Shape shape)
    {
        if (known.containsKey(shape))
        {
            return known.get(shape);
        }
        return switch (shape)
        {
            case final Plain plain -> PlainCoders.of(plain);
            case final Shape.OptionalOf optional -> new ContainerCoders.OfOptional(coder(optional.content()));
            case final Shape.ListOf list ->
                new ContainerCoders.OfList(coder(list.element()), Plain.STRING == list.element());
            case final Shape.SetOf set -> new ContainerCoders.OfSet(coder(set.element()));
            case final Shape.MapOf map -> new ContainerCoders.OfMap(coder(map.key()), coder(map.value()));
            case final Shape.EnumOf constants -> keep(shape, new EnumCoder(constants, false));
            case final Shape.SealedOf members -> keep(shape, new SealedCoder()).bind(members, this::coder);
            case final Shape.RecordOf record ->
                keep(shape, new RecordCoder(true)).bind(record, component -> coder(component.shape()));
        };
    }

    private <C extends Coder> C keep(final Shape shape, final C coder)
    {
        known.put(shape, coder);
        return coder;
    }
}
