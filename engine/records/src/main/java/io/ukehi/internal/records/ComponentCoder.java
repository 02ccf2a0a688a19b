package io.ukehi.internal.records;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;

/**
 * Writes and reads one component of a record. It is a record itself, because the JIT takes the fields of a record for
 * constants once the record is bound into a method handle.
 *
 * @param type         the declared class of the component.
 * @param accessor     takes the record as an Object. It returns a long for a primitive, and an Object otherwise.
 * @param defaultValue the value if the bytes lack the component, or null if they must have it.
 * @param isFramed     whether the record has a length, and so may end before this component. A key has none.
 */
record ComponentCoder(
    String name,
    String fullName,
    int since,
    Class<?> type,
    Coder coder,
    MethodHandle accessor,
    Object defaultValue,
    boolean isFramed,
    boolean isLast)
{
    static ComponentCoder of(
        final Shape.Component component, final Coder coder, final boolean isFramed, final boolean isLast)
        throws ReflectiveOperationException
    {
        return new ComponentCoder(
            component.name(), component.accessor().getDeclaringClass().getSimpleName() + "." + component.name(),
            component.since(), component.accessor().getReturnType(), coder, accessorOf(component),
            component.shape().defaultValue(), isFramed, isLast);
    }

    /** See {@link #accessor}. */
    static MethodHandle accessorOf(final Shape.Component component) throws ReflectiveOperationException
    {
        final MethodHandles.Lookup lookup = MethodHandles.lookup();
        final Class<?> type = component.accessor().getReturnType();
        MethodHandle accessor = lookup.unreflect(component.accessor());
        if (float.class == type)
        {
            accessor = MethodHandles.filterReturnValue(
                accessor, lookup.findStatic(Float.class, "floatToIntBits", MethodType.methodType(int.class, type)));
        }
        else if (double.class == type)
        {
            accessor = MethodHandles.filterReturnValue(
                accessor, lookup.findStatic(Double.class, "doubleToLongBits", MethodType.methodType(long.class, type)));
        }
        return MethodHandles.explicitCastArguments(
            accessor, MethodType.methodType(type.isPrimitive() ? long.class : Object.class, Object.class));
    }

    /** A handle that takes an {@link Input}, and returns the component in its declared type. */
    MethodHandle reader() throws ReflectiveOperationException
    {
        final MethodHandles.Lookup lookup = MethodHandles.lookup();
        final MethodHandle read = type.isPrimitive() ?
            lookup.bind(this, "readBits", MethodType.methodType(long.class, Input.class)) :
            lookup.bind(this, "read", MethodType.methodType(Object.class, Input.class));
        if (float.class == type)
        {
            return MethodHandles.filterReturnValue(
                MethodHandles.explicitCastArguments(read, MethodType.methodType(int.class, Input.class)),
                lookup.findStatic(Float.class, "intBitsToFloat", MethodType.methodType(type, int.class)));
        }
        if (double.class == type)
        {
            return MethodHandles.filterReturnValue(
                read, lookup.findStatic(Double.class, "longBitsToDouble", MethodType.methodType(type, long.class)));
        }
        return MethodHandles.explicitCastArguments(read, MethodType.methodType(type, Input.class));
    }

    /** A handle that takes an {@link Output} and the record, and writes this component. */
    MethodHandle writer() throws ReflectiveOperationException
    {
        final boolean isPrimitive = type.isPrimitive();
        return MethodHandles.lookup().bind(
            this, isPrimitive ? "writeBits" : "write", MethodType.methodType(void.class, Output.class, Object.class));
    }

    void writeBits(final Output out, final Object record) throws Throwable
    {
        if (since <= out.version())
        {
            final long bits = (long)accessor.invokeExact(record);
            ((Coder.OfBits)coder).writeBits(out, bits);
            if (0 != bits)
            {
                out.keep();
            }
        }
        else if (null != out.onOmitted && hasValue(record))
        {
            out.onOmitted.accept(fullName, since);
        }
    }

    void write(final Output out, final Object record) throws Throwable
    {
        if (since <= out.version())
        {
            final Object value = (Object)accessor.invokeExact(record);
            try
            {
                coder.write(out, Output.notNull(value));
            }
            catch (final Fault fault)
            {
                throw fault.within("." + name);
            }
            if (!isDefault(value))
            {
                out.keep();
            }
        }
        else if (null != out.onOmitted && hasValue(record))
        {
            out.onOmitted.accept(fullName, since);
        }
    }

    private boolean hasValue(final Object record) throws Throwable
    {
        try
        {
            if (type.isPrimitive())
            {
                return 0 != (long)accessor.invokeExact(record);
            }
            final Object value = (Object)accessor.invokeExact(record);
            return null != value && !isDefault(value);
        }
        catch (final RuntimeException ignore)
        {
            // An old member does not call this accessor, so its failure must not change the result.
            return false;
        }
    }

    /**
     * Writes what the caller gave for this component in the prefix of a key, and returns the index of the next value.
     * No record of a key contains itself, so a value's class tells a whole nested record from its first component.
     */
    int writeGiven(final Output out, final Object[] values, final int index)
    {
        final Object value = values[index];
        final Class<?> boxed = type.isPrimitive() ? Plain.of(type).type : type;
        try
        {
            if (coder instanceof final RecordCoder nested && !type.isInstance(Output.notNull(value)))
            {
                return nested.writePrefix(out, values, index);
            }
            if (!boxed.isInstance(Output.notNull(value)))
            {
                throw new Fault("the prefix has a value of the class " + value.getClass().getSimpleName() +
                    ". Pass one of the class " + boxed.getSimpleName());
            }
            coder.write(out, value);
            return index + 1;
        }
        catch (final Fault fault)
        {
            throw fault.within("." + name);
        }
    }

    long readBits(final Input in)
    {
        if (isAbsent(in))
        {
            return 0;
        }
        final long bits;
        try
        {
            bits = ((Coder.OfBits)coder).readBits(in);
        }
        catch (final Fault fault)
        {
            throw fault.within("." + name);
        }
        checkEnd(in, 0 == bits);
        return bits;
    }

    Object read(final Input in)
    {
        if (isAbsent(in))
        {
            if (null == defaultValue)
            {
                throw in.fault("a record ends before a component that has no default").within("." + name);
            }
            return defaultValue;
        }
        final Object value;
        try
        {
            value = coder.read(in);
        }
        catch (final Fault fault)
        {
            throw fault.within("." + name);
        }
        checkEnd(in, 0 == in.remaining() && isDefault(value));
        return value;
    }

    private boolean isAbsent(final Input in)
    {
        if (since > in.version())
        {
            in.endComponents();
        }
        return isFramed && 0 == in.remaining();
    }

    /** The checks precede the constructor, so that it sees only the components of a well-formed record. */
    private void checkEnd(final Input in, final boolean isDefault)
    {
        if (isFramed && isDefault && 0 == in.remaining())
        {
            throw in.fault("a record ends with a default, which must be left out");
        }
        if (isFramed && isLast)
        {
            in.endComponents();
        }
    }

    private boolean isDefault(final Object value)
    {
        return null != defaultValue && coder.isDefault(value, defaultValue);
    }
}
