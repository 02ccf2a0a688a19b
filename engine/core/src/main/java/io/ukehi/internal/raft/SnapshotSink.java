package io.ukehi.internal.raft;

import org.agrona.DirectBuffer;

/** The port through which Raft stores a received snapshot. Used on the duty-cycle thread. */
public interface SnapshotSink
{
    /** State of a snapshot that is being received. */
    enum State
    {
        /** None is being received. */
        IDLE,

        /** Chunks of an earlier transfer are still being searched. */
        OPENING,

        /** Chunks are accepted. */
        RECEIVING,

        /** All chunks have arrived, and are being made durable. */
        FINISHING,

        /** It is durable, and waits to be {@link #install installed}. */
        DURABLE
    }

    /**
     * Reads an offer.
     *
     * @return null if the bytes are no offer, or belong to another group.
     */
    Offer read(DirectBuffer buffer, int offset, int length);

    /** A snapshot as it was offered. */
    interface Offer
    {
        /** Index of the last entry that it contains. */
        long index();

        /** Term of that entry. */
        long term();

        /** The configuration that it holds. */
        Configuration configuration();

        /** Whether both are the same snapshot, bit for bit. */
        boolean isSame(Offer other);

        /** Whether a log has the last entry of this snapshot. */
        default boolean isIn(final RaftLog log)
        {
            return log.termAt(index()) == term();
        }
    }

    /**
     * Begins to receive a snapshot, or continues an earlier transfer. Gives up any other one.
     *
     * @return false if that cannot be done at this moment.
     */
    boolean begin(Offer offer);

    /** What is being received; null if nothing is. */
    Offer current();

    /** Its state. */
    State state();

    /** The chunk that is wanted next; all before it are here. */
    int nextChunk();

    /** The first chunk for which there is no room yet. */
    int chunkLimit();

    /**
     * Takes a chunk.
     *
     * @return false if it is not the one wanted next, has no room, or is not valid.
     */
    boolean put(int chunk, DirectBuffer buffer, int offset, int length);

    /**
     * Replaces the state by the durable snapshot, and also the log unless it has the snapshot's last entry (Raft
     * section 7).
     *
     * @return false if that cannot be done at this moment.
     */
    boolean install();

    /** Does not install the durable snapshot, because the log is already past it. */
    void ignore();
}
