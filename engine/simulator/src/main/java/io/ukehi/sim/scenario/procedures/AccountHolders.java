package io.ukehi.sim.scenario.procedures;

import io.ukehi.codecs.entry.CommandEntryDecoder;
import io.ukehi.codecs.entry.SessionCommandEntryEncoder;
import io.ukehi.internal.protocol.EntryType;
import io.ukehi.internal.replica.Replica;
import io.ukehi.internal.statemachine.EntryHeader;
import io.ukehi.internal.statemachine.SessionState;
import io.ukehi.internal.statemachine.Verdict;
import io.ukehi.sim.SimRandom;
import io.ukehi.sim.environment.Rule;
import io.ukehi.sim.stepped.Lineage;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import org.agrona.concurrent.UnsafeBuffer;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

/**
 * The callers of {@link Procedures}: a program in each leader that makes the load, and a client that repeats its
 * command until it has an outcome. They remember all that they were told, and hold the members' states against it.
 */
final class AccountHolders
{
    private static final long CLIENT_ID = 1;
    private static final long NO_SESSION = -1;

    private record Result(long index, int fee)
    {
    }

    /** The program makes load for so many more steps. */
    int loadSteps;
    private final Procedures world;
    private final SimRandom random;
    private final double rate;
    private final UnsafeBuffer payload = new UnsafeBuffer(new byte[2 * Accounts.ROW_LENGTH]);
    private final Map<Integer, Result> acknowledged = new HashMap<>();
    private final BitSet failed = new BitSet();
    /** The commands whose results the operator has changed on purpose. */
    private final BitSet rewritten = new BitSet();
    private int lastNumber;
    private long sequence;
    /** The client's command; 0 if it has its outcome. */
    private int number;

    AccountHolders(final Procedures world, final SimRandom random)
    {
        this.world = world;
        this.random = random;
        rate = random.between(20, 100) / 100.0;
    }

    /** A number that no command has yet. */
    int newNumber()
    {
        return ++lastNumber;
    }

    /** The client begins a command. The one before must have its outcome. */
    void send(final int newNumber)
    {
        number = newNumber;
        sequence++;
    }

    boolean isAnswered()
    {
        return 0 == number;
    }

    void act(final ProcedureMember leader)
    {
        final Replica replica = leader.replica;
        if (loadSteps > 0 && random.chance(rate))
        {
            final int own = newNumber();
            payload.putLong(CommandEntryDecoder.sessionIdEncodingOffset(), NO_SESSION, LITTLE_ENDIAN);
            payload.putLong(CommandEntryDecoder.correlationIdEncodingOffset(), own, LITTLE_ENDIAN);
            payload.putInt(CommandEntryDecoder.BLOCK_LENGTH, own);
            replica.propose(payload, 0, random.between(Accounts.ROW_LENGTH / 2, payload.capacity()));
        }
        if (loadSteps > 0 && isAnswered() && 0 == random.nextInt(8))
        {
            send(newNumber());
        }
        final SessionState session = replica.sessions().ofClient(CLIENT_ID);
        if (null == session)
        {
            replica.gate().open(CLIENT_ID);
        }
        else if (!isAnswered())
        {
            repeat(replica, session);
        }
    }

    private void repeat(final Replica replica, final SessionState session)
    {
        new SessionCommandEntryEncoder().wrap(payload, 0)
            .sessionId(session.id()).sequence(sequence).firstUnanswered(sequence);
        int length = SessionCommandEntryEncoder.BLOCK_LENGTH;
        final boolean hasKey = world.has(Feature.KEYS);
        if (hasKey)
        {
            payload.putByte(length, (byte)Integer.BYTES);
            payload.putInt(length + 1, number);
            length += 1 + Integer.BYTES;
        }
        payload.putInt(length, number);
        replica.gate().propose(CLIENT_ID, hasKey ? EntryType.KEYED_COMMAND : EntryType.SESSION_COMMAND, payload, 0,
            length + Integer.BYTES);
    }

    /** The leader that has accepted a command without a session answers it. */
    void onApplied(final EntryHeader header, final int fee)
    {
        acknowledge((int)header.correlationId(), new Result(header.index(), fee));
    }

    /** A member answers the client from what its session keeps. */
    void onRepeated(final SessionState session, final long ofSequence)
    {
        if (sequence != ofSequence || isAnswered())
        {
            return;
        }
        final Verdict verdict = session.verdict(sequence);
        if (Verdict.FAILED == verdict)
        {
            failed.set(number);
            number = 0;
            return;
        }
        Rule.check(Verdict.APPLIED == verdict || Verdict.REPEATED == verdict,
            "a command is applied or fails, and is not " + verdict, 0, number);
        acknowledge(number, new Result(
            session.replyIndex(sequence), session.replyBuffer().getByte(session.replyOffset(sequence))));
        endCommand();
    }

    private void acknowledge(final int ofCommand, final Result result)
    {
        final Result before = acknowledged.put(ofCommand, result);
        Rule.check(null == before || before.equals(result), "a key repeats its result", 0, ofCommand);
    }

    /** With a key, the client may send the command again, as a caller does that has missed the reply. */
    private void endCommand()
    {
        if (world.has(Feature.KEYS) && 0 == random.nextInt(3))
        {
            world.onUsed(Feature.KEYS);
            sequence++;
        }
        else
        {
            number = 0;
        }
    }

    void onRewritten(final Collection<Integer> numbers)
    {
        numbers.forEach(rewritten::set);
    }

    /** Checks the state of a member that is up to date. */
    void check(final ProcedureMember member)
    {
        final Map<Integer, Result> applied = new HashMap<>();
        for (Lineage state = member.accounts.lineage(); null != state.before(); state = state.before())
        {
            Rule.check(null == applied.put(state.call(), new Result(state.index(), state.fee())),
                "a command is applied once", member.id, state.index());
            Rule.check(!failed.get(state.call()),
                "a command whose caller was told that it has failed has changed nothing", member.id, state.index());
        }
        acknowledged.forEach((ofCommand, result) ->
        {
            final Result now = applied.get(ofCommand);
            // The operator has changed the fee of a command, or without a digest has let it fail.
            final boolean isChanged = null == now ? world.has(Feature.NO_DIGEST) : now.index == result.index;
            Rule.check(result.equals(now) || rewritten.get(ofCommand) && isChanged,
                "an acknowledged result stays", member.id, result.index);
        });
    }
}
