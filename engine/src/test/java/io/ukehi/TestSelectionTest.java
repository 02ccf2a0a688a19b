package io.ukehi;

import static io.ukehi.example.Manual.read;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** No test silently drops out of the steps in {@code .ci}. */
class TestSelectionTest
{
    private static final Path ROOT = Repository.ROOT;
    private static final Path STEPS = ROOT.resolve(".ci/steps.bash");
    private static final Pattern SEARCH = Pattern.compile("(?s)@Tag\\(\"search\"\\).*?(?:void|class) (\\w+)");
    private static final Pattern TEST = Pattern.compile(
        "(?m)^ +@(Test|ParameterizedTest|RepeatedTest|TestFactory|TestTemplate)\\b");

    /** All steps that choose their tests by tags leave the searches out. */
    @Test
    void shouldHaveAStepForEachSearch() throws IOException
    {
        final List<String> searches = testSources().stream()
            .flatMap(file -> SEARCH.matcher(read(file)).results()).map(search -> search.group(1)).toList();

        assertFalse(searches.isEmpty());
        assertEquals(List.of(), searches.stream().filter(method -> !read(STEPS).contains("#" + method)).toList());
    }

    /** The scripts let Maven pass modules that lack these tests, so a renamed test would silently not run. */
    @Test
    void shouldHaveEachTestThatAScriptNames() throws IOException
    {
        final List<String> names = Pattern.compile("-Dtest='?([^' ]+?)[';\\s]").matcher(read(STEPS)).results()
            .flatMap(option -> Stream.of(option.group(1).split(","))).toList();
        assertTrue(names.size() > 5, names::toString);
        final List<Path> tests = testSources();
        for (final String name : names)
        {
            final String[] parts = name.replace("!", "").split("#");
            final PathMatcher pattern = ROOT.getFileSystem().getPathMatcher("glob:**/" + parts[0] + ".java");
            assertTrue(tests.stream().filter(pattern::matches)
                .anyMatch(file -> read(file).contains(parts.length > 1 ? " " + parts[1] + "(" : "Test")), name);
        }
    }

    /** Surefire looks for tests only in classes with such names. */
    @Test
    void shouldFindEveryTestByTheNameOfItsFile() throws IOException
    {
        assertEquals(List.of(), testSources().stream().filter(file -> file.toString().matches(".*(?<!Test)\\.java"))
            .filter(file -> TEST.matcher(read(file)).find()).toList());
    }

    private static List<Path> testSources() throws IOException
    {
        final List<Path> tests = new ArrayList<>(Repository.sources("test"));
        for (final String directory : List.of("benchmarks/src", "src"))
        {
            try (Stream<Path> files = Files.walk(ROOT.resolve(directory)))
            {
                files.filter(file -> file.toUri().getPath().matches(".*/src/test/java/.*\\.java")).forEach(tests::add);
            }
        }
        return tests;
    }
}
