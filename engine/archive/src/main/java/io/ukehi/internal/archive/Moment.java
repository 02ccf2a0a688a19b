package io.ukehi.internal.archive;

import java.time.Clock;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** A place in a history as a person writes it: an index, a time, or {@code latest}. */
public final class Moment
{
    /** The last entry of a history. */
    public static final Moment LATEST = new Moment("latest", Long.MAX_VALUE, null, null, null);

    private static final Pattern INDEX = Pattern.compile("\\d{1,18}|\\d{1,3}([,_]\\d{3}){1,5}");
    private static final Pattern TIME = Pattern.compile(
        "(?:(?<year>\\d{4})[-/.](?<month>\\d\\d?)[-/.](?<day>\\d\\d?)(?:,? |[t_]))?" +
        "(?<hour>\\d\\d?):(?<minute>\\d\\d)(?::(?<second>\\d\\d)(?:[.,](?<part>\\d{1,9}))?)?" +
        "(?: ?(?<half>[ap])\\.?m\\b\\.?)?(?: ?(?<zone>[a-z+-].*))?", Pattern.CASE_INSENSITIVE);
    private static final Pattern DAY =
        Pattern.compile("(\\d{4}[-/.]\\d\\d?[-/.]\\d\\d?)( [a-z+-].*)?", Pattern.CASE_INSENSITIVE);
    private static final int HALF_DAY = 12;
    private static final int NANO_DIGITS = 9;

    private final String text;
    private final long index;
    /** Null for any day. */
    private final LocalDate date;
    /** Null for an index. */
    private final LocalTime time;
    /** Has the zone of the time. */
    private final Clock clock;

    private Moment(final String text, final long index, final LocalDate date, final LocalTime time, final Clock clock)
    {
        this.text = text;
        this.index = index;
        this.date = date;
        this.time = time;
        this.clock = clock;
    }

    public static Moment of(final long index)
    {
        return new Moment("index " + index, index, null, null, null);
    }

    /** As {@link #parse}, for the first moment of a range. A day alone means its beginning. */
    public static Moment parseFirst(final String given, final Clock clock)
    {
        return parse(withTime(given, "0:00"), clock);
    }

    /** As {@link #parse}, for the last moment of a range. A day alone means its end. */
    public static Moment parseLast(final String given, final Clock clock)
    {
        return parse(withTime(given, "23:59:59.999999999"), clock);
    }

    private static String withTime(final String given, final String time)
    {
        final Matcher day = DAY.matcher(plain(given));
        return day.matches() ? day.replaceFirst("$1 " + time + "$2") : given;
    }

    private static String plain(final String given)
    {
        return given.replaceAll("[\\s\\h]+", " ").strip();
    }

    /**
     * Reads a moment.
     *
     * @param clock the person's, whose zone applies to a time that names none.
     * @throws IllegalArgumentException with the forms that are accepted.
     */
    public static Moment parse(final String given, final Clock clock)
    {
        final String text = plain(given);
        if (LATEST.text.equalsIgnoreCase(text))
        {
            return LATEST;
        }
        if (INDEX.matcher(text).matches())
        {
            return of(Long.parseLong(text.replaceAll("[,_]", "")));
        }

        if (DAY.matcher(text).matches())
        {
            throw new IllegalArgumentException("'" + text + "' is a whole day: write \"" + withTime(text, "0:00") +
                "\" for its beginning, or \"" + withTime(text, "23:59:59.999") + "\" for its end");
        }
        final Matcher parts = TIME.matcher(text);
        if (!parts.matches())
        {
            throw new IllegalArgumentException("'" + text + "' is neither an index nor a time of day: write 4711, " +
                "14:01, 2030-01-08 14:01:30, 2030-01-08T14:01+02:00 or latest");
        }
        try
        {
            final ZoneId zone = null == parts.group("zone") ? clock.getZone() : zoneOf(parts.group("zone"));
            final LocalDate date = null == parts.group("year") ?
                null : LocalDate.of(number(parts, "year"), number(parts, "month"), number(parts, "day"));

            return new Moment(null == parts.group("zone") ? text + " in " + zone : text, 0, date, timeOf(parts),
                clock.withZone(zone));
        }
        catch (final DateTimeException ex)
        {
            throw new IllegalArgumentException("'" + text + "' is no valid time: " + ex.getMessage(), ex);
        }
    }

