package io.ukehi.internal.thread;

import java.util.concurrent.ThreadFactory;

/** Makes a pool fail as it does when its process has reached its limit of threads. */
public final class NoThreads
{
    public static final ThreadFactory FACTORY = task ->
    {
        throw new OutOfMemoryError("unable to create native thread");
    };

    private NoThreads()
    {
    }
}
