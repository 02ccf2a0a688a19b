package io.ukehi.internal.settings;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.agrona.SystemUtil;

/** The settings of a node or a client. Each setting is declared once, by a call to a method of this list. */
public final class SettingList implements Iterable<Setting<?>>
{
    private final List<Setting<?>> settings = new ArrayList<>();

    @Override
    public Iterator<Setting<?>> iterator()
    {
        return settings.iterator();
    }

    public Setting<String> text(final String property, final String fallback)
    {
        return add(new Setting<>(property, fallback, "text", text -> text,
            text -> "'" + Objects.toString(text, "") + "'", text -> true));
    }

    /** {@code true} or {@code false}, in capitals or not. */
    public Setting<Boolean> flag(final String property, final boolean fallback)
    {
        return oneOf(property, fallback, List.of(true, false));
    }

    /** One of an enumeration's names, in capitals or not. */
    public <T extends Enum<T>> Setting<T> choice(final String property, final T fallback)
    {
        return oneOf(property, fallback, List.of(fallback.getDeclaringClass().getEnumConstants()));
    }

    private <T> Setting<T> oneOf(final String property, final T fallback, final List<T> values)
    {
        final String names = values.stream().map(Object::toString).collect(Collectors.joining(", "));
        return add(new Setting<>(property, fallback, "one of " + names, text -> values.stream()
            .filter(value -> value.toString().equalsIgnoreCase(text)).findFirst()
            .orElseThrow(IllegalArgumentException::new), String::valueOf, value -> null != value));
    }

    /** A whole number from least to most, both included. */
    public Setting<Long> number(final String property, final long fallback, final long least, final long most)
    {
        return range(property, fallback, least, most, "a whole number", SettingList::parseNumber, String::valueOf);
    }

    /** A number of bytes, with a unit or without, that fits into an int. */
    public Setting<Long> size(final String property, final long fallback, final long least, final long most)
    {
        return range(property, fallback, least, most, "a number of bytes", SettingList::parseNumber,
            size -> size < 0 ? Long.toString(size) : SystemUtil.formatSize(size));
    }

    /** A time with its unit, as nanoseconds. A number without a unit is refused, since it rarely means nanoseconds. */
    public Setting<Long> time(final String property, final long fallbackNs, final long leastNs, final long mostNs)
    {
        return range(property, fallbackNs, leastNs, mostNs, "a time with its unit",
            text -> TimeText.parse(property, text),
            timeNs -> timeNs < 0 ? timeNs + "ns" : SystemUtil.formatDuration(timeNs));
    }

    /** As {@link #time(String, long, long, long)}, without an upper limit. */
    public Setting<Long> time(final String property, final long fallbackNs, final long leastNs)
    {
        return time(property, fallbackNs, leastNs, Long.MAX_VALUE);
    }

    private Setting<Long> range(
        final String property,
        final long fallback,
        final long least,
        final long most,
        final String kind,
        final Function<String, Long> reader,
        final Function<Long, String> printer)
    {
        final String bounds = Long.MIN_VALUE == least ? "" : ", " + printer.apply(least) +
            (Long.MAX_VALUE == most ? " or more" : " to " + printer.apply(most));
        return add(new Setting<>(
            property, fallback, kind + bounds, reader, printer, value -> value >= least && value <= most));
    }

    /**
     * Reads a number as all settings do.
     *
     * @throws IllegalArgumentException if the text is not a number.
     */
    public static long parseNumber(final String text)
    {
        return text.matches("[+-]?\\d+") ? Long.parseLong(text) :
            SystemUtil.parseSize("", compact(text).replaceFirst("(?<=[kmg])i?b$", ""));
    }

    /** Accepts spellings such as "64 MB" and "5 S". */
    private static String compact(final String text)
    {
        return text.replaceAll("\\s+", "").toLowerCase(Locale.ROOT);
    }

    private <T> Setting<T> add(final Setting<T> setting)
    {
        settings.add(setting);
        return setting;
    }
}
