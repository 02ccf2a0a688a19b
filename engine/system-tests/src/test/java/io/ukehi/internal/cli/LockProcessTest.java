package io.ukehi.internal.cli;

import io.ukehi.LocalMembers;
import io.ukehi.cli.UkehiTool;
import io.ukehi.client.ClientContext;
import io.ukehi.client.UkehiClient;
import io.ukehi.internal.os.Jvm;
import io.ukehi.kv.KvClient;
import io.ukehi.node.UkehiNode;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

import static io.ukehi.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** {@code ukehi lock} as a process that somebody ends: what it runs, and has started itself, does not outlive it. */
@Timeout(120)
@EnabledOnOs(OS.LINUX)
@Tag("long")
class LockProcessTest
{
    private static final long WAIT_S = 120;

    @TempDir
    private Path directory;

    private UkehiNode node;
    private String endpoints;
    private Process process;

    @BeforeEach
    void start() throws Exception
    {
        final LocalMembers local = new LocalMembers(1);
        endpoints = local.endpoints();
        node = UkehiNode.launch(local.context(1, directory.resolve("node")));
        // A shell that does not replace itself by what it runs.
        process = Jvm.brief().program(
            UkehiTool.class, "lock", "-e", endpoints, "--timeout", "60", "--lease", "60", "venue", "--",
            "sh", "-c", "sleep 600 & echo $! > " + pidFile() + "; wait; echo ended")
            .redirectErrorStream(true).redirectOutput(directory.resolve("output").toFile()).start();
        await(WAIT_S, () -> Files.exists(pidFile()) && pidFile().toFile().length() > 1);
    }

    private Path pidFile()
    {
        return directory.resolve("pid");
    }

    @AfterEach
    void stop()
    {
        process.destroyForcibly();
        node.close();
    }

    /** What the command has started: its directory in /proc. */
    private Path worker() throws IOException, InterruptedException
    {
        final Path worker = Path.of("/proc", Files.readString(pidFile()).strip());
        // A process has no command line for a moment while it starts its program.
        await(WAIT_S, () -> isRunning(worker));
        return worker;
    }

    /** A process that has ended has no command line, also while nobody has asked yet how it ended. */
    private static boolean isRunning(final Path process)
    {
        try
        {
            return Files.readAllBytes(process.resolve("cmdline")).length > 0;
        }
        catch (final IOException ignore)
        {
            // Gone.
            return false;
        }
    }

    @Test
    void shouldEndItsCommandAndGiveTheLockBackWhenItIsAskedToEnd() throws Exception
    {
        final Path worker = worker();
        process.destroy();
        assertTrue(process.waitFor(60, TimeUnit.SECONDS));
        assertEquals(143, process.exitValue(), Files.readString(directory.resolve("output")));
        assertFalse(isRunning(worker));
        try (UkehiClient client = UkehiClient.connect(
            new ClientContext().embeddedDriver(true).endpoints(endpoints)))
        {
            assertTrue(null != new KvClient(client).acquire("venue", 1_000_000), "the lock is free at once");
        }
    }

    @Test
    void shouldTakeItsCommandWithItWhenItIsKilled() throws Exception
    {
        final Path worker = worker();
        process.destroyForcibly().waitFor();
        await(WAIT_S, () -> !isRunning(worker));
    }
}
