package io.ukehi.internal.cli.bridge;

import io.ukehi.internal.cli.bridge.EventComparison.Seen;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.agrona.CloseHelper;

/** Goes through the traces of all starts in the order of the log, counts the events, and has each one compared. */
final class TraceComparison
{
    final EventComparison events;

    private final long[] counts = new long[Event.Kind.values().length];
    private boolean hasSetTimer;

    TraceComparison(final Findings findings)
    {
        events = new EventComparison(findings);
    }

    long count(final Event.Kind kind)
    {
        return counts[kind.ordinal()];
    }

    boolean hasSetTimer()
    {
        return hasSetTimer;
    }

    /** @throws Waiter.GivenUp at a stop, because long traces take longer than the process waits. */
    void compare(final List<Start> starts, final Waiter waiter) throws IOException
    {
        final List<Trace.Reader> readers = new ArrayList<>();
        try
        {
            final Event[] heads = new Event[starts.size()];
            for (int i = 0; i < heads.length; i++)
            {
                readers.add(starts.get(i).trace.read());
                heads[i] = readers.get(i).next();
            }
            while (Stream.of(heads).anyMatch(Objects::nonNull))
            {
                waiter.checkStop();
                final long position =
                    Stream.of(heads).filter(Objects::nonNull).mapToLong(Event::position).min().orElseThrow();
                final List<Seen> all = new ArrayList<>();
                for (int i = 0; i < heads.length; i++)
                {
                    if (null != heads[i] && position == heads[i].position())
                    {
                        all.add(new Seen(starts.get(i), heads[i]));
                        heads[i] = readers.get(i).next();
                    }
                }
                onEvent(all);
            }
        }
        finally
        {
            CloseHelper.closeAll(readers);
        }
    }

    private void onEvent(final List<Seen> all)
    {
        counts[all.getFirst().event().kind().ordinal()]++;
        hasSetTimer = hasSetTimer || all.stream().anyMatch(seen -> !seen.event().actions(Action.Kind.TIMER).isEmpty());
        events.compare(all);
    }
}
