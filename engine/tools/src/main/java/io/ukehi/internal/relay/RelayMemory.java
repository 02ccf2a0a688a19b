package io.ukehi.internal.relay;

import io.aeron.driver.MediaDriver;
import io.aeron.logbuffer.FrameDescriptor;
import io.aeron.logbuffer.LogBufferDescriptor;
import io.ukehi.internal.aeron.SharedMemory;
import io.ukehi.internal.aeron.driver.ClientDriver;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * The budget of the relay's own media driver. A stream takes its shared memory as it is used, and the operating system
 * kills a process that writes to full shared memory. So a program is served only if its streams can grow to their whole
 * length. An external driver has no budget, as with a member.
 */
final class RelayMemory
{
    /** What the relay does with a program that wants to attach. */
    enum Verdict
    {
        SERVE, WAIT, LAUNCH_AGAIN, REFUSE
    }

    static final String ADVICE = "Give a container more shared memory (--shm-size), or name another --aeron-dir";

    /** The driver removes closed streams within this time. It keeps those of a killed program for a minute. */
    static final long REMOVAL_NS = TimeUnit.SECONDS.toNanos(3);
    private static final long MEBIBYTE = 1 << 20;
    /** Control, commands and replies. */
    private static final int STREAMS = 3;

    private final LongSupplier usableLength;
    private final Consumer<String> log;
    private int termLength;
    private boolean isTermLengthChosen;
    /** Whether the present driver may have streams of earlier programs. */
    private boolean hasServed;

    RelayMemory(final int wantedTermLength, final LongSupplier usableLength, final Consumer<String> log)
    {
        this.usableLength = usableLength;
        this.log = log;
        termLength = wantedTermLength;
    }

    /** Of the replies, and of a program's streams unless it chooses another. */
    int termLength()
    {
        return termLength;
    }

    /** Later drivers get the first one's term length, so that a message that could pass once always can. */
    void fit(final MediaDriver.Context driver)
    {
        if (!isTermLengthChosen)
        {
            isTermLengthChosen = true;
            chooseTermLength();
        }
        hasServed = false;
        driver.ipcTermBufferLength(termLength);
    }

    /** The relay's client has a driver too, mostly in the same memory. */
    private void chooseTermLength()
    {
        final long usable = usableLength.getAsLong();
        final long fixed = SharedMemory.driverLength(1) + ClientDriver.NEEDED_LENGTH;
        final long needed = fixed + STREAMS * streamLength(termLength);
        if (usable < needed)
        {
            // A program that attaches again should not have to wait for the removal of its old streams.
            while (termLength > LogBufferDescriptor.TERM_MIN_LENGTH &&
                usable < fixed + 2 * STREAMS * streamLength(termLength))
            {
                termLength /= 2;
            }
            log.accept("may come to need " + Math.ceilDiv(needed, MEBIBYTE) + " MiB of shared memory, and only " +
                usable / MEBIBYTE + " MiB are free. So its streams carry messages of at most " +
                FrameDescriptor.computeMaxMessageLength(termLength) + " bytes. " + ADVICE);
        }
    }

    static long streamLength(final int termLength)
    {
        return LogBufferDescriptor.computeLogLength(termLength, LogBufferDescriptor.PAGE_MIN_SIZE);
    }

    /**
     * @param length   of the program's three streams.
     * @param waitedNs since the first verdict about this program.
     */
    Verdict admit(final long length, final long waitedNs)
    {
        // Streams of earlier programs must leave room for the client's streams to grow.
        final long spare = hasServed ? Math.min(length, ClientDriver.NEEDED_LENGTH * 3 / 4) : 0;
        if (usableLength.getAsLong() >= length + spare)
        {
            hasServed = true;
            return Verdict.SERVE;
        }
        return waitedNs < REMOVAL_NS ? Verdict.WAIT : hasServed ? Verdict.LAUNCH_AGAIN : Verdict.REFUSE;
    }

    /** Whether earlier programs have left so little that the driver would not even open the next one's streams. */
    boolean isUsedUp()
    {
        return hasServed && usableLength.getAsLong() < streamLength(termLength);
    }

    String describeLack(final long length)
    {
        return "the program's streams may come to need " + Math.ceilDiv(length, MEBIBYTE) +
            " MiB of shared memory, and " + usableLength.getAsLong() / MEBIBYTE + " MiB are free";
    }
}
