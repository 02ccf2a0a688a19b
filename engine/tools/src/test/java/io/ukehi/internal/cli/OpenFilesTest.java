package io.ukehi.internal.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class OpenFilesTest
{
    @Test
    void shouldCountTheTcpPortsAsTheManualDoes()
    {
        assertEquals(835, Limits.neededFiles(2, 128));
        assertEquals(100 + 2 * 7 + 4 * 1000 + 1208, Limits.neededFiles(2, 1000));
    }
}
