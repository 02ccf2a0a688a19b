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

        /** Ends reading. */
        void close();
    }
}
