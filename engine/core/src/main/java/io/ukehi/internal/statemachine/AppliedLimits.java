package io.ukehi.internal.statemachine;

import io.ukehi.internal.raft.Configuration;
import io.ukehi.internal.raft.EntryCursor;
import io.ukehi.statemachine.UnknownRulesException;

/** Tells the state machine and its timers what the members have agreed on, from the same entry on everywhere. */
public final class AppliedLimits
{
    private final AppliedState state;
    private final Timers timers;
    private final ReplyMemory replies;
    private final Keys keys;
    private final int knownRulesVersion;
    private long stateLimit = Configuration.NO_STATE_LIMIT;

    AppliedLimits(final AppliedState state, final Timers timers, final ReplyMemory replies, final Keys keys)
    {
        this.state = state;
        this.replies = replies;
        this.keys = keys;
        this.timers = timers;
        this.knownRulesVersion = state.stateMachine.rulesVersion();
        if (knownRulesVersion < 0)
        {
            throw new IllegalArgumentException(
                "StateMachine.rulesVersion() is " + knownRulesVersion + ": return 0 or more");
        }
    }

    /** Highest state machine version that this member supports. */
    public int knownRulesVersion()
    {
        return knownRulesVersion;
    }

    /** Applies what an entry of the log says. The rest of a configuration took effect when it was appended. */
    void apply(final Configuration agreed, final EntryCursor entry)
    {
        if (agreed.keys().areSet() && !keys.terms().areSet())
        {
            keys.onFirstTerms(entry.term(), entry.clusterTimeNs());
        }
        applyRulesVersion(agreed, entry.index());
        applyLimits(agreed);
    }

    /**
     * Puts a state machine version in force, if that has changed.
     *
     * @param agreed from an entry or a snapshot.
     * @param index  of the entry or snapshot.
     * @throws UnknownRulesException if the state machine does not know it.
     */
    public void applyRulesVersion(final Configuration agreed, final long index)
    {
        final int version = agreed.rulesVersion();
        if (version > knownRulesVersion)
        {
            throw new UnknownRulesException(version, index, knownRulesVersion);
        }
        if (version != state.header.rulesVersion)
        {
            state.header.rulesVersion = version;
            state.run("onRulesVersion", () -> state.stateMachine.onRulesVersion(version));
        }
    }

    /** Limits timers, kept replies and keys, and tells the state machine its limit in bytes if that has changed. */
    public void applyLimits(final Configuration agreed)
    {
        timers.limit(agreed.timerLimit());
        replies.agree(agreed.replyLimit());
        keys.agree(agreed.keys());
        final long maxBytes = agreed.stateLimit();
        if (maxBytes != stateLimit)
        {
            stateLimit = maxBytes;
            state.run("onStateLimit", () -> state.stateMachine.onStateLimit(maxBytes));
        }
    }
}
