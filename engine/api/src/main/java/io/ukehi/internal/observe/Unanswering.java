package io.ukehi.internal.observe;

/** Marks the services of a state machine that only a log subscriber feeds. Their results are not the engine's. */
public interface Unanswering
{
}
