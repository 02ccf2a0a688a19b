package io.ukehi.reference;

/**
 * What the reference says about one setting, command, metric or alert.
 *
 * @param name     by which a marker of the page chooses it.
 * @param markdown its text, whose last line has a line end.
 */
public record Entry(String name, String markdown)
{
    private static final int WIDTH = 140;

    /** Wraps a paragraph or an item of a list, and ends its last line. */
    public static String wrapped(final String text)
    {
        final String indent = text.startsWith("- ") ? "  " : "";
        final StringBuilder lines = new StringBuilder();
        int lineStart = 0;
        // Code stays on one line. No line begins with a sign or a number, which Markdown could take for a list.
        for (final String word : text.strip().split("\\s+(?=[A-Za-z`(\"])(?=(?:[^`]*+`[^`]*+`)*+[^`]*+$)"))
        {
            if (lines.length() - lineStart + 1 + word.length() > WIDTH && !lines.isEmpty())
            {
                lineStart = lines.append('\n').length();
                lines.append(indent);
            }
            else if (!lines.isEmpty())
            {
                lines.append(' ');
            }
            lines.append(word);
        }
        return lines.append('\n').toString();
    }
}
