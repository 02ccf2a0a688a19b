package io.ukehi.benchmarks.cluster;

import io.aeron.driver.ThreadingMode;
import io.aeron.exceptions.AeronException;
import io.ukehi.internal.cli.common.StopSignal;
import io.ukehi.internal.cli.load.EchoClient;
import io.ukehi.internal.cli.load.LoadRun;
import io.ukehi.log.Durability;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code ukehi bench load}: what {@code ukehi load} does, for the members of {@link HostMember}. */
@Command(
    name = "load",
    description = "Measures the members that \"ukehi bench member\" runs, in the same way and with the same output " +
        "as \"ukehi load\".",
    mixinStandardHelpOptions = true)
final class HostLoad implements Callable<Integer>
{
    @Mixin
    private HostOptions hosts;

    @Mixin
    private LoadRun run;

    @Override
    public Integer call() throws IOException
    {
        run.prepare();
        // A client has no log.
        final ClusterSettings settings = hosts.settings(Durability.ASYNC, Path.of(""), 0);
        final List<String> addresses = hosts.addresses();
        final String cluster = String.join(",", addresses.subList(1, addresses.size())) + ":" + settings.basePort();
        final AeronClusterSystem system = new AeronClusterSystem(addresses, ThreadingMode.SHARED);
        try (StopSignal stop = new StopSignal();
            EchoClient client = connect(system, settings))
        {
            return run.run(client, system.title(), cluster, "echoes", stop) ? 0 : 1;
        }
    }

    private static EchoClient connect(final AeronClusterSystem system, final ClusterSettings settings)
    {
        try
        {
            return system.connect(settings);
        }
        catch (final AeronException ex)
        {
            throw new IllegalArgumentException("Aeron Cluster does not answer: run \"ukehi bench member\" on each " +
                "host, with the same --hosts and --port (" + ex.getMessage() + ")", ex);
        }
    }
}
