package io.ukehi.benchmarks.recovery;

import io.ukehi.client.AdminAnswer;
import io.ukehi.client.ClientContext;
import io.ukehi.client.UkehiClient;
import io.ukehi.internal.cli.common.StopSignal;
import io.ukehi.internal.cli.load.LoadClient;
import io.ukehi.internal.cli.trial.ChildProcesses;
import io.ukehi.raft.AdminOutcome;
import org.agrona.CloseHelper;
import org.agrona.collections.MutableLong;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Three members of one launcher, and their load. Each wait samples the members, and throws if one has exited, the load
 * has broken off, or a signal asks this process to end.
 */
final class StoreCluster implements AutoCloseable
{
    private static final int SIZE = 3;
    private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final long SAMPLE_NS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final Duration ADMIN_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration WARM_UP = Duration.ofSeconds(1);
    private static final Duration BEFORE = Duration.ofSeconds(2);

    final List<MemberProcess> members = new ArrayList<>();

    private final RecoveryOptions options;
    private final Path launcher;
    private final Path directory;
    private final StopSignal signal;
    private final ChildProcesses processes;
    private String endpoints;
    private int lastId;
    /** The present or last run. */
    private StorePuts puts;
    private long sampledNs = System.nanoTime();

    StoreCluster(final RecoveryOptions options, final Path launcher, final Path directory, final StopSignal signal)
    {
        this.options = options;
        this.launcher = launcher;
        this.directory = directory;
        this.signal = signal;
        processes = new ChildProcesses(directory);
    }

    void start() throws IOException
    {
        while (members.size() < SIZE)
        {
            newMember();
        }
        endpoints = members.stream().map(MemberProcess::endpoint).collect(Collectors.joining(","));
        for (final MemberProcess member : members)
        {
            member.configure(members.stream().map(MemberProcess::address).collect(Collectors.joining(",")), false);
            member.start();
        }
        members.forEach(member -> require("member " + member.id + " was not ready", member::isReady));
    }

    MemberProcess newMember()
    {
        final String javaOptions =
            "-XX:MaxDirectMemorySize=" + options.directMemory() + " " + String.join(" ", options.memberOptions);
        members.add(new MemberProcess(++lastId, launcher, directory, javaOptions, processes));
        return members.getLast();
    }

    UkehiClient connect()
    {
        return UkehiClient.connect(LoadClient.configure(new ClientContext()).endpoints(endpoints)
            .connectTimeoutNs(ADMIN_TIMEOUT.toNanos()));
    }

    void addLearner(final UkehiClient client, final MemberProcess member)
    {
        change("member " + member.id + " was not added", () -> client.addLearner(member.address(), ADMIN_TIMEOUT));
    }

    void remove(final MemberProcess member)
    {
        stop(member, false);
        try (UkehiClient client = connect())
        {
            change("member " + member.id + " was not removed", () -> client.removeMember(member.id, ADMIN_TIMEOUT));
        }
        members.remove(member);
        member.close();
    }

    private void change(final String problem, final Supplier<AdminAnswer> request)
    {
        require(problem, () ->
        {
            final AdminAnswer answer = request.get();
            if (!answer.isSuccess() && AdminOutcome.IN_PROGRESS != answer.outcome())
            {
                throw new IllegalStateException(problem + ": " + answer.outcome() + " " + answer.text());
            }
            return answer.isSuccess();
        });
    }

    void takeSnapshots()
    {
        try (UkehiClient client = connect())
        {
            for (final MemberProcess member : members)
            {
                final AdminOutcome outcome = client.takeSnapshot(member.id, ADMIN_TIMEOUT);
                if (AdminOutcome.STARTED != outcome && AdminOutcome.DONE != outcome)
                {
                    throw new IllegalStateException("member " + member.id + " takes no snapshot: " + outcome);
                }
            }
        }
        members.forEach(member -> require("member " + member.id + " had no snapshot",
            () -> member.status().optLong("snapshotIndex") >= puts.acknowledgedIndex()));
    }

