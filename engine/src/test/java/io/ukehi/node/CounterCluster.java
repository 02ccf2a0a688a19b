package io.ukehi.node;

import io.aeron.CommonContext;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.ukehi.client.ClientContext;
import io.ukehi.internal.os.FreePorts;
import io.ukehi.internal.os.Signals;
import io.ukehi.internal.shm.DriverDirectory;
import java.io.File;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.agrona.IoUtil;

/**
 * {@link CounterProcess}es on loopback, each with its media driver, and a driver for the clients of the test. The first
 * of them begin the cluster, the others join it.
 */
final class CounterCluster implements AutoCloseable
{
    /** What the nodes get of what is given to the test. */
    private static final List<String> PASSED_ON = List.of(
        "--add-opens", "-D" + NodeContext.DRIVER_MODE_PROP_NAME, "-D" + CounterProcess.ELECTION_TIMEOUT_PROP_NAME);

    /** With a name of Ukehi's: what a killed test leaves in shared memory, the next node removes. */
    private final String driverDirectory = DriverDirectory.nameOf(
        CommonContext.getAeronDirectoryName(), UUID.randomUUID().toString());
    private final Path directory;
    private final int size;
    private final int[] ports;
    private final Process[] processes;
    private final int[] runIds;
    private final MediaDriver driver;
    private Class<?> program = CounterProcess.class;

    /**
     * @param size  of the cluster at its begin.
     * @param count of all nodes.
     */
    CounterCluster(final Path directory, final int size, final int count) throws IOException
    {
        this.directory = directory;
        this.size = size;
        processes = new Process[count + 1];
        runIds = new int[count + 1];
        ports = FreePorts.pick(2 * count);
        driver = MediaDriver.launch(new MediaDriver.Context()
            .aeronDirectoryName(driverDirectory)
            .threadingMode(ThreadingMode.SHARED)
            .dirDeleteOnStart(true)
            .dirDeleteOnShutdown(true));
    }

    /** Sets the program of the nodes that are started from now on, which takes the arguments of the first one. */
    CounterCluster program(final Class<?> newProgram)
    {
        program = newProgram;
        return this;
    }

    int count()
    {
        return processes.length - 1;
    }

    String address(final int id)
    {
        return id + "=localhost:" + ports[2 * id - 2] + ":" + ports[2 * id - 1];
    }

    private String members()
    {
        final String[] addresses = new String[size];
        Arrays.setAll(addresses, i -> address(i + 1));
        return String.join(",", addresses);
    }

    /** Settings of a client that knows all nodes. */
    ClientContext client()
    {
        return client(allIds());
    }

    private int[] allIds()
    {
        final int[] ids = new int[count()];
        Arrays.setAll(ids, i -> i + 1);
        return ids;
    }

    /** Settings of a client that knows some nodes. */
    ClientContext client(final int... ids)
    {
        final StringBuilder endpoints = new StringBuilder();
        for (final int id : ids)
        {
            endpoints.append(endpoints.isEmpty() ? "" : ",").append(id).append("=localhost:").append(ports[2 * id - 1]);
        }
        return new ClientContext()
            .aeronDirectoryName(driverDirectory)
            .endpoints(endpoints.toString())
            .connectTimeoutNs(TimeUnit.SECONDS.toNanos(60))
            .messageTimeoutNs(TimeUnit.SECONDS.toNanos(120));
    }

    void startFirst() throws IOException
    {
        for (int id = 1; id <= size; id++)
        {
            start(id);
        }
    }

    void start(final int id) throws IOException
    {
        final boolean isJoining = id > size;
        final List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
            .filter(argument -> PASSED_ON.stream().anyMatch(argument::startsWith))
            .forEach(command::add);
        command.addAll(List.of(
            // With more processes than CPUs, compilers and collectors of those that start hold up all others.
            "-Xmx256m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC",
            "-cp", System.getProperty("java.class.path"), program.getName(),
            Integer.toString(id), isJoining ? address(id) : members(), data(id).toString(),
            driverDirectory(id), Boolean.toString(isJoining)));
        processes[id] = new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(directory.resolve(id + ".out").toFile()))
            .start();
        runIds[id]++;
    }

    private Path data(final int id)
    {
        return directory.resolve("node-" + id);
    }

    private String driverDirectory(final int id)
    {
        return driverDirectory + "-" + id;
    }

    boolean isRunning(final int id)
    {
        return null != processes[id];
    }

    /** How often a node was started. */
    int runIds(final int id)
    {
        return runIds[id];
    }

    /** SIGKILL. */
    void kill(final int id)
    {
        processes[id].destroyForcibly().onExit().join();
        processes[id] = null;
        IoUtil.delete(new File(driverDirectory(id)), true);
    }

    /** Removes what a node has stored; it is not running. */
    void wipe(final int id)
    {
        IoUtil.delete(data(id).toFile(), true);
    }

    void pause(final int id) throws Exception
    {
        Signals.pause(processes[id]);
    }

    void resume(final int id) throws Exception
    {
        Signals.resume(processes[id]);
    }

    /** What the nodes that have ended by themselves, or had something to say, have printed. */
    String complaints() throws IOException
    {
        final StringBuilder text = new StringBuilder();
        for (final int id : allIds())
        {
            final Path output = directory.resolve(id + ".out");
            if (Files.exists(output) && Files.size(output) > 0)
            {
                text.append("\nnode ").append(id).append(": ").append(Files.readString(output).strip());
            }
        }
        return text.toString();
    }

    @Override
    public void close()
    {
        for (final int id : allIds())
        {
            if (isRunning(id))
            {
                kill(id);
            }
        }
        driver.close();
    }
}
