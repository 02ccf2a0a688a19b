package io.ukehi.internal.cli.offline;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ukehi.internal.raft.Configuration;
import org.junit.jupiter.api.Test;

class RecoveredLimitsTest
{
    @Test
    void shouldKeepTheLimitsWhenAQuorumIsRecovered()
    {
        final Configuration before =
            Configuration.ofVoters(1, 2, 3).withIdentity(7).withStateLimit(9).withHeapLimits(20, 3000);

        final Configuration after = Configuration.decode(QuorumRecovery.next(before, 1, 1, 2).toBytes());

        assertEquals(Configuration.ofVoters(1, 2).withStateLimit(9).withHeapLimits(20, 3000), after);
    }
}
