package io.ukehi.internal.settings;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import org.junit.jupiter.api.Test;

/** A time on the command line. */
class TimeTextTest
{
    @Test
    void shouldReadTimesAsPeopleWriteThem()
    {
        assertEquals(100_000_000, TimeText.parse("--max-lag", "100ms"));
        assertEquals(5_000_000_000L, TimeText.parse("--max-lag", " 5 S"));
        assertEquals(120_000_000_000L, TimeText.parse("--max-lag", "2m"));
        assertEquals(86_400_000_000_000L, TimeText.parse("--max-lag", "1d"));
        assertEquals(500_000_000L, TimeText.parse("--max-lag", "PT0.5S"));
        assertEquals(1_500_000_000L, TimeText.parse("--max-lag", "1.5s"));
        assertEquals(250_000_000L, TimeText.parse("--max-lag", "0.250 s"));
        assertEquals(30_000_000_000L, TimeText.parse("--max-lag", ".5m"));
        assertEquals(3L << 29, SettingList.parseNumber("1.5 GiB"));
        assertThrows(IllegalArgumentException.class, () -> TimeText.parse("--max-lag", "1.500ms"));
        assertThrows(IllegalArgumentException.class, () -> TimeText.parse("--max-lag", "999999999.5d"));
        assertThrows(IllegalArgumentException.class, () -> TimeText.parse("--max-lag", "999999999d"));
        assertThrows(IllegalArgumentException.class, () -> TimeText.parse("--max-lag", "pause"));
    }

    @Test
    void shouldAskForTheUnit()
    {
        assertEquals(
            "--max-lag 5 has no unit: write 5ms or 5s",
            assertThrows(IllegalArgumentException.class, () -> TimeText.parse("--max-lag", "5")).getMessage());
    }
}
