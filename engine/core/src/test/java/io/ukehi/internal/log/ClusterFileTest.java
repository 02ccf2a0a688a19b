package io.ukehi.internal.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.sim.SimDisk;
import org.junit.jupiter.api.Test;

/** What a directory remembers of its cluster is there after a power cut, and damage to it is survived. */
class ClusterFileTest
{
    private SimDisk disk = new SimDisk();

    private ClusterFile reopen()
    {
        disk = disk.afterPowerCut(new java.util.Random(1));
        return ClusterFile.open(disk);
    }

    @Test
    void shouldRememberOverAPowerCut()
    {
        final ClusterFile file = ClusterFile.open(disk);
        assertEquals(0, file.identity());
        file.foundIdentity(-1);
        file.beginRun(1, 11);
        file.runIdOf(2, 22, 4);
        file.runIdOf(3, 33, 5);
        file.runIdOf(2, 23, 5);
        final ClusterFile found = reopen();
        assertEquals(-1, found.foundIdentity());
        assertEquals(1, found.runNumber());
        assertEquals(11, found.ownRunId(1));
        assertEquals(23, found.runIdOf(2));
        assertEquals(5, found.runNumberOf(2));
        assertEquals(33, found.runIdOf(3));
        assertEquals(0, found.runIdOf(4));
        found.identity(7);
        assertEquals(7, reopen().identity());
        assertEquals(0, reopen().foundIdentity());
    }

    @Test
    void shouldKeepTheLatestRunIdsAndMembers()
    {
        final ClusterFile file = ClusterFile.open(disk);
        for (int i = 1; i <= 40; i++)
        {
            file.beginRun(i, 100 + i);
            file.runIdOf(i, 200 + i, i);
        }
        assertEquals(0, file.ownRunId(13));
        assertEquals(114, file.ownRunId(14));
        assertEquals(140, file.ownRunId(40));
        assertEquals(0, file.ownRunId(41));
        assertEquals(0, file.runIdOf(24));
        assertEquals(225, file.runIdOf(25));
        assertEquals(240, file.runIdOf(40));

        file.beginRun(45, 999);
        assertEquals(0, file.ownRunId(44), "runs that this directory has not had");
        assertEquals(140, file.ownRunId(40));
        assertEquals(999, file.ownRunId(45));

        file.forgetRunsUpTo(39);
        assertEquals(0, file.ownRunId(19));
        assertEquals(0, file.ownRunId(39));
        assertEquals(140, file.ownRunId(40));
        assertEquals(999, file.ownRunId(45));
        assertEquals(45, file.runNumber());
    }

    @Test
    void shouldRememberNothingWhenNoCopyIsValid()
    {
        final ClusterFile file = ClusterFile.open(disk);
        file.identity(7);
        disk.randomizeSector(ClusterFile.FILE_NAME, 0, new java.util.Random(2));
        assertEquals(7, reopen().identity());
        disk.randomizeSector(ClusterFile.FILE_NAME, 0, new java.util.Random(2));
        disk.randomizeSector(ClusterFile.FILE_NAME, 1, new java.util.Random(2));
        assertEquals(0, reopen().identity());
    }

    @Test
    void shouldStayACopyUntilItIsToldOtherwise()
    {
        ClusterFile.open(disk).onOrigin(5);
        reopen().onOrigin(5);
        assertFalse(reopen().isCopy());
        reopen().onOrigin(6);
        final ClusterFile file = reopen();
        file.onOrigin(6);
        for (int id = 1; id <= 40; id++)
        {
            file.runIdOf(id, id, 1);
        }
        assertTrue(reopen().isCopy());
        reopen().isCopy(false);
        reopen().onOrigin(6);
        assertFalse(reopen().isCopy());
    }
}
