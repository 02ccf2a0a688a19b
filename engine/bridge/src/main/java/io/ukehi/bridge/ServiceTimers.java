package io.ukehi.bridge;

import io.aeron.cluster.client.ClusterException;
import io.ukehi.internal.statemachine.Timers;
import io.ukehi.statemachine.Services;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;

/** Sets the engine's timers for a service: those that it asks for, and one that delivers its messages to itself. */
final class ServiceTimers implements Outgoing.Target
{
    /** Aeron allows no timer with this id, so it is free for the bridge. The service's timers cannot crowd it out. */
    static final long OWN_TIMER = Services.SPARE_TIMER_ID;

    Services services;
    /** The engine's timers, which accept more than the agreed limit; null if the bridge has no decider. */
    Timers ofMember;
    private final BridgeState state;
    private final ServiceErrors errors;
    private long timerWarningNs = Long.MIN_VALUE;

    ServiceTimers(final BridgeState state, final ServiceErrors errors)
    {
        this.state = state;
        this.errors = errors;
    }

    /** Sets the timers of an import, which the engine does not have yet. */
    void onNewTerm()
    {
        // Most of them may be due by now, and must still come by their deadlines.
        state.importedTimers.entrySet().stream().sorted(Map.Entry.comparingByValue())
            .forEach(timer -> schedule(timer.getKey(), timer.getValue()));
        state.importedTimers.clear();
        scheduleOwnMessages();
    }

    /** The message waits in the replicated state, and a timer of the bridge delivers it in a later entry. */
    @Override
    public void send(final DirectBuffer buffer, final int offset, final int length)
    {
        if (!state.isDecided && state.ownMessages.isFull())
        {
            throw new ClusterException("the service has sent itself 256 MiB of messages that it has not handled " +
                "yet: limit how many it has pending");
        }
        state.addOwnMessage(buffer, offset, length);
        if (1 == state.ownMessages.count())
        {
            scheduleOwnMessages();
        }
    }

    void scheduleOwnMessages()
    {
        if (state.ownMessages.count() > 0)
        {
            setTimer(OWN_TIMER, nextEarlyDeadlineNs());
        }
    }

    /** Timers that are due at once fire in the order of the calls, so that later ones cannot starve an earlier one. */
    private long nextEarlyDeadlineNs()
    {
        state.earlyDeadlineNs = Math.max(state.earlyDeadlineNs, state.timeNs) + 1;
        return state.earlyDeadlineNs;
    }

    /** @param deadline in the service's unit. */
    void schedule(final long timerId, final long deadline)
    {
        final long deadlineNs = state.timeUnit.toNanos(deadline);
        setTimer(timerId, deadlineNs > state.timeNs ? deadlineNs : nextEarlyDeadlineNs());
        state.onTimerSet(timerId);
    }

    void cancel(final long timerId)
    {
        if (OWN_TIMER != timerId)
        {
            services.cancel(timerId);
            state.onTimerCancelled(timerId);
        }
    }

    /**
     * While each member decides, the service gets an exception at the limit, on every member alike. It would repeat its
     * call for ever after {@code false}, because no timer fires while it waits. Where the leader decides, the members'
     * timers may differ, and an exception on some would make their states differ. The limit then only causes a warning.
     */
    private void setTimer(final long timerId, final long deadlineNs)
    {
        if (services.schedule(timerId, deadlineNs))
        {
            return;
        }
        final String cause = "the limit of " + services.timerLimit() + " pending timers is reached: raise " +
            "ukehi.timer.limit or the heap (-Xmx) on all members";
        if (!state.isDecided || null == ofMember)
        {
            throw new ClusterException("timer " + timerId + " is not set, because " + cause);
        }
        if (!ofMember.schedule(timerId, deadlineNs, Services.MAX_TIMERS))
        {
            throw new OutOfMemoryError("the service has " + Services.MAX_TIMERS + " pending timers");
        }
        if (state.timeNs >= timerWarningNs)
        {
            timerWarningNs = state.timeNs + TimeUnit.MINUTES.toNanos(1);
            errors.warn("the service's timers may exhaust the heap, because " + cause);
        }
    }
}
