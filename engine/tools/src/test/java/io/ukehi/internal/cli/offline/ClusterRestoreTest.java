package io.ukehi.internal.cli.offline;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.internal.replica.FirstSnapshot;
import io.ukehi.internal.snapshot.BackupSource;
import io.ukehi.sim.SimDisk;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClusterRestoreTest
{
    private static final String MEMBERS = "1=localhost:9001:9101,2=localhost:9002:9102";

    @TempDir
    Path directory;

    private Path imported(final String name, final int value) throws IOException
    {
        final SimDisk disk = new SimDisk();
        final FirstSnapshot snapshot = new FirstSnapshot(disk, 0, 1);
        snapshot.write(new UnsafeBuffer(new byte[]{(byte)value}), 0, 1);
        try (BackupSource source =
            new BackupSource(file -> new ByteArrayInputStream(disk.contents(file)), snapshot.finish(0, 0)))
        {
            return Files.write(directory.resolve(name), source.readAllBytes());
        }
    }

    @Test
    void shouldRefuseTheIdentityOfAnotherImportedState() throws IOException
    {
        final long identity = ClusterRestore.prepare(imported("trial", 1), MEMBERS, 0).configuration().identity();
        assertEquals(
            identity, ClusterRestore.prepare(imported("same", 1), MEMBERS, identity).configuration().identity());

        final Path other = imported("final", 2);
        final String refusal =
            assertThrows(IllegalStateException.class, () -> ClusterRestore.prepare(other, MEMBERS, identity))
                .getMessage();
        assertTrue(refusal.contains("another state"), refusal);
    }
}
