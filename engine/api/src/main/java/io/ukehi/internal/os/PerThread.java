package io.ukehi.internal.os;

import java.lang.ref.WeakReference;
import java.util.function.Supplier;

/**
 * An object for each thread of the application, which the garbage collector may take while the thread does not use it.
 * The value of a plain {@link ThreadLocal} would keep Ukehi's class loader for as long as the thread lives, and the
 * pooled threads of a server outlive its applications.
 *
 * @param <T> the type of the objects.
 */
public final class PerThread<T>
{
    private final ThreadLocal<WeakReference<T>> objects = new ThreadLocal<>();
    private final Supplier<T> factory;

    public PerThread(final Supplier<T> factory)
    {
        this.factory = factory;
    }

    /** The calling thread's object. It stays the same for as long as anybody refers to it. */
    public T get()
    {
        final WeakReference<T> reference = objects.get();
        final T known = null == reference ? null : reference.get();
        if (null != known)
        {
            return known;
        }
        final T made = factory.get();
        objects.set(new WeakReference<>(made));
        return made;
    }
}
