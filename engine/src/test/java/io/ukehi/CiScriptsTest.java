package io.ukehi;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Runs the scripts of {@code .ci} in a small tree, whose Maven and scenarios end as each test says. */
@Tag("long")
@EnabledOnOs(OS.LINUX)
class CiScriptsTest
{
    private static final String REPORT = "mkdir -p engine/target/surefire-reports; " +
        "echo '<testcase name=\"m\" classname=\"C\">%s' > engine/target/surefire-reports/TEST-C.xml; ";

    @TempDir
    Path tree;

    @BeforeEach
    void makeTree() throws IOException
    {
        Programs.assumeInstalled("git");
        for (final String name : List.of("run", "soak", "release", "steps.bash", "results.bash", "maven.bash"))
        {
            script(".ci/" + name, Files.readString(Repository.ROOT.resolve(".ci/" + name)));
        }
        script(".ci/tools", "shellcheck() { :; }");
        script(".ci/lint", "");
        script("mvnw", REPORT.formatted(""));
    }

    @Test
    void shouldTellFailedFromNotRun() throws Exception
    {
        scenario("good", "[ -z \"$KILLS\" ]");
        scenario("lacks", "echo 'this trial needs root'; exit 2");
        scenario("broken", "echo 'cannot compile'; exit 2");
        scenario("bad", "echo 'BAD: a write is lost'; echo 'this trial needs root'; exit 2");

        run(0, "release scenarios/good");
        assertSays("not run: scenarios/lacks .*needs root", run(3, "release scenarios/good scenarios/lacks"));
        assertSays("with\n    src/trials/scenarios/bad.sh\n.*1 passed, 2 failed, 1 not", run(1, "release scenarios"));
        assertSays("there is no step scenario:", run(2, "release scenario"));
    }

    @Test
    void shouldEndItsStepWhenInterruptedAndContinueThere() throws Exception
    {
        scenario("a", "");
        scenario("b", "[ ! -e target/ended ] || exit 0; trap 'echo ends; touch target/ended' EXIT; " +
            "sleep 600 & kill \"$(cat target/pid)\"; wait");
        scenario("c", "");

        run(143, "release scenarios");
        assertTrue(Files.exists(tree.resolve("target/ended")));
        run(0, "release scenarios");

        assertEquals(List.of("a", "b", "b", "c"), started());
    }

    @Test
    void shouldRunAStepAgainOnlyWhenItsSourcesChange() throws Exception
    {
        scenario("a", "");
        scenario("b", "");
        run(0, "release scenarios");

        scenario("b", "true");
        script("src/site/page.md", "");
        run(0, "release scenarios");
        script("engine/Node.java", "");
        run(0, "release scenarios");

        assertEquals(List.of("a", "b", "b", "a", "b"), started());
    }

    @Test
    void shouldRecordNoPassWhenTheSourcesChangeDuringAStep() throws Exception
    {
        scenario("a", "touch engine/Node.java");

        assertSays("changed while it ran", run(1, "release scenarios"));
        Files.delete(tree.resolve("engine/Node.java"));
        run(1, "release scenarios");
    }

    @Test
    void shouldKeepAFailureUntilARetryAndStillTellOfIt() throws Exception
    {
        scenario("flaky", "[ -e target/tried ] || { touch target/tried; exit 1; }");

        run(1, "release scenarios");
        run(1, "release scenarios");

        assertSays("passed: .*has failed before", run(0, "release --retry scenarios"));
    }

    @Test
    void shouldStopTheGateWhenMavenFailsOrFindsNoTest() throws Exception
    {
        script("mvnw", REPORT.formatted("") + "[ ! -e target/broken ]");
        run(0, "run");
        Files.createFile(tree.resolve("target/broken"));
        assertFalse(run(1, "run").contains("smoke"));

        script("mvnw", "");
        assertSays("no test to run", run(1, "run"));
    }

    @Test
    void shouldListASkippedTestInTheGateAndGiveNoPassForARelease() throws Exception
    {
        script("mvnw", REPORT.formatted("\n<skipped message=\"no strace\"/>"));

        assertSays("C.m: no strace", run(0, "run"));
        run(3, "run --no-skips");
        run(3, "release quick");
    }

    @Test
    void shouldSoakEachPartOnceAndPrintTheCommandOfAFailure() throws Exception
    {
        script("mvnw", REPORT.formatted("") + "[[ $* != *=7/20* ]] || { echo 'replay: this one'; exit 1; }");

        assertSays("failed: faults/7 .*\n    this one\n.*19 passed, 1 failed", run(1, "soak 60 faults"));
        assertFalse(run(1, "release faults").contains("=== faults"));
    }

    @Test
    void shouldTakeNewSeedsOnlyWhenTheFailedOnesHavePassed() throws Exception
    {
        script("mvnw", REPORT.formatted("") +
            "grep -o 'seed=[0-9]*' <<< $* >> target/started || exit 0; ls engine/fix");

        run(1, "release seeds/1");
        script("engine/fix", "");
        run(0, "release seeds/1");
        script("engine/Node.java", "");
        run(0, "release seeds/1");

        assertEquals(started().get(0), started().get(1));
        assertNotEquals(started().get(1), started().get(2));
    }

    private static void assertSays(final String pattern, final String output)
    {
        assertTrue(output.matches("(?s).*" + pattern + ".*"), output);
    }

    private String run(final int exitCode, final String command) throws Exception
    {
        final String line = "mkdir -p target; echo $$ > target/pid; KILLS=0 exec .ci/" + command;
        return Child.run(exitCode, new ProcessBuilder("bash", "-c", line).directory(tree.toFile()));
    }

    private List<String> started() throws IOException
    {
        return Files.readAllLines(tree.resolve("target/started"));
    }

    private void scenario(final String name, final String body) throws IOException
    {
        script("src/trials/scenarios/" + name + ".sh", "echo " + name + " >> target/started; " + body);
    }

    private void script(final String name, final String body) throws IOException
    {
        final Path file = tree.resolve(name);
        Files.createDirectories(file.getParent());
        Files.writeString(file, "#!/usr/bin/env bash\n" + body + "\n");
        assertTrue(file.toFile().setExecutable(true));
    }
}
