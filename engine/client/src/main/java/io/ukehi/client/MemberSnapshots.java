package io.ukehi.client;

/**
 * The snapshots of a member.
 *
 * @param index           the index of the member's newest durable snapshot; 0 if there is none.
 * @param takenBytes      the bytes written so far of the snapshot that the member is taking; {@link #NONE} if it takes
 *                        none.
 * @param sentPercent     progress of the slowest snapshot that it sends, in percent; {@link #NONE} if it sends none.
 * @param receivedPercent progress of the snapshot that it receives, in percent; {@link #NONE} if it receives none.
 * @param loadedPercent   progress of the snapshot that it loads, in percent; {@link #NONE} if it loads none.
 */
public record MemberSnapshots(
    long index, long takenBytes, int sentPercent, int receivedPercent, int loadedPercent)
{
    /** Stands for bytes or percent if there is no such snapshot. */
    public static final int NONE = -1;
}
