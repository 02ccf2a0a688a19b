package io.ukehi.node;

import io.ukehi.Child;
import io.ukehi.internal.os.Jvm;
import io.ukehi.kv.KvStateMachine;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.nio.file.Path;
import java.util.logging.Level;
import java.util.logging.Logger;

import static org.junit.jupiter.api.Assertions.assertEquals;

/** The JDK's logging belongs to the whole JVM, and the build configures it. So each case has a JVM of its own. */
@Tag("long")
@Timeout(120)
class ConsoleOfAProgramTest
{
    static final class Program
    {
        private static final Logger UKEHI = Logger.getLogger("io.ukehi");

        public static void main(final String[] args) throws Exception
        {
            final NodeContext context = new NodeContext().memberId(1).members(NodeContext.membersOnFreePorts(1))
                .dataDirectoryName(args[0]).segmentLength(2 << 20).stateMachine(new KvStateMachine());
            if (args[1].contains("handler"))
            {
                context.errorHandler(error -> {});
            }
            if (args[1].contains("level"))
            {
                UKEHI.setLevel(Level.INFO);
            }
            try (UkehiNode node = UkehiNode.launch(context))
            {
                node.submit(new byte[1]).get();
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"nothing, true", "handler, false", "handler and level, true"})
    void shouldPrintTheElectionUnlessTheProgramHasOnlyAnErrorHandler(
        final String setUp, final boolean isPrinted, @TempDir final Path directory) throws Exception
    {
        final String output = Child.run(0, Jvm.brief().program(Program.class, directory, setUp));
        assertEquals(isPrinted, output.contains("leads in term 1"), output);
    }
}
