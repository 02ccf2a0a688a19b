package io.ukehi.internal.statemachine;

import io.ukehi.internal.legacy.LogRules;
import io.ukehi.internal.mirror.LogEvent;
import io.ukehi.internal.observe.EntryRules;
import io.ukehi.internal.protocol.EntryType;
import io.ukehi.internal.raft.Configuration;
import io.ukehi.internal.raft.EntryCursor;
import io.ukehi.internal.raft.Terms;
import io.ukehi.statemachine.UnknownRulesException;

/** Tells the state machine and its timers what the members have agreed on, from the same entry on everywhere. */
public final class AppliedLimits
{
    private final AppliedState state;
    private final Timers timers;
    private final ReplyMemory replies;
    private final Keys keys;
    private final int knownRulesVersion;
    private final int lowestRulesVersion;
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
        this.lowestRulesVersion = state.stateMachine.lowestRulesVersion();
        if (lowestRulesVersion < 0 || lowestRulesVersion > knownRulesVersion)
        {
            throw new IllegalArgumentException("StateMachine.lowestRulesVersion() is " + lowestRulesVersion +
                ": return a number from 0 to rulesVersion(), which is " + knownRulesVersion);
        }
    }

    /** Highest state machine version that this member supports. */
    public int knownRulesVersion()
    {
        return knownRulesVersion;
    }

    /** The last configuration that the state contains. */
    public Configuration agreed()
    {
        return state.agreed;
    }

    /** Applies what an entry of the log says. The rest of a configuration took effect when it was appended. */
    void apply(final Configuration agreed, final EntryCursor entry)
    {
        if (agreed.keys().areSet() && !keys.terms().areSet())
        {
            keys.onFirstTerms(entry.term(), entry.clusterTimeNs());
        }
        final boolean isRaised = agreed.rulesVersion() > state.header.rulesVersion;
        if (entryRulesOf(agreed) != state.services.logRules)
        {
            state.record(LogEvent.LOG_RULES, entryRulesOf(agreed));
        }
        if (agreed.rulesVersion() != state.header.rulesVersion)
        {
            state.record(LogEvent.RULES_VERSION, agreed.rulesVersion());
        }
        if (agreed.stateLimit() != stateLimit)
        {
            state.record(LogEvent.STATE_LIMIT, agreed.stateLimit());
        }
        applyRulesVersion(agreed, entry.index());
        applyLimits(agreed);
        if (isRaised)
        {
            state.change("onRulesVersionRaised", LogEvent.RULES_VERSION_RAISED, agreed.rulesVersion(),
                () -> state.stateMachine.onRulesVersionRaised(state.header));
        }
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
        checkNotRemoved(version, index);
        if (version != state.header.rulesVersion)
        {
            state.header.rulesVersion = version;
            state.run("onRulesVersion", () -> state.stateMachine.onRulesVersion(version));
        }
    }

    /** Called before the first entry of a term. */
    void onNewTerm(final EntryCursor entry)
    {
        if (state.agreed.logRules().stopsKeysBetweenTerms())
        {
            keys.skip(entry.clusterTimeNs() - state.clusterTimeNs);
        }
        // A log that begins without a configuration has version 0.
        if (EntryType.CONFIGURATION != entry.type())
        {
            checkNotRemoved(state.header.rulesVersion, entry.index());
        }
    }

    /** Called after the first entry of a term. Logs of earlier releases must replay by their own rule. */
    void afterNewTerm(final long termStep, final EntryCursor entry)
    {
        final long before = entry.term() - termStep;
        if (state.agreed.logRules().hasTimedTerms())
        {
            final boolean isOfRecovery =
                Terms.isOfRecovery(before, entry.term(), EntryType.CONFIGURATION == entry.type());
            keys.onNewTerm(Terms.isSkip(before, entry.term()), isOfRecovery, entry.clusterTimeNs());
            if (isOfRecovery)
            {
                // No leader has this term, and another recovery may have it too. So it must yield no id and no token.
                return;
            }
        }
        else
        {
            keys.onNewTerm(termStep >= Terms.SKIPPED, Terms.SKIPPED == termStep, entry.clusterTimeNs());
        }
        state.applyNewTerm();
    }

    private void checkNotRemoved(final int version, final long index)
    {
        if (version < lowestRulesVersion)
        {
            throw new UnknownRulesException(version, index, lowestRulesVersion, knownRulesVersion);
        }
    }

    private static int entryRulesOf(final Configuration agreed)
    {
        final LogRules rules = agreed.logRules();
        return (rules.hasIdJumps() ? EntryRules.ID_JUMPS : 0) | (rules.hasTimedTerms() ? EntryRules.TIMED_TERM : 0) |
            (rules.retriesTimers() ? 0 : EntryRules.OLD_LOG);
    }

    /** Limits timers, kept replies and keys, and tells the state machine its limit in bytes if that has changed. */
    public void applyLimits(final Configuration agreed)
    {
        state.agreed = agreed;
        state.services.logRules = entryRulesOf(agreed);
        timers.limit(agreed.timerLimit());
        replies.agree(agreed.replyLimit());
        keys.agree(agreed.keys());
        keys.doubtsKeysWithoutTime = agreed.logRules().doubtsKeysWithoutTime();
        final long maxBytes = agreed.stateLimit();
        if (maxBytes != stateLimit)
        {
            stateLimit = maxBytes;
            state.run("onStateLimit", () -> state.stateMachine.onStateLimit(maxBytes));
        }
    }
}
