package io.ukehi.benchmarks.cluster;

import static io.ukehi.benchmarks.cluster.AeronTuning.SOCKET_LENGTH;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;

class AeronTuningTest
{
    @Test
    void shouldSpinOnlyWhenEachThreadHasACpu()
    {
        assertFalse(flags(14).toString().contains("=spin"));
        assertTrue(flags(16).containsAll(
            List.of("-Daeron.threading.mode=SHARED", "-Daeron.shared.idle.strategy=spin")));
        assertTrue(flags(24).containsAll(
            List.of("-Daeron.threading.mode=DEDICATED", "-Daeron.sender.idle.strategy=spin")));
    }

    @Test
    void shouldNarrowTheWindowWhenTheKernelLimitsTheBuffer()
    {
        final AeronTuning tuning = new AeronTuning(3, 2, 212_992, SOCKET_LENGTH);

        assertTrue(tuning.isLimitedByKernel());
        assertTrue(tuning.flags(8192, List.of()).contains("-Daeron.rcv.initial.window.length=212992"));
    }

    @Test
    void shouldPreferTheUsersPropertiesForAeron()
    {
        final List<String> flags = flags(2, "-Daeron.mtu.length=16k", "-Daeron.other=a=b", "-Dukehi.other=1");

        assertEquals(List.of("-Daeron.mtu.length=16k", "-Daeron.other=a=b"),
            flags.stream().filter(flag -> flag.contains("aeron.mtu") || flag.contains("other")).toList());
    }

    @Test
    void shouldSendNoLongerDatagramsOnTheControlStreams()
    {
        assertTrue(flags(2).containsAll(List.of("-Daeron.mtu.length=1408", "-Daeron.archive.control.mtu.length=1408",
            "-Daeron.cluster.consensus.channel=aeron:udp?term-length=64k|mtu=1408")));
    }

    private static List<String> flags(final int cpus, final String... chosen)
    {
        return new AeronTuning(3, cpus, SOCKET_LENGTH, SOCKET_LENGTH).flags(1408, List.of(chosen));
    }
}
