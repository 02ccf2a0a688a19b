package io.ukehi.internal.protocol;

/**
 * The bytes after a client's Subscribe that say which messages of the state machine it wants:
 * <pre>
 *   0        4               8            16
 *  +--------+---------------+------------+-------- - -+
 *  |  kind  | filter offset |     id     |   filter   |
 *  |  i32   |      i32      |    i64     |            |
 *  +--------+---------------+------------+-------- - -+
 *
 *   kind 1  to the session with this id, which must be the client's own
 *        2  of the topic with this id
 *        3  none: the position is an index of the log. The node ends the subscription with the number of the first
 *           message of the topic that this entry or a later one has caused; or, as a position that is gone, with the
 *           index from which on it has all messages
 *        4  as 2, and each piece ends with a record of progress: it has the number 0, and all wanted messages from
 *           before its index are sent. So the client knows where an entry's messages end, and how far a quiet filter is
 *        5  as 1, and each piece ends with a record of progress. Its 8 bytes are the sequence number of the session's
 *           last applied command. The node sends it whenever that rises, so the client can merge replies and messages
 * </pre>
 * Only messages that have the filter's bytes at its offset are sent.
 */
public final class PushRequest
{
    public static final int SESSION = 1;
    public static final int TOPIC = 2;
    public static final int TOPIC_AT_INDEX = 3;
    public static final int TOPIC_WITH_PROGRESS = 4;
    public static final int SESSION_WITH_PROGRESS = 5;

    public static final int KIND_FIELD = 0;
    public static final int FILTER_OFFSET_FIELD = 4;
    public static final int ID_FIELD = 8;
    public static final int FILTER_FIELD = 16;

    /** The longest filter, and the highest offset of a filter, in bytes. */
    public static final int MAX_FILTER_LENGTH = 8192;

    private PushRequest()
    {
    }

    public static boolean isOfSession(final int kind)
    {
        return SESSION == kind || SESSION_WITH_PROGRESS == kind;
    }
}
