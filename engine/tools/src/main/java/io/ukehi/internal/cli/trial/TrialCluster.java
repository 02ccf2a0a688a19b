package io.ukehi.internal.cli.trial;

import io.ukehi.internal.os.FreePorts;
import io.ukehi.internal.os.Jvm;
import io.ukehi.internal.os.OwnDirectory;
import io.ukehi.internal.shm.DriverDirectory;
import io.ukehi.log.Durability;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Members of a cluster on this machine, numbered from 1. Each is a process, {@code ukehi node} with a settings file. It
 * has its own media driver, data directory and, with a {@link ChaosNetwork}, network namespace. Its output goes to a
 * file beside the settings. The processes use the class path and JVM flags of this one.
 */
public class TrialCluster extends ChildProcesses
{
    /** The main class is given by its name, because it depends on this package. */
    private static final String TOOL = "io.ukehi.cli.UkehiTool";

    /** Shared memory that the media driver of a member may need. */
    public static final long DRIVER_LENGTH = 128 * 1024 * 1024;

    private static final int PEER_PORT = 9001;
    private static final int CLIENT_PORT = 9101;

    public final int size;
    private final String driverDirectory;
    private final ChaosNetwork network;
    /** The peer ports of all members, then their client ports. In a namespace of its own a member can use any port. */
    private final int[] ports;
    private final StringBuilder commonSettings = new StringBuilder();
    private final Map<Integer, String> ownSettings = new HashMap<>();
    /** For the members that are started from now on. */
    protected Jvm jvm = Jvm.likeThis();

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
        super(directory);
        this.size = size;
        this.driverDirectory = driverDirectory;
        this.network = network;
        ports = null == network ? FreePorts.pick(2 * size) : null;
        commonSettings.append("ukehi.members=" + addresses(size, true) + "\nukehi.durability=" + durability + "\n");
    }

    /** Adds a setting for all members that are started from now on. */
    public TrialCluster setting(final String property, final Object value)
    {
        commonSettings.append(property).append('=').append(value).append('\n');
        return this;
    }

    /** Replaces the lines of settings that only one member has, from its next start on. */
    public void settingsOf(final int id, final String lines)
    {
        ownSettings.put(id, lines);
    }

    /** The first so many members, as in {@code ukehi.members}. */
    public String members(final int count)
    {
        return addresses(count, true);
    }

    public String address(final int id)
    {
        return address(id, true);
    }

    public String endpoint(final int id)
    {
        return address(id, false);
    }

    private String addresses(final int count, final boolean isForPeers)
    {
        return IntStream.rangeClosed(1, count).mapToObj(id -> address(id, isForPeers)).collect(Collectors.joining(","));
    }

    private String address(final int id, final boolean isForPeers)
    {
        return id + "=" + host(id) + ":" + (isForPeers ? (null == network ? ports[id - 1] : PEER_PORT) + ":" : "") +
            clientPort(id);
    }

    public Path data(final int id)
    {
        return directory.resolve("node-" + id);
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
        return addresses(size, false);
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
        final String settings = commonSettings + ownSettings.getOrDefault(id, "");
        // Only this machine reaches the namespaces of the network.
        final boolean isOpen = null != network && !settings.contains("ukehi.security.dir=");
        Files.writeString(config, settings + (isOpen ? "ukehi.security.dir=off\n" : "") +
            "ukehi.member.id=" + id + "\n" +
            "ukehi.data.dir=" + data(id) + "\n" +
            "ukehi.aeron.dir=" + aeronDirectory(id) + "\n");
        start(id, Jvm.through(
            null == network ? List.of() : network.prefix(id), jvm.program(TOOL, "node", "--config", config)));
    }

    @Override
    public void close()
    {
        super.close();
        IntStream.rangeClosed(1, size).forEach(id -> OwnDirectory.delete(Path.of(aeronDirectory(id))));
        DriverDirectory.removeDead(driverDirectory);
    }
}
