package io.ukehi.internal.cli.trial;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/** The processes of members on this machine, by their ids. The output of each goes to a file in one directory. */
public class ChildProcesses implements AutoCloseable
{
    private static final int LINES_TOLD = 8;

    protected final Path directory;
    /** The processes that should run. */
    private final Map<Integer, Process> running = new TreeMap<>();

    public ChildProcesses(final Path directory)
    {
        this.directory = directory;
    }

    public Process start(final int id, final ProcessBuilder builder) throws IOException
    {
        builder.redirectErrorStream(true).redirectOutput(ProcessBuilder.Redirect.appendTo(outputFile(id).toFile()));
        running.put(id, builder.start());
        return process(id);
    }

    /** Null unless the member should run. */
    public Process process(final int id)
    {
        return running.get(id);
    }

    public List<ProcessHandle> handles()
    {
        return running.values().stream().map(Process::toHandle).toList();
    }

    public Path outputFile(final int id)
    {
        return directory.resolve("node-" + id + ".out");
    }

    /** What a member has printed, in all its runs. */
    public String output(final int id)
    {
        try
        {
            return new String(Files.readAllBytes(outputFile(id)), StandardCharsets.UTF_8);
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    /** The member is expected to end, or to be down, from now on. Returns its process. */
    public Process release(final int id)
    {
        return running.remove(id);
    }

    /** SIGKILL: the process writes nothing more and informs nobody. An interrupt does not end the wait. */
    public void kill(final int id)
    {
        release(id).destroyForcibly().onExit().join();
    }

    public void killAll()
    {
        List.copyOf(running.keySet()).forEach(this::kill);
    }

    /** SIGSTOP: the process stands still, and time goes on. */
    public void pause(final int id) throws IOException
    {
        signal(id, "-STOP");
    }

    /** SIGCONT. */
    public void resume(final int id) throws IOException
    {
        signal(id, "-CONT");
    }

    private void signal(final int id, final String signal) throws IOException
    {
        final Process kill = new ProcessBuilder("kill", signal, Long.toString(process(id).pid())).start();
        if (0 != kill.onExit().join().exitValue())
        {
            throw new IOException("kill " + signal + " of member " + id + " failed");
        }
    }

    /** Waits for the end of a process that was told to end. */
    private static boolean hasEnded(final Process process)
    {
        try
        {
            return process.waitFor(10, TimeUnit.SECONDS);
        }
        catch (final InterruptedException ex)
        {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /** Throws if a process that should run has ended, with what it printed last. */
    public void checkRunning()
    {
        running.forEach((id, process) ->
        {
            if (!process.isAlive())
            {
                final List<String> lines = output(id).lines().toList();
                throw new IllegalStateException("member " + id + " has exited with code " + process.exitValue() + ": " +
                    String.join("\n  ", lines.subList(Math.max(0, lines.size() - LINES_TOLD), lines.size())));
            }
        });
    }

    /** Stops all running members with SIGTERM, and kills those that are paused, or all after an interrupt. */
    @Override
    public void close()
    {
        running.values().forEach(Process::destroy);
        running.values().removeIf(ChildProcesses::hasEnded);
        killAll();
    }
}
