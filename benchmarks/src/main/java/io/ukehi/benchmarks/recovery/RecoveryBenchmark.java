package io.ukehi.benchmarks.recovery;

import io.ukehi.benchmarks.Launcher;
import io.ukehi.client.UkehiClientException;
import io.ukehi.internal.cli.common.StopSignal;
import io.ukehi.internal.cli.trial.ScratchDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code ukehi bench recovery}: how long members with a large state need to come back, and what that costs. */
@Command(
    name = "recovery",
    description = "Measures restarts, reboots and new members of a store with a large state, under load. " +
        "Exits with 1 if a command has failed, or a member was not up to date in time.",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    showDefaultValues = true)
public final class RecoveryBenchmark implements Callable<Integer>
{
    /** To delete many gigabytes takes time. */
    private static final long CLEAN_UP_MS = 120_000;

    @Mixin
    private RecoveryOptions options;

    @Override
    public Integer call() throws IOException
    {
        options.check();
        try (StopSignal signal = new StopSignal(CLEAN_UP_MS);
            ScratchDirectory scratch = ScratchDirectory.open(options.directory.toAbsolutePath()))
        {
            final RecoveryTable table = new RecoveryTable();
            boolean isGood = true;
            for (int i = 0; i < options.launchers.size(); i++)
            {
                final Path launcher = options.launchers.get(i).toAbsolutePath().normalize();
                System.out.printf("%nlauncher %d: %s%n", i + 1, launcher);
                new Launcher(launcher).prepare();
                try (StoreCluster cluster = new StoreCluster(options, launcher, scratch.path(), signal))
                {
                    prepare(cluster);
                    isGood &= measure(cluster, i + 1, table);
                }
            }
            System.out.print(table);
            return isGood ? 0 : 1;
        }
        catch (final IllegalStateException | UkehiClientException ex)
        {
            System.err.println("ukehi bench: " + ex.getMessage());
            return 1;
        }
    }

    /** The log after the newest snapshot decides the time of a start, so each launcher begins with the same. */
    private void prepare(final StoreCluster cluster) throws IOException
    {
        cluster.start();
        System.out.println("the members run " + (cluster.members.getFirst().hasAotCache() ? "with" : "WITHOUT") +
            " an AOT cache");
        final long overwritten = (long)(options.rows() * options.overwrittenShare);
        time(String.format(Locale.ROOT, "stored %,d rows of %,d bytes", options.rows(), options.rowLength),
            () -> cluster.put(options.rows()));
        time("took a snapshot on each member", cluster::takeSnapshots);
        time(String.format(Locale.ROOT, "overwrote %,d rows", overwritten), () -> cluster.put(overwritten));
    }

    private static void time(final String what, final Runnable step)
    {
        final long startNs = System.nanoTime();
        step.run();
        System.out.printf(Locale.ROOT, "%s in %.1f s%n", what, (System.nanoTime() - startNs) / 1e9);
    }

    private boolean measure(final StoreCluster cluster, final int launcher, final RecoveryTable table)
        throws IOException
    {
        boolean isGood = true;
        for (final RecoveryOptions.Scenario scenario : options.scenarios)
        {
            if (RecoveryOptions.Scenario.ENDURANCE == scenario)
            {
                isGood &= new Endurance(options, cluster).run();
                continue;
            }
            for (int round = 1; round <= options.rounds; round++)
            {
                final RoundResult result = new Round(options, cluster).run(scenario);
                System.out.println(scenario + " " + round + ": " + result);
                table.add(scenario, launcher, result);
                isGood &= result.isInTime() && 0 == result.failedCount();
            }
        }
        return isGood;
    }
}
