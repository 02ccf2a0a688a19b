package io.ukehi.benchmarks.cluster;

import io.ukehi.benchmarks.Turns;
import com.sun.management.OperatingSystemMXBean;
import io.ukehi.internal.cli.load.EchoStateMachine;
import io.ukehi.node.CommandOutcome;
import io.ukehi.node.NodeContext;
import io.ukehi.node.UkehiGroups;
import io.ukehi.node.UkehiNode;
import java.io.PrintStream;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.lang.management.ThreadMXBean;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.agrona.CloseHelper;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The highest rate of members with different numbers of groups, and the CPU time of each kind of thread. A
 * program in the same process offers the commands. With one member, the thread that offers a group's commands also runs
 * the group, so that each group has one thread under load.
 */
final class GroupScaling
{
    private static final long PAUSE_NS = TimeUnit.MICROSECONDS.toNanos(20);
    private static final Pattern NAME = Pattern.compile("ukehi-node-([0-9]+)(?:-group-([0-9]+))?(-[a-z]+)?.*");
    private static final String LOAD_NAME = "load-";
    /** Longs from one group's count to the next, so that their threads do not write to one cache line. */
    private static final int APART = 32;

    /** What a thread is there for. */
    private enum Part
    {
        LEADER, FOLLOWERS, LOG, DRIVER, LOAD, REST
    }

    private record Result(double perSecond, Map<Part, Double> nsPerCommand)
    {
    }

    private final ClusterSettings settings;
    private final int length;
    private final int outstanding;
    private final int steps;
    private final long warmupNs;
    private final long measureNs;
    private final Map<Integer, List<Result>> results = new TreeMap<>();

    /**
     * @param length      of a command in bytes.
     * @param outstanding commands in flight in each group.
     * @param steps       as of {@link EchoStateMachine}.
     */
    GroupScaling(
        final ClusterSettings settings,
        final int length,
        final int outstanding,
        final int steps,
        final int warmupS,
        final int measureS)
    {
        this.steps = steps;
        this.settings = settings;
        this.length = length;
        this.outstanding = outstanding;
        this.warmupNs = TimeUnit.SECONDS.toNanos(warmupS);
        this.measureNs = TimeUnit.SECONDS.toNanos(measureS);
    }

    /** Members with so many groups, and their load. */
    private final class Run implements AutoCloseable
    {
        private final int groupCount;
        private final UkehiGroups[] members = new UkehiGroups[settings.nodes()];
        private final AtomicLongArray committed;
        private final List<Thread> loads = new ArrayList<>();
        private volatile boolean isEnding;

        Run(final int groupCount)
        {
            this.groupCount = groupCount;
            this.committed = new AtomicLongArray((groupCount + 1) * APART);
        }

        private boolean isInvoked()
        {
            return 1 == settings.nodes();
        }

        private NodeContext context(final int memberId, final int groupId)
        {
            final int place = (groupId + 1) * APART;
            return UkehiSystem.commonContext(settings, "groups-" + groupCount, memberId)
                .groups(groupCount)
                .useAgentInvoker(isInvoked())
                .commandListener((correlationId, outcome, index, token, reply, offset, replyLength) ->
                    committed.lazySet(place, committed.get(place) + (CommandOutcome.COMMITTED == outcome ? 1 : 0)))
                .stateMachine(new EchoStateMachine(false, steps));
        }

        Run start()
        {
            for (int i = 0; i < members.length; i++)
            {
                final int memberId = i + 1;
                members[i] = UkehiGroups.launch(groupId -> context(memberId, groupId));
            }
            for (int id = 0; id < groupCount; id++)
            {
                final int groupId = id;
                final Thread load = new Thread(() -> offer(groupId), LOAD_NAME + groupId);
                load.start();
                loads.add(load);
            }
            return this;
        }

        private UkehiNode leaderOf(final int groupId)
        {
            return Arrays.stream(members).map(member -> member.group(groupId)).filter(UkehiNode::isLeader)
                .findFirst().orElse(members[0].group(groupId));
        }

        private void offer(final int groupId)
        {
            final UnsafeBuffer command = new UnsafeBuffer(new byte[length]);
            UkehiNode node = leaderOf(groupId);
            long offered = 0;
            while (!isEnding)
            {
                long result = 1;
                while (offered - committed.get((groupId + 1) * APART) < outstanding && result > 0 && node.isLeader())
                {
                    result = node.offer(command, 0, length);
                    offered += result > 0 ? 1 : 0;
                }
                if (isInvoked())
                {
                    node.invoke();
                }
                else if (node.isLeader())
                {
                    LockSupport.parkNanos(PAUSE_NS);
                }
                else
                {
                    // The commands that were in flight get no outcome here.
                    node = leaderOf(groupId);
                    offered = committed.get((groupId + 1) * APART);
                }
            }
        }

