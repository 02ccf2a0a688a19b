package io.ukehi.internal.cli;

import io.ukehi.internal.os.Jvm;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** The launcher says nothing when the training fails, so it would go unnoticed. */
@Tag("long")
class AotTrainingTest
{
    @Test
    void shouldKeepToItselfWhenTheEnvironmentNamesAnotherCluster(@TempDir final Path directory) throws Exception
    {
        final Path own = Files.createDirectory(directory.resolve("own"));
        final Path foreign = directory.resolve("foreign");
        final Path output = directory.resolve("output");
        final ProcessBuilder builder =
            Jvm.with().program(AotTraining.class, own).redirectErrorStream(true).redirectOutput(output.toFile());
        builder.environment().put("UKEHI_DATA_DIR", foreign.toString());
        final DatagramSocket silent = new DatagramSocket(0, InetAddress.getByName("localhost"));
        builder.environment().put("UKEHI_CLIENT_ENDPOINTS", "1=localhost:" + silent.getLocalPort());
        final Process process = builder.start();
        try (silent)
        {
            assertTrue(process.waitFor(40, TimeUnit.SECONDS));
            assertEquals(0, process.exitValue(), Files.readString(output));
            assertTrue(Files.isDirectory(own.resolve("node-1")));
            assertFalse(Files.readString(output).contains(AotTraining.FAILED), Files.readString(output));
            assertTrue(Files.notExists(foreign));
        }
        finally
        {
            process.destroyForcibly();
        }
    }
}
