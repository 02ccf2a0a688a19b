package io.ukehi.example;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.Await;
import io.ukehi.Repository;
import io.ukehi.internal.os.FreePorts;
import io.ukehi.node.CommandOutcome;
import io.ukehi.node.ConfigurationException;
import io.ukehi.node.DriverMode;
import io.ukehi.node.LaunchException;
import io.ukehi.node.RefusedCommandException;
import io.ukehi.node.UkehiNode;
import io.ukehi.raft.MemberState;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The book's page about embedding: its program is the one that is tested here, and its tables are so. */
class EmbeddingExampleTest
{
    private static final Path SOURCE =
        Repository.ROOT.resolve("engine/system-tests/src/test/java/io/ukehi/example/EmbeddingExample.java");

    private final String page = Manual.page("embedding.md");

    private List<List<String>> rows(final String heading)
    {
        return Manual.rows(Manual.section(page, heading));
    }

    private List<String> names(final String heading)
    {
        return rows(heading).stream().map(List::getFirst).toList();
    }

    @Test
    void shouldShowTheProgramThatIsTested()
    {
        final Matcher program = Pattern.compile("(?s)```java\n(import .*?)```").matcher(page);
        assertTrue(program.find());
        assertEquals(Manual.read(SOURCE).replace("package io.ukehi.example;\n\n", ""), program.group(1));
    }

    @Test
    void shouldListEveryOutcomeAndCode()
    {
        assertEquals(Arrays.stream(CommandOutcome.values()).map(Enum::name).toList(), names("Outcomes"));
        assertEquals(List.of(
            List.of("BACK_PRESSURED", Long.toString(UkehiNode.BACK_PRESSURED)),
            List.of("CLOSED", Long.toString(UkehiNode.CLOSED)),
            List.of("TOO_LARGE", Long.toString(UkehiNode.TOO_LARGE))), rows("Sending commands"));
    }

    @Test
    void shouldListEveryDriverMode()
    {
        assertEquals(Arrays.stream(DriverMode.values()).map(Enum::name).toList(), names("Media driver"));
    }

    @Test
    void shouldListEveryException()
    {
        final List<String> names = names("Errors");
        assertTrue(names.containsAll(List.of(
            ConfigurationException.class.getSimpleName(), LaunchException.class.getSimpleName(),
            RefusedCommandException.class.getSimpleName())), names::toString);
    }

    @Test
    @Timeout(60)
    void shouldKeepAStock(@TempDir final Path directory) throws Exception
    {
        final int[] ports = FreePorts.pick(2);
        try (UkehiNode node = UkehiNode.launch(
            EmbeddingExample.context(1, "1=localhost:" + ports[0] + ":" + ports[1])
                .segmentLength(2 * 1024 * 1024)
                .dataDirectoryName(directory.toString())))
        {
            Await.await(120, () -> MemberState.LEADER == node.state());
            assertEquals("reply 100 at 2", EmbeddingExample.change(node, 100));
            assertEquals("reply 70 at 3", EmbeddingExample.change(node, -30));
            assertEquals("reply -1 at 4", EmbeddingExample.change(node, -71));
            assertEquals("reply -1 at 5", EmbeddingExample.change(node, Long.MAX_VALUE));
            assertEquals("reply 0 at 6", EmbeddingExample.change(node, -70));
            assertEquals(0, node.context().stateMachine().stateDigest());
        }
    }
}