        private Part partOf(final ThreadInfo thread)
        {
            if (thread.getThreadName().startsWith(LOAD_NAME))
            {
                return isInvoked() ? Part.LEADER : Part.LOAD;
            }
            final Matcher name = NAME.matcher(thread.getThreadName());
            if (!name.matches())
            {
                return Part.REST;
            }
            if (null != name.group(3))
            {
                return "-driver".equals(name.group(3)) ? Part.DRIVER : Part.LOG;
            }
            final int groupId = null == name.group(2) ? 0 : Integer.parseInt(name.group(2));
            return members[Integer.parseInt(name.group(1)) - 1].group(groupId).isLeader() ?
                Part.LEADER : Part.FOLLOWERS;
        }

        private Map<Part, Long> cpuTimes()
        {
            final ThreadMXBean threads = ManagementFactory.getThreadMXBean();
            final Map<Part, Long> times = new EnumMap<>(Part.class);
            long known = 0;
            for (final ThreadInfo thread : threads.getThreadInfo(threads.getAllThreadIds()))
            {
                final Part part = null == thread ? Part.REST : partOf(thread);
                if (Part.REST != part)
                {
                    final long ns = Math.max(0, threads.getThreadCpuTime(thread.getThreadId()));
                    times.merge(part, ns, Long::sum);
                    known += ns;
                }
            }
            final var process = (OperatingSystemMXBean)ManagementFactory.getOperatingSystemMXBean();
            times.put(Part.REST, process.getProcessCpuTime() - known);
            return times;
        }

        private long sum()
        {
            return IntStream.rangeClosed(1, groupCount).mapToLong(number -> committed.get(number * APART)).sum();
        }

        Result measure()
        {
            LockSupport.parkNanos(warmupNs);
            final Map<Part, Long> before = cpuTimes();
            final long countBefore = sum();
            final long beganNs = System.nanoTime();
            while (System.nanoTime() - beganNs < measureNs)
            {
                LockSupport.parkNanos(measureNs - (System.nanoTime() - beganNs));
            }
            final double count = Math.max(1, sum() - countBefore);
            final double seconds = (System.nanoTime() - beganNs) / 1e9;
            final Map<Part, Double> times = new EnumMap<>(Part.class);
            cpuTimes().forEach((part, ns) -> times.put(part, (ns - before.getOrDefault(part, 0L)) / count));
            return new Result(count / seconds, times);
        }

        @Override
        public void close()
        {
            isEnding = true;
            while (loads.stream().anyMatch(Thread::isAlive))
            {
                LockSupport.parkNanos(PAUSE_NS);
            }
            CloseHelper.closeAll(members);
        }
    }

    /** Measures members with this number of groups once, on empty directories. */
    void measure(final int groupCount) throws Exception
    {
        EchoCluster.deleteLogs(settings);
        try (Run run = new Run(groupCount).start())
        {
            results.computeIfAbsent(groupCount, count -> new ArrayList<>()).add(run.measure());
        }
        finally
        {
            EchoCluster.deleteLogs(settings);
        }
    }

    /** Medians of all rounds. */
    void print(final PrintStream out)
    {
        out.printf("%n%d members, %s, %d bytes, %d in flight in each group, %d steps of work a command; " +
            "CPU time in ns a command%n",
            settings.nodes(), settings.durability(), length, outstanding, steps);
        out.printf("%6s %11s %6s %8s %10s %8s %8s %8s %8s%n",
            "groups", "commands/s", "ratio", "leader", "followers", "log", "driver", "load", "rest");
        final double first = Turns.median(results.values().iterator().next(), Result::perSecond);
        results.forEach((groupCount, list) ->
        {
            final double rate = Turns.median(list, Result::perSecond);
            out.printf("%6d %11.0f %6.2f", groupCount, rate, rate / first);
            for (final Part part : Part.values())
            {
                out.printf(Part.FOLLOWERS == part ? " %10.0f" : " %8.0f",
                    Turns.median(list, result -> result.nsPerCommand().getOrDefault(part, 0.0)));
            }
            out.println();
        });
    }
}
