package io.ukehi.internal.client.calls;

import java.util.ArrayList;
import java.util.List;

/**
 * Calls that the client's thread has taken and not ended, in their order. An error may come while a call moves from one
 * queue to the next, so only such a list is sure to have it. Adding and removing allocate nothing, and cannot fail.
 */
final class OpenCalls
{
    private AsyncCall<?> oldest;
    private AsyncCall<?> newest;

    /** Null if there is no call. */
    AsyncCall<?> oldest()
    {
        return oldest;
    }

    /** Null if there is no call. */
    AsyncCall<?> newest()
    {
        return newest;
    }

    void add(final AsyncCall<?> call)
    {
        call.older = newest;
        if (null != newest)
        {
            newest.newer = call;
        }
        else
        {
            oldest = call;
        }
        newest = call;
    }

    void remove(final AsyncCall<?> call)
    {
        if (null != call.older)
        {
            call.older.newer = call.newer;
        }
        else
        {
            oldest = call.newer;
        }
        if (null != call.newer)
        {
            call.newer.older = call.older;
        }
        else
        {
            newest = call.older;
        }
        call.older = null;
        call.newer = null;
    }

    /** A copy, with the oldest call first. */
    List<AsyncCall<?>> list()
    {
        final List<AsyncCall<?>> calls = new ArrayList<>();
        for (AsyncCall<?> call = oldest; null != call; call = call.newer)
        {
            calls.add(call);
        }
        return calls;
    }
}
