package io.ukehi.benchmarks.cluster;

import static java.lang.Double.parseDouble;

import io.ukehi.internal.cli.common.StopSignal;
import io.ukehi.internal.os.Jvm;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.agrona.CloseHelper;

/**
 * The processes of one {@link Side}: each {@link SideMain} and the members. SIGSTOP holds them all between two loads,
 * so that neither their polling threads nor their compilers take CPU time from another side.
 */
final class SideProcesses implements Side.Load
{
    /**
     * How the processes of a side run.
     *
     * @param flags    all JVM flags of the clients and the members.
     * @param length   the bytes of a command.
     * @param isPinned whether each process gets a CPU of its own.
     */
    record Setup(List<String> flags, String classPath, int length, boolean isPinned)
    {
    }

    private static final long EXIT_S = 15;
    private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(20);

    private final String title;
    private final StopSignal stop;
    private final ClusterSettings settings;
    private final Callers callers;
    private final Setup setup;
    private final List<Process> clients = new ArrayList<>();
    /** Empty until the cluster has started. */
    private List<ProcessHandle> processes = List.of();

    SideProcesses(
        final String title,
        final ClusterSettings settings,
        final Callers callers,
        final Setup setup,
        final StopSignal stop) throws IOException
    {
        this.title = title;
        this.settings = settings;
        this.callers = callers;
        this.setup = setup;
        this.stop = stop;
        startClient();
    }

    private void startClient() throws IOException
    {
        final int number = clients.size();
        final ProcessBuilder builder = Jvm.with(setup.flags().toArray(String[]::new)).classPath(setup.classPath())
            .flags("-XX:-AlwaysPreTouch", "-D" + Drivers.DEFAULTS + "=true")
            .flags("-Dukehi.cluster.id=" + settings.basePort(), "-Dukehi.client.cluster.id=" + settings.basePort())
            .program(SideMain.class, title, number,
            1 == callers.clients() ? 0 : callers.shareOf(callers.clients(), number), setup.length());
        builder.command().addAll(settings.forClients(number).toArguments());
        // These would bring back the flags that are meant for another side.
        builder.environment().keySet().removeAll(List.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS"));
        clients.add(builder.redirectErrorStream(true).start());
    }

    @Override
    public Side.Turn run(final Side.Pace pace, final long leadInMs, final long measuredMs) throws IOException
    {
        if (processes.isEmpty())
        {
            readAnswer(clients.getFirst());
            while (clients.size() < callers.processes())
            {
                startClient();
                readAnswer(clients.getLast());
            }
            processes = allProcesses();
            if (setup.isPinned())
            {
                pin();
            }
        }
        signal("-CONT");
        for (int i = 0; i < clients.size(); i++)
        {
            // A PrintStream does not throw if the client has ended, and the missing answer then tells so.
            new PrintStream(clients.get(i).getOutputStream(), true, StandardCharsets.US_ASCII).println(
                callers.shareOf(pace.inFlight(), i) + " " + callers.shareOf(pace.perSecond(), i) + " " + leadInMs +
                " " + measuredMs + " " + pace.isPaced());
        }
        Side.Turn all = null;
        for (final Process client : clients)
        {
            final String[] words = readAnswer(client).split(" ");
            final Side.Turn turn = new Side.Turn(parseDouble(words[0]), parseDouble(words[1]), parseDouble(words[2]),
                parseDouble(words[3]), parseDouble(words[4]), parseDouble(words[5]), parseDouble(words[6]),
                Boolean.parseBoolean(words[7]), Boolean.parseBoolean(words[8]));
            all = null == all ? turn : all.plus(turn);
        }
        signal("-STOP");
        return all;
    }

    /** Only after the start, because a JVM that sees one CPU chooses another collector. */
    private void pin() throws IOException
    {
        // No thread begins or ends meanwhile.
        signal("-STOP");
        for (int cpu = 0; cpu < processes.size(); cpu++)
        {
            execute(new ProcessBuilder("taskset", "-a", "-p", "-c", "" + cpu, "" + processes.get(cpu).pid()));
        }
    }

    private List<ProcessHandle> allProcesses()
    {
        return Stream.concat(processes.stream(), clients.stream()
            .flatMap(client -> Stream.concat(client.descendants(), Stream.of(client.toHandle())))).distinct().toList();
    }

    private String readAnswer(final Process client) throws IOException
    {
        final BufferedReader in = client.inputReader(StandardCharsets.UTF_8);
        for (String line = readLine(client, in); null != line; line = readLine(client, in))
        {
            if (line.startsWith(SideMain.ANSWER))
            {
                return line.substring(SideMain.ANSWER.length());
            }
            System.err.println(title + ": " + line);
        }
        throw stop.isAsked() ? new CancellationException("stopped by a signal") :
            new IllegalStateException("the client of " + title + " has ended");
    }

    /** Returns null at the end, and soon after a signal, because a start can take a minute. */
    private String readLine(final Process client, final BufferedReader in) throws IOException
    {
        while (!in.ready() && client.isAlive() && !stop.isAsked())
        {
            LockSupport.parkNanos(POLL_NS);
        }
        return stop.isAsked() ? null : in.readLine();
    }

    /** One call signals all, so that no member waits long for another. */
    private void signal(final String name) throws IOException
    {
        final ProcessBuilder kill = new ProcessBuilder("kill", name);
        processes.stream().filter(ProcessHandle::isAlive).forEach(process -> kill.command().add("" + process.pid()));
        execute(kill);
    }

    private void execute(final ProcessBuilder program) throws IOException
    {
        if (0 != program.redirectOutput(ProcessBuilder.Redirect.DISCARD).start().onExit().join().exitValue())
        {
            throw new IllegalStateException(String.join(" ", program.command()) + " has failed for " + title);
        }
    }

    @Override
    public void close()
    {
        processes = allProcesses();
        CloseHelper.quietClose(() -> signal("-CONT"));
        // The first one ends the members.
        for (final Process client : clients.reversed())
        {
            CloseHelper.quietClose(client.getOutputStream());
            client.onExit().completeOnTimeout(client, EXIT_S, TimeUnit.SECONDS).join();
        }
        processes.forEach(ProcessHandle::destroyForcibly);
    }
}
