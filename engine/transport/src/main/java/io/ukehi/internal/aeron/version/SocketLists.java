package io.ukehi.internal.aeron.version;

import io.aeron.driver.MediaDriver;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import org.agrona.UnsafeApi;

/**
 * Gives the two pollers of a media driver lists of sockets that reuse their iterator.
 * <p>
 * Aeron iterates over both lists in each cycle, and relies on the JVM to remove the iterators. Only the second compiler
 * can, and it does not if it has met the loop while the list was empty. No loop of a poller runs within another.
 */
public final class SocketLists
{
    private SocketLists()
    {
    }

    /** After the driver was launched, and before its first cycle. An Aeron without these parts keeps its lists. */
    public static void replace(final MediaDriver.Context context)
    {
        if (AeronPart.Use.ITERATE.isPossible())
        {
            replace(AeronInternals.use(AeronPart.DATA_POLLER, context), AeronPart.DATA_SOCKETS);
            replace(AeronInternals.use(AeronPart.CONTROL_POLLER, context), AeronPart.CONTROL_SOCKETS);
        }
    }

    private static void replace(final Object poller, final AeronPart list)
    {
        try
        {
            final Field field = (Field)list.find();
            if (ArrayList.class == field.getType())
            {
                // The field is final, and later JDKs warn if reflection sets it.
                final long offset = UnsafeApi.objectFieldOffset(field);
                UnsafeApi.putReference(poller, offset, new Reusing((List<?>)field.get(poller)));
            }
        }
        catch (final ReflectiveOperationException ignore)
        {
            // The driver works with its own list too.
        }
    }

    @SuppressWarnings("serial")
    private static final class Reusing extends ArrayList<Object> implements Iterator<Object>
    {
        private int next;

        Reusing(final List<?> sockets)
        {
            super(sockets);
        }

        @Override
        public Iterator<Object> iterator()
        {
            next = 0;
            return this;
        }

        @Override
        public boolean hasNext()
        {
            return next < size();
        }

        @Override
        public Object next()
        {
            if (!hasNext())
            {
                throw new NoSuchElementException();
            }
            return get(next++);
        }
    }
}
