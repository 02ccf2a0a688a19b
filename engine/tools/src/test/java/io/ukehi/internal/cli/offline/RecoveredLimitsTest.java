package io.ukehi.internal.cli.offline;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ukehi.internal.raft.Configuration;
import org.junit.jupiter.api.Test;

class RecoveredLimitsTest
{
    @Test
    void shouldKeepTheLimitsOfTimersAndRepliesWhenAQuorumIsRecovered()
    {
        final Configuration before = Configuration.ofVoters(1, 2, 3).withIdentity(7).withHeapLimits(20, 3000);

        final Configuration after = Configuration.decode(QuorumRecovery.next(before, 1, 1, 2).toBytes());

        assertEquals(Configuration.ofVoters(1, 2).withHeapLimits(20, 3000), after);
    }
}
