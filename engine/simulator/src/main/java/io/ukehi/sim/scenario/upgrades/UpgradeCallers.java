package io.ukehi.sim.scenario.upgrades;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.ukehi.codecs.client.Consistency;
import io.ukehi.codecs.entry.CommandEntryDecoder;
import io.ukehi.codecs.entry.SessionCommandEntryEncoder;
import io.ukehi.internal.protocol.EntryType;
import io.ukehi.internal.replica.Replica;
import io.ukehi.internal.statemachine.SessionState;
import io.ukehi.sim.SimRandom;
import io.ukehi.sim.stepped.SteppedMember;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The callers of {@link Upgrades}: a program in each member that reads and writes, and a client with a session and
 * request keys, which repeats its commands at each leader until they have outcomes. It sends some in a
 * {@linkplain Runs run}, so that members meet a bug, or pass over a call, in its middle.
 */
final class UpgradeCallers
{
    private static final long CLIENT_ID = 1;
    private static final long NO_SESSION = -1;
    private static final int NONE = -1;
    private static final int KEYS = 4;

    private record Proposal(long index, long term)
    {
    }

    /** @param key {@link #NONE} for a command without one. */
    private record Command(int kind, int key)
    {
    }

    private final Upgrades world;
    private final SimRandom random;
    private final double rate;
    private final int kinds;
    private final UnsafeBuffer payload = new UnsafeBuffer(new byte[64]);
    private final List<Proposal> proposals = new ArrayList<>();
    /** The client's commands that have no outcome yet, by their sequences. */
    private final NavigableMap<Long, Command> open = new TreeMap<>();
    private long sequence;

    UpgradeCallers(final Upgrades world, final SimRandom random)
    {
        this.world = world;
        this.random = random;
        rate = random.between(3, 30) / 100.0;
        kinds = random.between(Ledger.PLAIN, 30);
    }

    /** The client begins its next command. */
    void send(final int kind)
    {
        send(kind, !world.isCalm && random.nextBoolean());
    }

    private void send(final int kind, final boolean hasKey)
    {
        open.put(++sequence, new Command(kind, hasKey ? kind * KEYS + random.nextInt(KEYS) : NONE));
    }

    boolean isAnswered()
    {
        return open.isEmpty();
    }

    void act(final UpgradeMember member)
    {
        final Replica replica = member.replica;
        if (0 == random.nextInt(3))
        {
            replica.query(0, 0, Consistency.STALE, Long.MAX_VALUE, payload, 0, 0);
        }
        if (!member.isLeader())
        {
            return;
        }

        if (!world.isCalm && random.chance(rate))
        {
            propose(replica);
        }
        if (!world.isCalm && isAnswered() && random.chance(rate))
        {
            final boolean haveKeys = random.nextBoolean();
            for (int left = random.nextBoolean() ? 1 : SteppedMember.SESSIONS.replyLimit(); left > 0; left--)
            {
                send(random.nextInt(kinds), haveKeys);
            }
        }
        final SessionState session = replica.sessions().ofClient(CLIENT_ID);
        if (null == session)
        {
            replica.gate().open(CLIENT_ID);
        }
        else
        {
            // The gate may answer a repetition at once, which ends the command.
            new TreeMap<>(open).forEach((number, command) -> repeat(replica, session, number, command));
        }
    }

    private void propose(final Replica replica)
    {
        payload.putLong(CommandEntryDecoder.sessionIdEncodingOffset(), NO_SESSION, LITTLE_ENDIAN);
        payload.putLong(CommandEntryDecoder.correlationIdEncodingOffset(), proposals.size(), LITTLE_ENDIAN);
        payload.putByte(CommandEntryDecoder.BLOCK_LENGTH, (byte)random.nextInt(kinds));
        final long index = replica.propose(payload, 0, CommandEntryDecoder.BLOCK_LENGTH + 1);
        proposals.add(new Proposal(index, replica.raft().term()));
    }

    private void repeat(final Replica replica, final SessionState session, final long number, final Command command)
    {
        final int key = command.key;
        new SessionCommandEntryEncoder().wrap(payload, 0)
            .sessionId(session.id()).sequence(number).firstUnanswered(open.firstKey());
        int length = SessionCommandEntryEncoder.BLOCK_LENGTH;
        if (NONE != key)
        {
            payload.putByte(length++, (byte)1);
            payload.putByte(length++, (byte)key);
        }
        payload.putByte(length++, (byte)command.kind);
        final int type = NONE == key ? EntryType.SESSION_COMMAND : EntryType.KEYED_COMMAND;
        replica.gate().propose(CLIENT_ID, type, payload, 0, length);
    }

    void onEnded(final UpgradeMember member, final long sessionId, final long correlationId)
    {
        if (NO_SESSION != sessionId && member.isLeader())
        {
            open.remove(correlationId);
        }
    }

    void onSuperseded(final UpgradeMember member, final long sessionId, final long correlationId)
    {
        if (NO_SESSION == sessionId)
        {
            final Proposal proposal = proposals.get((int)correlationId);
            member.rules.check(!member.rules.ledger.failed.containsKey(proposal.index) ||
                member.replica.log().termAt(proposal.index) != proposal.term,
                "a command that fails has an outcome of its own", proposal.index);
        }
    }
}
