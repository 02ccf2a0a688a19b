package io.ukehi.internal.observe;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The names of the fields in which a state machine keeps its tables and its numbered types of messages. Bytes know
 * these only by their numbers, so only a name can show that two numbers were exchanged. A description has a line for
 * each, with the field and its <b>place</b>:
 * <pre>
 * field credits: values of table 1
 * field books.debts: values of table 2
 * field refunded: numbered messages of type 2
 * </pre>
 */
public final class FieldNames
{
    /** The place of a table, before its number. */
    public static final String TABLE = "values of table ";

    private static final Pattern LINE = Pattern.compile("field (\\S+): (.+)");

    private final SortedMap<String, String> byPlace = new TreeMap<>();

    /** Reads the fields of a description, and passes over its other lines. */
    public static FieldNames of(final String description)
    {
        final FieldNames names = new FieldNames();
        description.lines().forEach(names::read);
        return names;
    }

    /** Returns whether a line of a description names a field, and adds that. */
    public boolean read(final String line)
    {
        final Matcher field = LINE.matcher(line);
        if (field.matches())
        {
            put(field.group(2), field.group(1));
        }
        return field.matches();
    }

    public void put(final String place, final String field)
    {
        byPlace.put(place, field);
    }

    /**
     * Lists the stored names that are now in another place. A name that is gone was renamed, which is harmless.
     *
     * @param isSuccessor whether a new place takes over from an old one, so that it may have its name.
     */
    public List<String> movesSince(final FieldNames stored, final BiPredicate<String, String> isSuccessor)
    {
        final List<String> moves = new ArrayList<>();
        stored.byPlace.forEach((before, field) ->
        {
            for (final Map.Entry<String, String> now : byPlace.entrySet())
            {
                if (field.equals(now.getValue()) && !field.equals(byPlace.get(before)) &&
                    !isSuccessor.test(now.getKey(), before))
                {
                    moves.add("The field " + field + " had the " + before + ", and now has the " + now.getKey() +
                        ". Keep its number, or give it a new name if you mean the change");
                }
            }
        });
        return moves;
    }

    /** The lines for a description, after an empty one; nothing if there are no names. */
    public String toText()
    {
        final StringBuilder text = new StringBuilder(byPlace.isEmpty() ? "" : "\n");
        byPlace.forEach((place, field) -> text.append("field ").append(field).append(": ").append(place).append('\n'));
        return text.toString();
    }
}
