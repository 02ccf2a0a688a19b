package io.ukehi.internal.client.calls;

import java.util.ArrayList;
import java.util.List;

/**
 * The calls that the client's thread has taken and not ended. An error may come while a call moves from one queue to
 * the next, so only this list is sure to have it. Adding and removing allocate nothing, and cannot fail.
 */
final class OpenCalls
{
    private AsyncCall<?> newest;

    void add(final AsyncCall<?> call)
    {
        call.older = newest;
        if (null != newest)
        {
            newest.newer = call;
        }
        newest = call;
    }

    void remove(final AsyncCall<?> call)
    {
        if (null != call.older)
        {
            call.older.newer = call.newer;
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
        for (AsyncCall<?> call = newest; null != call; call = call.older)
        {
            calls.add(call);
        }
        return calls.reversed();
    }
}
