package io.ukehi.internal.records;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.agrona.LangUtil;

/**
 * Writes and reads a record. In a key, a record is only its components. In a value it is framed:
 * <pre>
 * | length of the rest | component 1 | component 2 | ... | the last component that is not its default |
 * </pre>
 * The defaults at the end are left out. So a value keeps its bytes when its record gains a component, and no bytes need
 * to say which version wrote them. The length lets an old client skip the components that it does not know.
 */
final class RecordCoder implements Coder
{
    private final boolean isFramed;
    private ComponentCoder[] components;
    /** Reads all components and calls the constructor, without an array or boxes in between. */
    private MethodHandle reader;
    /** Writes all components. The JIT compiles each of the two handles as one method. */
    private MethodHandle writer;

    RecordCoder(final boolean isFramed)
    {
        this.isFramed = isFramed;
    }

    /** Completes this coder. It is a second step, because a component's coder may refer to this one. */
    RecordCoder bind(final Shape.RecordOf shape, final Function<Shape.Component, Coder> coders)
    {
        final int count = shape.components().size();
        components = new ComponentCoder[count];
        final MethodHandle[] readers = new MethodHandle[count];
        final List<MethodHandle> writers = new ArrayList<>();
        try
        {
            for (int i = 0; i < count; i++)
            {
                final Shape.Component component = shape.components().get(i);
                components[i] = ComponentCoder.of(component, coders.apply(component), isFramed, count - 1 == i);
                readers[i] = components[i].reader();
                writers.add(components[i].writer());
            }
            writer = inTurn(writers);
            // The filters run from left to right, and all get the same input.
            reader = MethodHandles.permuteArguments(
                MethodHandles.filterArguments(constructorOf(shape), 0, readers),
                MethodType.methodType(Object.class, Input.class),
                new int[count]);
            return this;
        }
        catch (final ReflectiveOperationException ex)
        {
            throw new IllegalStateException("cannot bind the accessors and the constructor of " + shape.type(), ex);
        }
    }

    /** A handle that returns an Object, and throws a {@link Fault} if the constructor refuses its arguments. */
    static MethodHandle constructorOf(final Shape.RecordOf shape) throws ReflectiveOperationException
    {
        final MethodHandles.Lookup lookup = MethodHandles.lookup();
        final MethodHandle constructor = lookup.unreflectConstructor(shape.constructor()).asFixedArity();
        return MethodHandles.catchException(
            constructor.asType(constructor.type().changeReturnType(Object.class)),
            Exception.class,
            lookup.findStatic(RecordCoder.class, "refused", MethodType.methodType(Object.class, Exception.class)));
    }

    /** Joins halves, because a chain would need a frame of the stack for each component. */
    private static MethodHandle inTurn(final List<MethodHandle> writers)
    {
        final int count = writers.size();
        return switch (count)
        {
            case 0 -> MethodHandles.empty(MethodType.methodType(void.class, Output.class, Object.class));
            case 1 -> writers.getFirst();
            default -> MethodHandles.foldArguments(
                inTurn(writers.subList(count / 2, count)), inTurn(writers.subList(0, count / 2)));
        };
    }

    /** An {@link Error} does not come here: it may be one member's alone, so it says nothing about the bytes. */
    private static Object refused(final Exception cause)
    {
        throw new Fault("the constructor of a record refuses its components", cause);
    }

    @Override
    public void write(final Output out, final Object value)
    {
        if (!isFramed)
        {
            writeComponents(out, value);
            return;
        }
        final int lengthIndex = out.beginRecord();
        writeComponents(out, value);
        out.endRecord(lengthIndex);
    }

    private void writeComponents(final Output out, final Object record)
    {
        try
        {
            writer.invokeExact(out, record);
        }
        catch (final Throwable ex)
        {
            LangUtil.rethrowUnchecked(ex);
        }
    }

    void writePrefix(final Output out, final Object[] values)
    {
        final int written = writePrefix(out, values, 0);
        if (written < values.length)
        {
            throw new Fault("the prefix has " + values.length + " values. Pass at most the " + written + " components");
        }
    }

    /** Writes values from an index on, until they or the components end. Returns the index of the next value. */
    int writePrefix(final Output out, final Object[] values, final int from)
    {
        int next = from;
        for (int i = 0; i < components.length && next < values.length; i++)
        {
            next = components[i].writeGiven(out, values, next);
        }
        return next;
    }

    @Override
    public Object read(final Input in)
    {
        if (!isFramed)
        {
            return construct(in);
        }
        final int outerLimit = in.beginRecord();
        if (0 == components.length)
        {
            in.endComponents();
        }
        final Object record = construct(in);
        in.endRecord(outerLimit);
        return record;
    }

    private Object construct(final Input in)
    {
        try
        {
            return (Object)reader.invokeExact(in);
        }
        catch (final Throwable ex)
        {
            LangUtil.rethrowUnchecked(ex);
            return null;
        }
    }
}
