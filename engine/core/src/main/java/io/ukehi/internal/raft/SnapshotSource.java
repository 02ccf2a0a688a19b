package io.ukehi.internal.raft;

import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/** The port through which Raft reads the snapshots that a leader sends. Used on the duty-cycle thread. */
public interface SnapshotSource
{
    /** Whether there is a durable snapshot. */
    boolean hasSnapshot();

    /** Opens the newest durable snapshot for one peer; null if there is none, or no room for a reader just now. */
    Stream open();

    /**
     * Whether the newest snapshot fits a peer's full disk, and has entries that the peer lacks. If only a snapshot of
     * the present state would, the call asks for one.
     *
     * @param room      greatest length of the snapshot, in bytes.
     * @param fromIndex first entry that the peer lacks.
     */
    boolean askForFitting(long room, long fromIndex);

    /** Whether a much shorter snapshot can take the place of one that a peer has declined. */
    enum Shorter
    {
        NONE, BEING_WRITTEN, DURABLE
    }

    /** A snapshot that is being sent. It and the log after it are kept until this is closed. */
    interface Stream
    {
        /** Index of the last entry that it contains. */
        long index();

        /** Chunks of it, 1 or more. */
        int chunkCount();

        /** Writes the offer into a buffer that grows; returns its length in bytes. */
        int encodeOffer(MutableDirectBuffer buffer);

        /** Moves to a chunk. Earlier ones are no longer needed, unless this is called again. */
        void seek(int chunk);

        /** Whether a chunk was found damaged, so that the snapshot cannot be sent to its end. */
        boolean isDamaged();

        /** Whether a chunk can be read without waiting for the disk. */
        boolean isReady(int chunk);

        /** The buffer that holds a chunk that is ready. */
        DirectBuffer buffer(int chunk);

        /** Where it begins. */
        int offset(int chunk);

        /** Its length in bytes. */
        int length(int chunk);

        /** Called in each cycle while the peer declines this snapshot. The state may have shrunk since then. */
        Shorter askForShorter();

        /** Ends reading. */
        void close();
    }
}
