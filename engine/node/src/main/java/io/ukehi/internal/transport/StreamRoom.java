package io.ukehi.internal.transport;

import io.ukehi.internal.connection.StreamNeed;

/** Decides whether a member opens another stream to a client. If it says yes, it counts the stream as opened. */
@FunctionalInterface
public interface StreamRoom
{
    boolean take(int termLength, StreamNeed need);
}
