package io.ukehi.example;

import io.ukehi.ProcessCluster;
import io.ukehi.internal.os.Jvm;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The programs of a tutorial as processes: three members, and a client. */
final class TutorialCluster extends ProcessCluster
{
    static final int SIZE = 3;
    private static final long UNANSWERED_MS = 50;

    private final Class<?> nodeProgram;
    private final int tailEntries;
    private int killed;

    /** @param tailEntries entries that members keep in the log below a snapshot. */
    TutorialCluster(final Path directory, final Class<?> nodeProgram, final int tailEntries) throws IOException
    {
        super(SIZE, directory);
        this.nodeProgram = nodeProgram;
        this.tailEntries = tailEntries;
        startAll();
    }

    /** The member that {@link #runAndKillTheLeader} has killed; 0 if it knew of no leader. */
    int killed()
    {
        return killed;
    }

    @Override
    public void start(final int id) throws IOException
    {
        start(id, Jvm.with("-Xmx256m", "-Dukehi.segment.length=2m", "-Dukehi.snapshot.entries=10000",
            "-Dukehi.snapshot.tail.entries=" + tailEntries, "-Dukehi.aeron.dir=" + aeronDirectory(id))
            .program(nodeProgram, id, members(SIZE)).directory(directory.toFile()));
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
        final Process process = Jvm.with("-Xmx256m").program(client, count, endpoints())
            .directory(directory.toFile()).redirectError(ProcessBuilder.Redirect.INHERIT).start();
        try (BufferedReader output = process.inputReader())
        {
            for (String line = output.readLine(); null != line; line = output.readLine())
            {
                lines.add(line);
                final Matcher found = progress.matcher(line);
                if (0 == killed && found.matches())
                {
                    killed = Integer.parseInt(found.group(2));
                    pause(killed);
                    Thread.sleep(UNANSWERED_MS);
                    kill(killed);
                }
            }
        }
        finally
        {
            process.destroyForcibly();
        }
        System.out.println(String.join("\n", lines));
        return lines;
    }
}
