package io.ukehi.internal.aeron.socket;

import java.util.concurrent.TimeUnit;

/**
 * Decides when a publication repeats where it ends. A receiver notices a lost datagram only by a later one, and Aeron
 * sends its next heartbeat after 100 ms. So a stream that falls silent gets an early heartbeat, a <b>probe</b>, as in
 * TCP (RFC 8985).
 * <p>
 * Aeron acknowledges nothing, so a sender cannot tell which silence needs a probe. It goes by what it has seen:
 * <ul>
 *   <li>A stream is <b>lossy</b> for five minutes after its receiver has asked for a lost datagram. It then probes
 *   after one, four and sixteen times the delay.</li>
 *   <li>Any other stream probes once, after four times the delay, and only after one silence in 32. A busy stream is
 *   seldom silent for so long, and therefore has a probe ready for its first loss. So has one that sends less than once
 *   a second.</li>
 *   <li>Nobody waits for a <b>routine</b> message, such as the heartbeat of an idle leader. It gets no probe.</li>
 * </ul>
 * Owned by the driver's thread; allocates nothing. Times are in nanoseconds.
 */
public final class TailProbe
{
    /** Result of {@link #untilProbeNs}. */
    static final long NEVER = Long.MAX_VALUE;

    /** The delay of a near stream. A thread that waits for sockets cannot sleep for a shorter time. */
    static final long NEAR_DELAY_NS = TimeUnit.MILLISECONDS.toNanos(1);

    static final int SILENCES_PER_PROBE = 32;
    static final long LOSSY_NS = TimeUnit.MINUTES.toNanos(5);

    private static final int BACKOFF = 4;
    private static final int LOSSY_PROBES = 3;
    private static final int MAX_SAVED_PROBES = 4;
    private static final long RARE_NS = TimeUnit.SECONDS.toNanos(1);
    /** From then on Aeron's own heartbeats do the same. */
    private static final long HEARTBEAT_NS = TimeUnit.MILLISECONDS.toNanos(100);
    /** Aeron's own time between two copies of a lost datagram. */
    private static final long MAX_LINGER_NS = TimeUnit.MILLISECONDS.toNanos(10);

    /** The time that the first probe of a lossy stream waits. */
    long delayNs = NEAR_DELAY_NS;
    private long position = -1;
    private long routineLength;
    /** When the last message was sent for which somebody waits. */
    private long sentNs;
    /** The silence after which the next probe is due, and how many may still follow. */
    private long waitNs;
    private int probesLeft;
    private int savedSilences = MAX_SAVED_PROBES * SILENCES_PER_PROBE;
    private boolean isLossy;
    /** The gap for which the receiver has asked last, and when it first did. */
    private long gap = -1;
    private long gapNs;

    boolean isLossy()
    {
        return isLossy;
    }

    /** So many bytes of routine messages were sent. */
    void onRoutine(final int length)
    {
        routineLength += length;
    }

    /**
     * Called whenever the publication has nothing to send.
     *
     * @param sentPosition up to which it has sent.
     * @return the time until the next probe, or {@link #NEVER}. For 0 or less, the caller must send one.
     */
    long untilProbeNs(final long sentPosition, final long nowNs)
    {
        if (sentPosition != position)
        {
            if (position >= 0 && sentPosition - position > routineLength)
            {
                onSilence(nowNs);
            }
            position = sentPosition;
        }
        // That also forgets copies of lost messages, which do not move the position.
        routineLength = 0;
        return 0 == probesLeft || waitNs >= HEARTBEAT_NS ? NEVER : sentNs + waitNs - nowNs;
    }

    private void onSilence(final long nowNs)
    {
        final int earned = nowNs - sentNs >= RARE_NS ? SILENCES_PER_PROBE : 1;
        savedSilences = Math.min(savedSilences + earned, MAX_SAVED_PROBES * SILENCES_PER_PROBE);
        isLossy &= nowNs - gapNs < LOSSY_NS;
        sentNs = nowNs;
        waitNs = isLossy ? delayNs : BACKOFF * delayNs;
        probesLeft = isLossy ? LOSSY_PROBES : savedSilences >= SILENCES_PER_PROBE ? 1 : 0;
    }

    /** The probe that was due is sent. A thread that was held up does not send the overdue ones in a row. */
    void onProbe(final long nowNs)
    {
        savedSilences = Math.max(0, savedSilences - SILENCES_PER_PROBE);
        probesLeft--;
        waitNs = Math.max(BACKOFF * waitNs, nowNs - sentNs + delayNs);
    }

    /**
     * The receiver asks for what it lacks.
     *
     * @param newGap any number that names the beginning of the gap.
     * @return for how long the publication ignores further requests for this gap. That doubles with each copy, so a
     *         lost copy costs little, and a receiver that asks too early gets few.
     */
    long onRequest(final long newGap, final long nowNs)
    {
        if (newGap != gap)
        {
            gap = newGap;
            gapNs = nowNs;
            isLossy = true;
        }
        return Math.min(MAX_LINGER_NS, Math.max(delayNs / 2, nowNs - gapNs));
    }
}
