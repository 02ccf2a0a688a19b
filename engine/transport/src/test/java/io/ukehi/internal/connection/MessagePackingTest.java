package io.ukehi.internal.connection;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.internal.bounded.BufferPool;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class MessagePackingTest
{
    private static final int PAYLOAD = 1376;
    private static final int GROWN = 128 * 1024;
    private static final int HEAD = 32;

    private final MessagePacking packing = new MessagePacking();

    private int packedLength(final int recordLength)
    {
        int length = HEAD + recordLength;
        while (packing.takes(length, recordLength))
        {
            length += recordLength;
        }
        return length + packing.paddingOf(length);
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
        1376,  131072, 96,   16512, twelve full datagrams
        1376,  131072, 2104, 15136, the padding ends with the datagram
        8160,  131072, 2312, 6968,  long bodies share only one datagram
        1376,  131072, 2000, 16512, short bodies that are longer than a datagram
        1376,  131072, 3000, 3032,  a long record that is longer than a datagram
        1376,  8192,   96,   1376,  a stream that has not grown
        65472, 131072, 96,   16640, datagrams that are longer than a short message
        0,     131072, 96,   128,   a stream that is not open yet
        """)
    void shouldEndAMessage(
        final int payload, final int maxMessage, final int recordLength, final int expected, final String what)
    {
        packing.fit(payload, maxMessage);
        assertEquals(expected, packedLength(recordLength), what);
    }

    @ParameterizedTest
    @ValueSource(ints = {72, PAYLOAD + 8, 7 * PAYLOAD - 8, 12 * PAYLOAD, 12 * PAYLOAD + 8})
    void shouldNotPadAMessageThatIsNotFullOrHasALongBody(final int length)
    {
        packing.fit(PAYLOAD, GROWN);
        assertEquals(0, packing.paddingOf(length));
    }

    @ParameterizedTest
    @ValueSource(ints = {480, 1344, PAYLOAD, 8160})
    void shouldMakeMessagesThatAreAssembledWithoutThePool(final int payload)
    {
        final Arrivals arrivals = new Arrivals();
        final BufferPool pool = new BufferPool(Long.MAX_VALUE);
        final MessageAssembler assembler = new MessageAssembler(arrivals, image -> true, pool, GROWN, Long.MAX_VALUE);
        packing.fit(payload, GROWN);
        for (int recordLength = 8; recordLength <= 2304; recordLength += 24)
        {
            final int length = packedLength(recordLength);
            for (int at = 0; at < length; at += payload)
            {
                final int flags =
                    (0 == at ? MessageAssembler.FIRST : 0) | (at + payload >= length ? MessageAssembler.LAST : 0);
                // For Aeron's own fragments the assembler expects the longest message of the stream.
                assertTrue(assembler.onFragment(
                    1, flags, GROWN, Arrivals.message(length), at, Math.min(payload, length - at)));
                assertEquals(0, pool.lentLength());
            }
            assertEquals(List.of("1:" + length), arrivals.heard);
            arrivals.heard.clear();
        }
    }
}
