package io.ukehi.sim.world;

import io.ukehi.codecs.client.CommandRecordDecoder;
import io.ukehi.codecs.client.ConfirmDecoder;
import io.ukehi.internal.os.DirectBuffers;
import io.ukehi.internal.statemachine.SessionState;
import io.ukehi.sim.environment.Rule;
import io.ukehi.sim.environment.SimClock;
import io.ukehi.statemachine.CommandHeader;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.agrona.DirectBuffer;
import org.agrona.collections.Long2LongHashMap;

/** Knows which {@link Call} each command of each session is, and compares what users are told with what is applied. */
final class Calls
{
    /** The calls of each session, by their numbers. */
    private final Map<Long, NavigableMap<Long, Call>> sessions = new HashMap<>();

    /** By session: its client has said that it has all replies below this number. */
    private final Long2LongHashMap firstUnanswered = new Long2LongHashMap(0);

    static byte[] bytes(final DirectBuffer buffer, final int offset, final int length)
    {
        return DirectBuffers.copyOf(buffer, offset, length);
    }

    /** A client sends a command, for the first time or again. Its bytes are null if the client has withdrawn it. */
    void onSent(final User user, final CommandRecordDecoder record, final long sequence, final byte[] command)
    {
        final long sessionId = record.sessionId();
        firstUnanswered.put(sessionId, Math.max(firstUnanswered.get(sessionId), record.firstUnanswered()));
        checkHandled(user, record.firstUnanswered());
        final boolean isNamed = null != user.namedCalls;
        final NavigableMap<Long, Call> calls =
            sessions.computeIfAbsent(sessionId, id -> isNamed ? user.namedCalls : new TreeMap<>());
        // A named sender continues the sequence of the holder before it.
        if (calls.isEmpty() ? isNamed || 1 == sequence : sequence == calls.lastKey() + 1)
        {
            final Call call = user.takeUnsent(sessionId, command);
            user.check(null != call, "a client sends only commands that it has accepted");
            call.isSent = true;
            calls.put(sequence, call);
        }
        user.check(calls.containsKey(sequence), "a client sends its commands in order");
        final byte[] given = calls.get(sequence).command;
        final boolean hasKey = null != calls.get(sequence).request;
        user.check(null == command ? hasKey : null == given || Arrays.equals(given, command),
            "a client sends a command as its caller gave it");
    }

    /** A program gives up the reply to an unknown command only by going on with its client a second later. */
    private static void checkHandled(final User user, final long firstUnconfirmed)
    {
        if (null == user.namedCalls)
        {
            return;
        }
        for (final Call call : user.namedCalls.headMap(firstUnconfirmed, false).descendingMap().values())
        {
            if (call.isConfirmed)
            {
                return;
            }
            call.isConfirmed = true;
            call.isHandled |= call.unknownNs >= 0 && user.requestedNs - call.unknownNs >= 1_000 * SimClock.MS;
            user.check(null == call.holder || call.isHandled, "a named sender confirms only replies that are handled");
        }
    }

    void onConfirmed(final User user, final ConfirmDecoder confirm)
    {
        checkHandled(user, confirm.firstUnanswered());
        final long sessionId = confirm.sessionId();
        firstUnanswered.put(sessionId, Math.max(firstUnanswered.get(sessionId), confirm.firstUnanswered()));
    }

    /** The call whose command is being applied. */
    Call of(final CommandHeader header)
    {
        return sessions.get(header.sessionId()).get(header.correlationId());
    }

    /** A node has applied a command of a session. */
    Call onApplied(final SimNode node, final CommandHeader header, final byte[] reply)
    {
        final Call call = of(header);
        final long index = header.index();
        Rule.check(0 == call.index || call.index == index, "a session's command is applied at one index",
            node.id(), index);
        Rule.check(index <= call.finalIndex,
            "a command is not applied after its sender has learned that it was not", node.id(), index);
        final SessionState session = node.replica().sessions().get(header.sessionId());
        Rule.check(session.firstUnanswered() <= firstUnanswered.get(session.id()),
            "a reply is kept until its client has it", node.id(), index);
        if (0 == call.index)
        {
            call.index = index;
            call.reply = reply;
            checkOrder(node, sessions.get(header.sessionId()), header.correlationId());
        }
        return call;
    }

    /** What a node applies as it starts again is not seen, so a command may be seen first by a node that is behind. */
    private static void checkOrder(final SimNode node, final NavigableMap<Long, Call> calls, final long sequence)
    {
        final long index = calls.get(sequence).index;
        for (final int step : new int[]{-1, 1})
        {
            long other = sequence + step;
            while (calls.containsKey(other) && 0 == calls.get(other).index)
            {
                other += step;
            }
            Rule.check(!calls.containsKey(other) || (calls.get(other).index - index) * step > 0,
                "a session's commands are applied in order", node.id(), index);
        }
    }
}
