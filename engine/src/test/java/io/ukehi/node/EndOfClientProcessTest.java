package io.ukehi.node;

import io.ukehi.client.AsyncClient;
import io.ukehi.client.ClientContext;
import io.ukehi.client.UkehiClient;
import io.ukehi.internal.os.FreePorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** An open client keeps its process alive after the main method has returned, but not after it has thrown. */
@Tag("long")
@Timeout(60)
class EndOfClientProcessTest
{
    static final class Program
    {
        public static void main(final String[] args) throws InterruptedException
        {
            final ClientContext context = new ClientContext().embeddedDriver(true).aeronDirectoryName(args[2])
                .endpoints("1=localhost:" + FreePorts.pick());
            final Thread opener = new Thread(() -> UkehiClient.open(context));
            switch (args[0])
            {
                case "async" -> AsyncClient.open(context);
                case "thread" -> opener.start();
                default -> UkehiClient.open(context);
            }
            opener.join();
            System.out.println("main ends");
            if ("throws".equals(args[1]))
            {
                throw new IllegalStateException("on purpose");
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"plain,returns", "async,returns", "plain,throws", "async,throws", "thread,throws"})
    void shouldEndOnlyIfMainThrows(final String kind, final String end, @TempDir final Path directory) throws Exception
    {
        final Path output = directory.resolve("output");
        final Process process = new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "--add-opens=java.base/jdk.internal.misc=ALL-UNNAMED", "-XX:TieredStopAtLevel=1",
            "-cp", System.getProperty("java.class.path"), Program.class.getName(), kind, end,
            directory.resolve("driver").toString()).redirectErrorStream(true).redirectOutput(output.toFile()).start();
        try
        {
            while (process.isAlive() && !Files.readString(output).contains("main ends"))
            {
                Thread.sleep(20);
            }
            if ("returns".equals(end))
            {
                assertFalse(process.waitFor(1, TimeUnit.SECONDS), Files.readString(output));
                return;
            }
            assertTrue(process.waitFor(30, TimeUnit.SECONDS), Files.readString(output));
            assertEquals(1, process.exitValue());
            assertTrue(Files.readString(output).contains("on purpose"), Files.readString(output));
        }
        finally
        {
            process.destroyForcibly().waitFor();
        }
    }
}
