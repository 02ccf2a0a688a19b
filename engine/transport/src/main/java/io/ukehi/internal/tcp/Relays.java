package io.ukehi.internal.tcp;

import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.stream.Stream;

/**
 * The connections that a port passes on to the HTTP server. Those that have had no answer yet have their own limit, so
 * that slow requests cannot push out a scraper or a backup. The port's thread owns this.
 */
final class Relays implements AutoCloseable
{
    private final TcpLimits limits;
    private final long timeoutNs;
    /** The oldest comes first. */
    private final SequencedSet<Relay> unanswered = new LinkedHashSet<>();
    /** The one that has been idle longest comes first. */
    private final SequencedSet<Relay> answered = new LinkedHashSet<>();

    Relays(final TcpLimits limits, final long timeoutNs)
    {
        this.limits = limits;
        this.timeoutNs = timeoutNs;
    }

    void add(final Relay relay, final long nowNs)
    {
        unanswered.add(relay);
        if (unanswered.size() > limits.connections())
        {
            end(unanswered.getFirst());
        }
        onReady(relay, nowNs);
    }

    void onReady(final Relay relay, final long nowNs)
    {
        final long lengthBefore = relay.answeredLength;
        if (!relay.copy(nowNs))
        {
            end(relay);
        }
        else if (relay.answeredLength > lengthBefore)
        {
            unanswered.remove(relay);
            answered.addLast(relay);
            if (answered.size() > limits.answeredConnections())
            {
                // A backup pauses between its parts, and would lose the most.
                final Relay longest = Collections.max(answered, Comparator.comparingLong(one -> one.answeredLength));
                end(answered.stream().filter(other -> other != longest).findFirst().orElseThrow());
            }
        }
    }

    /** Whether {@link #expire} may have work. */
    boolean isWriting()
    {
        return all().anyMatch(Relay::isWriting);
    }

    /** Ends the connections of callers that read nothing. */
    void expire(final long nowNs)
    {
        all().filter(relay -> relay.isWriting() && nowNs - relay.movedNs > timeoutNs).toList().forEach(this::end);
    }

    private Stream<Relay> all()
    {
        return Stream.concat(unanswered.stream(), answered.stream());
    }

    private void end(final Relay relay)
    {
        unanswered.remove(relay);
        answered.remove(relay);
        relay.close();
    }

    /** An answer that the server has just written still reaches its caller. */
    @Override
    public void close()
    {
        for (final Relay relay : all().toList())
        {
            relay.copy(System.nanoTime());
            end(relay);
        }
    }
}
