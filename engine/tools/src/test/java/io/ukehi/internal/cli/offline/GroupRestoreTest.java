package io.ukehi.internal.cli.offline;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.internal.archive.Entries;
import io.ukehi.internal.archive.Range;
import io.ukehi.internal.archive.Recording;
import io.ukehi.internal.archive.Timeline;
import io.ukehi.internal.archive.TimesOfDay;
import io.ukehi.internal.inspect.WalReader;
import io.ukehi.internal.log.LogConfig;
import io.ukehi.internal.log.LogHarness;
import io.ukehi.internal.raft.Configuration;
import io.ukehi.log.Durability;
import io.ukehi.sim.SimDisk;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GroupRestoreTest
{
    /** An earlier restore has ended after three commands of a block of five. A block of four follows. */
    @ParameterizedTest
    @CsvSource({"1, 1", "3, 3", "4, 3 1", "6, 3 3", "7, 3 4"})
    void shouldKeepFramesAndShortenThoseInWhichTheLineOrTheRestoreEnds(final long toIndex, final String counts)
    {
        final LogHarness parent = new LogHarness(new SimDisk(), Durability.EVERY).open();
        parent.appendBlock(5, 200);
        final LogHarness child = new LogHarness(new SimDisk(), Durability.EVERY).open();
        child.appendBlock(3, 200);
        child.appendBlock(4, 200);
        final Supplier<Entries> entries = () ->
        {
            final int[] reads = {0};
            return run -> 0 == reads[0]++ ?
                parent.log.read(1, 3, 1_000, run) > 0 : 2 == reads[0] && child.log.read(4, 7, 1_000, run) > 0;
        };
        final Recording recording = new Recording(
            List.of(new Recording.Start(0, 0, "origin", null, entries)), new Recording.Owner(1, 0), 0, 7, 0);
        final Range range =
            new Range(Timeline.of("line", recording, TimesOfDay.CLUSTER_TIME), recording, 1, toIndex, 0, false);
        final SimDisk disk = new SimDisk();
        final LogConfig config = LogHarness.config(Durability.EVERY);

        GroupRestore.of(range, 0).timedBy(TermClock.SYSTEM)
            .fill(disk, new SimDisk(), 1, Configuration.ofVoters(1).withIdentity(9), config, 1);

        final List<String> found = new ArrayList<>();
        try (WalReader reader = WalReader.open(disk))
        {
            while (reader.nextFrame())
            {
                found.add(Integer.toString(reader.block().count()));
                assertEquals((1L << 32) + reader.entry().index(), reader.entry().token());
                assertEquals(reader.entry().index(), reader.entry().payload().getLong(Long.BYTES), "the sequence");
            }
            assertTrue(reader.report().isValid());
        }
        assertEquals(counts, String.join(" ", found));
    }
}
