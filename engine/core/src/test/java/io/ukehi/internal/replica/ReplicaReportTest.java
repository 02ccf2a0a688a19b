package io.ukehi.internal.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;

class ReplicaReportTest extends PushHarness
{
    @Test
    void shouldPassOnReportsDuringEntriesBetweenThemAndInAReplay()
    {
        start();
        open();
        send("a");
        send("b");
        echo.services.report(new IllegalStateException("idle"));
        replica.stop();
        disk = disk.afterKill();
        start();

        assertEquals(List.of("opened " + session, "idle", "opened " + session + " in the replay"), reports);
    }
}
