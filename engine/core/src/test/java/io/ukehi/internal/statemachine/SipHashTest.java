package io.ukehi.internal.statemachine;

import java.util.HexFormat;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.junit.jupiter.api.Assertions.assertEquals;

class SipHashTest
{
    /** The vectors of the paper and its reference code: secret and message are the bytes 0, 1, 2, and so on. */
    @ParameterizedTest
    @CsvSource({"0, 726fdb47dd0e0e31", "1, 74f839c593dc67fd", "8, 93f5f5799a932462", "15, a129ca6149be45e5"})
    void shouldGiveThePublishedHashes(final int length, final String expected)
    {
        final UnsafeBuffer message = new UnsafeBuffer(new byte[1 + length]);
        for (int i = 0; i < length; i++)
        {
            message.putByte(1 + i, (byte)i);
        }
        final SipHash hash = new SipHash(0x0706_0504_0302_0100L, 0x0F0E_0D0C_0B0A_0908L);
        assertEquals(expected, HexFormat.of().toHexDigits(hash.hash(message, 1, length)));
    }
}
