package io.ukehi.internal.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.aeron.security.Authenticator;
import io.aeron.security.AuthenticatorSupplier;
import io.ukehi.cli.UkehiTool;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A command is told to use a class of the user. */
@Tag("long")
@Timeout(60)
class MissingClassTest
{
    /** Fails as a class does whose library is missing. */
    public static final class WithoutItsLibrary implements AuthenticatorSupplier
    {
        @Override
        public Authenticator get()
        {
            throw (Error)new NoClassDefFoundError("firm/Library").initCause(new ClassNotFoundException("firm.Library"));
        }
    }

    @ParameterizedTest
    @CsvSource({"firm.Guard, firm.Guard", "io.ukehi.internal.cli.MissingClassTest$WithoutItsLibrary, firm.Library"})
    void shouldNameTheClassAndTheRemedy(final String named, final String missing) throws Exception
    {
        final Process process = new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "--add-opens=java.base/jdk.internal.misc=ALL-UNNAMED", "-XX:TieredStopAtLevel=1",
            "-Daeron.cluster.authenticator.supplier=" + named, "-cp", System.getProperty("java.class.path"),
            UkehiTool.class.getName(), "bridge", "gateway", "--ingress", "localhost:9002")
            .redirectErrorStream(true).start();
        final String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

        assertEquals(1, process.waitFor(), output);
        assertEquals(1, output.lines().count(), output);
        assertTrue(output.startsWith("ukehi: the class " + missing + " "), output);
        assertTrue(output.contains("UKEHI_CLASSPATH"), output);
    }
}
