package io.ukehi.internal.cli;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.Child;
import io.ukehi.Programs;
import io.ukehi.Repository;
import io.ukehi.example.Manual;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The Debian package's scripts, with stand-ins for the system's tools. */
@Timeout(60)
class PackageScriptsTest
{
    @TempDir
    private Path tools;

    private void tool(final String name, final String text) throws IOException
    {
        Files.setPosixFilePermissions(
            Files.writeString(tools.resolve(name), "#!/bin/sh\n" + text), PosixFilePermissions.fromString("rwx------"));
    }

    @ParameterizedTest
    @CsvSource({"exit 1, has not started again", "exec sleep 600, is still starting"})
    void shouldFinishAnUpgradeWhenTheMemberDoesNotStart(final String restart, final String warning) throws Exception
    {
        Programs.assumeInstalled("timeout");
        tool("adduser", "");
        tool("ukehi", "");
        tool("systemctl", "case $1 in *restart) " + restart + ";; esac");
        final String script = Manual.read(Repository.ROOT.resolve("src/packages/deb/postinst"))
            .replace("/run/systemd/system", tools.toString()).replaceAll("timeout \\d+", "timeout 0.5");
        final ProcessBuilder builder = new ProcessBuilder("sh", "-c", script, "postinst", "configure", "0.0.9");
        builder.environment().merge("PATH", tools.toString(), (path, own) -> own + ":" + path);
        final String said = Child.run(0, builder);

        assertTrue(said.contains(warning), said);
    }
}
