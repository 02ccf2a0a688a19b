package io.ukehi.internal.aeron.socket;

import java.util.function.IntSupplier;

/**
 * The kernel's buffer of a receiving socket, which must hold the windows of its streams while this process is paused.
 * It keeps Aeron's length until somebody asks for more. Owned by the thread that runs the whole driver.
 */
final class ReceiveBuffer
{
    private static final int UNKNOWN = -1;

    private final IntSupplier extension;
    private int length = UNKNOWN;
    private int sharerCount;

    /** @param extension makes the buffer as long as it may be, and returns that length in bytes. */
    ReceiveBuffer(final IntSupplier extension)
    {
        this.extension = extension;
    }

    /** Extends the buffer at the first call. Returns its length. */
    int extend()
    {
        length = UNKNOWN == length ? extension.getAsInt() : length;
        return length;
    }

    /** A stream has come whose window can widen. It counts while it is idle too, because it keeps the room it got. */
    void addSharer()
    {
        sharerCount++;
    }

    void removeSharer()
    {
        sharerCount--;
    }

    /** The widest window of each near stream. Half of the buffer is left to the other streams, and to copies. */
    int share()
    {
        return extend() / 2 / Math.max(1, sharerCount);
    }
}
