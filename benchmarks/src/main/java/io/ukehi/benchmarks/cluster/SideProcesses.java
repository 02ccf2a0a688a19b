package io.ukehi.benchmarks.cluster;

import static java.lang.Double.parseDouble;

import io.ukehi.internal.cli.common.StopSignal;
import io.ukehi.internal.os.Jvm;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.agrona.CloseHelper;

/**
 * The processes of one {@link Side}: a {@link SideMain} and its members. SIGSTOP holds them all between two loads, so
 * that neither their polling threads nor their compilers take CPU time from another side.
 */
final class SideProcesses implements Side.Load
{
    private static final long EXIT_S = 15;
    private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(20);

    private final String title;
    private final StopSignal stop;
    private final Process client;
    /** Empty until the cluster has started. */
    private List<ProcessHandle> processes = List.of();

    /** @param flags all JVM flags of the client and the members. */
    SideProcesses(final String title, final ClusterSettings settings, final List<String> flags, final StopSignal stop)
        throws IOException
    {
        this.title = title;
        this.stop = stop;
        final ProcessBuilder builder = Jvm.with(flags.toArray(String[]::new))
            .flags("-XX:-AlwaysPreTouch", "-D" + Drivers.DEFAULTS + "=true")
            .flags("-Dukehi.cluster.id=" + settings.basePort(), "-Dukehi.client.cluster.id=" + settings.basePort())
            .program(SideMain.class, title);
        builder.command().addAll(settings.toArguments());
        // These would bring back the flags that are meant for another side.
        builder.environment().keySet().removeAll(List.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS"));
        client = builder.redirectErrorStream(true).start();
    }

    @Override
    public Side.Turn run(final Side.Pace pace, final long leadInMs, final long measuredMs) throws IOException
    {
        if (processes.isEmpty())
        {
            readAnswer();
            processes = Stream.concat(client.descendants(), Stream.of(client.toHandle())).toList();
        }
        signal("-CONT");
        // A PrintStream does not throw if the client has ended, and the missing answer then tells so.
        new PrintStream(client.getOutputStream(), true, StandardCharsets.US_ASCII)
            .println(pace.inFlight() + " " + pace.perSecond() + " " + leadInMs + " " + measuredMs);
        final String[] words = readAnswer().split(" ");
        signal("-STOP");
        return new Side.Turn(parseDouble(words[0]), parseDouble(words[1]), parseDouble(words[2]),
            parseDouble(words[3]), parseDouble(words[4]), parseDouble(words[5]), Boolean.parseBoolean(words[6]));
    }

    private String readAnswer() throws IOException
    {
        final BufferedReader in = client.inputReader(StandardCharsets.UTF_8);
        for (String line = readLine(in); null != line; line = readLine(in))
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
    private String readLine(final BufferedReader in) throws IOException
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
        if (0 != kill.start().onExit().join().exitValue())
        {
            throw new IllegalStateException("kill " + name + " has failed for the processes of " + title);
        }
    }

    @Override
    public void close()
    {
        processes = Stream.concat(processes.stream(), client.descendants()).distinct().toList();
        CloseHelper.quietCloseAll(() -> signal("-CONT"), client.getOutputStream());
        client.onExit().completeOnTimeout(client, EXIT_S, TimeUnit.SECONDS).join().destroyForcibly();
        processes.forEach(ProcessHandle::destroyForcibly);
    }
}
