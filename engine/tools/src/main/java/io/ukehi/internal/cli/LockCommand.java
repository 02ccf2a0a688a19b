package io.ukehi.internal.cli;

import io.ukehi.client.UkehiClient;
import io.ukehi.client.UkehiClientException;
import io.ukehi.internal.cli.common.ClusterOptions;
import io.ukehi.internal.cli.common.MarkedProcesses;
import io.ukehi.internal.cli.common.SecondsConverter;
import io.ukehi.internal.cli.common.StopSignal;
import io.ukehi.internal.cli.kv.StoreInput;
import io.ukehi.kv.KvClient;
import io.ukehi.kv.LeaderLease;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ukehi lock NAME -- COMMAND ARGUMENT...}. */
@Command(
    name = "lock",
    description = {
        "Runs a command while it holds a lock, with the fencing token in the variable UKEHI_TOKEN. Exits with the " +
            "command's exit code, with 1 if the lock was not free in time, and with 3 if the lock was lost and the " +
            "command was ended.",
        "If ukehi gets SIGTERM or Ctrl-C, or loses the lock, it sends SIGTERM to the command's processes. It sends " +
            "SIGKILL after 5 s, or just before the lease ends if that is sooner. On Linux the processes also end if " +
            "ukehi itself is killed, unless they clear their environment or change their user, as with sudo."})
final class LockCommand implements Callable<Integer>
{
    static final String TOKEN_VARIABLE = "UKEHI_TOKEN";
    static final int EXIT_LOST = 3;

    private static final long POLL_MS = 20;
    private static final long GRACE_MS = 5_000;
    /** If the lease was not renewed, the command gets this last part of it to exit by itself. */
    private static final int GRACE_PART = 5;
    /** A decoder replaces invalid bytes by this character. */
    private static final char NO_TEXT = '\uFFFD';

    @Mixin
    private ClusterOptions cluster;

    @Option(
        names = "--lease",
        paramLabel = "SECONDS",
        converter = SecondsConverter.class,
        description = "Time until the lock is free if this process dies. Default: ${DEFAULT-VALUE}.",
        defaultValue = "10")
    private int leaseSeconds;

    @Parameters(index = "0", paramLabel = "NAME", description = "The lock: a key of the store.")
    private String name;

    @Parameters(index = "1..*", arity = "1..*", paramLabel = "COMMAND",
        description = "The command to run, after \"--\".")
    private List<String> command;

    private volatile boolean isRenewing = true;

    @Override
    public Integer call() throws IOException, InterruptedException, ExecutionException
    {
        final String lock = lockName();
        final List<byte[]> keys = List.of(StoreInput.key(name));
        try (UkehiClient client = UkehiClient.connect(cluster.contextOf(keys)))
        {
            cluster.checkGroupOf(keys);
            final KvClient store = new KvClient(client);
            return run(client, acquire(client, () ->
                new LeaderLease(store, lock, TimeUnit.SECONDS.toNanos(leaseSeconds))));
        }
    }

    private String lockName()
    {
        final String text = new String(StoreInput.key(name), StandardCharsets.UTF_8);
        if (text.indexOf(NO_TEXT) >= 0)
        {
            throw new IllegalStateException("the name of a lock must be UTF-8: \"" + name + "\"");
        }
        return text;
    }

    /** A signal that ends this process also ends the command, so that it never runs beside that of the next holder. */
    private int run(final UkehiClient client, final LeaderLease lease)
        throws IOException, InterruptedException, ExecutionException
    {
        final ProcessBuilder builder = new ProcessBuilder(command).inheritIO();
        builder.environment().put(TOKEN_VARIABLE, Long.toUnsignedString(lease.token()));
        // The client is closed before the process may end.
        try (StopSignal stop = new StopSignal(2 * GRACE_MS);
            UkehiClient closing = client;
            MarkedProcesses processes = new MarkedProcesses(builder))
        {
            // A renewal may wait for longer than the lease lasts, so another thread ends the command.
            final long graceNs = graceNs(closing);
            final FutureTask<Boolean> watch = new FutureTask<>(() -> watch(processes, stop, lease, graceNs));
            final Thread watcher = new Thread(watch, "ukehi-lock");
            watcher.start();
            try
            {
                // The command has one token, so a lost lock is not acquired again.
                while (!watcher.join(Duration.ofMillis(POLL_MS)) && LeaderLease.NO_TOKEN != lease.token())
                {
                    hold(closing, lease);
                }
            }
            finally
            {
                isRenewing = false;
                watcher.join();
            }
            if (!watch.get())
            {
                return EXIT_LOST;
            }
            lease.release();
            return processes.command().waitFor();
        }
    }

    /** Waits for the end of the command, or ends it. Returns false if that was because of the lock. */
    private boolean watch(
        final MarkedProcesses processes, final StopSignal stop, final LeaderLease lease, final long graceNs)
        throws InterruptedException
    {
        boolean isHeld = true;
        // The last lease lasts at least until then, also if a renewal is refused.
        long safeNs = System.nanoTime();
        while (isHeld && !stop.await(0))
        {
            if (processes.command().waitFor(POLL_MS, TimeUnit.MILLISECONDS))
            {
                return true;
            }
            final long untilNs = System.nanoTime() + graceNs;
            isHeld = isRenewing && lease.isHeld(untilNs);
            safeNs = isHeld ? untilNs : safeNs;
        }
        final long killNs = safeNs;
        processes.end(GRACE_MS, () -> !lease.isHeld(System.nanoTime()) && System.nanoTime() - killNs >= 0);
        if (!isHeld)
        {
            System.err.println("ukehi: the lock \"" + name + "\" is lost, and the command was ended");
        }
        return isHeld;
    }

    /** An old version of the store grants no lease above the session timeout. */
    private long graceNs(final UkehiClient client)
    {
        final long leaseNs = Math.min(TimeUnit.SECONDS.toNanos(leaseSeconds), client.sessionTimeoutNs());
        return Math.min(leaseNs / GRACE_PART, TimeUnit.MILLISECONDS.toNanos(GRACE_MS));
    }

    private LeaderLease acquire(final UkehiClient client, final Supplier<LeaderLease> leases)
        throws InterruptedException
    {
        final long deadlineNs = System.nanoTime() + cluster.timeoutNs();
        final LeaderLease lease = leases.get();
        UkehiClientException problem = hold(client, lease);
        while (!lasts(client, lease) && System.nanoTime() - deadlineNs < 0)
        {
            Thread.sleep(POLL_MS);
            problem = hold(client, lease);
        }
        if (lasts(client, lease))
        {
            return lease;
        }
        // A new lease asks at once, so the message does not rest on an old answer.
        final LeaderLease last = leases.get();
        problem = null == problem ? hold(client, last) : problem;
        if (lasts(client, last))
        {
            return last;
        }
        throw new IllegalStateException(null == problem ? "another client holds the lock \"" + name + "\"" :
            "the lock \"" + name + "\" was not acquired in time: " + problem.getMessage());
    }

    private boolean lasts(final UkehiClient client, final LeaderLease lease)
    {
        return lease.isHeld(System.nanoTime() + 2 * graceNs(client));
    }

    /** Returns null if the cluster has answered, or was not asked. */
    private static UkehiClientException hold(final UkehiClient client, final LeaderLease lease)
    {
        try
        {
            client.poll((correlationId, outcome, code, index, token, buffer, offset, length) -> {});
            lease.doWork(System.nanoTime());
            return null;
        }
        catch (final UkehiClientException ex)
        {
            // There may be no leader at this moment. The lock stays held until its lease ends.
            return ex;
        }
    }
}
