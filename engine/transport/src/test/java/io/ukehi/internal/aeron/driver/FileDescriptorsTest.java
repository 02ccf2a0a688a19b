package io.ukehi.internal.aeron.driver;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Clients leave descriptors to the log and the peers where a process may open few files. */
class FileDescriptorsTest
{
    private long used;
    private long nowNs;

    /** With 128 clients wanted, in a cluster of three. */
    @ParameterizedTest
    @CsvSource({"100000, 128", "1000, 128", "102, 12", "62, 2", "20, 1", "0, 1"})
    void shouldLimitClients(final long free, final int clients)
    {
        assertEquals(clients, FileDescriptors.clientLimit(free, 2, 128));
    }

    /** A client that keeps trying has a file open in the node, whether the node takes it or not. */
    @ParameterizedTest
    @CsvSource({"100000, 49909", "1000, 409", "102, 18", "62, 8", "20, 7"})
    void shouldLimitClientsThatAreRefused(final long free, final int streams)
    {
        final int limit = FileDescriptors.streamLimit(free, 2, 128);
        assertEquals(streams, limit);
        final long left = free - limit - 2 * FileDescriptors.clientLimit(free, 2, 128);
        assertTrue(free < 100 || left >= 40, () -> "the log may open " + left + " files");
    }

    @Test
    void shouldCountTheTcpPortsAsTheManualDoes()
    {
        assertEquals(835, FileDescriptors.needed(2, 128));
        assertEquals(100 + 2 * 7 + 4 * 1000 + 1208, FileDescriptors.needed(2, 1000));
    }

    private static int takeAll(final FileDescriptors descriptors)
    {
        int count = 0;
        while (count < 1000 && descriptors.take())
        {
            count++;
        }
        return count;
    }

    @Test
    void shouldRefuseClientsBeforeTheLastDescriptorIsTaken()
    {
        final FileDescriptors descriptors = new FileDescriptors(100, () -> used, () -> nowNs);
        used = 40;
        assertEquals(6, takeAll(descriptors));
        used = 58;
        nowNs += FileDescriptors.COUNT_INTERVAL_NS;
        assertEquals(0, takeAll(descriptors));
        // One that has gone gives them back a while later.
        used = 57;
        nowNs += FileDescriptors.COUNT_INTERVAL_NS;
        assertEquals(1, takeAll(descriptors));
    }

    @Test
    void shouldLimitNobodyWhereTheNumberIsNotKnown()
    {
        assertTrue(new FileDescriptors(FileDescriptors.UNKNOWN, () -> 1000, () -> nowNs).take());
    }
}
