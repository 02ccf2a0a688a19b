package io.ukehi.internal.cli.offline;

import java.util.List;
import java.util.Map;
import org.json.JSONException;
import org.json.JSONObject;
import org.json.JSONTokener;

/**
 * The argument of {@code replay --key}. It is always tried as a plain text, because a key of the store may look like
 * JSON. An object or a quoted string is also tried as the JSON that the command prints. An object may leave out
 * components and the type.
 */
final class KeyFilter
{
    private final String text;
    /** A map or a string; null if the text is neither in JSON. */
    private final Object json;

    KeyFilter(final String text)
    {
        this.text = text;
        json = parse(text.strip());
    }

    private static Object parse(final String text)
    {
        if (!text.startsWith("{") && !text.startsWith("\""))
        {
            return null;
        }
        try
        {
            final JSONTokener tokens = new JSONTokener(text);
            final Object value = tokens.nextValue();
            return 0 != tokens.nextClean() ? null : value instanceof final JSONObject object ? object.toMap() : value;
        }
        catch (final JSONException ignore)
        {
            return null;
        }
    }

    /** Whether a key or a command, or one of its components at any depth, matches. */
    boolean isIn(final Object value)
    {
        return isOrHas(StepText.plain(value));
    }

    private boolean isOrHas(final Object plain)
    {
        return fits(json, plain) || switch (plain)
        {
            case null -> false;
            case final Map<?, ?> map ->
                map.entrySet().stream().anyMatch(one -> !StepText.TYPE.equals(one.getKey()) && isOrHas(one.getValue()));
            case final List<?> list -> list.stream().anyMatch(this::isOrHas);
            case final String string -> hasWord(string, text);
            default -> text.equals(plain.toString());
        };
    }

    /** Plain values are compared as texts, because dates and constants are printed as strings. */
    private static boolean fits(final Object wanted, final Object plain)
    {
        if (wanted instanceof final Map<?, ?> components)
        {
            return plain instanceof final Map<?, ?> map && !components.isEmpty() &&
                components.entrySet().stream().allMatch(one -> fits(one.getValue(), map.get(one.getKey())));
        }
        return null != wanted && null != plain && wanted.toString().equals(plain.toString());
    }

    /** So "4711" is found in "order/4711", but not in "order/47110". */
    private static boolean hasWord(final String string, final String word)
    {
        for (int at = word.isEmpty() ? -1 : string.indexOf(word); at >= 0; at = string.indexOf(word, at + 1))
        {
            if (isBoundary(string, at) && isBoundary(string, at + word.length()))
            {
                return true;
            }
        }

        return string.equals(word);
    }

    private static boolean isBoundary(final String string, final int at)
    {
        return 0 == at || string.length() == at ||
            !Character.isLetterOrDigit(string.codePointBefore(at)) ||
            !Character.isLetterOrDigit(string.codePointAt(at));
    }
}
