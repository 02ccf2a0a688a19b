package io.ukehi.internal.cli;

import io.ukehi.Directories;
import io.ukehi.client.ClientContext;
import io.ukehi.client.UkehiClient;
import io.ukehi.example.Manual;
import io.ukehi.internal.os.FreePorts;
import io.ukehi.kv.KvStateMachine;
import io.ukehi.node.NodeContext;
import io.ukehi.node.UkehiNode;
import org.agrona.CloseHelper;
import org.agrona.IoUtil;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * The commands in the manual's blocks succeed on a real cluster, in the order in which they stand. Only addresses and
 * directories differ. Commands that run a cluster, a load, a bridge or the simulator are left out.
 */
@Tag("long")
@Timeout(300)
class ShownCommandsTest
{
    private static final Set<String> OWN_CLUSTER =
        Set.of("bench", "simulate", "demo", "dev", "node", "load", "bridge", "relay");
    private static final Pattern MEMBER = Pattern.compile("(\\d)=(new|host)\\d:9001:9101");
    private static final Pattern ENDPOINT = Pattern.compile("(\\d)=\\w+:91\\d\\d");
    private static final Pattern DIRECTORY = Pattern.compile("\\S*/(?:ukehi|node-(\\d)|ukehi-node-(\\d))");
    private static final Pattern FILE = Pattern.compile("/\\S+/(\\w+\\.backup)");
    private static final String TOKEN = "a token of a test";
    private static final int SIZE = 5;

    private final int[] ports = FreePorts.pick(4 * SIZE);
    private final UkehiNode[] nodes = new UkehiNode[SIZE + 1];

    @TempDir
    private Path root;

    @AfterEach
    void close()
    {
        CloseHelper.closeAll(nodes);
    }

    private String address(final int id, final boolean isNew)
    {
        final int first = 2 * (id - 1) + (isNew ? 2 * SIZE : 0);
        return id + "=localhost:" + ports[first] + ":" + ports[first + 1];
    }

    private String endpoint(final int id)
    {
        return id + "=localhost:" + ports[2 * id - 1];
    }

    private Path directory(final int id)
    {
        return root.resolve("node-" + id);
    }

    private void launch(final int id, final boolean isJoining)
    {
        final String founders = address(1, false) + "," + address(2, false) + "," + address(3, false);
        nodes[id] = UkehiNode.launch(new NodeContext()
            .memberId(id)
            .members(isJoining ? address(id, false) : founders)
            .joining(isJoining)
            .dataDirectoryName(directory(id).toString())
            .segmentLength(2 * 1024 * 1024)
            .httpEndpoint("localhost")
            .httpToken(TOKEN)
            // The archive is that of the stopped cluster, so it no longer changes.
            .archiveDirectoryName(Files.exists(root.resolve("stopped-1")) ? null : root.resolve("archive").toString())
            .stateMachine(new KvStateMachine()));
    }

    private void launchFounders()
    {
        for (int id = 1; id <= 3; id++)
        {
            launch(id, false);
        }
    }

    /** What the reader has done before the command, as the text around it says. */
    private void prepare(final String command)
    {
        if (command.equals("senders"))
        {
            UkehiClient.connect(new ClientContext().embeddedDriver(true).endpoints(nodes[1].context().members())
                .sender("fix-gateway-7")).close();
        }
        if (command.equals("members remove 3"))
        {
            nodes[3].close();
            IoUtil.delete(directory(3).toFile(), false);
            launch(3, false);
        }
        final Matcher member = MEMBER.matcher(command);
        if (command.startsWith("members") && !command.contains("readdress") && member.find())
        {
            final int id = Integer.parseInt(member.group(1));
            if (null == nodes[id])
            {
                launch(id, true);
            }
        }
    }

    /** Each stopped member in the manual is a copy of its own, so that no command changes what another one finds. */
    private String copyOf(final int id) throws IOException
    {
        final Path copy = Files.createTempDirectory(root, "copy");
        Directories.copy(root.resolve("stopped-" + id), copy);
        return copy.toString();
    }

