package io.ukehi.internal.aeron.stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.internal.connection.StreamNeed;
import io.ukehi.internal.connection.TermLengths;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ClientStreamsTest
{
    private static final int MIB = 1024 * 1024;
    private static final int LIMIT = 200 * MIB;
    private static final int DRIVER_LENGTH = 10 * MIB;
    private static final int PLACES = 128;
    private static final long SECOND_NS = 1_000_000_000L;

    private final List<String> reports = new ArrayList<>();
    private final ClientStreams streams = new ClientStreams(LIMIT, DRIVER_LENGTH, PLACES, 64 * MIB, reports::add);
    private long mappedLength = DRIVER_LENGTH;
    private long nowNs;
    private int lastStream;

    /** Opens streams to clients until one is refused. Each has its file before the next one comes. */
    private int fill(final int termLength, final StreamNeed need)
    {
        int count = 0;
        for (nowNs += SECOND_NS; streams.take(termLength, need, mappedLength, nowNs); nowNs += SECOND_NS)
        {
            mappedLength += TermLengths.streamLength(termLength);
            count++;
        }
        return count;
    }

    private boolean admit(final int termLength, final int streamCount)
    {
        if (!streams.admits(++lastStream, "host:1", termLength, StreamNeed.CLIENT, streamCount, mappedLength, nowNs))
        {
            return false;
        }
        streams.onAccepted(lastStream, termLength);
        mappedLength += TermLengths.streamLength(termLength);
        return true;
    }

    @Test
    void shouldLeaveRoomForEachGreaterNeed()
    {
        assertTrue(fill(MIB, StreamNeed.GROWTH) > 0);
        assertEquals(List.of(), reports);
        assertTrue(fill(TermLengths.LONG, StreamNeed.CLIENT) > 0);
        assertTrue(fill(TermLengths.SHORT, StreamNeed.CLIENT) >= 200);
        assertEquals(
            ClientStreams.SPARE_STREAMS - ClientStreams.OPERATOR_STREAMS, fill(TermLengths.SHORT, StreamNeed.NEWCOMER));
        assertEquals(ClientStreams.OPERATOR_STREAMS, fill(TermLengths.SHORT, StreamNeed.OPERATOR));
        assertTrue(mappedLength - DRIVER_LENGTH <= LIMIT);
        assertEquals(4, streams.refusedCount());
        assertTrue(reports.getFirst().contains("--shm-size"), reports::toString);
    }

    @Test
    void shouldKeepWhatItHasLentFromTheClients()
    {
        assertFalse(streams.lend(LIMIT - MIB));
        assertTrue(streams.lend(LIMIT / 2));
        fill(TermLengths.LONG, StreamNeed.CLIENT);
        fill(TermLengths.SHORT, StreamNeed.OPERATOR);
        assertTrue(mappedLength - DRIVER_LENGTH <= LIMIT / 2);
        streams.lend(0);
        assertTrue(fill(TermLengths.SHORT, StreamNeed.CLIENT) > 0);
    }

    @Test
    void shouldCountStreamsThatHaveNoFileYet()
    {
        int count = 0;
        while (streams.take(TermLengths.LONG, StreamNeed.CLIENT, mappedLength, nowNs))
        {
            assertTrue(++count * TermLengths.streamLength(TermLengths.LONG) <= LIMIT);
        }
        assertTrue(count > 0);
    }

    @Test
    void shouldNotRefuseTheRepeatedRequestOfAStreamThatItHasAccepted()
    {
        assertTrue(admit(TermLengths.LONG, 0));
        assertTrue(streams.admits(lastStream, "host:1", TermLengths.LONG, StreamNeed.CLIENT, 0, 2 * LIMIT, nowNs));
    }

    @Test
    void shouldLimitStreamsThatComeAndGoQuickly()
    {
        for (int i = ClientStreams.SPARE_STREAMS; i < ClientStreams.streamsFor(PLACES); i++)
        {
            assertTrue(admit(TermLengths.SHORT, 0));
        }
        assertFalse(admit(TermLengths.SHORT, 0));
        nowNs += 10 * SECOND_NS;
        assertTrue(admit(TermLengths.SHORT, 0));
    }

    @Test
    void shouldNotCountTheStreamsOfMembersAsThoseOfClients()
    {
        streams.onMembersStreams(LIMIT);
        mappedLength += LIMIT;
        assertTrue(admit(TermLengths.LONG, 0));
        streams.onMembersStreams(-LIMIT);
        assertFalse(admit(TermLengths.SHORT, 0));
    }

    @Test
    void shouldRefuseVeryLongTermsAndVeryManyStreamsAndSayWhyOnceAMinute()
    {
        assertFalse(admit(1024 * MIB, 0));
        assertFalse(admit(TermLengths.SHORT, ClientStreams.streamsFor(PLACES)));
        nowNs += 60 * SECOND_NS;
        assertFalse(admit(TermLengths.SHORT, ClientStreams.streamsFor(PLACES)));

        assertEquals(2, reports.size());
        assertTrue(reports.getFirst().contains("from host:1") && reports.getFirst().contains("client.term.length"));
        assertTrue(reports.getLast().contains("ukehi.session.limit"));
    }
}
