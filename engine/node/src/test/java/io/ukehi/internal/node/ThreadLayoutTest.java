package io.ukehi.internal.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.internal.node.assembly.NodeParts;
import io.ukehi.internal.os.FreePorts;
import io.ukehi.internal.thread.PollFirst;
import io.ukehi.node.CommandResult;
import io.ukehi.node.DriverMode;
import io.ukehi.node.NodeContext;
import io.ukehi.node.NodeContext.Idle;
import io.ukehi.node.UkehiNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class ThreadLayoutTest
{
    private static final int MANY = 64;

    @TempDir
    private Path directory;

    @ParameterizedTest
    @CsvSource({"50000, 1", "110000, 1", "200000, 2", "250000, 2", "900000, 4", "max, 4"})
    void shouldRoundDownWhenAContainerHasAQuota(final String quota, final int expected) throws IOException
    {
        assertEquals(4, ThreadLayout.wholeCpus(4, directory));

        final Path older = Files.createDirectory(directory.resolve("cpu"));
        Files.writeString(older.resolve("cpu.cfs_quota_us"), quota.replace("max", "-1") + "\n");
        Files.writeString(older.resolve("cpu.cfs_period_us"), "100000\n");
        assertEquals(expected, ThreadLayout.wholeCpus(4, directory));

        Files.delete(older.resolve("cpu.cfs_quota_us"));
        Files.writeString(directory.resolve("cpu.max"), quota + " 100000\n");
        assertEquals(expected, ThreadLayout.wholeCpus(4, directory));

        final Path unit = Files.createDirectories(directory.resolve("system.slice/ukehi.service"));
        Files.move(directory.resolve("cpu.max"), unit.resolve("cpu.max"));
        assertEquals(expected, ThreadLayout.wholeCpus(
            4, directory, Files.writeString(directory.resolve("own"), "0::/system.slice/ukehi.service\n")));
    }

    @ParameterizedTest
    @CsvSource({"-1, 4", "150000, 1", "200000, 2"})
    void shouldFindAUnitsQuotaWithTheFirstVersionOfControlGroups(final long quotaUs, final int expected)
        throws IOException
    {
        final Path unit = Files.createDirectories(directory.resolve("cpu/system.slice/ukehi.service"));
        Files.writeString(unit.resolve("cpu.cfs_quota_us"), quotaUs + "\n");
        Files.writeString(unit.resolve("cpu.cfs_period_us"), "100000\n");
        assertEquals(expected, ThreadLayout.wholeCpus(4, directory, Files.writeString(directory.resolve("own"),
            "5:cpuset:/\n4:cpu,cpuacct:/system.slice/ukehi.service\n0::/system.slice/ukehi.service\n")));
    }

    @Test
    void shouldGiveTheDutyCycleTheChosenStrategy()
    {
        assertEquals(ThreadLayout.wholeCpus() > 1, pollsFirst(new NodeContext()));
        assertFalse(pollsFirst(new NodeContext().idle(Idle.WAIT)));
    }

    @Tag("long")
    @Test
    void shouldSayThatACommandIsInFlightUntilItIsCommitted()
    {
        final int[] ports = FreePorts.pick(2);
        final NodeContext context = new NodeContext().members("1=localhost:" + ports[0] + ":" + ports[1])
            .memberId(1).useAgentInvoker(true).dataDirectoryName(directory.toString())
            .stateMachine((header, in, at, length, reply) -> {});
        final NodeParts parts = new NodeParts(context.conclude(), null);
        try (UkehiNode node = NodeAccess.get().node(context, parts.launch()))
        {
            // The flusher may finish a command within one cycle, but not all of them.
            boolean wasInFlight = false;
            for (int i = 0; i < 100; i++)
            {
                final CompletableFuture<CommandResult> result = node.submit(new byte[1]);
                while (!result.isDone())
                {
                    node.invoke();
                    wasInFlight |= parts.agent.isInFlight();
                }
                assertFalse(parts.agent.isInFlight());
            }
            assertTrue(wasInFlight);
        }
    }

    private boolean pollsFirst(final NodeContext context)
    {
        context.alone().dataDirectoryName(directory.toString()).stateMachine((header, in, at, length, reply) -> {});
        final NodeParts parts = new NodeParts(context.conclude(), null);
        try
        {
            return parts.dutyCycleIdle() instanceof PollFirst;
        }
        finally
        {
            CloseHelper.quietClose(parts);
        }
    }

    @ParameterizedTest
    @CsvSource({"1, 1, false", "1, 2, true", "1, 64, true", "2, 3, false", "2, 4, true", "8, 9, false", "8, 10, true"})
    void shouldPollWhenACpuRemainsForTheOtherThreads(
        final int groups, final int cpus, final boolean isPolling)
    {
        final ThreadLayout layout = ThreadLayout.choose(new NodeContext().groups(groups), cpus);
        assertTrue(layout.isWaiting());
        assertEquals(isPolling, layout.isPolling());
        assertTrue(layout.text().contains(cpus + " CPU"), layout.text());
    }

    @ParameterizedTest
    @EnumSource(Idle.class)
    void shouldKeepTheIdleStrategyWhenTheUserHasSetIt(final Idle idle)
    {
        for (final int cpus : new int[]{1, MANY})
        {
            final ThreadLayout layout = ThreadLayout.choose(new NodeContext().idle(idle), cpus);
            assertEquals(Idle.WAIT == idle, layout.isWaiting());
            assertFalse(layout.isPolling());
            assertTrue(layout.text().contains(idle.name()), layout.text());
        }
    }

    @ParameterizedTest
    @EnumSource(DriverMode.class)
    void shouldSleepAndPollOnlyWhenTheDutyCycleRunsTheDriver(final DriverMode mode)
    {
        final ThreadLayout layout = ThreadLayout.choose(new NodeContext().driverMode(mode), MANY);
        assertEquals(DriverMode.INVOKER == mode, layout.isWaiting());
        assertEquals(DriverMode.INVOKER == mode, layout.isPolling());
    }

    @Test
    void shouldLeaveWaitingToTheProgramWhenItInvokesTheNode()
    {
        final ThreadLayout layout =
            ThreadLayout.choose(new NodeContext().useAgentInvoker(true).driverMode(DriverMode.INVOKER), MANY);
        assertFalse(layout.isWaiting());
        assertFalse(layout.isPolling());
    }
}
