package io.ukehi.benchmarks;

import io.ukehi.benchmarks.cluster.ClusterBenchmark;
import java.util.Arrays;

/**
 * The entry point of {@code java -jar benchmarks.jar}. It runs the cluster benchmark if the first argument is {@code
 * cluster}, {@link TableSnapshotCycles} if it is {@code tables}, and otherwise {@link JmhMain}.
 */
public final class BenchmarkMain
{
    private BenchmarkMain()
    {
    }

    public static void main(final String[] args) throws Exception
    {
        if (args.length > 0 && "cluster".equals(args[0]))
        {
            ClusterBenchmark.main(Arrays.copyOfRange(args, 1, args.length));
            return;
        }
        if (args.length > 0 && "tables".equals(args[0]))
        {
            TableSnapshotCycles.measure(Arrays.copyOfRange(args, 1, args.length));
            return;
        }
        JmhMain.main(args);
    }
}
