package io.ukehi.internal.storage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;

/** Identifies one boot of the machine, by the id that the operating system chooses at random at each boot. */
public final class BootId
{
    private static final Path FILE = Path.of("/proc/sys/kernel/random/boot_id");

    private BootId()
    {
    }

    /** A number for the machine's current boot; 0 if the system has none. */
    public static long read()
    {
        try
        {
            final UUID id = UUID.fromString(Files.readString(FILE).trim());
            return id.getMostSignificantBits() ^ id.getLeastSignificantBits();
        }
        catch (final IOException | IllegalArgumentException ignore)
        {
            // Not Linux, or hidden: then every start counts as one after a machine crash, which is the safe side.
            return 0;
        }
    }
}
