package io.ukehi.internal.observe;

/** The services of an engine that tells a query the time of the state. */
public interface StateTime
{
    /** The cluster time of the last applied entry of any kind. No later command has an earlier time. */
    long stateTimeNs();
}
