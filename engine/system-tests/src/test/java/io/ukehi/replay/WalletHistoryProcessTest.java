package io.ukehi.replay;

import io.ukehi.Repository;
import io.ukehi.cli.UkehiTool;
import io.ukehi.internal.os.FreePorts;
import io.ukehi.internal.os.Jvm;
import org.json.JSONObject;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.stream.Stream;
import javax.tools.ToolProvider;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** The five questions of the manual's page on backups, for the wallet in a jar with the layout of Spring Boot. */
@Tag("long")
@Timeout(240)
class WalletHistoryProcessTest
{
    /** Runs a member, or catches up as a read model. It lies in the wallet's package, whose types are not public. */
    private static final String PROGRAM = """
        package com.example.wallet;

        import io.ukehi.node.*;
        import io.ukehi.push.Position;
        import io.ukehi.records.Codec;
        import io.ukehi.replay.ArchiveReader;
        import java.nio.file.Path;

        public class Program
        {
            public static void main(String[] args) throws Exception
            {
                Codec<Wallet.Command> codec = Codec.of(Wallet.Command.class);
                if (args[0].equals("follow"))
                {
                    ArchiveReader.commands(Path.of("archive"), new Wallet(), Position.parse(args[1]),
                        (header, buffer, offset, length, next) ->
                            System.out.println(codec.decode(buffer, offset, length, 1).key()));
                    return;
                }
                try (UkehiNode node = UkehiNode.launch(new NodeContext().memberId(1).members(args[1])
                    .dataDirectoryName(args[0]).archiveDirectoryName("archive").stateMachine(new Wallet())))
                {
                    long index = 0;
                    for (int i = 2; i < args.length; i++)
                    {
                        String[] words = args[i].split(" ");
                        long amount = Long.parseLong(words[1]);
                        Wallet.Command command = words.length == 3 ? new Wallet.Deposit(words[0], words[2], amount) :
                            new Wallet.Transfer(words[0], words[2], words[3], amount);
                        index = node.submit(codec.encode(command)).join().index();
                        System.out.println(index);
                    }
                    // The result of a check follows it in the log.
                    while (node.counter(NodeCounters.Kind.CHECKED_INDEX) < index ||
                        node.counter(NodeCounters.Kind.CHECKED_INDEX) >= node.counter(NodeCounters.Kind.APPLIED_INDEX))
                    {
                        Thread.sleep(10);
                    }
                }
            }
        }
        """;

    @TempDir
    private Path root;
    private final int[] ports = FreePorts.pick(2);
    private final String members = "1=localhost:" + ports[0] + ":" + ports[1];

    /** Compiles a build into a directory and a jar of this name. */
    private void build(final String name, final UnaryOperator<String> change) throws IOException
    {
        final String wallet = Files.readString(
            Repository.ROOT.resolve("src/examples/wallet/src/main/java/com/example/wallet/Wallet.java"));
        final Path classes = Files.createDirectory(root.resolve(name));
        Files.writeString(
            root.resolve("Wallet.java"), change.apply(wallet.replaceAll("(?m)^(@Component|.*springframework.*)$", "")));
        Files.writeString(root.resolve("Program.java"), PROGRAM);
        assertEquals(0, ToolProvider.getSystemJavaCompiler().run(null, null, null, "-proc:none", "-d",
            classes.toString(), "-cp", System.getProperty("java.class.path"), root + "/Wallet.java",
            root + "/Program.java"));

        try (JarOutputStream jar = new JarOutputStream(Files.newOutputStream(root.resolve(name + ".jar")));
            Stream<Path> files = Files.walk(classes))
        {
            for (final Path file : files.filter(Files::isRegularFile).toList())
            {
                // The commands lie in a library, as those that an application shares with its clients do.
                final boolean isShared = file.toString().contains("Deposit");
                jar.putNextEntry(new JarEntry(
                    isShared ? "BOOT-INF/lib/shared.jar" : "BOOT-INF/classes/" + classes.relativize(file)));
                if (isShared)
                {
                    final JarOutputStream library = new JarOutputStream(jar);
                    library.putNextEntry(new JarEntry(classes.relativize(file).toString()));
                    Files.copy(file, library);
                    library.finish();
                }
                else
                {
                    Files.copy(file, jar);
                }
            }
        }
    }

