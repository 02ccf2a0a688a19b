package io.ukehi.example;

import io.ukehi.internal.os.FreePorts;
import io.ukehi.internal.os.Signals;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.agrona.IoUtil;

/** The programs of a tutorial as processes: three members, and a client. */
final class TutorialCluster implements AutoCloseable
{
    static final int SIZE = 3;
    private static final long UNANSWERED_MS = 50;

    private final Path directory;
    private final Class<?> nodeProgram;
    private final String tailEntries;
    private final List<Process> processes = new ArrayList<>();
    private final Process[] nodes = new Process[SIZE + 1];
    private String members = "";
    private String endpoints = "";
    private int killed;

    /** @param tailEntries entries that members keep in the log below a snapshot. */
    TutorialCluster(final Path directory, final Class<?> nodeProgram, final int tailEntries) throws IOException
    {
        this.tailEntries = "-Dukehi.snapshot.tail.entries=" + tailEntries;
        this.directory = directory;
        this.nodeProgram = nodeProgram;
        for (int id = 1; id <= SIZE; id++)
        {
            final int[] ports = FreePorts.pick(2);
            final String separator = 1 == id ? "" : ",";
            members += separator + id + "=localhost:" + ports[0] + ":" + ports[1];
            endpoints += separator + id + "=localhost:" + ports[1];
        }
        for (int id = 1; id <= SIZE; id++)
        {
            start(id);
        }
    }

    String endpoints()
    {
        return endpoints;
    }

    /** The member that {@link #runAndKillTheLeader} has killed; 0 if it knew of no leader. */
    int killed()
    {
        return killed;
    }

    private String driver(final int id)
    {
        return directory.resolve("driver-" + id).toString();
    }

    private Process start(final ProcessBuilder.Redirect output, final String... arguments) throws IOException
    {
        final List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
            .filter(argument -> argument.startsWith("--add-opens")).forEach(command::add);
        command.addAll(List.of("-Xmx256m", "-cp", System.getProperty("java.class.path")));
        command.addAll(List.of(arguments));
        final Process process = new ProcessBuilder(command)
            .directory(directory.toFile())
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .redirectOutput(output)
            .start();
        processes.add(process);
        return process;
    }

    void start(final int id) throws IOException
    {
        nodes[id] = start(
            ProcessBuilder.Redirect.DISCARD, "-Dukehi.segment.length=2m", "-Dukehi.snapshot.entries=10000",
            tailEntries,
            "-Dukehi.aeron.dir=" + driver(id), nodeProgram.getName(), Integer.toString(id), members);
    }

    void kill(final int id)
    {
        nodes[id].destroyForcibly().onExit().join();
        IoUtil.delete(new File(driver(id)), true);
    }

    /**
     * Runs a client to its end, and kills the leader while it is at work. The leader stands still first, so that the
     * client has commands in flight that it must send again.
     *
     * @param progress of the client: a line whose second group is the leader.
     * @return what the client has printed.
     */
    List<String> runAndKillTheLeader(final Class<?> client, final int count, final Pattern progress) throws Exception
    {
        final List<String> lines = new ArrayList<>();
        try (BufferedReader output = start(
            ProcessBuilder.Redirect.PIPE, client.getName(), Integer.toString(count), endpoints).inputReader())
        {
            for (String line = output.readLine(); null != line; line = output.readLine())
            {
                lines.add(line);
                final Matcher found = progress.matcher(line);
                if (0 == killed && found.matches())
                {
                    killed = Integer.parseInt(found.group(2));
                    Signals.pause(nodes[killed]);
                    Thread.sleep(UNANSWERED_MS);
                    kill(killed);
                }
            }
        }
        System.out.println(String.join("\n", lines));
        return lines;
    }

    @Override
    public void close()
    {
        for (final Process process : processes)
        {
            process.destroyForcibly().onExit().join();
        }
        for (int id = 1; id <= SIZE; id++)
        {
            IoUtil.delete(new File(driver(id)), true);
        }
    }
}
