package io.ukehi.internal.tcp;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TcpLimitsTest
{
    @Test
    void shouldStayBetween8And128Connections()
    {
        assertEquals(128, TcpLimits.of(Long.MAX_VALUE, Long.MAX_VALUE).connections());
        assertEquals(128, TcpLimits.of(1024, 8192).connections());
        assertEquals(8, TcpLimits.of(1, Long.MAX_VALUE).connections());
        assertEquals(8, TcpLimits.of(Long.MAX_VALUE, 1).connections());
    }

    @ParameterizedTest
    @CsvSource({"256, 65536", "100, 65536", "65536, 1024", "65536, 4096", "256, 1024"})
    void shouldTakeAllOfItsShareAndNoMoreWhenThreadsOrDescriptorsAreFew(final long threads, final long descriptors)
    {
        final TcpLimits limits = TcpLimits.of(threads, descriptors);
        assertTrue(limits.threads(true, true) <= threads / 2);
        assertTrue(limits.descriptors(true, true) <= descriptors / 4);
        final TcpLimits more = new TcpLimits(limits.connections() + 1);
        assertTrue(more.threads(true, true) > threads / 2 || more.descriptors(true, true) > descriptors / 4);
    }

    @Test
    void shouldTakeNothingWhenAMemberHasNoTcpPort()
    {
        assertEquals(0, TcpLimits.MACHINE.threads(false, false));
        assertEquals(0, TcpLimits.MACHINE.descriptors(false, false));
    }
}
