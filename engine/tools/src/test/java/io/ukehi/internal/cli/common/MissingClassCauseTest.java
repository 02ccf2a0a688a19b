package io.ukehi.internal.cli.common;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertTrue;

class MissingClassCauseTest
{
    @TempDir
    private Path directory;

    private static void assertExplained(final String classPath, final String cause)
    {
        final String text = MissingClass.explain("firm.Orders", classPath);
        assertTrue(text.startsWith("the class firm.Orders was not found" + cause), text);
    }

    @Test
    void shouldSaySoWhenTheVariableIsNotSet()
    {
        assertExplained(null, ", and UKEHI_CLASSPATH is not set.");
        assertExplained("", ", and UKEHI_CLASSPATH is not set.");
    }

    /** A program that calls the command line without the launcher ignores the variable. */
    @Test
    void shouldNameTheDependencyWhenBouncyCastleIsMissing()
    {
        final String text = MissingClass.explain("org.bouncycastle.asn1.ASN1Encodable", null);
        assertTrue(text.contains("org.bouncycastle:bcpkix-jdk18on"), text);
    }

    @Test
    void shouldNameOnlyTheEntriesThatAreMissing()
    {
        assertExplained(directory + ":no.jar:" + directory + "/*", ", and UKEHI_CLASSPATH names what does not " +
            "exist: " + Path.of("no.jar").toAbsolutePath() + ", " + directory + "/*.");
    }

    @Test
    void shouldShowTheClassPathWhenAllItsEntriesExist() throws IOException
    {
        final String classPath = Files.createFile(directory.resolve("a.jar")) + ":" + directory + "/*";
        assertExplained(classPath, " in UKEHI_CLASSPATH, which is " + classPath + ".");
    }
}
