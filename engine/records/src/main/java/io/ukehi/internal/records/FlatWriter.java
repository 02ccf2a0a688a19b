package io.ukehi.internal.records;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;

/**
 * Builds the handle behind {@link FlatCoder#write} for a record. It declines a record with a string, which may be too
 * long or have no encoding. That would show only after the accessors have run.
 */
final class FlatWriter
{
    private FlatWriter()
    {
    }

    static MethodHandle of(final Shape.RecordOf record) throws ReflectiveOperationException
    {
        if (record.components().stream().anyMatch(component -> 0 == FlatReader.bitsOf(component)))
        {
            return MethodHandles.dropArguments(
                MethodHandles.constant(int.class, FlatCoder.DECLINED), 0, Object.class, byte[].class);
        }
        // Each step takes (position, record, array), and gives the next one its position.
        MethodHandle handle = MethodHandles.dropArguments(find("endRecord", int.class, byte[].class), 1, Object.class);
        for (final Shape.Component component : record.components().reversed())
        {
            final MethodHandle put = find(
                Plain.BOOLEAN == component.shape() ? "putFlag" : "putNumber", int.class, long.class, byte[].class);
            handle = MethodHandles.foldArguments(
                MethodHandles.dropArguments(handle, 1, int.class),
                MethodHandles.filterArguments(put, 1, ComponentCoder.accessorOf(component)));
        }
        return MethodHandles.insertArguments(handle, 0, 1);
    }

    private static MethodHandle find(final String name, final Class<?>... parameters)
        throws ReflectiveOperationException
    {
        return MethodHandles.lookup().findStatic(FlatWriter.class, name, MethodType.methodType(int.class, parameters));
    }

    static int putNumber(final int at, final long number, final byte[] bytes)
    {
        return Varints.put(bytes, at, Varints.zigzag(number));
    }

    private static int putFlag(final int at, final long flag, final byte[] bytes)
    {
        bytes[at] = (byte)flag;
        return at + 1;
    }

    /** Leaves out the defaults at the end. Each is one zero byte, with which no other number ends. */
    private static int endRecord(final int at, final byte[] bytes)
    {
        int end = at;
        while (end > 1 && 0 == bytes[end - 1])
        {
            end--;
        }
        bytes[0] = (byte)(end - 1);
        return end;
    }
}
