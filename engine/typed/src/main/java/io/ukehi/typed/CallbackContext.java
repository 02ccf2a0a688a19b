package io.ukehi.typed;

import io.ukehi.statemachine.ClientIdentity;
import io.ukehi.statemachine.CommandHeader;
import io.ukehi.statemachine.Services;
import io.ukehi.table.RefusedException.Reason;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** The one context of a machine, which each callback reuses. */
final class CallbackContext implements Context
{
    private static final Refused TIMER_LIMIT = new Refused(Reason.TIMER_LIMIT, "");
    private static final Refused TOPIC_LIMIT = new Refused(Reason.TOPIC_LIMIT, "");

    /** How many timers have fired since the start. It tells the timers of one entry apart. */
    long timerCount;
    private final Services services;
    private final Encoder encoder;
    private final LongSupplier ids;
    private final StreamTypes topics;
    private final StreamTypes sessions;
    private CommandHeader header;
    private long timeNs;
    private boolean isInTimer;
    /** The index if the present callback is a timer that has asked for it; otherwise 0. */
    private long indexOfTimer;

    CallbackContext(final Services services, final Encoder encoder, final LongSupplier ids)
    {
        this.services = services;
        this.encoder = encoder;
        this.ids = ids;
        this.topics = new StreamTypes("topic", services);
        this.sessions = new StreamTypes("session", services);
    }

    void onSessionClosed(final long sessionId)
    {
        sessions.onEnded(sessionId);
    }

    Context of(final CommandHeader entry)
    {
        header = entry;
        timeNs = entry.clusterTimeNs();
        return this;
    }

    Context beginTimer(final CommandHeader entry)
    {
        isInTimer = true;
        timerCount++;
        return of(entry);
    }

    void endTimer()
    {
        isInTimer = false;
        indexOfTimer = 0;
    }

    /** Whether the present callback is a timer that may have taken this key from {@link #index()}. */
    boolean isIndexOfTimer(final Object key)
    {
        return 0 != indexOfTimer && key instanceof final Long number && indexOfTimer == number;
    }

    EventContext at(final long clusterTimeNs)
    {
        header = null;
        timeNs = clusterTimeNs;
        return this;
    }

    @Override
    public Instant time()
    {
        return Instant.EPOCH.plusNanos(timeNs);
    }

    @Override
    public long newUniqueId()
    {
        return ids.getAsLong();
    }

    @Override
    public void schedule(final long timerId, final Instant deadline)
    {
        scheduleAt(timerId, Duration.ofSeconds(deadline.getEpochSecond(), deadline.getNano()));
    }

    @Override
    public void schedule(final long timerId, final Duration delay)
    {
        scheduleAt(timerId, Duration.ofNanos(TimeUnit.NANOSECONDS.convert(delay)).plusNanos(timeNs));
    }

    /** A client may have chosen the time, so the conversion saturates instead of throwing. */
    private void scheduleAt(final long timerId, final Duration sinceEpoch)
    {
        if (!services.schedule(timerId, Math.max(0, TimeUnit.NANOSECONDS.convert(sinceEpoch))))
        {
            throw TIMER_LIMIT;
        }
    }

    @Override
    public boolean cancel(final long timerId)
    {
        return services.cancel(timerId);
    }

    @Override
    public <M> long push(final long sessionId, final MessageType<M> type, final M message)
    {
        final long number = type.admit() ?
            services.push(sessionId, encoder.value.bytes, 0, encoder.message(type, message)) : 0;
        if (number > 0)
        {
            sessions.onSent(sessionId, type);
        }
        return number;
    }

    @Override
    public <M> long publish(final long topic, final MessageType<M> type, final M message)
    {
        final long number = type.admit() ?
            services.publish(topic, encoder.value.bytes, 0, encoder.message(type, message)) : 0;
        if (Services.TOPIC_LIMIT == number)
        {
            throw TOPIC_LIMIT;
        }
        if (number > 0)
        {
            topics.onSent(topic, type);
        }
        return number;
    }

    @Override
    public boolean closeSession(final long sessionId)
    {
        return services.close(sessionId);
    }

    @Override
    public long index()
    {
        indexOfTimer = isInTimer ? header.index() : 0;
        return header.index();
    }

    @Override
    public long term()
    {
        return header.term();
    }

    @Override
    public long fencingToken()
    {
        return header.fencingToken();
    }

    @Override
    public long sessionId()
    {
        return header.sessionId();
    }

    @Override
    public Optional<ClientIdentity> client()
    {
        return Optional.ofNullable(header.client());
    }

    @Override
    public Optional<String> senderName()
    {
        return Optional.ofNullable(header.senderName());
    }
}