    /** Writes the first so many rows at the highest rate, and waits until all members have them. */
    void put(final long count)
    {
        if (count > 0)
        {
            puts = new StorePuts(options, this::connect, count);
            await(Long.MAX_VALUE, () -> puts.hasEnded() || puts.failedCount() > 0);
            if (puts.failedCount() > 0)
            {
                throw new IllegalStateException("the cluster has not stored all rows: lower --state");
            }
            settle();
        }
    }

    /** Starts the steady load, if there is one, and returns its latency while nothing else happens. */
    Latency startLoad()
    {
        settle();
        if (options.rate > 0)
        {
            puts = new StorePuts(options, this::connect, 0);
            require("no put was stored", () -> puts.acknowledgedIndex() > 0);
            pause(WARM_UP.toNanos());
        }
        puts.takeLatency();
        pause(options.rate > 0 ? BEFORE.toNanos() : 0);
        return puts.takeLatency();
    }

    void finishLoad()
    {
        puts.finish();
        await(Long.MAX_VALUE, puts::hasEnded);
    }

    StorePuts puts()
    {
        return puts;
    }

    /** Returns the usage of all members since it was last taken. */
    Usage takeUsage()
    {
        return members.stream().map(MemberProcess::takeUsage).reduce(Usage.NONE, Usage::and);
    }

    List<MemberProcess> leaderLast()
    {
        final long leaderId = positive(members.getFirst(), "leaderId");
        return members.stream().sorted(Comparator.comparing(member -> member.id == leaderId)).toList();
    }

    /** Waits until a number in a member's status is positive, and returns it. */
    long positive(final MemberProcess member, final String name)
    {
        final MutableLong number = new MutableLong();
        require("member " + member.id + " did not tell its " + name, () ->
        {
            number.set(member.status().optLong(name));
            return number.get() > 0;
        });
        return number.get();
    }

    void stop(final MemberProcess member, final boolean isKill)
    {
        member.signal(isKill);
        require("member " + member.id + " did not stop", () -> !member.isAlive());
    }

    /** Returns false after the timeout. */
    boolean awaitUpToDate(final MemberProcess member)
    {
        return await(options.timeout().toNanos(), upToDate(member));
    }

    private void settle()
    {
        members.forEach(member -> require("member " + member.id + " was not up to date", upToDate(member)));
    }

    /** Under load a follower always lags. So it needs only the puts that were acknowledged one poll ago. */
    private BooleanSupplier upToDate(final MemberProcess member)
    {
        final MutableLong wanted = new MutableLong(puts.acknowledgedIndex());
        return () ->
        {
            final boolean isUpToDate = member.status().optLong("appliedIndex") >= wanted.get() && member.isReady();
            wanted.set(puts.acknowledgedIndex());
            return isUpToDate;
        };
    }

    void pause(final long durationNs)
    {
        await(durationNs, () -> false);
    }

    private void require(final String problem, final BooleanSupplier condition)
    {
        if (!await(options.timeout().toNanos(), condition))
        {
            throw new IllegalStateException(problem + " within " + options.timeoutS + " s: raise --timeout");
        }
    }

    private boolean await(final long timeoutNs, final BooleanSupplier condition)
    {
        final long startNs = System.nanoTime();
        while (true)
        {
            final boolean holds = condition.getAsBoolean();
            watch();
            if (holds || System.nanoTime() - startNs >= timeoutNs)
            {
                return holds;
            }
            LockSupport.parkNanos(POLL_NS);
        }
    }

    private void watch()
    {
        if (signal.isAsked())
        {
            throw new CancellationException("stopped by a signal");
        }
        processes.checkRunning();
        if (null != puts)
        {
            puts.checkFailure();
        }
        if (System.nanoTime() - sampledNs >= SAMPLE_NS)
        {
            members.forEach(MemberProcess::sample);
            sampledNs = System.nanoTime();
        }
    }

    @Override
    public void close()
    {
        CloseHelper.closeAll(puts, () -> CloseHelper.closeAll(members));
    }
}
