package io.ukehi;

import static io.ukehi.example.Manual.read;
import static org.junit.jupiter.api.Assertions.assertEquals;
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

/** The two test commands of {@code .ci/run} run each test once. */
class TestSelectionTest
{
    private static final String SHORT = "./mvnw -B verify";
    private static final String LONG = "./mvnw -B verify -Pstress -Dgroups=long";
    private static final Path ROOT = Repository.ROOT;
    private static final Pattern TEST = Pattern.compile(
        "(?m)^ +@(Test|ParameterizedTest|RepeatedTest|TestFactory|TestTemplate)\\b");

    @Test
    void shouldRunEachTestInOneOfTwoCommandsAsThePagesSay() throws IOException
    {
        final String script = read(ROOT.resolve(".ci/run"));
        assertTrue(script.contains("\ntime " + SHORT + "\n"));
        // The script divides the long tests between two lanes, and one of them has only the modules of the engine.
        assertEquals(List.of("long & compute", "long & !compute"),
            Pattern.compile("-Dgroups='(.*?)'").matcher(script).results().map(group -> group.group(1)).toList());
        for (final String outside : List.of("benchmarks", "src"))
        {
            try (Stream<Path> files = Files.walk(ROOT.resolve(outside)))
            {
                assertEquals(List.of(), files.filter(file -> file.toString().endsWith("Test.java"))
                    .filter(file -> read(file).contains("@Tag(\"compute\")")).toList());
            }
        }
        // The first leaves out what the second one chooses, and the second leaves out nothing.
        final String profiles = read(ROOT.resolve("pom.xml")).replaceAll("(?s).*<profiles>|<!--.*?-->|\\s", "");
        assertTrue(profiles.matches(
            "<profile><id>short</id><activation><property><name>!test</name></property></activation><properties>" +
            "<excludedGroups>long</excludedGroups>.*</profile>" +
            "<profile><id>stress</id><properties><excludedGroups/>.*"), profiles);
        assertTrue(read(ROOT.resolve("README.md")).contains("\n" + SHORT + "\n"));
        final String page = read(ROOT.resolve("src/site/markdown/internals/contributing.md"));
        assertTrue(page.contains("`" + SHORT + "`") && page.contains("`" + LONG + "`"));
    }

    /** The scripts let Maven pass modules that lack these tests, so a renamed test would silently not run. */
    @Test
    void shouldHaveEachTestThatAScriptNames()
    {
        final List<String> names = Pattern.compile("-Dtest='?([^' ]+?)['\\s]")
            .matcher(read(ROOT.resolve(".ci/run")) + read(ROOT.resolve(".ci/release"))).results()
            .flatMap(option -> Stream.of(option.group(1).split(","))).toList();
        assertTrue(names.size() > 5, names::toString);
        final List<Path> tests = new ArrayList<>(Repository.sources("test"));
        tests.add(ROOT.resolve("src/examples/wallet/src/test/java/com/example/wallet/WalletApplicationTest.java"));
        for (final String name : names)
        {
            final String[] parts = name.split("#");
            final PathMatcher pattern = ROOT.getFileSystem().getPathMatcher("glob:**/" + parts[0] + ".java");
            assertTrue(tests.stream().filter(pattern::matches)
                .anyMatch(file -> read(file).contains(parts.length > 1 ? " " + parts[1] + "(" : "Test")), name);
        }
    }

    /** Surefire looks for tests only in classes with such names. */
    @Test
    void shouldFindEveryTestByTheNameOfItsFile() throws IOException
    {
        final List<Path> tests = new ArrayList<>(Repository.sources("test"));
        try (Stream<Path> files = Files.walk(ROOT.resolve("benchmarks/src/test/java")))
        {
            files.forEach(tests::add);
        }
        assertEquals(List.of(), tests.stream().filter(file -> file.toString().matches(".*(?<!Test)\\.java"))
            .filter(file -> TEST.matcher(read(file)).find()).toList());
    }
}
