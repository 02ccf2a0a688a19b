package io.ukehi.internal.cli.offline;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class IncarnationTest
{
    private static final int[] VOTERS = {4, 5, 6};

    /** A directory that is left from a drill has the drill's incarnation and identity, and a log that would win. */
    @Test
    void shouldKeepAMemberOfADrillApart()
    {
        final long drill = QuorumRecovery.incarnationOf("drill", VOTERS, 1);
        final long real = QuorumRecovery.incarnationOf("real", VOTERS, 1);
        assertNotEquals(drill, real);
        assertTrue(QuorumRecovery.isOf(drill, "drill", VOTERS));
        assertFalse(QuorumRecovery.isOf(drill, "real", VOTERS));
        assertNotEquals(real, QuorumRecovery.incarnationOf("real", VOTERS, 2), "also after the real command on it");
    }
}
