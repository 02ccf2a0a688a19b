package io.ukehi.internal.cli;

import io.aeron.security.Authenticator;
import io.aeron.security.AuthenticatorSupplier;
import io.ukehi.Child;
import io.ukehi.cli.UkehiTool;
import io.ukehi.internal.os.Jvm;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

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
        final String output = Child.run(1, Jvm.brief("-Daeron.cluster.authenticator.supplier=" + named)
            .program(UkehiTool.class, "bridge", "gateway", "--ingress", "localhost:9002"));
        assertEquals(1, output.lines().count(), output);
        assertTrue(output.startsWith("ukehi: the class " + missing + " "), output);
        assertTrue(output.contains("UKEHI_CLASSPATH"), output);
    }
}
