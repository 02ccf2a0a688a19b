package io.ukehi.internal.bounded;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class OfferLimitTest
{
    private final OfferLimit limit = new OfferLimit(OfferLimit.BURST);
    private long nowNs;

    private long room(final int waiting)
    {
        return limit.room(waiting, () -> nowNs);
    }

    private void pollAfterASecond()
    {
        nowNs += OfferLimit.PERIOD_NS;
        limit.onPoll(nowNs);
    }

    @Test
    void shouldHoldASecondOfWorkWhileRequestsAreLateAndABurstAfterwards()
    {
        limit.onEnded(100);
        assertEquals(OfferLimit.BURST + 100, room(0));
        limit.onWaited(OfferLimit.LATE_NS);
        pollAfterASecond();
        assertEquals(16, room(100));
        assertEquals(0, room(500));
        pollAfterASecond();
        assertEquals(OfferLimit.BURST, room(0));
    }

    @Test
    void shouldYieldOnlyToAProgramThatRepeatsItsOfferWithoutPolling()
    {
        nowNs += 10 * OfferLimit.PERIOD_NS;
        assertEquals(0, room(OfferLimit.BURST));
        pollAfterASecond();
        assertEquals(0, room(OfferLimit.BURST));
        nowNs += OfferLimit.PERIOD_NS;
        assertEquals(OfferLimit.ANY_BURST, room(OfferLimit.BURST));
    }
}
