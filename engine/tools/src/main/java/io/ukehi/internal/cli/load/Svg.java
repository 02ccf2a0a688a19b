package io.ukehi.internal.cli.load;

import java.util.Locale;

/** The parts of a chart of latencies, as SVG. Each series has a number from 0 on, which chooses its colour. */
public final class Svg
{
    /** Okabe and Ito's, which people with each kind of colour vision can tell apart. */
    private static final String[] COLOURS = {"#0072b2", "#d55e00", "#009e73", "#cc79a7", "#e69f00", "#56b4e9", "#000"};
    /** For the series that get a colour a second and a third time. */
    private static final String[] DASHES = {"", " stroke-dasharray='6 4'", " stroke-dasharray='1 4'"};
    private static final String[] UNITS = {" ns", " us", " ms", " s"};

    private final StringBuilder svg = new StringBuilder();

    public Svg(final int width, final int height)
    {
        add("<svg xmlns='http://www.w3.org/2000/svg' viewBox='0 0 %d %d' font-family='sans-serif' font-size='13'>",
            width, height);
        add("<rect width='100%%' height='100%%' fill='#fff'/>");
    }

    /** The label of a power of ten of nanoseconds. */
    public static String timeOfPower(final int power)
    {
        final int unit = Math.min(power / 3, UNITS.length - 1);
        return LoadTable.number(Math.pow(10, power - 3 * unit)) + UNITS[unit];
    }

    /** @param anchor start, middle or end. */
    public void text(final int x, final int y, final String anchor, final String text)
    {
        add("<text x='%d' y='%d' text-anchor='%s'>%s</text>", x, y, anchor,
            text.replace("&", "&amp;").replace("<", "&lt;").replace(">", "&gt;"));
    }

    public void legend(final int x, final int y, final int series, final String name)
    {
        add("<path d='M%d %dh20' stroke='%s' stroke-width='4'%s/>", x, y - 4, colour(series), dashes(series));
        text(x + 28, y, "start", name);
    }

    public void gridLine(final int x, final int y, final int width, final int height)
    {
        add("<path d='M%d %dl%d %d' stroke='#ddd'/>", x, y, width, height);
    }

    /** @param path in the syntax of SVG's attribute d. */
    public void path(final CharSequence path, final int series)
    {
        add("<path d='%s' fill='none' stroke='%s' stroke-width='1.5' stroke-linecap='round' " +
            "stroke-linejoin='round'%s/>", path, colour(series), dashes(series));
    }

    public void dot(final int x, final int y, final int series, final boolean isHollow)
    {
        add("<circle cx='%d' cy='%d' r='3' fill='%s' stroke='%s' stroke-width='1.5'/>",
            x, y, isHollow ? "#fff" : colour(series), colour(series));
    }

    /** Returns the whole document. */
    public String end()
    {
        return svg + "</svg>\n";
    }

    private static String colour(final int series)
    {
        return COLOURS[series % COLOURS.length];
    }

    private static String dashes(final int series)
    {
        return DASHES[series / COLOURS.length % DASHES.length];
    }

    private void add(final String format, final Object... values)
    {
        svg.append(String.format(Locale.ROOT, format, values)).append('\n');
    }
}
