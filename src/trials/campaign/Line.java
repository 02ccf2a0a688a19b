package campaign;

/** One line of the {@link Journal}. Its first word is its kind. */
record Line(String[] words)
{
    String word(final int i)
    {
        return words[i];
    }

    long at(final int i)
    {
        return Long.parseLong(words[i]);
    }

    Line with(final int i, final long value)
    {
        final String[] copy = words.clone();
        copy[i] = Long.toString(value);
        return new Line(copy);
    }

    @Override
    public String toString()
    {
        return String.join(" ", words);
    }
}
