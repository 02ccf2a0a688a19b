package io.ukehi.benchmarks.cluster;

import io.ukehi.internal.cli.load.EchoClient;
import io.ukehi.internal.cli.load.EchoListener;
import io.ukehi.internal.cli.trial.ChildProcesses;
import io.ukehi.internal.os.OwnDirectory;
import io.ukehi.node.NodeContext;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.AgentRunner;
import org.agrona.concurrent.IdleStrategy;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** A running cluster and a client of it. The members run in this process, or each in its own. */
final class EchoCluster implements EchoClient
{
    private static final long CONNECT_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(60);

    private final EchoSystem system;
    private final ClusterSettings settings;
    private final List<EchoSystem.Member> members = new ArrayList<>();
    private final ChildProcesses processes;
    /** Null if each member has its own driver. */
    private SharedDriver driver;
    private AgentRunner membersRunner;
    private EchoClient client;
    /** Whether the driver, which the client's thread runs, has run since the last message was sent. */
    private boolean isDriverDone;

    private EchoCluster(final EchoSystem system, final ClusterSettings settings)
    {
        this.system = system;
        this.settings = settings;
        processes = new ChildProcesses(settings.directories().getFirst());
    }

    /**
     * Starts anew, on empty directories, and waits for a leader.
     *
     * @param isProcessEach whether each member gets a process of its own.
     */
    static EchoCluster launch(final EchoSystem system, final ClusterSettings settings, final boolean isProcessEach)
        throws Exception
    {
        if (isProcessEach && system.isInProcessOnly())
        {
            throw new IllegalArgumentException(system.title() + " is only measured in one process");
        }
        deleteLogs(settings);
        for (final Path directory : settings.directories())
        {
            OwnDirectory.adopt(directory);
        }
        final EchoCluster cluster = new EchoCluster(system, settings);
        try
        {
            if (ClusterSettings.Layout.ONE == settings.layout() && system.isOverAeron())
            {
                cluster.driver = SharedDriver.launch(settings, system.isOneThread() && !isProcessEach);
            }
            for (int id = system.embedsFirstMember() ? 2 : 1; id <= system.memberCount(settings); id++)
            {
                if (isProcessEach || system.needsProcesses())
                {
                    cluster.processes.start(id, system.memberProcess(settings, id));
                }
                else
                {
                    cluster.members.add(system.launchMember(settings, id));
                }
            }
            if (Threading.MEMBERS_THREAD == system.threading())
            {
                cluster.startMembersThread();
            }
            cluster.client = system.connect(settings);
            if (null != cluster.driver)
            {
                cluster.driver.handOver();
            }
            cluster.awaitLeader();
            return cluster;
        }
        catch (final Exception ex)
        {
            cluster.close();
            throw ex;
        }
    }

    /** A system that now and then finds no leader, as Aeron Cluster does, must not waste the earlier rounds. */
    static EchoCluster launchOrRetry(
        final EchoSystem system, final ClusterSettings settings, final boolean isProcessEach) throws Exception
    {
        try
        {
            return launch(system, settings, isProcessEach);
        }
        catch (final RuntimeException ex)
        {
            System.out.printf("%s did not start, and is started once more: %s%n", system.title(), ex.getMessage());
            return launch(system, settings, isProcessEach);
        }
    }

    /** Only connects, to the members that another process has launched. Do not close it, which deletes their logs. */
    static EchoCluster join(final EchoSystem system, final ClusterSettings settings, final int clientCount)
    {
        final EchoCluster cluster = new EchoCluster(system, settings);
        cluster.connectMany(clientCount);
        return cluster;
    }

    private void startMembersThread()
    {
        membersRunner = new AgentRunner(settings.newIdleStrategy(), Throwable::printStackTrace, null, new Agent()
        {
            @Override
            public int doWork()
            {
                return invokeMembers();
            }

            @Override
            public String roleName()
            {
                return "members";
            }
        });
        AgentRunner.startOnThread(membersRunner);
    }

    /** Throws if a member's process has ended, because the others would be faster without it. */
    void checkRunning()
    {
        processes.checkRunning();
    }

    void awaitLeader()
    {
        final long deadlineNs = System.nanoTime() + CONNECT_TIMEOUT_NS;
        while (system.needsFirstAsLeader() ? 1 != client.leaderId() : client.leaderId() < 0)
        {
            poll(EchoListener.NONE);
            Thread.yield();
            checkRunning();
            if (System.nanoTime() - deadlineNs > 0)
            {
                throw new IllegalStateException(
                    system.title() + (client.leaderId() < 0 ? " has no leader" : " is not led by member 1"));
            }
        }
    }

    @Override
    public boolean offer(final DirectBuffer buffer, final int offset, final int length)
    {
        return client.offer(buffer, offset, length);
    }

    /** Polls the client, and runs members that have no thread. */
    @Override
    public int poll(final EchoListener listener)
    {
        final int clientWork = client.poll(listener);
        isDriverDone &= 0 == clientWork;
        return clientWork + (null == membersRunner ? invokeMembers() : 0);
    }

    /** Runs members that have no thread. */
    int invokeMembers()
    {
        int work = isDriverDone ? 0 : invokeDriver();
        isDriverDone = false;
        for (int i = 0; i < members.size(); i++)
        {
            final int memberWork = members.get(i).invoke();
            if (memberWork > 0)
            {
                // The driver delivers what this member has sent before the next member is invoked.
                work += memberWork + invokeDriver();
                isDriverDone = null != driver;
            }
        }
        return work;
    }

    private int invokeDriver()
    {
        return null == driver ? 0 : driver.invoke();
    }

    /** How the client's thread waits for replies. */
    @Override
    public IdleStrategy idleStrategy()
    {
        final boolean isWaiting = NodeContext.Idle.WAIT == settings.idleOr(NodeContext.Idle.WAIT);
        final IdleStrategy own = isWaiting ? client.idleStrategy() : null;
        return null == own ? settings.newIdleStrategy() : own;
    }

    @Override
    public long term()
    {
        return client.term();
    }

    @Override
    public int leaderId()
    {
        return client.leaderId();
    }

    /** The members' own processes; none if they run in this one. */
    List<ProcessHandle> processes()
    {
        return processes.handles();
    }

    /** Replaces the client by many. */
    void connectMany(final int count)
    {
        closeClient();
        client = system.connectMany(settings, count);
    }

    /** Leaves the members alone. Nothing may be offered or polled afterwards. */
    void closeClient()
    {
        CloseHelper.quietClose(client);
        client = null;
    }

    /** SIGKILL to the process of a member. */
    void kill(final int memberId)
    {
        processes.kill(memberId);
    }

    @Override
    public void close()
    {
        if (null != driver)
        {
            driver.beforeClose();
        }
        CloseHelper.quietCloseAll(client, membersRunner);
        CloseHelper.quietCloseAll(members);
        processes.killAll();
        CloseHelper.quietClose(driver);
        for (int id = 0; id <= settings.nodes(); id++)
        {
            OwnDirectory.delete(Path.of(settings.driverDirectory(id)));
        }
        deleteLogs(settings);
    }

    static void deleteLogs(final ClusterSettings settings)
    {
        OwnDirectory.delete(Path.of(settings.archiveDirectory()));
        settings.directories().forEach(OwnDirectory::delete);
    }
}
