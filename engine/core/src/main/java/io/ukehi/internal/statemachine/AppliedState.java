package io.ukehi.internal.statemachine;

import io.ukehi.internal.raft.EntryCursor;
import io.ukehi.statemachine.QueryFailedException;
import io.ukehi.statemachine.StateMachine;
import io.ukehi.statemachine.StateMachineException;
import java.nio.charset.StandardCharsets;
import java.util.function.Supplier;
import org.agrona.DirectBuffer;

/**
 * The user's state machine, and the last entry that its state contains. Nothing is applied after a failure, because the
 * state machine may have applied a part of a command.
 */
final class AppliedState
{
    /** Names of {@link #applyCommand}, {@link #applyTimer} and {@link #applyDecision} in stack traces. */
    static final String APPLY_COMMAND = "applyCommand";
    static final String APPLY_TIMER = "applyTimer";
    static final String APPLY_DECISION = "applyDecision";

    final StateMachine stateMachine;
    /** Of the last command. */
    final EntryHeader header;
    /** To the last command or query. */
    final ReplyBuffer reply;
    /** Fields of the last entry that the state contains. None of them ever falls. */
    long index;
    long term;
    long token;
    long clusterTimeNs;
    /** Commands that were committed and have not changed the state. */
    final UnappliedCommands unapplied = new UnappliedCommands();
    /** Whether entries are being applied, or there was a failure. */
    boolean isBlocked;
    /** Whether the calls of the state machine belong to the present entry, which the state may not contain yet. */
    boolean isInEntry;
    private final EntryCursor entry;
    final EngineServices services;

    /** @param entry that is being applied. */
    AppliedState(
        final StateMachine stateMachine,
        final EntryCursor entry,
        final EngineServices services,
        final int maxReplyLength)
    {
        this.stateMachine = stateMachine;
        this.entry = entry;
        this.services = services;
        this.header = new EntryHeader(entry);
        this.reply = new ReplyBuffer(maxReplyLength);
    }

    /** Applies the command in the present entry. Its header and reply stay valid until the next one. */
    void applyCommand(
        final long sessionId, final long correlationId, final SessionState session, final int offset, final int length)
    {
        header.from(sessionId, correlationId, session);
        reply.clear();
        services.open();
        try
        {
            stateMachine.onCommand(header, entry.buffer(), offset, length, reply);
        }
        catch (final Throwable thrown)
        {
            throw failure("onCommand", entry.index(), entry.term(), thrown);
        }
        services.close();
    }

    /**
     * Applies the next command of a session, which keeps the reply.
     *
     * @param number that a named sender has given the command; 0 for none.
     */
    void applyCommand(final SessionState session, final long number, final int offset, final int length)
    {
        applyCommand(session.id(), session.lastSequence() + 1, session, offset, length);
        final int at = session.keep(Verdict.APPLIED, entry.index(), entry.token(), number, reply.length());
        session.replies.buffer().putBytes(at, reply.content, 0, reply.length());
    }

    /** Fires a timer, which is no longer pending. */
    void applyTimer(final long timerId)
    {
        header.from(0, 0, null);
        services.open();
        try
        {
            stateMachine.onTimer(header, timerId);
        }
        catch (final Throwable thrown)
        {
            throw failure("onTimer", entry.index(), entry.term(), thrown);
        }
        services.close();
    }

    /** Applies the leader's decision in the present entry. Returns the number of its events. */
    int applyDecision()
    {
        header.from(0, 0, null);
        services.open();
        try
        {
            return services.decider.apply(header, entry.buffer(), entry.payloadOffset(), entry.payloadLength());
        }
        catch (final Throwable thrown)
        {
            throw failure("onTimer", entry.index(), entry.term(), thrown);
        }
        finally
        {
            services.close();
        }
    }

    /** The present entry is the first one of its term. */
    void applyNewTerm()
    {
        header.from(0, 0, null);
        change("onNewTerm", () -> stateMachine.onNewTerm(header));
    }

    /** Starts the state machine, which may keep the engine's services. */
    void start()
    {
        run("onStart", () -> stateMachine.onStart(services));
    }

    /** Calls a method of the state machine that may change the state and use the engine's services. */
    void change(final String name, final Runnable call)
    {
        services.open();
        run(name, call);
        services.close();
    }

    /**
     * Returns whether the state machine has answered. A query changes nothing, so the state stays usable after any
     * failure. This includes any {@link Error}: one query can exhaust the stack, or ask for an array that no heap
     * holds.
     */
    boolean query(final DirectBuffer buffer, final int offset, final int length)
    {
        reply.clear();
        try
        {
            return stateMachine.onQuery(index, buffer, offset, length, reply);
        }
        catch (final Throwable thrown)
        {
            throw new QueryFailedException(
                new String(QueryFailure.encode(thrown), StandardCharsets.UTF_8), index, thrown);
        }
    }

    /** Calls another method of the state machine, by name. */
    void run(final String name, final Runnable call)
    {
        get(name, () ->
        {
            call.run();
            return null;
        });
    }

    <T> T get(final String name, final Supplier<T> call)
    {
        try
        {
            return call.get();
        }
        catch (final Throwable thrown)
        {
            throw failure(name, thrown);
        }
    }

    /** The state contains the present entry from now on, even if the reply to its command fails. */
    void onEntryDone()
    {
        index = entry.index();
        term = entry.term();
        token = entry.token();
        clusterTimeNs = entry.clusterTimeNs();
    }

    /** The present entry is a command that is not applied. */
    void onCommandSkipped()
    {
        unapplied.add(entry.index());
        onEntryDone();
    }

    /** The exception for a failure outside of a command. It names the entry that is being applied, or the last one. */
    StateMachineException failure(final String call, final Throwable thrown)
    {
        return isInEntry ? failure(call, entry.index(), entry.term(), thrown) : failure(call, index, term, thrown);
    }

    private StateMachineException failure(
        final String call, final long atIndex, final long atTerm, final Throwable thrown)
    {
        isBlocked = true;
        isInEntry = false;
        services.close();
        return new StateMachineException(call, atIndex, atTerm, thrown);
    }
}
