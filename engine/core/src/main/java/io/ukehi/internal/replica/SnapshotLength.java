package io.ukehi.internal.replica;

import io.ukehi.internal.statemachine.CommandApplier;

/**
 * Estimates the length of the next snapshot. The engine knows the length of its own parts. A state machine's size may
 * count far more than it writes, so the last snapshot corrects that. Duty-cycle thread; allocates nothing.
 */
final class SnapshotLength
{
    /** As the state machine counts it; -1 if it does not. */
    long stateSize;
    /** Of the request keys, timers, kept replies and messages. */
    long engineLength;

    private final CommandApplier applier;
    private long frozenSize;
    private long frozenEngineLength;
    private long lastSize;
    private long lastMachineLength;
    private long lastLength;

    SnapshotLength(final CommandApplier applier)
    {
        this.applier = applier;
    }

    void measure()
    {
        stateSize = applier.stateSize();
        engineLength = applier.keys().encodedLength() + applier.timers().encodedLength() +
            applier.pushes().keptBytes() + applier.sessions().memory().keptBytes();
    }

    /** A snapshot has the state that was just measured. */
    void onFrozen()
    {
        frozenSize = Math.max(0, stateSize);
        frozenEngineLength = engineLength;
    }

    /** That snapshot is durable, and has this length. */
    void onDurable(final long length)
    {
        lastSize = frozenSize;
        lastMachineLength = Math.max(0, length - frozenEngineLength);
        lastLength = length;
    }

    long expected()
    {
        final long size = Math.max(0, stateSize);
        return engineLength + (size >= lastSize ? lastMachineLength + size - lastSize :
            (long)((double)lastMachineLength * size / lastSize));
    }

    /** Negative if the state has shrunk since the last snapshot. */
    long growth()
    {
        return expected() - lastLength;
    }
}