    private String here(final String word) throws IOException
    {
        if (word.startsWith("2030-"))
        {
            return "latest";
        }
        if ("/mnt/archive".equals(word))
        {
            return root.resolve("archive").toString();
        }
        final Matcher file = FILE.matcher(word);
        if (file.matches())
        {
            return root.resolve(file.group(1)).toString();
        }
        final Matcher directory = DIRECTORY.matcher(word);
        if (directory.matches())
        {
            final String id = null == directory.group(1) ? directory.group(2) : directory.group(1);
            return copyOf(null == id ? 3 : Integer.parseInt(id));
        }
        final String members = MEMBER.matcher(word).replaceAll(
            member -> address(Integer.parseInt(member.group(1)), "new".equals(member.group(2))));
        return members.equals(word) ?
            ENDPOINT.matcher(word).replaceAll(member -> endpoint(Integer.parseInt(member.group(1)))) : members;
    }

    private List<String> arguments(final String command) throws IOException
    {
        final List<String> arguments = new ArrayList<>();
        final boolean isNew = command.startsWith("restore");
        for (final String word : Manual.words(command.replaceAll(" --jar \\S+", "")))
        {
            final boolean isToBeMade = isNew && DIRECTORY.matcher(word).matches();
            arguments.add("@/etc/ukehi/token".equals(word) ?
                TOKEN : isToBeMade ? Files.createTempDirectory(root, "new").toString() : here(word));
        }
        if (!isNew && !command.matches("(wal|archive|replay|recover-quorum|members readdress) .*"))
        {
            final int end = arguments.contains("--") ? arguments.indexOf("--") : arguments.size();
            if (!command.matches(".* (-e|--endpoints) .*"))
            {
                arguments.addAll(end, List.of("-e", IntStream.rangeClosed(1, SIZE).filter(id -> null != nodes[id])
                    .mapToObj(this::endpoint).collect(Collectors.joining(","))));
            }
            if (command.startsWith("backup") && !command.contains("--token"))
            {
                // On the reader's machine the member's settings have it.
                arguments.addAll(List.of("--token", TOKEN));
            }
            if (!command.contains("--timeout"))
            {
                arguments.addAll(end, List.of("--timeout", "30"));
            }
        }
        return arguments;
    }

    private void run(final String command) throws IOException
    {
        prepare(command);
        final List<String> arguments = arguments(command);
        String printed = "try again";
        int code = 1;
        // A node that has just started may be silent for too long on a busy machine. The answer says what to do then.
        while (0 != code && printed.contains("try again"))
        {
            final ByteArrayOutputStream output = new ByteArrayOutputStream();
            code = run(command, arguments, output);
            printed = output.toString(StandardCharsets.UTF_8);
        }
        assertEquals(0, code, command + ", run as " + arguments + ": " + printed);
    }

    private static int run(final String command, final List<String> arguments, final ByteArrayOutputStream printed)
    {
        // The answer to each question that a command may ask, or the content of a file.
        final String typed = command.startsWith("members") ? "yes\n" :
            command.startsWith("import") ? "{\"key\":\"user/1\",\"value\":\"hello\"}\n" : "lost\n";
        final Tool.Result result = Tool.type(typed, arguments.toArray(new String[0]));
        printed.writeBytes(result.bytes());
        return result.code();
    }

    @Test
    void shouldSucceedInTheOrderOfEachPage() throws Exception
    {
        launchFounders();
        run("put greeting hello");
        CloseHelper.closeAll(nodes);
        for (int id = 1; id <= 3; id++)
        {
            Files.move(directory(id), root.resolve("stopped-" + id));
        }
        launchFounders();

        // The pages that change the members come last.
        final Map<String, String> pages = new TreeMap<>();
        Manual.pages().forEach((path, page) -> pages.put(
            (path.endsWith("membership.md") || path.endsWith("recovery.md") ? "~" : "") + path, page));
        int count = 0;
        for (final String page : pages.values())
        {
            for (final String command : Manual.commands(page))
            {
                if (!OWN_CLUSTER.contains(Manual.words(command)[0]))
                {
                    run(command);
                    count++;
                }
            }
        }
        assertTrue(count > 25, "the manual has commands");
    }
}
