package io.ukehi.benchmarks.survey;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.benchmarks.Launcher;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class RowsTest
{
    private static final Floor FLOOR = Floor.of(Floor.Step.IN, Floor.Step.COMMIT, Floor.Step.OUT);
    private static final List<Shape> SHAPES = List.of(new Shape(8, 13));

    @TempDir
    private Path directory;

    @Test
    void shouldFailOnlyTheRowsWhoseAnswersAreWrongOrMissing() throws IOException
    {
        final Path file = Files.createFile(directory.resolve("results"));
        try (Rows rows = new Rows(Pattern.compile("wanted"), 7, 1, new Launcher(Path.of("ukehi")), file, () -> false))
        {
            rows.load("wanted/first-byte", FLOOR, SHAPES, () -> echo(rows, bytes -> flipped(bytes, 0)));
            rows.load("wanted/last-byte", FLOOR, SHAPES, () -> echo(rows, bytes -> flipped(bytes, 12)));
            rows.load("wanted/longer", FLOOR, SHAPES, () -> echo(rows, bytes -> Arrays.copyOf(bytes, 14)));
            rows.load("wanted/silent", FLOOR, SHAPES, () -> new Silent(rows.inputs));
            rows.load("other", FLOOR, SHAPES, () -> echo(rows, bytes -> bytes));
            rows.load("wanted/right", FLOOR, SHAPES, () -> echo(rows, bytes -> bytes));
        }

        final List<Result> results = Files.readAllLines(file).stream().map(Result::parse).toList();
        assertEquals(List.of(true, true, true, true, false), results.stream().map(Result::hasFailed).toList());
        assertTrue(results.get(3).text().contains("an answer is missing"), results.get(3).text());
        assertEquals("wanted/right/8x13", results.getLast().name());
    }

    @Test
    void shouldFailWhenAListenerOnAnotherThreadGetsAWrongMessage()
    {
        final FutureLoad<byte[]> load =
            new FutureLoad<>(new Inputs(7), CompletableFuture::completedFuture, bytes -> bytes).withMessages();
        load.prepare(64);
        CompletableFuture.runAsync(() -> load.onMessage(load.inputs.bytes(1, 64))).join();

        assertTrue(assertThrows(IllegalStateException.class, () -> load.run(1, 1, Long.MAX_VALUE / 2))
            .getMessage().startsWith("answer 0"));
    }

    @Test
    void shouldRankFailuresFirstAndThenTheWidestGaps()
    {
        final List<String> names = Result.ranking(List.of(
            Result.of("row-narrow", 2, 1, new double[]{1, 2, 90}, FLOOR),
            Result.failed("row-failed", "two\nlines"),
            Result.of("row-wide", 10, 1, new double[]{9, 11}, FLOOR)))
            .lines().filter(line -> line.startsWith("row-")).map(line -> line.split(" ")[0]).toList();

        assertEquals(List.of("row-failed", "row-wide", "row-narrow"), names);
    }

    @Test
    void shouldRepeatTheInputsOnlyWhenTheSeedIsTheSame()
    {
        assertEquals(new Inputs(7).string(5, 64), new Inputs(7).string(5, 64));
        assertFalse(new Inputs(7).string(5, 64).equals(new Inputs(8).string(5, 64)));
        assertFalse(new Inputs(7).key(5).equals(new Inputs(8).key(5)));
    }

    private static Load echo(final Rows rows, final UnaryOperator<byte[]> answer)
    {
        return new FutureLoad<>(rows.inputs, CompletableFuture::completedFuture, answer::apply);
    }

    private static byte[] flipped(final byte[] bytes, final int index)
    {
        bytes[index] ^= 1;
        return bytes;
    }

    /** It never answers, and a second passes in each poll. */
    private static final class Silent extends Load
    {
        private long nowNs;

        Silent(final Inputs inputs)
        {
            super(inputs);
        }

        @Override
        protected long offer()
        {
            return 1;
        }

        @Override
        void receive()
        {
            nowNs += TimeUnit.SECONDS.toNanos(1);
        }

        @Override
        long nanoTime()
        {
            return nowNs;
        }
    }
}
