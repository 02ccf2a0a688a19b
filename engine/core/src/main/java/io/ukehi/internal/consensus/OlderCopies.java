package io.ukehi.internal.consensus;

import io.ukehi.internal.raft.Introduction;

/** Receives what introductions say about this node's directory, which may be an older copy of itself. */
interface OlderCopies
{
    /** Whether this node may have lost entries. It tells the others. */
    boolean isDoubtful();

    /** Whether this node's directory is known to be a copy, and the node has not learned the term yet. */
    boolean isCopyWithoutTerm();

    /** Whether this node has no entries, and knows of no earlier ones. */
    boolean isNew();

    /** A peer knows a run id that this directory never had. Returns false if everything was in doubt already. */
    boolean onOlderCopy();

    /** A leader says that this node has started without entries that it had acknowledged. True if that is news. */
    boolean onShortLog();

    /**
     * A peer has sent an introduction after this node's start.
     *
     * @param hasKeptRunning whether the sender has the run id that this directory knew before.
     */
    void onAnswer(int fromId, Introduction said, boolean hasKeptRunning);
}
