package io.ukehi.internal.statemachine;

import io.ukehi.internal.checksum.XxHash64;

/** The messages to one session or of one topic, numbered 1, 2, 3, and so on. */
final class PushStream
{
    /** Its messages go to one session; the id is that of the session. */
    static final int SESSION = 1;

    /** Its messages go to all subscribers of a topic. */
    static final int TOPIC = 2;

    /** In a snapshot, in place of a kind: {@link #lastDropped} of a session. */
    static final int DROPPED = 3;

    final int kind;
    final long id;
    private final long idHash;
    /** Number of the last message, 0 before the first. */
    long last;
    /** Number of the newest dropped message, 0 if there is none. Exact only where numbers have gaps. */
    long lastDropped;
    /** Where the oldest kept message is, or {@link PushPages#NONE}. */
    long firstPosition;
    /** Where the last message is, or was before it was dropped. */
    long lastPosition;

    PushStream(final int kind, final long id, final long last)
    {
        this.kind = kind;
        this.id = id;
        this.idHash = XxHash64.hash(id + kind);
        this.last = last;
    }

    /** Its share of the digest. */
    long digest()
    {
        return XxHash64.hash(idHash + last);
    }
}
