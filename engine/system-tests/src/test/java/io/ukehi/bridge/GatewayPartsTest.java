package io.ukehi.bridge;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ukehi.Child;
import io.ukehi.internal.os.Jvm;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class GatewayPartsTest
{
    /** The name is part of a gateway's identity, so a gateway with another one would take over no sessions. */
    @Test
    @EnabledOnOs(OS.LINUX)
    void shouldKnowTheNameOfItsHostWhenThatDoesNotResolve(@TempDir final Path directory) throws Exception
    {
        final Path noHosts = Files.createFile(directory.resolve("hosts"));

        final String output = Child.run(0, Jvm.brief("-Djdk.net.hosts.file=" + noHosts).program(getClass()));

        assertEquals(Child.run(0, new ProcessBuilder("uname", "-n")).strip(), output.lines().toList().getLast());
    }

    public static void main(final String[] args)
    {
        System.out.println(GatewayParts.hostName());
    }
}
