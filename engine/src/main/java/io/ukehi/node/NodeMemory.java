package io.ukehi.node;

import io.ukehi.internal.replica.ReplicaLimits;
import io.ukehi.internal.statemachine.Pushes;
import io.ukehi.internal.statemachine.Timers;
import io.ukehi.statemachine.Services;

/**
 * Divides the memory of the process. What a node needs of the direct memory follows from its settings, and the state
 * machine may use the rest. What grows with the number of clients is on the heap, and has a share of it.
 */
final class NodeMemory
{
    /** Leaves a place for the timer {@link Services#SPARE_TIMER_ID}. */
    static final int MAX_TIMER_LIMIT = Services.MAX_TIMERS - 1;

    /** Two for queries of clients, and one for those of the embedding program. */
    private static final int READ_QUEUES = 3;
    /** Buffers through which the node reads its log, each for the longest command. */
    private static final int LOG_READERS = 8;
    /** A snapshot copies the kept replies into one array. */
    private static final long MAX_KEPT_REPLIES_LENGTH = 1 << 30;

    private NodeMemory()
    {
    }

    /** Bytes of direct memory that a node needs without its state machine. */
    static long directLength(final NodeContext context)
    {
        return EmbeddedCommands.ringLength(context.commandQueueLength(), context.maxCommandLength()) +
            Pushes.directLength(context.pushRetention(), context.maxReplyLength()) + context.maxReplyLength() +
            READ_QUEUES * ReplicaLimits.READ_QUEUE_LENGTH_DEFAULT + LOG_READERS * context.maxCommandLength();
    }

    /** Bytes of heap for the replies that all sessions keep. A snapshot needs as much again. */
    static long keptRepliesLength(final NodeContext context)
    {
        return Math.min(MAX_KEPT_REPLIES_LENGTH, heapLength(context) / 4);
    }

    /** Pending timers for which this member has heap, at {@link Timers#MAX_HEAP_LENGTH} bytes each. */
    static int timerLimit(final NodeContext context)
    {
        return 0 != context.timerLimit() ? context.timerLimit() :
            Math.clamp(heapLength(context) / 4 / Timers.MAX_HEAP_LENGTH, 1, MAX_TIMER_LIMIT);
    }

    /** Bytes of heap for the replies that clients have not read yet. */
    static long replyQueuesLength(final NodeContext context)
    {
        return heapLength(context) / 16;
    }

    private static long heapLength(final NodeContext context)
    {
        return Runtime.getRuntime().maxMemory() / context.groups();
    }
}
