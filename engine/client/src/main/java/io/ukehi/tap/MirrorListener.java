package io.ukehi.tap;

import io.ukehi.statemachine.Callback;
import io.ukehi.statemachine.CommandHeader;
import io.ukehi.statemachine.SessionEnd;
import io.ukehi.statemachine.StateMachine;

/**
 * A listener that gets each call that may change the state of a member's {@link StateMachine}: the commands, and the
 * events between them. The calls have the same order and the same arguments as on a member. Their headers also have the
 * state machine version, the sender's name and the client's identity. So the listener can {@linkplain #feeding feed} a
 * copy of the state machine.
 * <p>
 * If a method throws, {@code poll} throws the same exception, and the next poll begins with this call again. One entry
 * of the log can make many calls, so resume from {@link LogSubscriber#position()}, and not from an index.
 * <p>
 * A member keeps 4 MiB of events, which is more than a million timers whose ids are near each other, and the names of
 * the last 2,500 or more named sessions that have ended. A mirror that is further behind needs a snapshot: see
 * {@link #onSnapshot}. A mirror does not get the timers and sessions of a bridged service of Aeron Cluster.
 */
public interface MirrorListener extends LogListener
{
    /**
     * Starts a copy of the members' state machine, and returns a listener that passes each call and snapshot on to it.
     * Subscribe from index 1, and call {@link StateMachine#onStop()} when you are done.
     * <p>
     * The copy's replies are dropped. Its {@link io.ukehi.statemachine.Services} do nothing, so it has the members'
     * digest unless its state depends on their results. A machine with tables computes these itself, and differs only
     * if the members have refused a timer at their limit.
     * <p>
     * A poll throws {@link IllegalArgumentException} if the copy would miss calls or get them twice. Once the copy has
     * thrown for a command or an event, each poll throws {@link IllegalStateException}.
     *
     * @param copy a new object of the members' build. Only the thread that polls may use it.
     */
    static MirrorListener feeding(final StateMachine copy)
    {
        return new MachineFeed(copy);
    }

    /** As {@link StateMachine#onTimer}. */
    default void onTimer(final CommandHeader header, final long timerId)
    {
    }

    /** As {@link StateMachine#onSessionOpened}. */
    default void onSessionOpened(final long sessionId, final long clusterTimeNs)
    {
    }

    /** As {@link StateMachine#onSessionClosed(long, long, SessionEnd)}. */
    default void onSessionClosed(final long sessionId, final long clusterTimeNs, final SessionEnd reason)
    {
    }

    /** As {@link StateMachine#onNewTerm}. */
    default void onNewTerm(final CommandHeader header)
    {
    }

    /** As {@link StateMachine#onRulesVersion}. Also called before the first record of a snapshot. */
    default void onRulesVersion(final int version)
    {
    }

    /** As {@link StateMachine#onRulesVersionRaised}. */
    default void onRulesVersionRaised(final CommandHeader header)
    {
    }

    /** As {@link StateMachine#onStateLimit}. Also called after the last record of a snapshot, before its end. */
    default void onStateLimit(final long maxBytes)
    {
    }

    /** As {@link StateMachine#onSkipped}: called in place of a command or event that has failed on the members. */
    default void onSkipped(final CommandHeader header, final Callback callback, final long id)
    {
    }
}
