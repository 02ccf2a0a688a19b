package io.ukehi.internal.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ukehi.internal.consensus.Readiness;
import org.junit.jupiter.api.Test;

class LagLimitTest
{
    private static final long MS = 1_000_000;

    private final LagLimit limit = new LagLimit();
    private final Readiness follower = new Readiness();
    private final PendingProposals pending = new PendingProposals(1_000, 1_000_000);

    private long limitAt(final long appliedIndex)
    {
        return limit.onCycle(follower, 125 * MS, appliedIndex, pending);
    }

    @Test
    void shouldAcceptWhatTheFollowerCanApplySoon()
    {
        follower.set(500, 1_000);
        assertEquals(115, limitAt(510));
        follower.set(500, 1);
        assertEquals(2, limitAt(500));
        assertEquals(Long.MAX_VALUE, limit.onCycle(null, 125 * MS, 90_000, pending));
    }

    @Test
    void shouldGoOnAtHalfThePaceOfAFollowerThatIsFarBehind()
    {
        follower.set(500, 1_000);
        assertEquals(0, limitAt(90_000));
        follower.set(520, 1_000);
        assertEquals(10, limitAt(90_000));
        pending.add(90_001, 1, 7, 1, 4, 32);
        assertEquals(10, limitAt(90_000), "four are in flight");
        assertEquals(10, limitAt(95_000), "the entries of timers use up nothing");
        follower.set(50_000, 1_000);
        assertEquals(4 + 62, limitAt(95_000), "a rest earns no long burst");
    }
}
