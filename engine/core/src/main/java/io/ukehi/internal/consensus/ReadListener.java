package io.ukehi.internal.consensus;

import io.ukehi.internal.raft.RaftListener;

/** Receives the answers to this node's own requests for a read index. */
interface ReadListener
{
    /** Requests up to a ticket are answered; see {@link RaftListener#onReadIndex}. */
    void onConfirmed(long ticket, long index, long sinceNs);
}
