package io.ukehi.internal.cli.bridge;

import java.util.Map;
import java.util.Optional;

/**
 * Finds calls of what the bridge lacks in the service's class files. The container's context is a final class, so these
 * calls cannot be observed. This also finds those that the workload does not reach.
 */
final class UnsupportedCalls
{
    private static final String CONTEXT = "io/aeron/cluster/service/ClusteredServiceContainer$Context.";
    private static final String COUNTERS = "the counters of the container and the consensus module";

    /** What is lacking, by the beginning of the callee. */
    private static final Map<String, String> LACKING = Map.of(
        CONTEXT + "archiveContext()", "the container's archive",
        CONTEXT + "clusterMarkFile()", "the container's mark file",
        CONTEXT + "markFileDir()", "the container's mark file",
        CONTEXT + "errorLog()", "the container's error log",
        CONTEXT + "dutyCycleTracker()", COUNTERS,
        CONTEXT + "snapshotDurationTracker()", COUNTERS,
        "io/aeron/cluster/service/ClusterCounters.find", COUNTERS,
        "io/aeron/cluster/service/RecoveryState.", COUNTERS,
        "io/aeron/cluster/ClusterControl.", "the consensus module's control toggle",
        "io/aeron/cluster/ClusterTool.", "the files of the consensus module");

    private UnsupportedCalls()
    {
    }

    static void inspect(final byte[] classFile, final Findings findings)
    {
        for (final ClassCalls.Call call : ClassCalls.find(classFile, callee -> lacking(callee).isPresent()))
        {
            // A service's class often has the program that launches Aeron Cluster, which a node replaces.
            if (!call.caller().getMethodName().matches("main|lambda\\$main\\$.*"))
            {
                final String line = SourceLines.text(call.caller());
                findings.add(Verdict.UNSUPPORTED, line + call.callee(), "the service calls " +
                    call.callee().replaceAll(".*/(?=.*\\()|\\(.*", "").replace('$', '.') + ", and Ukehi lacks " +
                    lacking(call.callee()).orElseThrow(), line);
            }
        }
    }

    private static Optional<String> lacking(final String callee)
    {
        return LACKING.keySet().stream().filter(callee::startsWith).findAny().map(LACKING::get);
    }
}
