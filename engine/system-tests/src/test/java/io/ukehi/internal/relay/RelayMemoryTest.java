package io.ukehi.internal.relay;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.aeron.driver.MediaDriver;
import io.ukehi.internal.relay.RelayMemory.Verdict;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RelayMemoryTest
{
    private static final int MEBIBYTE = 1 << 20;

    private final List<String> log = new ArrayList<>();
    private final MediaDriver.Context driver = new MediaDriver.Context();
    private long free;
    private final RelayMemory memory = new RelayMemory(8 * MEBIBYTE, () -> free * MEBIBYTE, log::add);

    @ParameterizedTest
    @CsvSource({"128, 8192, 0", "64, 1024, 1", "16, 64, 1"})
    void shouldShortenTheStreamsAndWarnOnlyIfTheyDoNotFit(final int freeMiB, final int termKiB, final int warnings)
    {
        free = freeMiB;
        memory.fit(driver);
        free /= 2;
        memory.fit(driver);
        assertEquals(termKiB * 1024, memory.termLength());
        assertEquals(termKiB * 1024, driver.ipcTermBufferLength());
        assertEquals(warnings, log.size());
    }

    @Test
    void shouldRemoveTheStreamsOfEarlierProgramsBeforeItRefusesOne()
    {
        free = 20;
        assertEquals(Verdict.SERVE, memory.admit(9 * MEBIBYTE, 0));
        free = 8;
        assertEquals(Verdict.WAIT, memory.admit(9 * MEBIBYTE, 0));
        assertEquals(Verdict.LAUNCH_AGAIN, memory.admit(9 * MEBIBYTE, RelayMemory.REMOVAL_NS));
        assertTrue(memory.isUsedUp());
        memory.fit(driver);
        assertFalse(memory.isUsedUp());
        assertEquals(Verdict.REFUSE, memory.admit(9 * MEBIBYTE, RelayMemory.REMOVAL_NS));
        assertEquals(Verdict.SERVE, memory.admit(8 * MEBIBYTE, 0));
    }
}
