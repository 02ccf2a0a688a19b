package io.ukehi.internal.aeron.socket;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Time passes in milliseconds, and passes the end of its range. */
class TailProbeTest
{
    private static final long MS = 1_000_000;
    private static final int FRAME_LENGTH = 96;

    private final TailProbe probe = new TailProbe();
    private long nowNs = Long.MAX_VALUE - 50 * MS;
    private long position;

    @BeforeEach
    void open()
    {
        assertEquals(TailProbe.NEVER, probe.untilProbeNs(position, nowNs));
    }

    /** Sends a frame, and returns the milliseconds of the silence after it in which a probe was sent. */
    private List<Integer> sendAndWait(final int silenceMs)
    {
        final List<Integer> probes = new ArrayList<>();
        position += FRAME_LENGTH;
        for (int ms = 0; ms < silenceMs; ms++, nowNs += MS)
        {
            if (probe.untilProbeNs(position, nowNs) <= 0)
            {
                probe.onProbe(nowNs);
                probes.add(ms);
            }
        }
        return probes;
    }

    private int probesOf(final int frames, final int silenceMs)
    {
        int count = 0;
        for (int i = 0; i < frames; i++)
        {
            count += sendAndWait(silenceMs).size();
        }
        return count;
    }

    @Test
    void shouldProbeForTheFirstLossOfABusyStream()
    {
        probesOf(100, 10);
        assertEquals(0, probesOf(TailProbe.SILENCES_PER_PROBE, 1));
        assertEquals(List.of(4), sendAndWait(200));
    }

    @Test
    void shouldProbeAfterEachRareMessage()
    {
        assertEquals(20, probesOf(20, 1000));
    }

    @Test
    void shouldAddFewDatagramsToASlowStreamWithoutLoss()
    {
        assertEquals(100, probesOf(100 * TailProbe.SILENCES_PER_PROBE, 10), 4);
    }

    @Test
    void shouldProbeEarlyAndBackOffAfterALoss()
    {
        probe.onRequest(0, nowNs);
        assertEquals(List.of(1, 4, 16), sendAndWait(500));
    }

    @Test
    void shouldLeaveLateProbesOfAFarStreamToAeron()
    {
        probe.delayNs = 10 * MS;
        probe.onRequest(0, nowNs);
        assertEquals(List.of(10, 40), sendAndWait(500));
    }

    @Test
    void shouldNotProbeAfterRoutineMessagesEvenOnALossyStream()
    {
        probe.onRequest(0, nowNs);
        probe.onRoutine(FRAME_LENGTH);
        assertEquals(List.of(), sendAndWait(50));
        probe.onRoutine(FRAME_LENGTH);
        position += FRAME_LENGTH;
        assertEquals(List.of(1, 4, 16), sendAndWait(50), "a routine message and another one");
    }

    @Test
    void shouldKeepProbingForAMessageThatARoutineOneFollows()
    {
        probe.onRequest(0, nowNs);
        assertEquals(List.of(1), sendAndWait(2));
        probe.onRoutine(FRAME_LENGTH);
        assertEquals(List.of(2, 14), sendAndWait(50));
    }

    @Test
    void shouldNotTakeACommandForTheCopyOfARoutineMessage()
    {
        probe.onRequest(0, nowNs);
        probe.onRoutine(FRAME_LENGTH);
        assertEquals(TailProbe.NEVER, probe.untilProbeNs(position, nowNs));
        assertEquals(List.of(1, 4, 16), sendAndWait(50));
    }

    @Test
    void shouldPayOnlyForAWhileForASingleLoss()
    {
        probe.onRequest(0, nowNs);
        assertEquals(1000, probesOf(1000, 2));
        nowNs += TailProbe.LOSSY_NS;
        assertEquals(List.of(4), sendAndWait(50));
    }

    @Test
    void shouldSendOneProbeAfterAPauseOfTheThread()
    {
        probe.onRequest(0, nowNs);
        sendAndWait(1);
        nowNs += 50 * MS;
        assertTrue(probe.untilProbeNs(position, nowNs) < 0);
        probe.onProbe(nowNs);
        assertEquals(MS, probe.untilProbeNs(position, nowNs));
    }

    @Test
    void shouldAnswerRepeatedRequestsMoreAndMoreSlowly()
    {
        final List<Long> lingersUs = new ArrayList<>();
        for (int i = 0; i < 8; i++)
        {
            final long lingerNs = probe.onRequest(7, nowNs);
            lingersUs.add(lingerNs / 1000);
            nowNs += lingerNs;
        }
        assertEquals(List.of(500L, 500L, 1000L, 2000L, 4000L, 8000L, 10_000L, 10_000L), lingersUs);
        assertEquals(MS / 2, probe.onRequest(8, nowNs));
    }
}
