package io.ukehi.internal.records;

import java.io.Serializable;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.RandomAccess;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * A decoded list of one or more short ASCII strings, which keeps its bytes. A command often changes one number of a
 * wide row, and passes the rest on. This list then costs two copies, and makes only the strings that are read.
 * <p>
 * Like every decoded collection it refuses each change, also one without an effect, because a command must fail on the
 * members of all releases or on none. Threads may share it: at worst, two of them make the same string.
 */
final class TextList extends AbstractList<String> implements RandomAccess, Serializable
{
    private static final long serialVersionUID = 1L;

    /** The elements as a value has them: each string follows its length of one byte. */
    final byte[] bytes;
    /** For each element, the index of its length in {@link #bytes}. */
    private final int[] starts;
    private final String[] texts;

    private TextList(final byte[] bytes, final int[] starts)
    {
        this.bytes = bytes;
        this.starts = starts;
        texts = new String[starts.length];
    }

    /** Reads the elements of a list that has just begun. If they are anything else, reads nothing and returns null. */
    static TextList read(final Input in, final int count)
    {
        final byte[] source = in.bytes();
        final int first = in.position();
        final int available = in.remaining() + count;
        final int[] starts = new int[count];
        int length = 0;
        for (int i = 0; i != count; i++)
        {
            starts[i] = length;
            length += 1 + Byte.toUnsignedInt(source[first + length]);
            if (length > available)
            {
                return null;
            }
        }
        // A length of more than one byte begins with a byte that is not ASCII either.
        if (!Ascii.isAscii(source, first, length))
        {
            return null;
        }
        in.beginElements(count);
        return new TextList(in.getBytes(length), starts);
    }

    @Override
    public int size()
    {
        return starts.length;
    }

    @Override
    public String get(final int index)
    {
        String text = texts[Objects.checkIndex(index, texts.length)];
        if (null == text)
        {
            text = Ascii.toString(bytes, starts[index] + 1, bytes[starts[index]]);
            texts[index] = text;
        }
        return text;
    }

    @Override
    public List<String> subList(final int from, final int to)
    {
        return Collections.unmodifiableList(super.subList(from, to));
    }

    @Override
    public List<String> reversed()
    {
        return Collections.unmodifiableList(this).reversed();
    }

    @Override
    public boolean remove(final Object text)
    {
        throw new UnsupportedOperationException();
    }

    @Override
    public boolean addAll(final Collection<? extends String> more)
    {
        throw new UnsupportedOperationException();
    }

    @Override
    public boolean addAll(final int index, final Collection<? extends String> more)
    {
        throw new UnsupportedOperationException();
    }

    @Override
    public boolean removeAll(final Collection<?> others)
    {
        throw new UnsupportedOperationException();
    }

    @Override
    public boolean retainAll(final Collection<?> others)
    {
        throw new UnsupportedOperationException();
    }

    @Override
    public boolean removeIf(final Predicate<? super String> filter)
    {
        throw new UnsupportedOperationException();
    }

    @Override
    public void replaceAll(final UnaryOperator<String> change)
    {
        throw new UnsupportedOperationException();
    }

    @Override
    public void sort(final Comparator<? super String> order)
    {
        throw new UnsupportedOperationException();
    }

    /** A program without this class can read what Java's serialization writes. */
    private Object writeReplace()
    {
        return Collections.unmodifiableList(new ArrayList<>(this));
    }
}
