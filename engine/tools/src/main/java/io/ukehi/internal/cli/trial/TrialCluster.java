package io.ukehi.internal.cli.trial;

import io.ukehi.internal.os.FreePorts;
import io.ukehi.internal.os.OwnDirectory;
import io.ukehi.internal.shm.DriverDirectory;
import io.ukehi.log.Durability;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Members of a cluster on this machine, numbered from 1. Each is a process, {@code ukehi node} with a settings file. It
 * has its own media driver, data directory and, with a {@link ChaosNetwork}, network namespace. Its output goes to a
 * file beside the settings. The processes use the class path and JVM flags of this one.
 */
public final class TrialCluster implements AutoCloseable
{
    /** The main class is given by its name, because it depends on this package. */
    private static final String TOOL = "io.ukehi.cli.UkehiTool";

    /** Shared memory that the media driver of a member may need. */
    public static final long DRIVER_LENGTH = 128 * 1024 * 1024;

    private static final int PEER_PORT = 9001;
    private static final int CLIENT_PORT = 9101;
    private static final int LINES_TOLD = 5;

    final int size;
    private final Path directory;
    private final String driverDirectory;
    private final ChaosNetwork network;
    /** The peer ports of all members, then their client ports. In a namespace of its own a member can use any port. */
    private final int[] ports;
    private final StringBuilder commonSettings = new StringBuilder();
    private final Map<Integer, String> ownSettings = new HashMap<>();
    private final List<String> flags = new ArrayList<>(ManagementFactory.getRuntimeMXBean().getInputArguments());
    private final Process[] processes;

    /**
     * @param directory       of settings, data and output.
     * @param driverDirectory of the members' media drivers, with {@code -ID} appended; removed at the end.
     * @param network         null for loopback, without partitions.
     */
    public TrialCluster(
        final int size,
        final Path directory,
        final String driverDirectory,
        final Durability durability,
        final ChaosNetwork network) throws IOException
    {
        this.size = size;
        this.directory = directory;
        this.driverDirectory = driverDirectory;
        this.network = network;
        ports = null == network ? FreePorts.pick(2 * size) : null;
        processes = new Process[size + 1];
        setting("ukehi.members", addresses(true)).setting("ukehi.durability", durability);
    }

    /** Adds a setting for all members that are started from now on. */
    public TrialCluster setting(final String property, final Object value)
    {
        commonSettings.append(property).append('=').append(value).append('\n');
        return this;
    }

    /** Replaces the lines of settings that only one member has, from its next start on. */
    void settingsOf(final int id, final String lines)
    {
        ownSettings.put(id, lines);
    }

    /** Adds a JVM flag for all members that are started from now on. */
    void flag(final String flag)
    {
        flags.add(flag);
    }

    private String addresses(final boolean isForPeers)
    {
        return IntStream.rangeClosed(1, size).mapToObj(id -> id + "=" + host(id) + ":" +
            (isForPeers ? (null == network ? ports[id - 1] : PEER_PORT) + ":" : "") + clientPort(id))
            .collect(Collectors.joining(","));
    }

    private String host(final int id)
    {
        return null == network ? "localhost" : network.host(id);
    }

    private int clientPort(final int id)
    {
        return null == network ? ports[size + id - 1] : CLIENT_PORT;
    }

    /** The addresses of the members for clients. */
    public String endpoints()
    {
        return addresses(false);
    }

    /** The page of a member that shows the whole cluster. */
    public String page(final int id)
    {
        return "http://" + host(id) + ":" + clientPort(id) + "/";
    }

    /** The response channel for clients. */
    public String responseChannel()
    {
        return "aeron:udp?endpoint=" + (null == network ? "localhost" : network.clientHost()) + ":0";
    }

    /** Where the media driver of a member has its files, also when the member was killed. */
    public String aeronDirectory(final int id)
    {
        return driverDirectory + "-" + id;
    }

    public void startAll() throws IOException
    {
        for (int id = 1; id <= size; id++)
        {
            start(id);
        }
    }

    public void start(final int id) throws IOException
    {
        final Path config = directory.resolve("node-" + id + ".properties");
        Files.writeString(config, commonSettings + ownSettings.getOrDefault(id, "") +
            "ukehi.member.id=" + id + "\n" +
            "ukehi.data.dir=" + directory.resolve("node-" + id) + "\n" +
            "ukehi.aeron.dir=" + aeronDirectory(id) + "\n");
        final List<String> command = new ArrayList<>(null == network ? List.<String>of() : network.prefix(id));
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(flags);
        command.add("-cp");
        command.add(System.getProperty("java.class.path"));
        command.addAll(List.of(TOOL, "node", "--config", config.toString()));
        final ProcessBuilder builder = new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(output(id).toFile()));
        builder.environment().keySet().removeIf(name -> name.startsWith("UKEHI_"));
        processes[id] = builder.start();
    }

    private Path output(final int id)
    {
        return directory.resolve("node-" + id + ".out");
    }

    /** Process id of a member that runs. */
    public long pid(final int id)
    {
        return processes[id].pid();
    }

    /** SIGKILL: the process writes nothing more and informs nobody. The member is expected to be down then. */
    public void kill(final int id)
    {
        processes[id].destroyForcibly();
        if (!hasEnded(id))
        {
            throw new IllegalStateException("the process of member " + id + " does not end");
        }
        processes[id] = null;
    }

    /** SIGSTOP: the process stands still, and time goes on. */
    public void pause(final int id) throws IOException
    {
        signal(id, "-STOP");
    }

    /** SIGCONT. */
    void resume(final int id) throws IOException
    {
        signal(id, "-CONT");
    }

    private void signal(final int id, final String signal) throws IOException
    {
        final Process kill = new ProcessBuilder("kill", signal, Long.toString(pid(id))).start();
        if (0 != kill.onExit().join().exitValue())
        {
            throw new IOException("kill " + signal + " of member " + id + " failed");
        }
    }

    /** Waits for the end of a process that was told to end. */
    private boolean hasEnded(final int id)
    {
        try
        {
            return processes[id].waitFor(10, TimeUnit.SECONDS);
        }
        catch (final InterruptedException ex)
        {
            processes[id].destroyForcibly();
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", ex);
        }
    }

    /** Throws if a process that should run has ended, with what it printed last. */
    public void checkRunning() throws IOException
    {
        for (int id = 1; id <= size; id++)
        {
            if (null != processes[id] && !processes[id].isAlive())
            {
                final List<String> lines = Files.readAllLines(output(id));
                throw new IllegalStateException(
                    "member " + id + " has exited with code " + processes[id].exitValue() + ": " +
                    String.join("\n  ", lines.subList(Math.max(0, lines.size() - LINES_TOLD), lines.size())));
            }
        }
    }

    /** Stops all running members with SIGTERM, and kills those that are paused. */
    @Override
    public void close()
    {
        for (final Process process : processes)
        {
            if (null != process)
            {
                process.destroy();
            }
        }
        for (int id = 1; id <= size; id++)
        {
            if (null != processes[id] && !hasEnded(id))
            {
                kill(id);
            }
            OwnDirectory.delete(Path.of(aeronDirectory(id)));
        }
        DriverDirectory.removeDead(driverDirectory);
    }
}
