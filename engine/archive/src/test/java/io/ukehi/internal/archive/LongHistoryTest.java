package io.ukehi.internal.archive;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.internal.archive.link.ArchiveFile;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** A history of many files, which have only names and lengths. Each hour ends with a snapshot. */
class LongHistoryTest
{
    private static final int HOURS = 50;
    private static final int FILES_PER_HOUR = 100;
    private static final long FILE_LENGTH = 10;
    private static final long HOUR_LENGTH = (FILES_PER_HOUR + 1) * FILE_LENGTH;
    private static final long HOUR_NS = TimeUnit.HOURS.toNanos(1);

    private final TreeSet<String> names = new TreeSet<>();
    private final History history = new History(new Names(), "");
    private int measuredCount;

    LongHistoryTest()
    {
        for (long index = 1; index <= HOURS * FILES_PER_HOUR; index++)
        {
            final long timeNs = index * HOUR_NS / FILES_PER_HOUR - 1;
            names.add(new ArchiveFile(index, index, timeNs, 0).name());
            if (0 == index % FILES_PER_HOUR)
            {
                names.add(new ArchiveFile(index + 1, index, timeNs, 0).name());
            }
        }
    }

    /** Returns how many files it has measured. */
    private int prune(final Pruning pruning) throws IOException
    {
        measuredCount = 0;
        pruning.planAgain();
        for (int before = 0; pruning.doWork(history, ArchiveFile.ORIGIN, 0) > 0; before = measuredCount)
        {
            assertTrue(measuredCount - before <= FILES_PER_HOUR + 1, "a step measures one hour at most");
        }

        return measuredCount;
    }

    @Test
    void shouldMeasureEachHourThatIsOverOnce() throws IOException
    {
        final Pruning pruning = new Pruning(new ArchivePolicy(0, HOURS * HOUR_LENGTH, 0, 1));

        assertEquals(names.size(), prune(pruning));
        assertEquals(2 * FILES_PER_HOUR, prune(pruning));
        assertEquals(HOURS * (FILES_PER_HOUR + 1), names.size());
    }

    @Test
    void shouldKeepAsMuchAsFits() throws IOException
    {
        final Pruning pruning = new Pruning(new ArchivePolicy(0, 10 * HOUR_LENGTH + FILE_LENGTH, 0, 1));
        for (int round = 0; round < 2; round++)
        {
            prune(pruning);

            assertEquals((HOURS - 10) * FILES_PER_HOUR, history.contents().snapshots().getFirst().last());
            assertEquals(10 * (FILES_PER_HOUR + 1) + 1, names.size());
        }
    }

    @Test
    void shouldRememberOneRunForEachHour() throws IOException
    {
        assertEquals(HOURS, history.contents().runs().size());
        assertEquals(HOURS * FILES_PER_HOUR, history.contents().spans().getFirst().end().last());
        assertEquals(List.of(), history.contents().gaps());
    }

    private final class Names implements ArchiveDirectory
    {
        @Override
        public List<String> list(final String directory)
        {
            final String prefix = directory.isEmpty() ? "" : directory + "/";

            return names.subSet(prefix, prefix + "~").stream()
                .map(name -> name.substring(prefix.length()).split("/")[0]).distinct().toList();
        }

        @Override
        public long length(final String name)
        {
            measuredCount++;

            return FILE_LENGTH;
        }

        @Override
        public void delete(final String name)
        {
            names.remove(name);
        }

        @Override
        public String pathOf(final String name)
        {
            return name;
        }

        @Override
        public void create(final String directory)
        {
            throw new UnsupportedOperationException();
        }

        @Override
        public InputStream open(final String name)
        {
            throw new UnsupportedOperationException();
        }

        @Override
        public Draft draft(final String name)
        {
            throw new UnsupportedOperationException();
        }
    }
}
