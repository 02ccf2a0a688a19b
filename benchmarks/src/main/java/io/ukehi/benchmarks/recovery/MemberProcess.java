package io.ukehi.benchmarks.recovery;

import io.aeron.CommonContext;
import io.ukehi.benchmarks.Launcher;
import io.ukehi.internal.cli.trial.ChildProcesses;
import io.ukehi.internal.http.StatusRequest;
import io.ukehi.internal.os.FreePorts;
import io.ukehi.internal.os.OwnDirectory;
import org.json.JSONObject;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** A member that a launcher runs as {@code ukehi node}. It is seen only from outside, so it may be of any release. */
public final class MemberProcess implements AutoCloseable
{
    private static final String HOST = "localhost";
    private static final long REQUEST_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(5);

    public final int id;
    public final Path data;

    private final Path settings;
    private final ChildProcesses processes;
    private final int peerPort = FreePorts.pick();
    private final int clientPort = FreePorts.pick();
    private final String aeronDirectory = CommonContext.generateRandomDirName();
    private final ProcessBuilder builder;
    private Process process;
    private MemberFiles files;
    private Usage usage = Usage.NONE;

    public MemberProcess(
        final int id, final Path launcher, final Path directory, final String javaOptions,
        final ChildProcesses processes)
    {
        this.id = id;
        this.processes = processes;
        data = directory.resolve("node-" + id);
        settings = directory.resolve("node-" + id + ".properties");
        files = MemberFiles.of(data);
        builder = new Launcher(launcher).node("--config", settings.toString());
        final Map<String, String> environment = builder.environment();
        environment.put("UKEHI_DATA_DIR", data.toString());
        environment.put("UKEHI_JAVA_OPTS", javaOptions);
    }

    public String address()
    {
        return id + "=" + HOST + ":" + peerPort + ":" + clientPort;
    }

    public String endpoint()
    {
        return id + "=" + HOST + ":" + clientPort;
    }

    public void configure(final String members, final boolean isJoining, final String... more) throws IOException
    {
        Files.write(settings, List.of(
            "ukehi.member.id=" + id, "ukehi.members=" + members, "ukehi.joining=" + isJoining,
            "ukehi.aeron.dir=" + aeronDirectory, String.join("\n", more)));
    }

    public void start() throws IOException
    {
        // A node would wait for the heartbeat of a killed driver here, which it does not do with the default settings.
        OwnDirectory.delete(Path.of(aeronDirectory));
        process = processes.start(id, builder);
    }

    /** Sends SIGKILL or SIGTERM. */
    public void signal(final boolean isKill)
    {
        processes.release(id);
        if (isKill)
        {
            process.destroyForcibly();
        }
        else
        {
            process.destroy();
        }
    }

    /** A launcher does without the cache in silence, as in a directory that it cannot write. */
    boolean hasAotCache()
    {
        return process.info().commandLine().orElse("").contains("-XX:AOTCache=");
    }

    public boolean isAlive()
    {
        return null != process && process.isAlive();
    }

    /** Empty if the member does not answer. */
    public JSONObject status()
    {
        final String answer = get(StatusRequest.PATH);
        return null == answer ? new JSONObject() : new JSONObject(answer);
    }

    public boolean isReady()
    {
        return null != get("/health/ready");
    }

    private String get(final String path)
    {
        try
        {
            return StatusRequest.send(HOST, clientPort, path, REQUEST_TIMEOUT_NS);
        }
        catch (final IOException ignore)
        {
            return null;
        }
    }

    void sample()
    {
        final MemberFiles before = files;
        files = MemberFiles.of(data);
        usage = usage.and(files.usageSince(before));
        if (isAlive())
        {
            // The launcher replaces itself with the JVM, so the process is the member.
            final Path proc = Path.of("/proc", Long.toString(process.pid()));
            final List<String> status = linesOf(proc.resolve("status"));
            final String[] descriptors = proc.resolve("fd").toFile().list();
            usage = usage.and(new Usage(0, 0, 0, field(status, "VmRSS:") << 10, field(status, "RssAnon:") << 10,
                field(status, "Threads:"), null == descriptors ? 0 : descriptors.length));
        }
    }

    /** Returns the usage since the last call. */
    Usage takeUsage()
    {
        sample();
        final Usage taken = usage;
        usage = Usage.NONE;
        return taken;
    }

    private static long field(final List<String> status, final String name)
    {
        return status.stream().filter(line -> line.startsWith(name))
            .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", ""))).sum();
    }

    private static List<String> linesOf(final Path file)
    {
        try
        {
            return Files.readAllLines(file);
        }
        catch (final IOException ignore)
        {
            // The files of a process in /proc go when it ends.
            return List.of();
        }
    }

    /** Kills the process, and removes its files. */
    @Override
    public void close()
    {
        if (isAlive())
        {
            signal(true);
            process.onExit().join();
        }
        Stream.of(Path.of(aeronDirectory), data, settings, processes.outputFile(id)).forEach(OwnDirectory::delete);
    }
}
