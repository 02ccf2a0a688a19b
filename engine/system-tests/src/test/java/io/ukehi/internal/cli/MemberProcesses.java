package io.ukehi.internal.cli;

import io.ukehi.ProcessCluster;
import io.ukehi.client.ClientContext;
import io.ukehi.client.ClusterStatus;
import io.ukehi.client.MemberStatus;
import io.ukehi.client.UkehiClient;
import io.ukehi.internal.os.Jvm;
import io.ukehi.partition.GroupClients;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** Three members of {@code ukehi node}, each a process of its own, and how one of them is brought to its end. */
final class MemberProcesses extends ProcessCluster
{
    static final int SIZE = 3;

    private final int groupCount;

    /** Starts the members with further lines of settings. */
    MemberProcesses(final Path directory, final int groups, final String settings) throws IOException
    {
        super(SIZE, directory);
        groupCount = groups;
        jvm = Jvm.brief("-Xmx256m");
        setting("ukehi.segment.length", "2m").setting("ukehi.driver.mode", "EMBEDDED").setting("ukehi.groups", groups);
        settings.lines().forEach(line -> setting(line.split("=")[0], line.split("=")[1]));
        for (int id = 1; id <= SIZE; id++)
        {
            start(id, "TRUNCATE_TO_LAST_GOOD");
        }
    }

    /** Forgets what the member has printed in its earlier runs. */
    void start(final int id, final String policy) throws IOException
    {
        Files.deleteIfExists(outputFile(id));
        settingsOf(id, "ukehi.corruption.policy=" + policy + "\n");
        start(id);
    }

    /** Waits for the end of a process that was not asked to end; its exit code. */
    int awaitEnd(final int id) throws InterruptedException
    {
        final Process process = process(id);
        if (!process.waitFor(40, TimeUnit.SECONDS))
        {
            throw new AssertionError("member " + id + " goes on: " + output(id));
        }
        kill(id);
        return process.exitValue();
    }

    UkehiClient connect()
    {
        return UkehiClient.connect(clientContext());
    }

    /** Clients of all groups. */
    GroupClients connectToGroups()
    {
        return GroupClients.connect(groupId -> clientContext().groups(groupCount));
    }

    ClientContext clientContext()
    {
        return new ClientContext()
            .embeddedDriver(true)
            .endpoints(endpoints())
            .connectTimeoutNs(TimeUnit.SECONDS.toNanos(40))
            .messageTimeoutNs(TimeUnit.SECONDS.toNanos(40));
    }

    /** Waits until all members answer, have applied the same, and have the same state. */
    static void awaitEqual(final UkehiClient client)
    {
        final ClusterStatus[] last = new ClusterStatus[1];
        final boolean isEqual = await(() ->
        {
            last[0] = client.clusterStatus(Duration.ofSeconds(2));
            return last[0].silent().isEmpty() && 1 == last[0].members().stream()
                .map(member -> member.appliedIndex() + " " + member.stateDigest()).distinct().count();
        });
        if (!isEqual)
        {
            throw new AssertionError("the members differ: " + last[0]);
        }
    }

    static int leader(final UkehiClient client)
    {
        final int[] leader = new int[1];
        await(() ->
        {
            final ClusterStatus status = client.clusterStatus(Duration.ofSeconds(2));
            leader[0] = status.leaderId();
            return leader[0] > 0 && status.members().stream().mapToInt(MemberStatus::nodeId)
                .anyMatch(id -> id == leader[0]);
        });
        return leader[0];
    }

    private static boolean await(final BooleanSupplier condition)
    {
        final long deadlineNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(40);
        boolean holds = condition.getAsBoolean();
        while (!holds && System.nanoTime() - deadlineNs < 0)
        {
            Thread.yield();
            holds = condition.getAsBoolean();
        }
        return holds;
    }
}
