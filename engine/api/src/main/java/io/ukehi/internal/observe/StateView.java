package io.ukehi.internal.observe;

import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.function.UnaryOperator;

/** Shows a state machine's rows, and decodes its bytes. What it cannot decode, it returns as it is. */
public interface StateView
{
    /** For a machine that has no rows and no codecs. */
    StateView NONE = new StateView()
    {
    };

    /** A reply that refuses a command. */
    record Refusal(String reason)
    {
    }

    /** The services of a machine with tables are also this, so that a typed machine can add its codecs. */
    interface Decorated
    {
        void decorate(UnaryOperator<StateView> decorator);

        /** At its start, the machine offers the schema that this function makes for a view of its rows. */
        void describeBy(Function<StateView, StateSchema> schemas);

        /** Says that the field with this object names a {@linkplain FieldNames place}, which came with a version. */
        void nameBy(Object holder, String place, IntSupplier firstVersion);

        /** The machine's field for each place that has one. */
        Map<String, String> findFields(Object machine);
    }

    /** Whether the table exists and is not empty. It allocates nothing. */
    default boolean hasRows(final int table)
    {
        return false;
    }

    /** Visits the key and the value of each row in the order of the keys. Returns false if there is no such table. */
    default boolean visit(final int table, final BiConsumer<byte[], byte[]> visitor)
    {
        return false;
    }

    default Object command(final byte[] bytes)
    {
        return bytes;
    }

    /** The value of a reply, or a {@link Refusal}. */
    default Object reply(final byte[] bytes)
    {
        return bytes;
    }

    /** Whether the messages to a topic or a session say more than the changed rows. */
    default boolean isShown(final boolean isOfTopic, final long target)
    {
        return true;
    }

    default Object message(final byte[] bytes)
    {
        return bytes;
    }

    default Object key(final int table, final byte[] bytes)
    {
        return bytes;
    }

    default Object value(final int table, final byte[] bytes)
    {
        return bytes;
    }
}
