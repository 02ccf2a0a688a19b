package io.ukehi.internal.settings;

import java.util.function.Function;
import java.util.function.Predicate;

/**
 * The declaration of a setting. It determines how the setting is parsed, what an error message says, and the setting's
 * default and values in the manual's reference.
 *
 * @param property the name of its property.
 * @param fallback the default; null if there is none.
 * @param values   the valid values in words, as in "must be a whole number, 1 to 7".
 * @param reader   reads a text, and throws IllegalArgumentException if it cannot.
 * @param printer  writes a value as a user would.
 * @param isRight  whether a value is valid, regardless of other settings.
 */
public record Setting<T>(
    String property,
    T fallback,
    String values,
    Function<String, T> reader,
    Function<T, String> printer,
    Predicate<T> isRight)
{
}