    private static int number(final Matcher parts, final String name)
    {
        return null == parts.group(name) ? 0 : Integer.parseInt(parts.group(name));
    }

    private static LocalTime timeOf(final Matcher parts)
    {
        final String half = parts.group("half");
        final int hour = number(parts, "hour");
        if (null != half && (0 == hour || hour > HALF_DAY))
        {
            throw new DateTimeException("leave out am or pm");
        }
        final String part = Objects.requireNonNullElse(parts.group("part"), "");

        return LocalTime.of(null == half ? hour : hour % HALF_DAY + ("p".equalsIgnoreCase(half) ? HALF_DAY : 0),
            number(parts, "minute"), number(parts, "second"),
            Integer.parseInt(part + "0".repeat(NANO_DIGITS - part.length())));
    }

    /** An abbreviation such as CET or IST means different offsets to different people, so none is accepted. */
    private static ZoneId zoneOf(final String text)
    {
        final String upper = text.toUpperCase(Locale.ROOT);
        if (upper.matches("Z|UTC|GMT|(UTC|GMT)?[+-][\\d:]+"))
        {
            return ZoneId.of(upper);
        }

        return ZoneId.getAvailableZoneIds().stream().filter(id -> id.contains("/") && id.equalsIgnoreCase(text))
            .findFirst().map(ZoneId::of).orElseThrow(
                () -> new DateTimeException("write its zone as UTC, as +02:00, or as Europe/Berlin"));
    }

    public boolean isTime()
    {
        return null != time;
    }

    /** Of a moment that is no time; {@link Long#MAX_VALUE} for the latest one. */
    long index()
    {
        return index;
    }

    /** Whether this is a time with its day that comes before another. */
    public boolean isBefore(final Instant other)
    {
        return null != date && date.atTime(time).atZone(clock.getZone()).withLaterOffsetAtOverlap().toInstant()
            .isBefore(other);
    }

    /** Whether this is a time with its day that comes after another. */
    public boolean isAfter(final Instant other)
    {
        return null != date && date.atTime(time).atZone(clock.getZone()).toInstant().isAfter(other);
    }

    /** The time of day by the person's clock. */
    long nowNs()
    {
        return ChronoUnit.NANOS.between(Instant.EPOCH, clock.instant());
    }

    /** Writes a time in the zone in which the person has asked; in UTC if this moment is no time. */
    public String inOwnZone(final Instant other)
    {
        return DateTimeFormatter.ISO_OFFSET_DATE_TIME.format(other.atZone(isTime() ? clock.getZone() : ZoneOffset.UTC));
    }

    /** The times of day that this can mean. One without a day means each day from a recording's beginning until now. */
    LongStream timesFrom(final long firstNs, final long lastNs)
    {
        final ZoneId zone = clock.getZone();
        final Instant first = Instant.EPOCH.plusNanos(null != date ? 0 : Math.min(firstNs, lastNs));
        final Instant last = Instant.EPOCH.plusNanos(null != date ? Long.MAX_VALUE / 2 : Math.max(lastNs, nowNs()));
        final Stream<LocalDate> days = null != date ? Stream.of(date) :
            LocalDate.ofInstant(first, zone).datesUntil(LocalDate.ofInstant(last, zone).plusDays(1));

        // A time has two offsets in the night in which the clocks go back.
        return days.map(time::atDate).flatMap(local -> zone.getRules().getValidOffsets(local).stream()
            .map(local::toInstant)).filter(instant -> !instant.isBefore(first) && !instant.isAfter(last))
            .mapToLong(instant -> ChronoUnit.NANOS.between(Instant.EPOCH, instant));
    }

    @Override
    public String toString()
    {
        return text;
    }
}
