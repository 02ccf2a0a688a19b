package io.ukehi.internal.statemachine;

import io.ukehi.statemachine.SnapshotTask;

/** A snapshot task that waits for another thread, so that its own class says nothing about a stall. */
public interface DelegatedTask extends SnapshotTask
{
    /** Says for an operator what the other thread is doing. */
    String place();

    /** A number that changes while the other thread writes. */
    long progress();
}
