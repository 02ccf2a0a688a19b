package io.ukehi.internal.cli;

import io.ukehi.Await;
import io.ukehi.internal.os.FreePorts;
import io.ukehi.kv.KvCodec;
import io.ukehi.kv.KvStateMachine;
import io.ukehi.node.NodeContext;
import io.ukehi.node.UkehiGroups;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.agrona.CloseHelper;
import org.agrona.IoUtil;
import org.agrona.concurrent.UnsafeBuffer;
import org.json.JSONObject;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** The commands for an archive, with embedded members that write one. */
@Tag("cluster")
@Timeout(120)
class ArchiveCommandsTest
{
    @TempDir
    private Path root;
    private final int[] ports = FreePorts.pick(2);
    private final String members = "1=localhost:" + ports[0] + ":" + ports[1];
    private final List<Throwable> errors = new CopyOnWriteArrayList<>();
    private UkehiGroups groups;
    private String printed;

    @AfterEach
    void close()
    {
        CloseHelper.close(groups);
        groups = null;
    }

    private String archive()
    {
        return root.resolve("archive").toString();
    }

    private void launch(final String directory, final int groupCount, final UnaryOperator<NodeContext> settings)
    {
        groups = UkehiGroups.launch(id -> settings.apply(new NodeContext()
            .memberId(1)
            .members(members)
            .groups(groupCount)
            .dataDirectoryName(root.resolve(directory).toString())
            .archiveDirectoryName(archive())
            .segmentLength(2 * 1024 * 1024)
            .httpEndpoint("localhost")
            .errorHandler(errors::add)
            .stateMachine(KvStateMachine.oneOf(groupCount))));
    }

    private int run(final String... args)
    {
        final PrintStream out = System.out;
        final PrintStream err = System.err;
        final ByteArrayOutputStream output = new ByteArrayOutputStream();
        System.setOut(new PrintStream(output, true, UTF_8));
        System.setErr(System.out);
        try
        {
            return RootCommand.run(args);
        }
        finally
        {
            System.setOut(out);
            System.setErr(err);
            printed = output.toString(UTF_8);
        }
    }

    /** Returns the index of the command. */
    private long put(final int group, final String key, final String value)
    {
        final UnsafeBuffer keyBytes = new UnsafeBuffer(key.getBytes(UTF_8));
        final UnsafeBuffer valueBytes = new UnsafeBuffer(value.getBytes(UTF_8));
        final UnsafeBuffer command = new UnsafeBuffer(new byte[valueBytes.capacity() + 1024]);
        final int length =
            KvCodec.encodePut(command, 0, keyBytes, 0, keyBytes.capacity(), valueBytes, 0, valueBytes.capacity());

        return groups.group(group).submit(command, 0, length).join().index();
    }

    private JSONObject status()
    {
        run("status", "-e", "1=localhost:" + ports[1], "--output", "json");

        return new JSONObject(printed).getJSONArray("members").optJSONObject(0, new JSONObject());
    }

    private List<Path> files(final String ending) throws IOException
    {
        try (Stream<Path> files = Files.walk(Path.of(archive())))
        {
            return files.filter(file -> file.toString().endsWith(ending)).sorted().toList();
        }
    }

    @Test
    void shouldArchiveEachGroupUpToItsLastCommandWhenTheMemberStops() throws IOException
    {
        launch("data", 2, context -> context);
        put(0, "a", "1");
        put(1, "b", "1");
        final long index = put(1, "b", "2");
        close();

        assertEquals(0, run("archive", archive(), "--output", "json"), () -> printed);
        final List<JSONObject> histories = printed.lines().map(JSONObject::new).toList();
        assertEquals(2, histories.size());
        assertTrue(histories.getLast().getJSONArray("spans").getJSONObject(0).getLong("lastIndex") >= index);
        assertEquals(List.of(), errors);

        final Path file = files(".seg").getLast();
        Files.write(file, new byte[1], StandardOpenOption.APPEND);
        assertEquals(0, run("archive", archive(), "--quick"), () -> printed);
        assertEquals(1, run("archive", archive()));
        assertTrue(printed.contains(file + " is damaged"), printed);

        IoUtil.delete(Path.of(archive(), "group-1-of-2").toFile(), false);
        assertEquals(1, run("archive", archive()));
        assertTrue(printed.contains("no history of the groups [1]"), printed);
    }

    @Tag("long")
    @Test
    void shouldShowTheLagAndGoOnWhileTheArchiveCannotBeWritten() throws IOException
    {
        Files.createFile(Path.of(archive()));
        launch("data", 1, context -> context);
        final long index = put(0, "a", "1");
        Await.await(() -> status().optLong("archiveLagSeconds") >= 2);
        assertEquals(0, run("status", "-e", "1=localhost:" + ports[1]));
        assertTrue(printed.contains(" s behind. It fails: " + archive() + " is in the way"), printed);
        assertTrue(groups.group(0).metrics().stream()
            .anyMatch(metric -> "ukehi_archive_lag_seconds".equals(metric.name()) && metric.value() >= 2));

        Files.delete(Path.of(archive()));
        Await.await(() -> status().optLong("archivedIndex") >= index && status().isNull("archiveProblem"));
        assertEquals(1, errors.size(), errors::toString);
    }
}
