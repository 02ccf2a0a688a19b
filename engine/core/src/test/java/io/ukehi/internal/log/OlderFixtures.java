package io.ukehi.internal.log;

import io.ukehi.Repository;
import io.ukehi.internal.inspect.WalReader;
import io.ukehi.internal.segment.WalEntry;
import io.ukehi.sim.SimDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Directories that the earlier implementation wrote, and what a reader must yield of them. */
public final class OlderFixtures
{
    static final String[] NAMES = {"v1", "v2", "v1-then-v2"};

    private OlderFixtures()
    {
    }

    public static Path directory(final String name)
    {
        return resource(name);
    }

    public static List<String> entries(final String name)
    {
        try
        {
            return Files.readAllLines(resource(name + ".entries.txt"));
        }
        catch (final IOException ex)
        {
            throw new IllegalStateException(ex);
        }
    }

    public static SimDisk disk(final String name)
    {
        final SimDisk disk = new SimDisk();
        try (Stream<Path> files = Files.list(directory(name)))
        {
            for (final Path file : files.sorted().toList())
            {
                disk.put(file.getFileName().toString(), Files.readAllBytes(file));
            }
        }
        catch (final IOException ex)
        {
            throw new IllegalStateException(ex);
        }
        return disk;
    }

    /** What a reader yields up to its end, in the form of the lists. */
    public static List<String> read(final WalReader reader)
    {
        final List<String> lines = new ArrayList<>();
        while (reader.next())
        {
            final WalEntry entry = reader.entry();
            lines.add(String.format("%d %d 0x%x %d %08x",
                entry.index(), entry.term(), entry.token(), entry.payload().capacity(), entry.payloadCrc()));
        }
        return lines;
    }

    /** The directory of a released log. Other modules find it in the checkout, because a jar has no directories. */
    public static Path resource(final String name)
    {
        return Repository.ROOT.resolve("engine/core/src/test/resources/wal").resolve(name);
    }
}
