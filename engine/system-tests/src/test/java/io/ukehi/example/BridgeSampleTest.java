package io.ukehi.example;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.Await;
import io.ukehi.client.AsyncClient;
import io.ukehi.internal.os.Jvm;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The manual's program for a service of Aeron Cluster. It ends its process, so it gets one of its own. */
@Tag("long")
class BridgeSampleTest extends SampleCluster
{
    @Test
    void shouldRunTheServiceAndExitWithOneWhenTheMemberFails() throws Exception
    {
        final Class<?> program = Sample.of("aeron-cluster.md", "new ServiceBridge(", directory)
            .at(local.members(), clusterId).with("UkehiNode member", "int id = 1;\nUkehiNode member")
            .inMethod("void main(String[] args)", "")
            .and("class YourService extends io.ukehi.bridge.ScriptedService {}").type("Fragment");
        final Path log = directory.resolve("log");
        final Process process = Jvm.brief("-Xmx256m", "-Dukehi.segment.length=2m")
            .classPath(directory + File.pathSeparator + System.getProperty("java.class.path")).program(program)
            .directory(directory.toFile()).redirectErrorStream(true).redirectOutput(log.toFile()).start();
        try (AsyncClient client = AsyncClient.connect(settings().connectTimeout(Duration.ofSeconds(60))))
        {
            final List<String> answers = new CopyOnWriteArrayList<>();
            client.receive((message, index, next) -> answers.add(new String(message)));
            client.submit("echo hello".getBytes()).join();
            Await.await(() -> !answers.isEmpty());
            assertEquals(List.of("echo hello"), answers);
            assertTrue(Files.isDirectory(directory.resolve("ukehi-data/node-1")));

            client.submit("terminate".getBytes());
            assertTrue(process.waitFor(30, TimeUnit.SECONDS), () -> Manual.read(log));
            assertEquals(1, process.exitValue(), () -> Manual.read(log));
        }
        finally
        {
            process.destroyForcibly().waitFor();
        }
    }
}
