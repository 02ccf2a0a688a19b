package io.ukehi.typed;

import io.ukehi.records.Codec;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * The codecs on which a {@link TypedMachine} and its clients agree.
 *
 * @param commands the codec of the commands.
 * @param queries  the codec of the queries.
 * @param replies  the codec of the replies to both.
 * @param <C>      the type of the commands.
 * @param <Q>      the type of the queries.
 * @param <R>      the type of the replies.
 */
public record Codecs<C, Q, R>(Codec<C> commands, Codec<Q> queries, Codec<R> replies)
{
    /** Checks that no codec is null. */
    public Codecs
    {
        Objects.requireNonNull(commands, "commands");
        Objects.requireNonNull(queries, "queries");
        Objects.requireNonNull(replies, "replies");
    }

    /**
     * Derives the three codecs.
     *
     * @throws IllegalArgumentException as {@link Codec#of(Class)} does.
     */
    public static <C, Q, R> Codecs<C, Q, R> of(final Class<C> commands, final Class<Q> queries, final Class<R> replies)
    {
        return new Codecs<>(Codec.of(commands), Codec.of(queries), Codec.of(replies));
    }

    /** Derives the codecs of the types that a subclass has given to {@link TypedMachine}. */
    static Codecs<?, ?, ?> ofMachine(final Class<?> machine)
    {
        final Map<Type, Type> arguments = new HashMap<>();
        for (Class<?> type = machine; TypedMachine.class != type; type = type.getSuperclass())
        {
            if (type.getGenericSuperclass() instanceof ParameterizedType parent)
            {
                final Type[] given = parent.getActualTypeArguments();
                for (int i = 0; i < given.length; i++)
                {
                    arguments.put(
                        type.getSuperclass().getTypeParameters()[i], arguments.getOrDefault(given[i], given[i]));
                }
            }
        }
        final List<Class<?>> classes = new ArrayList<>();
        for (final Type parameter : TypedMachine.class.getTypeParameters())
        {
            if (!(arguments.get(parameter) instanceof Class<?> argument))
            {
                throw new IllegalArgumentException(machine.getName() + " names no plain class for the parameter " +
                    parameter + " of TypedMachine: extend TypedMachine<Command, Query, Result> with your own " +
                    "records or sealed interfaces, or pass Codecs to its constructor");
            }
            classes.add(argument);
        }
        return of(classes.get(0), classes.get(1), classes.get(2));
    }
}
