package io.ukehi.internal.records;

import java.lang.constant.ConstantDescs;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;

/**
 * The template of a record's flat coder. The JIT inlines a method handle only from a static final field. So each record
 * gets a hidden copy of this class, which is unloaded with its codec. This class itself is never initialized.
 */
final class FlatRecord extends FlatCoder
{
    private static final MethodHandle READER = handleAt(0);
    private static final MethodHandle WRITER = handleAt(1);

    private static MethodHandle handleAt(final int index)
    {
        try
        {
            return MethodHandles.classDataAt(
                MethodHandles.lookup(), ConstantDescs.DEFAULT_NAME, MethodHandle.class, index);
        }
        catch (final IllegalAccessException ex)
        {
            throw new IllegalStateException(ex);
        }
    }

    @Override
    Object read(final byte[] bytes, final int at, final int end) throws Throwable
    {
        return (Object)READER.invokeExact(bytes, at, end);
    }

    @Override
    int write(final Object value, final byte[] bytes) throws Throwable
    {
        return (int)WRITER.invokeExact(value, bytes);
    }
}
