package io.ukehi.internal.cli.common;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * A command and all processes that it has started, which are ended together: a shell that is ended alone leaves its
 * children running. A mark in the environment, which children inherit, identifies them.
 * <p>
 * If this process is killed, a shell that watches it ends them. Both need Linux's /proc. Elsewhere this process ends
 * the command's living descendants, and they survive if it is killed.
 */
public final class MarkedProcesses implements AutoCloseable
{
    private static final String VARIABLE = "UKEHI_LOCK_HOLDERS";
    private static final Path PROCESSES = Path.of("/proc");
    private static final long POLL_MS = 20;

    /**
     * A script that reads from a pipe that this process holds open. The pipe closes when this process exits. If nothing
     * came through it before, this process was killed. The shell then looks for marked processes for a second, since
     * the command may be about to start.
     */
    private static final String WATCHER = """
        trap '' HUP INT TERM
        read -r word && exit
        quiet=0
        while [ $quiet -lt 10 ]; do
            quiet=$((quiet + 1))
            for found in $(LC_ALL=C grep -ls "$1" /proc/[0-9]*/environ); do
                found=${found#/proc/}
                kill -KILL "${found%/environ}" && quiet=0
            done
            sleep 0.1
        done
        """;

    private final String mark = UUID.randomUUID().toString();
    private final Process watcher;
    private final Process command;

    /** Starts a command; its environment gets the mark. */
    public MarkedProcesses(final ProcessBuilder builder) throws IOException
    {
        watcher = new ProcessBuilder("sh", "-c", WATCHER, "ukehi-lock-watcher", mark)
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .redirectError(ProcessBuilder.Redirect.DISCARD)
            .start();
        try
        {
            builder.environment().merge(VARIABLE, mark, (outer, own) -> outer + " " + own);
            command = builder.start();
        }
        catch (final IOException | RuntimeException ex)
        {
            close();
            throw ex;
        }
    }

    /** The started process. It may end before the processes that it has started. */
    public Process command()
    {
        return command;
    }

    /**
     * Asks all to end, and kills those that have not after a while.
     *
     * @param graceMs   how long that is.
     * @param isOverdue whether they must be killed before that.
     */
    public void end(final long graceMs, final BooleanSupplier isOverdue) throws InterruptedException
    {
        final long deadlineNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(graceMs);
        List<ProcessHandle> left = living();
        left.forEach(ProcessHandle::destroy);
        while (!left.isEmpty())
        {
            Thread.sleep(POLL_MS);
            if (System.nanoTime() - deadlineNs >= 0 || isOverdue.getAsBoolean())
            {
                left.forEach(ProcessHandle::destroyForcibly);
            }
            left = living();
        }
    }

    private List<ProcessHandle> living()
    {
        final Stream<ProcessHandle> candidates = Files.isDirectory(PROCESSES) ?
            ProcessHandle.allProcesses().filter(this::isMarked) : command.descendants();
        return Stream.concat(Stream.of(command.toHandle()), candidates)
            .filter(ProcessHandle::isAlive).distinct().toList();
    }

    private boolean isMarked(final ProcessHandle process)
    {
        try
        {
            final Path environment = PROCESSES.resolve(Long.toString(process.pid())).resolve("environ");
            return new String(Files.readAllBytes(environment), StandardCharsets.ISO_8859_1).contains(mark);
        }
        catch (final IOException ignore)
        {
            // It has ended meanwhile, or belongs to another user and has no mark of ours.
            return false;
        }
    }

    /** Tells the watching shell to end nothing. */
    @Override
    public void close()
    {
        try
        {
            watcher.getOutputStream().write('\n');
            watcher.getOutputStream().close();
        }
        catch (final IOException ignore)
        {
            // It has ended already.
        }
    }
}
