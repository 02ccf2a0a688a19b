package io.ukehi.internal.snapshot;

import java.util.Locale;

/**
 * Names of a snapshot's files, and which of them contains a chunk.
 * <p>
 * The chunks are in several files, the parts. So a small snapshot takes little room, only the parts in use of a large
 * snapshot are mapped, and a snapshot may exceed 2 GiB. Part 0 holds {@value #FIRST_PART_CHUNKS} chunk. Each later part
 * holds as many chunks as all earlier parts together, but never more than {@value #MAX_PART_LENGTH} bytes.
 */
final class SnapshotFiles
{
    /** Ending of a manifest's name. A snapshot exists if this file does. */
    static final String MANIFEST = ".manifest";

    /** Ending of the name while the snapshot is being received. */
    static final String OFFER = ".offer";

    /** Ending of the name while the manifest is being written. */
    static final String NEW = ".new";

    static final String PART = ".part-";

    /** Ending of the name of a {@link SnapshotNote}. */
    static final String NOTE = ".note";

    /** Beginning of the names of damaged files, which belong to no snapshot. */
    static final String DAMAGED = "damaged-";

    private static final String PREFIX = "snapshot-";
    private static final int FIRST_PART_CHUNKS = 1;
    private static final int MAX_PART_LENGTH = 16 * 1024 * 1024;

    private SnapshotFiles()
    {
    }

    static String stem(final long index, final long term)
    {
        return String.format(Locale.ROOT, "%s%019d-%010d", PREFIX, index, term);
    }

    static String stem(final SnapshotManifest manifest)
    {
        return stem(manifest.index(), manifest.term());
    }

    static String part(final String stem, final int number)
    {
        return String.format(Locale.ROOT, "%s%s%05d", stem, PART, number);
    }

    static boolean isOurs(final String name)
    {
        return name.startsWith(PREFIX);
    }

    /** The part of a name before its ending. */
    static String stemOf(final String name)
    {
        final int end = name.indexOf('.');
        return end < 0 ? name : name.substring(0, end);
    }

    /** Chunks in a part of the greatest length. */
    private static int maxChunks(final int chunkLength)
    {
        return Math.max(1, Integer.highestOneBit(MAX_PART_LENGTH / chunkLength));
    }

    /** Number of chunks in a part. */
    static int chunksIn(final int part, final int chunkLength)
    {
        final int max = maxChunks(chunkLength);
        if (part <= 1)
        {
            return FIRST_PART_CHUNKS;
        }
        return part - 1 >= 31 - Integer.numberOfLeadingZeros(max) ? max : 1 << part - 1;
    }

    /** Number of the first chunk in a part. */
    static int firstChunkOf(final int part, final int chunkLength)
    {
        if (0 == part)
        {
            return 0;
        }
        final int shift = 31 - Integer.numberOfLeadingZeros(maxChunks(chunkLength));
        return part - 1 <= shift ? 1 << part - 1 : (1 << shift) + (part - 1 - shift << shift);
    }

    /** The part that contains a chunk. */
    static int partOf(final int chunk, final int chunkLength)
    {
        if (0 == chunk)
        {
            return 0;
        }
        final int shift = 31 - Integer.numberOfLeadingZeros(maxChunks(chunkLength));
        final int log = 31 - Integer.numberOfLeadingZeros(chunk);
        return log < shift ? log + 1 : (chunk - (1 << shift) >> shift) + shift + 1;
    }
}
