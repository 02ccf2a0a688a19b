package io.ukehi.sim.world;

import io.ukehi.internal.raft.EntryCursor;
import io.ukehi.internal.statemachine.CommandLayout;
import io.ukehi.internal.statemachine.Sessions;
import io.ukehi.sim.FaultKind;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.agrona.collections.LongHashSet;

/**
 * Counts what happens inside a block of commands. A member can handle a block in one step, so an event between two of
 * its commands is easily overlooked. This class finds the blocks in the logs, by the digests of {@link ObservedLog}.
 */
final class BlockEvents
{
    private final SimWorld world;
    /** The commands of sessions that any log has had. */
    private final LongHashSet commands = new LongHashSet();
    /** The entries that are not the last of their frames. */
    private final LongHashSet continued = new LongHashSet();
    /** The committed entries after which something has happened. */
    private final Map<FaultKind, Set<Long>> events = new EnumMap<>(FaultKind.class);
    private long firstSequence;
    private long lastSequence;

    BlockEvents(final SimWorld world)
    {
        this.world = world;
    }

    /** The log of a node has an entry. Its leader's log has it first. */
    void onEntry(final SimNode node, final long digest, final EntryCursor entry)
    {
        if (!CommandLayout.hasCommand(entry.type()) || Sessions.isRelease(entry) || !commands.add(digest))
        {
            return;
        }
        firstSequence = 0 == firstSequence ? entry.sequence() : firstSequence;
        lastSequence = entry.sequence();
        if (entry.restOfFrame() > 0)
        {
            world.hit(FaultKind.COMMAND_IN_BLOCK);
            continued.add(digest);
            world.faults().onBlockAppended(node);
        }
    }

    /** A member is about to get a message of a client. */
    void beforeMessage()
    {
        firstSequence = 0;
    }

    /** Whether the member has appended commands since then. */
    boolean hasTaken()
    {
        return 0 != firstSequence;
    }

    /** The message has had the commands with these sequences. */
    void onTaken(final long first, final long last)
    {
        if (first < firstSequence)
        {
            world.hit(FaultKind.REPETITION_IN_BLOCK);
        }
        if (lastSequence < last)
        {
            world.hit(FaultKind.LIMIT_IN_BLOCK);
        }
    }

    /** Counts an event that has met the entry with this digest, if further commands follow in its block. */
    void onEvent(final FaultKind kind, final long digest)
    {
        if (continued.contains(digest))
        {
            world.hit(kind);
        }
    }

    /** As {@link #onEvent}, for a committed entry. Its digest may not be known before {@link #count()}. */
    void onApplied(final FaultKind kind, final long index)
    {
        events.computeIfAbsent(kind, ignore -> new HashSet<>()).add(index);
    }

    /** Counts the noted events, when the world has come to rest. */
    void count()
    {
        events.forEach((kind, indexes) -> indexes.stream()
            .filter(index -> index > 0 && index < world.invariants().committedIndex())
            .forEach(index -> onEvent(kind, world.invariants().committedDigestAt(index))));
    }

    /** Whether a log would end inside a block with the entry that has this digest. */
    boolean isContinued(final long digest)
    {
        return continued.contains(digest);
    }
}
