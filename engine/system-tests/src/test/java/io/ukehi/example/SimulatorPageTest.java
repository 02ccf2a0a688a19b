package io.ukehi.example;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The manual's page on testing a state machine: its program is the one that is tested. */
@Tag("compute")
class SimulatorPageTest
{
    private static final Path BASE = Path.of(System.getProperty("basedir", "."));
    private static final Path PAGE = Manual.DIRECTORY.resolve("test-your-machine.md");
    private static final Path SOURCE = BASE.resolve("src/test/java/io/ukehi/example/LedgerSimulation.java");
    private static final long SEED = Long.getLong("ukehi.sim.seed", 1);
    private static final int SEEDS = 2;

    @Test
    void shouldShowTheProgramThatIsTested() throws IOException
    {
        final Matcher program = Pattern.compile("(?s)```java\n(import .*?)```").matcher(Files.readString(PAGE));
        assertTrue(program.find());
        assertEquals(Files.readString(SOURCE).replace("package io.ukehi.example;\n\n", ""), program.group(1));
    }

    @Test
    @Tag("long")
    void shouldBreakNoRuleWithTheLedger()
    {
        System.out.println("ukehi.sim.seed=" + SEED);
        assertEquals("no rule was broken",
            Sample.printedBy(() -> LedgerSimulation.main(new String[]{"" + SEED, "" + SEEDS})).getLast());
    }
}
