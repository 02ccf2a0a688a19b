package io.ukehi.internal.settings;

import java.util.function.Function;
import java.util.function.Predicate;

/**
 * What a setting is. How it is read, what an error says and its row in the documentation follow from it.
 *
 * @param property name of its property.
 * @param fallback the default; null if there is none.
 * @param values   the right values in words, as in "must be a whole number, 1 to 7".
 * @param reader   reads a text, and throws IllegalArgumentException if it cannot.
 * @param printer  writes a value as a user would.
 * @param isRight  whether a value is right by itself.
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
