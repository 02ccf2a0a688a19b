package io.ukehi.internal.cli.kv;

import io.ukehi.internal.cli.common.Terminal;
import io.ukehi.client.ClientTimeoutException;
import io.ukehi.client.QueryRejectedException;
import io.ukehi.client.UkehiClient;
import io.ukehi.internal.cli.common.ClusterCommand;
import io.ukehi.internal.cli.common.ClusterOptions;
import io.ukehi.internal.settings.TimeText;
import io.ukehi.kv.KvClient;
import io.ukehi.raft.ReadConsistency;
import io.ukehi.raft.ReadConsistency.Level;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ukehi get KEY}: prints the value alone; exit code 1 if there is none. */
@Command(
    name = "get",
    description = "Prints the value under a key. Exit code 1 if there is none, 4 if that is unknown.",
    exitCodeOnExecutionException = ClusterOptions.EXIT_UNKNOWN)
public final class GetCommand extends ClusterCommand
{
    private static final long ASK_AGAIN_NS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final long MAX_LAG_DEFAULT_NS = TimeUnit.SECONDS.toNanos(1);

    @Option(
        names = "--consistency",
        paramLabel = "KIND",
        description = "linearizable: from the leader, which a majority confirms; lease: from the leader, which may " +
            "rely on its lease; follower: from any member, which asks the leader; stale: from any member, not older " +
            "than --max-lag. Default: ${DEFAULT-VALUE}.")
    private String consistency = "linearizable";

    @Option(
        names = "--max-lag",
        paramLabel = "TIME",
        description = "With stale: greatest age of the value, as in 100ms, or any. Default: 1s; without a leader any " +
            "age, with a warning. If you name an age, the command fails instead of printing an older value.")
    private String maxLag;

    @Option(
        names = "--raw",
        description = "Prints the value's bytes without a line end, and escapes no control characters on a terminal.")
    private boolean isRaw;

    @Option(
        names = "--ttl",
        description = "Prints the key's remaining time by the cluster's clock instead of the value: 25s, or never.")
    private boolean isTtl;

    @Parameters(index = "0", paramLabel = "KEY")
    private String key;

    /** Creates the command with only its argument, and no options. */
    public static GetCommand of(final String key)
    {
        final GetCommand command = new GetCommand();
        command.key = key;
        return command;
    }

    @Override
    public Integer call()
    {
        final Level kind = parse();
        final ReadConsistency asked = new ReadConsistency(kind, maxLagNs());
        final byte[] keyBytes = StoreInput.key(key);
        return cluster.withStore(List.of(keyBytes), (client, store) ->
        {
            final boolean isAnyAgeGood = null == maxLag && Level.STALE == kind;
            byte[] value = isAnyAgeGood ? getStale(store, keyBytes) : store.consistency(asked).get(keyBytes);
            // A new member without a leader has no values. Each read asks the next connected member.
            final long deadlineNs = System.nanoTime() + MAX_LAG_DEFAULT_NS;
            while (Level.STALE == kind && null == value && 0 == client.readIndex() &&
                System.nanoTime() - deadlineNs < 0)
            {
                LockSupport.parkNanos(ASK_AGAIN_NS);
                value = store.get(keyBytes);
            }
            final long expiryNs = isTtl && null != value ? store.expiryNs(keyBytes) : 0;
            // A key that has just expired has no time either.
            value = isTtl && 0 == expiryNs ? store.get(keyBytes) : value;
            if (null == value)
            {
                if (0 == client.readIndex())
                {
                    throw new IllegalStateException(
                        "member " + client.readMemberId() + " does not know which entries of its " +
                        "log are committed, and so has no values yet: ask another, or start more members");
                }
                System.err.println("there is no value under " + key);
                return 1;
            }
            if (isTtl)
            {
                printTtl(client, expiryNs);
                return 0;
            }
            if (output.isJson())
            {
                Terminal.print(ScanFormat.JSON.line(keyBytes, value));
                return 0;
            }
            if (isRaw)
            {
                System.out.writeBytes(value);
            }
            else
            {
                Terminal.print(value);
                System.out.println();
            }
            return 0;
        });
    }

    private void printTtl(final UkehiClient client, final long expiryNs)
    {
        final long leftMs = 0 == expiryNs ? 0 : Math.max(0, TimeUnit.NANOSECONDS.toMillis(expiryNs - nowNs(client)));
        output.print(0 == expiryNs ? "never" : (leftMs + 999) / 1000 + "s",
            "key", key, "ttlMs", 0 == expiryNs ? null : leftMs);
    }

    private long nowNs(final UkehiClient client)
    {
        final long clusterTimeNs = ClusterTime.nowNs(client, cluster.timeout());
        if (0 != clusterTimeNs)
        {
            return clusterTimeNs;
        }
        System.err.println("ukehi: no leader tells the cluster's time, so this is by the clock of this machine");
        return TimeUnit.MILLISECONDS.toNanos(System.currentTimeMillis());
    }

    private long maxLagNs()
    {
        if (null == maxLag)
        {
            return MAX_LAG_DEFAULT_NS;
        }
        return "any".equals(maxLag) ? Long.MAX_VALUE : TimeText.parse("--max-lag", maxLag);
    }

    /** Without a leader no member can tell how old its state is, and stale reads are most useful then. */
    private byte[] getStale(final KvClient store, final byte[] keyBytes)
    {
        final long deadlineNs = System.nanoTime() + cluster.timeoutNs();
        store.consistency(new ReadConsistency(Level.STALE, MAX_LAG_DEFAULT_NS)).readTimeoutNs(MAX_LAG_DEFAULT_NS);
        while (true)
        {
            try
            {
                return store.get(keyBytes);
            }
            catch (final QueryRejectedException ignore)
            {
                System.err.println("ukehi: the age of this value is unknown, because there is no leader");
                return store.consistency(ReadConsistency.ANY_AGE).readTimeoutNs(0).get(keyBytes);
            }
            catch (final ClientTimeoutException ex)
            {
                // No member has answered yet, so it is not known whether there is a leader.
                if (System.nanoTime() - deadlineNs >= 0)
                {
                    throw ex;
                }
            }
        }
    }

    private Level parse()
    {
        return switch (consistency)
        {
            case "linearizable" -> Level.LINEARIZABLE;
            case "lease" -> Level.LEASE;
            case "follower" -> Level.FOLLOWER;
            case "stale" -> Level.STALE;
            default -> throw new IllegalStateException(
                "--consistency: there is no " + consistency + ", only linearizable, lease, follower and stale");
        };
    }
}