    /** Returns the lines of the standard output. */
    private List<String> java(final int exitCode, final String more, final String main, final String... args)
        throws Exception
    {
        final Process process = Jvm.brief("-Xmx512m").classPath(System.getProperty("java.class.path") + more)
            .program(main, (Object[])args).directory(root.toFile())
            .redirectOutput(root.resolve("out").toFile()).redirectError(root.resolve("err").toFile()).start();
        try
        {
            assertEquals(exitCode, process.waitFor(), Files.readString(root.resolve("err")));
        }
        finally
        {
            process.destroyForcibly();
        }

        return Files.readAllLines(root.resolve("out"));
    }

    private List<String> program(final String... args) throws Exception
    {
        return java(0, File.pathSeparator + "wallet", "com.example.wallet.Program", args);
    }

    private List<JSONObject> replay(final int exitCode, final String path, final String... args) throws Exception
    {
        return java(exitCode, "", UkehiTool.class.getName(),
            Stream.concat(Stream.of("replay", path), Stream.of(args)).toArray(String[]::new))
            .stream().map(JSONObject::new).toList();
    }

    @Test
    void shouldAnswerTheFiveQuestions() throws Exception
    {
        build("wallet", source -> source);
        build("generous", source -> source.replace("c.to()), c.amount(), 0)", "c.to()), c.amount() + 1, 0)"));
        final List<String> indexes = program("data", members,
            "d1 100 alice", "d2 5 bob", "t1 500 alice bob", "t2 30 alice bob", "d3 1 carol", "wrong 70 alice bob");

        // What happened to alice?
        final List<JSONObject> ofAlice = replay(0, "archive", "--jar", "wallet.jar", "--key", "alice");
        assertEquals(List.of("d1 applied", "t1 refused", "t2 applied", "wrong applied"),
            ofAlice.stream().map(line -> line.query("/command/key") + " " + line.get("outcome")).toList());
        assertEquals("INSUFFICIENT_FUNDS", ofAlice.get(1).get("result"));

        // What is in this row?
        assertEquals(List.of(35), replay(0, "archive", "--jar", "wallet.jar", "--table", "1", "--key", "bob", "--to",
            indexes.get(3)).stream().map(row -> row.query("/value/available")).toList());

        // Will the new build treat these commands alike?
        replay(1, "archive", "--jar", "generous.jar", "--quiet");
        assertTrue(Files.readString(root.resolve("err")).contains("the state differs in table 1"));

        // The installed build on the class path must not stand in for the new one.
        java(1, File.pathSeparator + "wallet", UkehiTool.class.getName(),
            "replay", "archive", "--jar", "generous.jar", "--machine", "com.example.wallet.Wallet", "--quiet");
        assertTrue(Files.readString(root.resolve("err")).contains("the state differs in table 1"));

        // What has a read model missed?
        assertEquals(List.of("t2", "d3", "wrong"), program("follow", indexes.get(3)));

        // Can we return to the time before the wrong command?
        final String before = Instant.parse(ofAlice.getLast().getString("time")).minusNanos(1).toString();
        java(0, "", UkehiTool.class.getName(),
            "restore", "archive", "--to", before, "--members", members, "--member", "1", "--directory", "restored");
        program("restored", members, "d4 1 alice");
        assertEquals(List.of(71, 35, 1), replay(0, "restored", "--jar", "wallet.jar", "--table", "1").stream()
            .map(row -> row.query("/value/available")).toList());
    }
}
