package io.ukehi.internal.records;

import io.ukehi.internal.bounded.Memory;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** Builds the handle behind {@link FlatCoder#read} for a record. It declines strings that are not ASCII. */
final class FlatReader
{
    /** So many numbers take at most 120 bytes, so {@link FlatWriter} needs only one byte for the length. */
    private static final int MAX_COMPONENTS = 12;

    /** In place of a position: the coder must decide. It lies beyond each end, so the later steps pass it on. */
    private static final int UNUSUAL = Integer.MAX_VALUE;
    private static final MethodType TYPE = MethodType.methodType(Object.class, byte[].class, int.class, int.class);

    private FlatReader()
    {
    }

    static boolean canRead(final Shape.RecordOf record)
    {
        return record.components().size() <= MAX_COMPONENTS && record.components().stream()
            .allMatch(component -> Plain.STRING == component.shape() || bitsOf(component) > 0);
    }

    /** The most bits in the varint of an integer or a boolean; 0 for any other component. */
    static int bitsOf(final Shape.Component component)
    {
        final Class<?> type = component.accessor().getReturnType();
        return long.class == type ? Long.SIZE : int.class == type ? Integer.SIZE : short.class == type ? Short.SIZE :
            boolean.class == type ? 1 : 0;
    }

    /**
     * Each step finds where one component ends, and puts that position in front of the arguments. So the constructor's
     * arguments are read from (end of the last component, ..., end of the first, its beginning, array, end).
     */
    static MethodHandle of(final Shape.RecordOf record) throws ReflectiveOperationException
    {
        final int count = record.components().size();
        final int array = count + 1;
        MethodHandle handle = RecordCoder.constructorOf(record);
        final int[] order = new int[3 * count];
        for (int i = count - 1; i >= 0; i--)
        {
            final Shape.Component component = record.components().get(i);
            final MethodHandle getter =
                Plain.STRING == component.shape() ? find("getText", String.class) : find("getNumber", long.class);
            handle = MethodHandles.collectArguments(handle, i, MethodHandles.explicitCastArguments(
                getter, getter.type().changeReturnType(component.accessor().getReturnType())));
            order[3 * i] = array;
            order[3 * i + 1] = count - i;
            order[3 * i + 2] = count - i - 1;
        }
        final MethodType type = typeWith(count + 1, Object.class);
        handle = MethodHandles.guardWithTest(
            step(find("isAtEnd", boolean.class), count + 1), MethodHandles.permuteArguments(handle, type, order),
            MethodHandles.empty(type));

        for (int i = count - 1; i >= 0; i--)
        {
            final Shape.Component component = record.components().get(i);
            final MethodHandle after = Plain.STRING == component.shape() ? find("afterText", int.class) :
                MethodHandles.insertArguments(find("afterNumber", int.class, int.class), 0, bitsOf(component));
            handle = MethodHandles.foldArguments(handle, step(after, i + 1));
        }
        return MethodHandles.permuteArguments(
            MethodHandles.collectArguments(handle, 0, find("afterLength", int.class)), TYPE, 0, 1, 2, 0, 2);
    }

    /** Makes a method of (array, position, end) take so many positions, the latest first, then array and end. */
    private static MethodHandle step(final MethodHandle method, final int positions)
    {
        return MethodHandles.permuteArguments(
            method, typeWith(positions, method.type().returnType()), positions, 0, positions + 1);
    }

    private static MethodType typeWith(final int positions, final Class<?> result)
    {
        final List<Class<?>> parameters = new ArrayList<>(Collections.nCopies(positions, int.class));
        return MethodType.methodType(result, parameters).appendParameterTypes(byte[].class, int.class);
    }

    /** A method below, whose last parameters are the array and two positions. */
    private static MethodHandle find(final String name, final Class<?> result, final Class<?>... first)
        throws ReflectiveOperationException
    {
        return MethodHandles.lookup().findStatic(
            FlatReader.class, name, TYPE.changeReturnType(result).insertParameterTypes(0, first));
    }

    private static int afterLength(final byte[] bytes, final int at, final int end)
    {
        return at < end && bytes[at] == end - at - 1 ? at + 1 : UNUSUAL;
    }

    private static boolean isAtEnd(final byte[] bytes, final int at, final int end)
    {
        return at == end;
    }

    /** A component that is left out ends where it begins. */
    static int afterNumber(final int bits, final byte[] bytes, final int at, final int end)
    {
        if (at >= end)
        {
            return at;
        }
        final long word = Memory.getWord(bytes, at);
        final int length = Varints.lengthOf(word);
        if (length > Long.BYTES)
        {
            return Long.SIZE == bits ? afterLongNumber(bytes, at + Long.BYTES, end) : UNUSUAL;
        }
        // In the shortest form only a zero ends with a zero byte, and as the last component it is left out.
        final boolean isUsual = (0 != bytes[at + length - 1] || 1 == length && at + 1 < end) &&
            (Long.SIZE == bits || 0 == Varints.valueOf(word, length) >>> bits);
        return isUsual ? at + length : UNUSUAL;
    }

    /** Random ids and times in nanoseconds have a ninth byte, and perhaps a tenth with only the highest bit. */
    private static int afterLongNumber(final byte[] bytes, final int ninth, final int end)
    {
        if (ninth < end && bytes[ninth] > 0)
        {
            return ninth + 1;
        }
        return ninth + 1 < end && bytes[ninth] < 0 && 1 == bytes[ninth + 1] ? ninth + 2 : UNUSUAL;
    }

    /** A true boolean becomes -1, of which the cast takes the lowest bit. */
    static long getNumber(final byte[] bytes, final int at, final int after)
    {
        if (after - at > Long.BYTES)
        {
            return Varints.signed(Varints.wholeValueAt(bytes, at));
        }
        return at == after ? 0 : Varints.signed(Varints.valueOf(Memory.getWord(bytes, at), after - at));
    }

    private static int afterText(final byte[] bytes, final int at, final int end)
    {
        if (at >= end)
        {
            return at;
        }
        final int length = bytes[at];
        final int after = at + 1 + length;
        return (length > 0 ? after <= end && Ascii.isAscii(bytes, at + 1, length) : 0 == length && after < end) ?
            after : UNUSUAL;
    }

    private static String getText(final byte[] bytes, final int at, final int after)
    {
        return at == after ? "" : Ascii.toString(bytes, at + 1, after - at - 1);
    }
}
