package io.ukehi.internal.aeron.offload;

import static io.ukehi.internal.aeron.offload.OffloadLoss.DEVICE;
import static io.ukehi.internal.aeron.offload.OffloadLoss.NARROW_PATH;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OffloadWatchTest
{
    private static final InetAddress HOST = InetAddress.ofLiteral("127.0.0.1");
    private static final IOException REFUSAL = new IOException("Input/output error");

    private final OffloadWatch watch = new OffloadWatch();
    private final List<String> reports = new ArrayList<>();
    private final OffloadWatch.Path path = newPath();

    private OffloadWatch.Path newPath()
    {
        return watch.new Path(error -> reports.add(error.getMessage()));
    }

    @ParameterizedTest
    @CsvSource({"127.0.0.1, 1244, 1184", "::1, 1264, 1184"})
    void shouldNameALengthThatFitsWhenThePathIsOneByteTooNarrow(final String name, final int least, final int fitting)
    {
        final InetAddress host = InetAddress.ofLiteral(name);
        assertNull(DatagramLength.misfit(DatagramLength.DEFAULT, host, 1280));
        assertNull(DatagramLength.misfit(DatagramLength.DEFAULT, host, least));
        path.onRefused(REFUSAL, DatagramLength.DEFAULT, host, least - 1);
        assertTrue(reports.getFirst().contains("-Daeron.mtu.length=" + fitting), reports::toString);
    }

    @Test
    void shouldReportOnceAndRecoverWithTheLastSocketWhenSeveralPathsAreNarrow()
    {
        final OffloadWatch.Path other = newPath();
        for (final OffloadWatch.Path each : List.of(path, other, path))
        {
            each.onRefused(REFUSAL, 1408, HOST, 1420);
        }
        assertEquals(1, reports.size());
        path.clear();
        path.clear();
        assertTrue(watch.has(NARROW_PATH));
        other.clear();
        assertFalse(watch.has(NARROW_PATH));
    }

    @Test
    void shouldBlameTheDeviceOnlyWhenTheKernelRefusesTwiceInARow()
    {
        path.onRefused(REFUSAL, 1216, HOST, UdpOffload.UNKNOWN_MTU);
        path.clear();
        path.onRefused(REFUSAL, 1216, HOST, 1500);
        assertEquals(List.of(), reports);
        assertFalse(watch.has(DEVICE));
        path.onRefused(REFUSAL, 1216, HOST, 1500);
        assertTrue(watch.has(DEVICE));
        assertTrue(reports.getFirst().contains("127.0.0.1 (Input/output error)"), reports::toString);
    }

    @Test
    void shouldDropTheOldCauseWhenASocketIsRefusedForAnother()
    {
        path.onRefused(REFUSAL, 1216, HOST, 1200);
        path.onRefused(REFUSAL, 1216, HOST, 1500);
        assertFalse(watch.has(NARROW_PATH));
        assertTrue(watch.has(DEVICE));
    }
}
