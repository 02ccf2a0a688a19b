package io.ukehi.internal.client;

/** Translates between the enumerations of the API and the generated ones of the messages, by their names. */
public final class Codes
{
    private Codes()
    {
    }

    /** The constant with the name of a code, without {@code REJECTED_}; {@code UNKNOWN} for the code of no value. */
    public static <E extends Enum<E>> E as(final Class<E> type, final Enum<?> code)
    {
        return Enum.valueOf(type, code.name().replace("REJECTED_", "").replace("NULL_VAL", "UNKNOWN"));
    }
}
