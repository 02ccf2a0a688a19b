package io.ukehi.benchmarks.cluster;

import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One value of the option {@code --rate} of a {@link Comparison}.
 *
 * @param number commands a second, or a percentage.
 */
record Rate(Kind kind, int number)
{
    enum Kind
    {
        ONE_IN_FLIGHT, PER_SECOND, SHARE_OF_OWN, SHARE_OF_AERON
    }

    private static final Pattern FORM = Pattern.compile("([1-9][0-9]{0,7})|([1-9][0-9]?|100)%(aeron)?");

    /** The rate of 12,500 would otherwise pass for two, which only the end of a long run would show. */
    private static final Pattern THOUSANDS = Pattern.compile("(?<![^,])[0-9]{1,3}(,[0-9]{3})+(?![^,])");

    static List<Rate> parse(final List<String> texts)
    {
        final Matcher matcher = THOUSANDS.matcher(String.join(",", texts));
        if (matcher.find())
        {
            throw new IllegalArgumentException("a comma separates the values of --rate, so write " + matcher.group() +
                " as " + matcher.group().replace(",", ""));
        }
        return texts.stream().map(Rate::parse).toList();
    }

    static Rate parse(final String text)
    {
        if ("one".equals(text))
        {
            return new Rate(Kind.ONE_IN_FLIGHT, 0);
        }
        final Matcher matcher = FORM.matcher(text);
        if (!matcher.matches())
        {
            throw new IllegalArgumentException(
                "--rate takes values such as 10000, 25%, 50%aeron and one, but not " + text);
        }
        return null != matcher.group(1) ? new Rate(Kind.PER_SECOND, Integer.parseInt(text)) : new Rate(
            null == matcher.group(3) ? Kind.SHARE_OF_OWN : Kind.SHARE_OF_AERON, Integer.parseInt(matcher.group(2)));
    }

    /** The arguments are the highest rates of the side that gets the load, and of Aeron Cluster. */
    Side.Pace pace(final double own, final double ofAeron)
    {
        return switch (kind)
        {
            case ONE_IN_FLIGHT -> new Side.Pace(1, 0, false);
            case PER_SECOND -> new Side.Pace(0, number, false);
            // Each process with clients needs at least one command a second.
            case SHARE_OF_OWN, SHARE_OF_AERON -> new Side.Pace(0,
                (int)Math.max(Callers.MAX_CLIENTS, (Kind.SHARE_OF_OWN == kind ? own : ofAeron) * number / 100), false);
        };
    }

    boolean isOpenLoop()
    {
        return Kind.ONE_IN_FLIGHT != kind;
    }

    @Override
    public String toString()
    {
        return switch (kind)
        {
            case ONE_IN_FLIGHT -> "one in flight";
            case PER_SECOND -> String.format(Locale.ROOT, "%,d a second", number);
            case SHARE_OF_OWN -> number + " % of each side's own highest rate";
            case SHARE_OF_AERON -> number + " % of Aeron Cluster's highest rate";
        };
    }
}
