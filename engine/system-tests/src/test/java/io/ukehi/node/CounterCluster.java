package io.ukehi.node;

import io.aeron.driver.MediaDriver;
import io.ukehi.ProcessCluster;
import io.ukehi.client.ClientContext;
import io.ukehi.internal.aeron.TestDrivers;
import io.ukehi.internal.os.Jvm;

import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import static java.util.stream.Collectors.joining;

/**
 * {@link CounterProcess}es on loopback, each with its media driver, and a driver for the clients of the test. The first
 * of them begin the cluster, the others join it.
 */
final class CounterCluster extends ProcessCluster
{
    private final int founders;
    private final MediaDriver driver = TestDrivers.launch(aeronDirectory(0));
    private Class<?> program = CounterProcess.class;

    /** @param count of all nodes. */
    CounterCluster(final Path directory, final int founders, final int count) throws IOException
    {
        super(count, directory);
        this.founders = founders;
        // With more processes than CPUs, compilers and collectors of those that start hold up all others.
        jvm = Jvm.brief("-Xmx256m", "-XX:+UseSerialGC");
        Stream.of(NodeContext.DRIVER_MODE_PROP_NAME, CounterProcess.ELECTION_TIMEOUT_PROP_NAME)
            .filter(System.getProperties()::containsKey)
            .forEach(name -> jvm.flags("-D" + name + "=" + System.getProperty(name)));
    }

    /** Sets the program of the nodes that are started from now on, which takes the arguments of the first one. */
    CounterCluster program(final Class<?> newProgram)
    {
        program = newProgram;
        return this;
    }

    /** Settings of a client that knows some nodes, or all if none is named. */
    ClientContext client(final int... ids)
    {
        return new ClientContext()
            .aeronDirectoryName(aeronDirectory(0))
            .endpoints(0 == ids.length ? endpoints() : IntStream.of(ids).mapToObj(this::endpoint).collect(joining(",")))
            .connectTimeoutNs(TimeUnit.SECONDS.toNanos(60))
            .messageTimeoutNs(TimeUnit.SECONDS.toNanos(120));
    }

    void startFirst() throws IOException
    {
        for (int id = 1; id <= founders; id++)
        {
            start(id);
        }
    }

    @Override
    public void start(final int id) throws IOException
    {
        final boolean isJoining = id > founders;
        start(id, jvm.program(
            program, id, isJoining ? address(id) : members(founders), data(id), aeronDirectory(id), isJoining));
    }

    /** What the nodes that have ended by themselves, or had something to say, have printed. */
    String complaints()
    {
        return IntStream.rangeClosed(1, size).filter(id -> outputFile(id).toFile().length() > 0)
            .mapToObj(id -> "\nnode " + id + ": " + output(id).strip()).collect(joining());
    }

    @Override
    public void close()
    {
        super.close();
        driver.close();
    }
}
