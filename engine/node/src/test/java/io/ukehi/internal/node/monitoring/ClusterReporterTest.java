package io.ukehi.internal.node.monitoring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.internal.raft.Configuration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ClusterReporterTest
{
    /** An operator searches for the name that {@code ukehi status} and {@code ukehi restore} print: 16 digits. */
    @Test
    void shouldNameAClusterAsCommandsDo()
    {
        final List<String> reports = new ArrayList<>();
        new ClusterReporter(1, () -> 0xBCL, reports::add, reports::add, reports::add)
            .onForeignCluster(3, 0x1234L, "host3:9001");
        assertEquals(1, reports.size());
        assertTrue(reports.get(0).startsWith("member 3 at host3:9001 belongs to cluster 0000000000001234, and member " +
            "1 to cluster 00000000000000bc, "), reports.get(0));
    }

    @Test
    void shouldNameTheListToWriteWhenTheClusterHasOutgrownTheSettings()
    {
        final List<String> reports = new ArrayList<>();
        final ClusterReporter reporter = new ClusterReporter(1, () -> 1, reports::add, reports::add, reports::add);
        final Configuration alone = Configuration.NONE.plusVoter(1, "a:1:2");
        reporter.onLoneSettings(alone);
        reporter.onLoneSettings(alone.plusVoter(2, "b:1:2"));
        assertEquals(1, reports.size());
        assertTrue(reports.get(0).endsWith("ukehi.members=1=a:1:2,2=b:1:2"), reports.get(0));
    }
}
