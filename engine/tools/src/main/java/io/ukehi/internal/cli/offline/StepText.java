package io.ukehi.internal.cli.offline;

import io.ukehi.internal.cli.common.Output;
import io.ukehi.internal.cli.common.Terminal;
import io.ukehi.internal.http.Json;
import io.ukehi.replay.ReplayStep;
import io.ukehi.statemachine.Callback;
import java.lang.reflect.Array;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.util.Base64;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Turns the steps and rows of a replay into the maps, lists and plain values that {@link Json} prints. */
final class StepText
{
    /** No component of a record can have this name. */
    static final String TYPE = "@type";

    private static final ClassValue<List<Method>> ACCESSORS = new ClassValue<>()
    {
        @Override
        protected List<Method> computeValue(final Class<?> type)
        {
            final List<Method> accessors =
                Stream.of(type.getRecordComponents()).map(RecordComponent::getAccessor).toList();
            accessors.forEach(Method::trySetAccessible);

            return accessors;
        }
    };

    private StepText()
    {
    }

    static Map<String, Object> withoutRows(final ReplayStep step)
    {
        final Map<String, Object> object =
            Output.object("index", step.index(), "time", step.timeOfDay(), "kind", nameOf(step.callback()));
        if (!step.time().equals(step.timeOfDay()))
        {
            object.put("clusterTime", step.time());
        }
        if (Callback.COMMAND == step.callback())
        {
            // The id of an embedding program is random, and has too many bits for many readers of JSON.
            object.putAll(Output.object("session", step.id() > 0 ? step.id() : null,
                "sender", step.sender(), "command", plain(step.command())));
        }
        else
        {
            object.put("id", step.id());
        }
        object.putAll(Output.object("outcome", nameOf(step.outcome()), "result", plain(step.result()),
            "messages", step.messages().stream().map(message -> Output.object(
                message.isOfTopic() ? "topic" : "session", message.target(), "number", message.number(),
                "content", plain(message.content()))).toList()));

        return object;
    }

    static Map<String, Object> of(final ReplayStep.Row row)
    {
        return Output.object("table", row.table(), "key", plain(row.key()), "value", plain(row.value()));
    }

    private static String nameOf(final Enum<?> constant)
    {
        return constant.name().toLowerCase(Locale.ROOT);
    }

    static Object plain(final Object value)
    {
        return switch (value)
        {
            case null -> null;
            case final byte[] bytes -> textOf(bytes);
            case final Optional<?> optional -> plain(optional.orElse(null));
            case final Record record -> componentsOf(record);
            case final Collection<?> elements -> elements.stream().map(StepText::plain).toList();
            case final Map<?, ?> map -> map.entrySet().stream()
                .map(one -> Output.object("key", plain(one.getKey()), "value", plain(one.getValue()))).toList();
            case final Double number when !Double.isFinite(number) -> number.toString();
            case final Float number when !Float.isFinite(number) -> number.toString();
            default -> !value.getClass().isArray() ? value :
                IntStream.range(0, Array.getLength(value)).mapToObj(i -> plain(Array.get(value, i))).toList();
        };
    }

    private static Object componentsOf(final Record record)
    {
        final Map<String, Object> object = Output.object(TYPE, record.getClass().getSimpleName());
        for (final Method accessor : ACCESSORS.get(record.getClass()))
        {
            try
            {
                object.put(accessor.getName(), plain(accessor.invoke(record)));
            }
            catch (final ReflectiveOperationException ignore)
            {
                return record.toString();
            }
        }

        return object;
    }

    private static Object textOf(final byte[] bytes)
    {
        final String text = Terminal.textOf(bytes);

        return null == text ? Map.of("base64", Base64.getEncoder().encodeToString(bytes)) : text;
    }
}
