package io.ukehi.sim.world;

import io.ukehi.internal.raft.EntryCursor;
import io.ukehi.internal.statemachine.CommandLayout;
import io.ukehi.sim.FaultKind;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.collections.LongHashSet;

/**
 * Counts what happens inside a <b>run</b>: a session's consecutive commands with the same type, term, time and
 * confirmation. A member can handle a run in one step, so an event between two of its commands is easily overlooked.
 * This class finds the runs in the logs, by the digests of {@link ObservedLog}, and needs no help from the members.
 */
final class Runs
{
    private record Head(int type, long term, long timeNs, long sessionId, long sequence, long firstUnanswered)
    {
        Head next()
        {
            return new Head(type, term, timeNs, sessionId, sequence + 1, firstUnanswered);
        }
    }

    private final SimWorld world;
    /** The commands of sessions that any log has had. */
    private final Long2ObjectHashMap<Head> commands = new Long2ObjectHashMap<>();
    /** The entries whose run has gone on in any log. */
    private final LongHashSet continued = new LongHashSet();
    /** The committed entries after which something has happened. */
    private final Map<FaultKind, Set<Long>> events = new EnumMap<>(FaultKind.class);
    private Head newest;

    Runs(final SimWorld world)
    {
        this.world = world;
    }

    /** The log of a node has an entry, after one with another digest. Its leader's log has it first. */
    void onEntry(final SimNode node, final long previousDigest, final long digest, final EntryCursor entry)
    {
        if (!CommandLayout.hasCommand(entry.type()) || commands.containsKey(digest))
        {
            return;
        }
        newest = new Head(entry.type(), entry.term(), entry.clusterTimeNs(),
            entry.senderId(), entry.sequence(), entry.firstUnanswered());
        commands.put(digest, newest);
        final Head previous = commands.get(previousDigest);
        if (null != previous && newest.equals(previous.next()))
        {
            world.hit(FaultKind.COMMAND_IN_RUN);
            continued.add(previousDigest);
            world.faults().onRunAppended(node);
        }
    }

    /** A number that rises whenever a leader appends a command of a session. */
    int commandCount()
    {
        return commands.size();
    }

    /** A leader has just appended commands of a message whose last command has this sequence. */
    void onTaken(final long lastSequence)
    {
        if (newest.sequence < lastSequence)
        {
            world.hit(FaultKind.LIMIT_IN_RUN);
        }
    }

    /** Counts an event if the log that it has met ends inside a run, with the entry that has this digest. */
    void onEndOfLog(final FaultKind kind, final long digest)
    {
        if (continued.contains(digest))
        {
            world.hit(kind);
        }
    }

    /** Notes an event after a committed entry. Only {@link #count()} knows whether a run goes on there. */
    void onApplied(final FaultKind kind, final long index)
    {
        events.computeIfAbsent(kind, ignore -> new HashSet<>()).add(index);
    }

    /** Counts the noted events, when the world has come to rest. */
    void count()
    {
        events.forEach((kind, indexes) -> indexes.stream().filter(this::isContinued).forEach(index -> world.hit(kind)));
    }

    private boolean isContinued(final long index)
    {
        final Head head = index > 0 && index < world.invariants().committedIndex() ? committedAt(index) : null;
        return null != head && head.next().equals(committedAt(index + 1));
    }

    private Head committedAt(final long index)
    {
        return commands.get(world.invariants().committedDigestAt(index));
    }
}
